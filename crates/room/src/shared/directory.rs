//! The [`RoomState`] of a room that may last for years. Each new tab is a new member, so the directory forgets the
//! members who have been away longest.
//!
//! Each page forgets by itself, and pages need not agree on absent members. A forgotten member loses only its name and
//! its place in the line of succession: when it returns, its invitation lets it in like a newcomer.

use alloc::vec::Vec;
use core::ops::Deref;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::membership::Member;

use crate::limits::{MET, REMEMBERED, SEATS, SPARED_REMOVALS};
use crate::persistence::Saved;
use crate::state::{RoomKeys, RoomState};

/// A room's state, and the order in which its players are forgotten. Each player of the state is in one of the lists.
#[derive(Debug, Default)]
pub(super) struct Directory {
    state: RoomState,
    /// The players whom this page knows only from its peers' entries, or saw long ago. The first is forgotten first.
    forgettable: Vec<PlayerId>,
    /// The last [`MET`] players whom this page has seen connected, the latest last. No peer's entries displace them.
    recently_seen: Vec<PlayerId>,
}

impl Directory {
    /// Restores the directory from a saved session, if any. The saved members count as recently seen.
    pub(super) fn new(saved: Option<&Saved>) -> Self {
        let mut directory = Self::default();
        if let Some(Saved { state, presence, player, .. }) = saved {
            let members = state.members.iter().map(|member| member.player);
            directory
                .record_seen(members.chain(presence.iter().copied()).chain([*player]), *player);
            directory.merge(state, *player);
        }
        directory
    }

    /// As [`RoomState::merge`], but forgets other players to make space for those of the delta.
    pub(super) fn merge(&mut self, delta: &RoomDelta, me: PlayerId) -> RoomKeys {
        // The sender lists the members in the order in which it would forget them. Moving each one to the end of the
        // list adopts that order, except for the members whom this page has recently seen itself.
        for member in &delta.members {
            self.forgettable.retain(|&other| other != member.player);
            self.remember(member.player);
        }
        for removal in &delta.removals {
            self.remember(removal.player);
        }
        for &(player, _) in &delta.profiles {
            self.remember(player);
        }
        // This forgets the players beyond the limit, but never this page's own player.
        self.record_seen([me], me);

        // The merge must not bring back a player who was just forgotten.
        let mut delta = delta.clone();
        delta.members.retain(|member| self.is_listed(member.player));
        delta.removals.retain(|removal| self.is_listed(removal.player));
        delta.profiles.retain(|&(player, _)| self.is_listed(player));
        let changes = self.state.merge(&delta);

        // Removed players, and the hosts who removed them, count as recently seen. A removed player could rejoin once
        // it is forgotten, so these are remembered for longer.
        let parties =
            delta.removals.iter().flat_map(|removal| [removal.term.host.player, removal.player]);
        self.record_seen(parties, me);
        changes
    }

    /// Records that these players are connected, or were until now. Then forgets the players beyond [`REMEMBERED`].
    pub(super) fn record_seen(
        &mut self,
        players: impl IntoIterator<Item = PlayerId>,
        me: PlayerId,
    ) {
        for player in players {
            self.forgettable.retain(|&other| other != player);
            self.recently_seen.retain(|&other| other != player);
            self.recently_seen.push(player);
        }

        // Move the players who were seen longest ago to the list from which players are forgotten.
        if self.recently_seen.len() > MET {
            // Exempt both parties of the latest removals. A removed member could rejoin if it were forgotten, and pages
            // accept a removal only if they know the host who signed it.
            let latest_removals =
                self.recently_seen.iter().rev().filter_map(|&player| self.state.removal(player));
            let spared: Vec<_> = latest_removals
                .take(SPARED_REMOVALS)
                .flat_map(|removal| [removal.player, removal.term.host.player])
                .collect();
            let excess = self.recently_seen.len() - MET;
            let oldest = self
                .recently_seen
                .extract_if(.., |player| *player != me && !spared.contains(player));
            self.forgettable.extend(oldest.take(excess));
        }

        let excess = (self.forgettable.len() + self.recently_seen.len()).saturating_sub(REMEMBERED);
        for player in self.forgettable.drain(..excess) {
            self.state.forget(player);
        }
    }

    /// As [`RoomState::delta`], with the members in the order in which they are forgotten. The page that merges the
    /// delta takes that order over.
    pub(super) fn delta(&self, keys: &RoomKeys) -> RoomDelta {
        let mut delta = self.state.delta(keys);
        delta.members.sort_by_cached_key(|member| self.recency(member.player));
        delta
    }

    /// For the host: a delta that renumbers the members' seats without the gaps that forgotten members have left.
    /// Returns `None` while unused seat numbers remain. The members keep their order of arrival. No number rises,
    /// because a merge keeps the lower of a member's two seats.
    pub(super) fn seat_renumbering(&self) -> Option<RoomDelta> {
        if self.next_seat() < SEATS {
            return None;
        }
        let mut members: Vec<_> = self.players().filter_map(|player| self.member(player)).collect();
        let sort_key = |member: &Member| (member.seat, member.player);
        let sort_keys: Vec<_> = members.iter().map(sort_key).collect();
        for member in &mut members {
            let rank = sort_keys.iter().filter(|&&other| other < sort_key(member)).count();
            member.seat = member.seat.min(rank.try_into().unwrap_or(SEATS));
        }
        Some(RoomDelta { members, ..RoomDelta::default() })
    }

    /// A rank that is greater for a player who was connected more recently. A forgotten player has none.
    pub(super) fn recency(&self, player: PlayerId) -> Option<usize> {
        self.players().position(|other| other == player)
    }

    /// Whether the directory remembers a player.
    pub(super) fn is_listed(&self, player: PlayerId) -> bool {
        self.players().any(|other| other == player)
    }

    /// Starts to remember a player whom a delta mentions, unless the directory remembers that player already.
    fn remember(&mut self, player: PlayerId) {
        if !self.is_listed(player) {
            self.forgettable.push(player);
        }
    }

    /// All remembered players, in the order in which they would be forgotten.
    fn players(&self) -> impl Iterator<Item = PlayerId> {
        self.forgettable.iter().chain(&self.recently_seen).copied()
    }
}

impl Deref for Directory {
    type Target = RoomState;

    fn deref(&self) -> &RoomState {
        &self.state
    }
}
