//! The players who are connected: the host counts its links and reports them, and its guests take
//! the report.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Present;
use seesaw_protocol::time::Instant;

use super::{Context, Membership};
use crate::limits;
use crate::outbox::Outbox;
use crate::output::Event;
use crate::peers::{Peers, in_millis};
use crate::role::Role;
use crate::state::RoomState;

/// The players who are connected with the host.
#[derive(Clone, Debug, Default)]
pub struct Presence {
    /// In order of arrival, displays last; the host is one of them.
    players: Vec<PlayerId>,
    /// The host's last report, for a guest.
    report: Vec<Present>,
    /// The players who have just left, each with the time at which that is announced unless they return first.
    departures: Vec<(PlayerId, Instant)>,
    /// The members who have said goodbye to this page, and have not come back.
    goodbyes: Vec<PlayerId>,
    /// As the host: when it last reported a change to all guests.
    reported_at: Instant,
    /// As the host: whether a change waits for the end of [`limits::REPORT_INTERVAL`].
    is_report_postponed: bool,
}

/// The players who came and left with one change of the presence.
#[derive(Debug)]
pub(crate) struct Turnover {
    pub(crate) came: Vec<PlayerId>,
    pub(crate) left: Vec<PlayerId>,
}

impl Presence {
    pub(crate) fn new(players: Vec<PlayerId>) -> Self {
        Self { players, ..Self::default() }
    }

    /// The connected players in order of arrival, displays last. That is also the order in which they would host.
    #[must_use]
    pub fn players(&self) -> &[PlayerId] {
        &self.players
    }

    /// Whether a player is connected.
    #[must_use]
    pub fn contains(&self, player: PlayerId) -> bool {
        self.players.contains(&player)
    }

    /// Whether a player has left on purpose, and so does not go on with another group.
    #[must_use]
    pub fn has_left(&self, player: PlayerId) -> bool {
        self.goodbyes.contains(&player)
    }

    /// Whether more than [`limits::SMALL_ROOM`] players are connected.
    pub(crate) fn is_crowd(&self) -> bool {
        self.players.len() > limits::SMALL_ROOM
    }

    /// As the host of a crowd: whether the guests will be told of the last change later, together with further changes.
    /// The new players' entries can wait too, because [`Change::Presence`](crate::Change::Presence) precedes the report.
    #[must_use]
    pub const fn is_report_postponed(&self) -> bool {
        self.is_report_postponed
    }

    /// As the host of a crowd: the earliest time for the next report to all guests.
    fn next_report_at(&self, out: &Outbox) -> Instant {
        self.reported_at + limits::REPORT_INTERVAL + out.queueing_delay()
    }

    /// The number of this player's guests: zero unless its `role` is that of the host.
    pub(crate) fn guests(&self, role: Role) -> usize {
        if role.is_host() { self.players.len().saturating_sub(1) } else { 0 }
    }

    /// Whether no other player is connected.
    #[must_use]
    pub fn is_alone(&self, me: PlayerId) -> bool {
        self.players.iter().all(|&player| player == me)
    }

    /// The first connected player other than `host`. It takes over if the host is lost.
    pub(crate) fn successor(&self, host: PlayerId) -> Option<PlayerId> {
        self.players.iter().copied().find(|&player| player != host)
    }

    /// The round trip between a player and the host, as the host has reported it.
    fn reported_round_trip(&self, player: PlayerId) -> Option<Duration> {
        let present = self.report.iter().find(|present| present.player == player)?;
        present.round_trip_ms.map(|ms| Duration::from_millis(ms.into()))
    }

    /// Cancels the pending announcement that a player has left. Returns whether there was one.
    fn cancel_departure(&mut self, player: PlayerId) -> bool {
        let before = self.departures.len();
        self.departures.retain(|&(departed, _)| departed != player);
        self.departures.len() < before
    }

    /// Removes and returns a player whose departure is due to be announced.
    fn take_departure(&mut self, now: Instant) -> Option<PlayerId> {
        let position = self.departures.iter().position(|&(_, at)| at <= now)?;
        let (player, _) = self.departures.remove(position);
        Some(player)
    }
}

impl Membership {
    /// Records that a player has left on purpose. The list holds only members, each once, which bounds its size.
    pub(crate) fn record_goodbye(&mut self, player: PlayerId, state: &RoomState) {
        self.presence.goodbyes.retain(|&other| other != player);
        self.presence.goodbyes.push(player);
        self.presence.goodbyes.retain(|&player| state.is_member(player));
    }

    /// Forgets the goodbye of a player that has made a new link. `set_presence` may not notice the return: if this page
    /// had no host meanwhile, the player never left the list of connected players.
    pub(crate) fn record_return(&mut self, player: PlayerId) {
        self.presence.goodbyes.retain(|&other| other != player);
    }

    /// As the host: rebuilds the list of connected players from the links. Returns who came and left, or `None` if the
    /// list has not changed.
    pub(crate) fn refresh_presence(
        &mut self,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Turnover> {
        if !context.role.is_host() {
            return None;
        }

        let is_connected =
            |&player: &PlayerId| player == self.me || context.peers.with_player(player).is_some();
        let connected = context.state.members().into_iter().filter(is_connected);
        let (mut players, displays): (Vec<_>, Vec<_>) =
            connected.partition(|&player| !context.state.is_display(player));
        // The list is also the line of succession, so displays come last.
        players.extend(displays);
        if players == self.presence.players {
            return None;
        }

        let was_alone = self.presence.is_alone(self.me);
        if was_alone {
            // Somebody has reached this host, so the players that it has lost may come back now too.
            self.awaited.wait_for_lost(context.now);
            // Otherwise a reload could restore a save in which this player was alone. It would then start hosting
            // without a search, even if a guest had taken over during the reload.
            out.saving.save_at_once();
        }
        let former_successor = self.presence.successor(self.me);
        let turnover = self.set_presence(players, context, out);

        let presence = &mut self.presence;
        presence.is_report_postponed = presence.is_crowd()
            && presence.successor(self.me) == former_successor
            && context.now < presence.next_report_at(out);
        if !presence.is_report_postponed {
            presence.reported_at = context.now;
        }
        Some(turnover)
    }

    /// Returns whether this player hosts and must now send a report that was postponed. Schedules a wake-up for a later
    /// one.
    pub(crate) fn poll_postponed_report(
        &mut self,
        now: Instant,
        role: Role,
        out: &mut Outbox,
    ) -> bool {
        let presence = &mut self.presence;
        if !presence.is_report_postponed {
            return false;
        }
        let due = presence.next_report_at(out);
        if role.is_host() && now < due {
            out.wake_at(due);
            return false;
        }
        presence.is_report_postponed = false;
        presence.reported_at = now;
        role.is_host()
    }

    /// As the host: the connected players with their round trips, as they are reported to the guests.
    pub(crate) fn report(&self, context: &Context) -> Vec<Present> {
        let present = |&player: &PlayerId| {
            let round_trip_ms = self.round_trip(player, context.role, context.peers).map(in_millis);
            Present { player, round_trip_ms }
        };
        self.presence.players.iter().map(present).collect()
    }

    /// As a guest: adopts the host's list of connected players. Returns who came and left.
    pub(crate) fn receive_report(
        &mut self,
        report: &[Present],
        context: &Context,
        out: &mut Outbox,
    ) -> Turnover {
        self.presence.report = report.to_vec();
        self.set_presence(report.iter().map(|present| present.player).collect(), context, out)
    }

    /// The last round trip between a player and the host: of this player's own link, or as the host has reported it.
    pub(crate) fn round_trip(
        &self,
        player: PlayerId,
        role: Role,
        peers: &Peers,
    ) -> Option<Duration> {
        let link = match role {
            Role::Guest(host_link) if player == self.me => host_link,
            Role::Guest(_) => return self.presence.reported_round_trip(player),
            Role::Host => peers.with_player(player)?,
            Role::Neither => return None,
        };
        peers.get(link)?.liveness().round_trip()
    }

    /// Announces the players who left and did not come back.
    pub(crate) fn advance(&mut self, now: Instant, state: &RoomState, out: &mut Outbox) {
        while let Some(player) = self.presence.take_departure(now) {
            if let Some(name) = state.announced_name(player) {
                out.event(Event::Left { name });
            }
        }
        for &(_, announce_at) in &self.presence.departures {
            out.wake_at(announce_at);
        }
    }

    /// Replaces the list of connected players, and emits events for those who came and left. There are no events if
    /// this player has only just arrived itself, and none for a page that was only reloaded.
    fn set_presence(
        &mut self,
        players: Vec<PlayerId>,
        context: &Context,
        out: &mut Outbox,
    ) -> Turnover {
        let before = core::mem::replace(&mut self.presence.players, players);
        let after = &self.presence.players;
        if before != *after {
            out.saving.mark_unsaved();
        }
        let came: Vec<PlayerId> =
            after.iter().copied().filter(|player| !before.contains(player)).collect();
        let left: Vec<PlayerId> =
            before.iter().copied().filter(|player| !after.contains(player)).collect();
        self.presence.goodbyes.retain(|player| !came.contains(player));
        let has_just_arrived = !before.contains(&self.me);
        if has_just_arrived {
            return Turnover { came, left };
        }

        for &player in &came {
            let has_only_reloaded = self.presence.cancel_departure(player);
            if !has_only_reloaded && let Some(name) = context.state.announced_name(player) {
                out.event(Event::Joined { name });
            }
        }
        // `advance` announces a departure later, unless the player returns first. A removal has its own event.
        for &player in &left {
            if context.state.is_member(player) {
                self.presence.departures.push((player, context.now + limits::RELOAD_TIME));
            }
        }
        Turnover { came, left }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{Owners, player};

    #[test]
    fn repeated_goodbyes_take_no_more_memory() {
        let Owners { mut membership, state, .. } = Owners::new(0, 2);

        for _ in 0..2 {
            membership.record_goodbye(player(1), &state);
        }

        assert_eq!(membership.presence.goodbyes, [player(1)]);
    }
}
