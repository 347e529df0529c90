//! The players who are connected: the host counts its links and reports them, and its guests take
//! the report.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::PlayerId;
use protocol::peer::Present;
use protocol::time::Instant;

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
}

/// The players who came and left with one change of the presence.
#[derive(Debug)]
pub(crate) struct Turnover {
    pub(crate) came: Vec<PlayerId>,
    pub(crate) left: Vec<PlayerId>,
}

impl Presence {
    pub(crate) const fn new(players: Vec<PlayerId>) -> Self {
        Self { players, report: Vec::new(), departures: Vec::new(), goodbyes: Vec::new() }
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
    fn take_back(&mut self, player: PlayerId) -> bool {
        let before = self.departures.len();
        self.departures.retain(|&(departed, _)| departed != player);
        self.departures.len() < before
    }

    /// The next player whose departure is to be announced.
    fn take_departure(&mut self, now: Instant) -> Option<PlayerId> {
        let position = self.departures.iter().position(|&(_, at)| at <= now)?;
        Some(self.departures.remove(position).0)
    }
}

impl Membership {
    /// A player says that it leaves.
    pub(crate) fn record_goodbye(&mut self, player: PlayerId, state: &RoomState) {
        self.presence.goodbyes.retain(|&other| other != player);
        self.presence.goodbyes.push(player);
        self.presence.goodbyes.retain(|&player| state.is_member(player));
    }

    /// A player has made a new link, so its goodbye no longer holds. The list of connected players may never have
    /// lacked that player, if this page had no host meanwhile.
    pub(crate) fn record_return(&mut self, player: PlayerId) {
        self.presence.goodbyes.retain(|&other| other != player);
    }

    /// As the host: counts who is connected. Returns `None` if that has not changed.
    pub(crate) fn count_presence(
        &mut self,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Turnover> {
        if !context.role.is_host() {
            return None;
        }
        let is_connected =
            |&it: &PlayerId| it == self.me || context.peers.with_player(it).is_some();
        let (mut players, displays): (Vec<_>, Vec<_>) = (context.state.members().into_iter())
            .filter(is_connected)
            .partition(|&player| !context.state.is_display(player));
        // The list is also the line of succession, so displays come last.
        players.extend(displays);
        if players == self.presence.players {
            return None;
        }
        if self.presence.is_alone(self.me) {
            self.awaited.wait_for_lost(context.now);
            // If this host reloaded from a save in which it was alone, it would not look for its successor.
            out.saving.save_at_once();
        }
        Some(self.set_presence(players, context, out))
    }

    /// As the host: who is connected, and how well.
    pub(crate) fn report(&self, context: &Context) -> Vec<Present> {
        let present = |&player: &PlayerId| {
            let round_trip_ms = self.round_trip(player, context.role, context.peers).map(in_millis);
            Present { player, round_trip_ms, ready: false }
        };
        self.presence.players.iter().map(present).collect()
    }

    /// As a guest: takes the host's report.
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
        let link = match role.host_link() {
            Some(host_link) if player == self.me => host_link,
            Some(_) => return self.presence.reported_round_trip(player),
            None if role.is_host() => peers.with_player(player)?,
            None => return None,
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
        self.presence.departures.iter().for_each(|&(_, at)| out.wake_at(at));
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
        let came: Vec<PlayerId> = after.iter().copied().filter(|it| !before.contains(it)).collect();
        let left: Vec<PlayerId> = before.iter().copied().filter(|it| !after.contains(it)).collect();
        self.presence.goodbyes.retain(|player| !came.contains(player));
        if !before.contains(&self.me) {
            return Turnover { came, left };
        }
        for &player in &came {
            if !self.presence.take_back(player)
                && let Some(name) = context.state.announced_name(player)
            {
                out.event(Event::Joined { name });
            }
        }
        let members = left.iter().filter(|&&player| context.state.is_member(player));
        self.presence.departures.extend(members.map(|&it| (it, context.now + limits::RELOAD_TIME)));
        Turnover { came, left }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{Owners, player};

    #[test]
    fn repeated_goodbyes_take_no_more_memory() {
        let Owners { mut membership, state, .. } = Owners::new(0, 2);
        (0..2).for_each(|_| membership.record_goodbye(player(1), &state));
        assert_eq!(membership.presence.goodbyes, [player(1)]);
    }
}
