//! The [`RoomState`] of a room that may last for years. Each new tab is a new member, so the directory forgets the
//! members who have been away longest.
//!
//! Each page forgets by itself, and pages need not agree on absent members. A forgotten member loses only its name and
//! its place in the line of succession: when it returns, its invitation lets it in like a newcomer.

use alloc::vec::Vec;
use core::ops::Deref;

use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::membership::Member;

use crate::limits::{MET, REMEMBERED, SEATS, SPARED_REMOVALS};
use crate::persistence::Saved;
use crate::state::{RoomKeys, RoomState};

/// A room's state, and the order in which its players are forgotten. Each player of the state is in one of the lists.
#[derive(Debug, Default)]
pub(super) struct Directory {
    state: RoomState,
    /// The players of whom this page has only heard, or whom it met long ago. The first is forgotten first.
    heard: Vec<PlayerId>,
    /// The last [`MET`] players whom this page has seen connected, the latest last. No peer's entries displace them.
    met: Vec<PlayerId>,
}

impl Directory {
    /// The directory of an earlier page, or an empty one.
    pub(super) fn new(saved: Option<&Saved>) -> Self {
        let mut directory = Self::default();
        if let Some(Saved { state, presence, player, .. }) = saved {
            let members = state.members.iter().map(|member| member.player);
            directory.meet(members.chain(presence.iter().copied()).chain([*player]), *player);
            directory.merge(state, *player);
        }
        directory
    }

    /// As [`RoomState::merge`], but forgets other players to make space for those of the delta.
    pub(super) fn merge(&mut self, delta: &Delta, me: PlayerId) -> RoomKeys {
        // Moving each member to the end adopts the sender's order of forgetting. See `Self::delta`.
        for member in &delta.members {
            self.heard.retain(|&other| other != member.player);
            self.hear(member.player);
        }
        for removal in &delta.removals {
            self.hear(removal.player);
        }
        for &(player, _) in &delta.profiles {
            self.hear(player);
        }
        // This forgets the players beyond the limit, but never this page's own player.
        self.meet([me], me);

        // The merge must not bring back a player who was just forgotten.
        let mut delta = delta.clone();
        delta.members.retain(|member| self.has(member.player));
        delta.removals.retain(|removal| self.has(removal.player));
        delta.profiles.retain(|&(player, _)| self.has(player));
        let changes = self.state.merge(&delta);

        // Removed players, and the hosts who removed them, count as met so that they are remembered for longer.
        let parties =
            delta.removals.iter().flat_map(|removal| [removal.term.host.player, removal.player]);
        self.meet(parties, me);
        changes
    }

    /// Records that these players are connected, or were until now. Then forgets the players beyond [`REMEMBERED`].
    pub(super) fn meet(&mut self, players: impl IntoIterator<Item = PlayerId>, me: PlayerId) {
        for player in players {
            self.heard.retain(|&other| other != player);
            self.met.retain(|&other| other != player);
            self.met.push(player);
        }

        // Demote the players who were met longest ago to `heard`.
        if self.met.len() > MET {
            // A removed member could return if it were forgotten, and a removal is believed only with its signer.
            let latest_removals =
                self.met.iter().rev().filter_map(|&player| self.state.removal(player));
            let spared: Vec<_> = latest_removals
                .take(SPARED_REMOVALS)
                .flat_map(|removal| [removal.player, removal.term.host.player])
                .collect();
            let excess = self.met.len() - MET;
            let oldest =
                self.met.extract_if(.., |player| *player != me && !spared.contains(player));
            self.heard.extend(oldest.take(excess));
        }

        let excess = (self.heard.len() + self.met.len()).saturating_sub(REMEMBERED);
        for player in self.heard.drain(..excess) {
            self.state.forget(player);
        }
    }

    /// As [`RoomState::delta`], with the members in the order in which they are forgotten. The page that merges the
    /// delta takes that order over.
    pub(super) fn delta(&self, keys: &RoomKeys) -> Delta {
        let mut delta = self.state.delta(keys);
        delta
            .members
            .sort_by_cached_key(|member| self.players().position(|player| player == member.player));
        delta
    }

    /// For the host: once the seat numbers are used up, the delta that closes the gaps of forgotten members. It keeps
    /// the order of arrival, and only lowers seats, so a merge accepts it.
    pub(super) fn renumbering(&self) -> Option<Delta> {
        if self.next_seat() < SEATS {
            return None;
        }
        let mut members: Vec<_> = self.players().filter_map(|player| self.member(player)).collect();
        let place = |member: &Member| (member.seat, member.player);
        let places: Vec<_> = members.iter().map(place).collect();
        for member in &mut members {
            let rank = places.iter().filter(|&&other| other < place(member)).count();
            member.seat = member.seat.min(rank.try_into().unwrap_or(SEATS));
        }
        Some(Delta { members, ..Delta::default() })
    }

    /// Whether the directory remembers a player.
    pub(super) fn has(&self, player: PlayerId) -> bool {
        self.players().any(|other| other == player)
    }

    /// Adds a player to `heard`, unless the directory remembers that player already.
    fn hear(&mut self, player: PlayerId) {
        if !self.has(player) {
            self.heard.push(player);
        }
    }

    /// All remembered players, in the order in which they would be forgotten.
    fn players(&self) -> impl Iterator<Item = PlayerId> {
        self.heard.iter().chain(&self.met).copied()
    }
}

impl Deref for Directory {
    type Target = RoomState;

    fn deref(&self) -> &RoomState {
        &self.state
    }
}
