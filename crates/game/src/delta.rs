//! Deltas and digests of a game's replicated state, as they travel between peers. A delta holds
//! the entries that changed, or a whole section. Every value in a delta is absolute, so a delta may
//! be lost, duplicated, delayed or reordered without harm.

mod parts;

use alloc::vec::Vec;

use seesaw_proof::chain::Element;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use serde::{Deserialize, Serialize};

use crate::commitment::{Commitment, Seal};
use crate::stage::{RoundId, StageRecord};

/// A part of the replicated state; merging it is idempotent, commutative and associative.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delta {
    /// The term, the members and their profiles.
    pub room: RoomDelta,
    /// The stage that the host called.
    pub stage: Option<StageRecord>,
    /// Commitments, counts and seals that changed, by round.
    pub rounds: Vec<RoundDelta>,
}

impl From<RoomDelta> for Delta {
    fn from(room: RoomDelta) -> Self {
        Self { room, ..Self::default() }
    }
}

impl Delta {
    /// Whether the delta has no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.room.is_empty() && self.stage.is_none() && self.rounds.is_empty()
    }

    /// Drops everything but the entries of rounds.
    pub(crate) fn retain_rounds(&mut self) {
        self.room = RoomDelta::default();
        self.stage = None;
    }

    /// Drops the rounds that have no entries.
    pub fn drop_empty_rounds(&mut self) {
        self.rounds.retain(|round| !round.is_empty());
    }
}

/// The entries of one round that changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundDelta {
    /// The round.
    pub round: RoundId,
    /// The commitments of replicas that are going to count. Without its commitment, a replica's count
    /// and seal prove nothing.
    pub commitments: Vec<Commitment>,
    /// The counts that rose.
    pub counts: Vec<Count>,
    /// The counts that are final.
    pub seals: Vec<Seal>,
}

impl RoundDelta {
    /// An empty delta for `round`.
    #[must_use]
    pub const fn new(round: RoundId) -> Self {
        Self { round, commitments: Vec::new(), counts: Vec::new(), seals: Vec::new() }
    }

    /// Whether the delta has no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.commitments.is_empty() && self.counts.is_empty() && self.seals.is_empty()
    }

    /// Keeps the entries of the players for whom `is_member` returns true.
    pub fn retain_members(&mut self, is_member: &dyn Fn(PlayerId) -> bool) {
        self.commitments.retain(|commitment| is_member(commitment.replica.player));
        self.counts.retain(|count| is_member(count.replica.player));
        self.seals.retain(|seal| is_member(seal.replica.player));
    }
}

/// One replica's entry of a round's PN-Counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Count {
    /// The replica that made the presses.
    pub replica: Replica,
    /// The increments so far (presses of →).
    pub positive: u32,
    /// The decrements so far (presses of ←).
    pub negative: u32,
    /// The elements of the replica's hash chains that prove the increments and the decrements.
    pub elements: [Element; 2],
}

/// One replica's entry of the current round's PN-Counter, in the compact form of the live channel. It takes three bytes
/// while its numbers are small.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveCount {
    /// The replica, by the player's place in the roster of the stage.
    pub replica: PlacedReplica,
    /// The increments so far.
    pub positive: u32,
    /// The decrements so far.
    pub negative: u32,
}

/// A replica in compact form: its player's position in a roster, plus 256 times its incarnation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlacedReplica(u32);

impl PlacedReplica {
    /// An incarnation of the player at this place.
    #[must_use]
    pub const fn at(place: u8, incarnation: u16) -> Self {
        Self((incarnation as u32) << 8 | place as u32)
    }

    /// The short name of a replica; `None` if its player is not in the roster.
    #[must_use]
    pub fn new(replica: Replica, roster: &[PlayerId]) -> Option<Self> {
        let place = roster.iter().position(|&player| player == replica.player)?;
        Some(Self::at(u8::try_from(place).ok()?, replica.incarnation))
    }

    /// The player's position in the roster.
    #[must_use]
    pub const fn place(self) -> u8 {
        self.0.to_le_bytes()[0]
    }

    /// Looks the replica up in `roster`. `None` if the position or the incarnation is out of range.
    #[must_use]
    pub fn resolve(self, roster: &[PlayerId]) -> Option<Replica> {
        let [place, low, high, rest] = self.0.to_le_bytes();
        let player = *roster.get(usize::from(place))?;
        if rest != 0 {
            // The incarnation does not fit into 16 bits.
            return None;
        }
        Some(Replica { player, incarnation: u16::from_le_bytes([low, high]) })
    }
}

/// A part of the state that two replicas compare and send as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Section {
    /// The host's term and the stage.
    Stage,
    /// The members, their seats, and the removed players.
    Members,
    /// The profiles.
    Profiles,
    /// The commitments of one round. They change only before the round, or when a player returns during it.
    Commitments(RoundId),
    /// One round's counts and seals. While it runs, they change all the time.
    Counts(RoundId),
}

/// A summary of a replica's state, by which two replicas find what differs (anti-entropy).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Digest {
    /// A hash for each section that the replica holds. Sections with equal hashes are taken to be
    /// equal.
    pub sections: Vec<(Section, u64)>,
}

/// Two hashes of a replica's state. Replicas compare them often, and digests only if they differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checksum {
    /// The hash of the current round's counts and seals, which change all the time.
    pub counts: u64,
    /// The hash of everything else.
    pub rest: u64,
}
