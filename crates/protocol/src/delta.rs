//! The entries of a room's replicated state, as they travel between peers. Every value in a delta is absolute, so a delta
//! may be lost, duplicated, delayed or reordered without harm.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::id::PlayerId;
use crate::membership::{Member, Removal};
use crate::profile::StampedProfile;
use crate::term::Claim;

/// A part of the room's replicated state; merging it is idempotent, commutative and associative.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomDelta {
    /// The highest term that the sender knows; its holder is the host.
    pub claim: Option<Claim>,
    /// Members that were entered, each with its seat.
    pub members: Vec<Member>,
    /// Removals of members.
    pub removals: Vec<Removal>,
    /// Profiles that changed, by player.
    pub profiles: Vec<(PlayerId, StampedProfile)>,
}

impl RoomDelta {
    /// Whether the delta has no entries.
    #[must_use]
    #[inline]
    pub const fn is_empty(&self) -> bool {
        self.claim.is_none() && self.player_entries() == 0
    }

    /// The number of members, removals and profiles.
    #[must_use]
    #[inline]
    pub const fn player_entries(&self) -> usize {
        self.members.len() + self.removals.len() + self.profiles.len()
    }

    /// The delta in parts of at most `entries` [player entries](Self::player_entries) each, in the order in which they
    /// can be checked: the term, members, removals and profiles.
    ///
    /// # Panics
    ///
    /// If `entries` is zero and the delta has a player entry.
    #[must_use]
    pub fn into_parts(self, entries: usize) -> Vec<Self> {
        if self.player_entries() <= entries {
            return Vec::from([self]);
        }
        let Self { claim, members, removals, profiles } = self;
        let mut parts = Vec::new();
        if claim.is_some() {
            parts.push(Self { claim, ..Self::default() });
        }
        for chunk in members.chunks(entries) {
            parts.push(Self { members: chunk.to_vec(), ..Self::default() });
        }
        for chunk in removals.chunks(entries) {
            parts.push(Self { removals: chunk.to_vec(), ..Self::default() });
        }
        for chunk in profiles.chunks(entries) {
            parts.push(Self { profiles: chunk.to_vec(), ..Self::default() });
        }
        parts
    }
}
