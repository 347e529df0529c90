//! The players who are connected: the host counts its links and reports them, and its guests take
//! the report.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::PlayerId;
use protocol::peer::{Message, Present};
use protocol::stage::StageRecord;
use protocol::time::Instant;

use super::{Facts, Membership};
use crate::limits;
use crate::output::Event;
use crate::session::outbox::Outbox;
use crate::session::part::Part;
use crate::session::peers::in_millis;
use crate::state::{GameState, following_round};

/// The players who are connected with the host.
#[derive(Clone, Debug, Default)]
pub(crate) struct Presence {
    /// In order of arrival, displays last; the host is one of them.
    players: Vec<PlayerId>,
    /// The host's last report, for a guest.
    report: Vec<Present>,
    /// The players who have just left, each with the time at which that is announced unless they return first.
    departures: Vec<(PlayerId, Instant)>,
    /// The members who have said goodbye to this page, and have not come back.
    goodbyes: Vec<PlayerId>,
}

impl Presence {
    pub(crate) const fn new(players: Vec<PlayerId>) -> Self {
        Self { players, report: Vec::new(), departures: Vec::new(), goodbyes: Vec::new() }
    }

    pub(crate) fn players(&self) -> &[PlayerId] {
        &self.players
    }

    pub(crate) fn contains(&self, player: PlayerId) -> bool {
        self.players.contains(&player)
    }

    /// Whether so many players are connected that forwarding everybody's counts to everybody is most of the host's
    /// traffic.
    pub(crate) fn has_many(&self) -> bool {
        self.players.len() > limits::FEW_PLAYERS
    }

    /// Whether a player has left on purpose, and so does not play on elsewhere.
    pub(crate) fn has_left(&self, player: PlayerId) -> bool {
        self.goodbyes.contains(&player)
    }

    /// The number of this player's guests: zero unless `part` is the host.
    pub(crate) fn guests(&self, part: Part) -> usize {
        if part.is_host() { self.players.len().saturating_sub(1) } else { 0 }
    }

    /// Whether no other player is connected.
    pub(crate) fn is_alone(&self, me: PlayerId) -> bool {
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
    pub(crate) fn record_goodbye(&mut self, player: PlayerId, state: &GameState) {
        self.presence.goodbyes.retain(|&other| other != player);
        self.presence.goodbyes.push(player);
        self.presence.goodbyes.retain(|&player| state.is_member(player));
    }

    /// As the host: counts who is connected. Returns whether that has changed.
    pub(crate) fn count_presence(&mut self, facts: &Facts, out: &mut Outbox) -> bool {
        if !facts.part.is_host() {
            return false;
        }
        let is_connected = |&it: &PlayerId| it == self.me || facts.peers.with_player(it).is_some();
        let (mut players, displays): (Vec<_>, Vec<_>) = (facts.state.members().into_iter())
            .filter(is_connected)
            .partition(|&player| !facts.state.is_display(player));
        // The list is also the line of succession, so displays come last.
        players.extend(displays);
        if players == self.presence.players {
            return false;
        }
        if self.presence.is_alone(self.me) {
            self.awaited.wait_for_lost(facts.now);
            // If this host reloaded from a save in which it was alone, it would not look for its successor.
            out.saving.save_at_once();
        }
        self.set_presence(players, facts, out);
        true
    }

    /// As the host: the report of who is connected, how well, and who is ready.
    pub(crate) fn report(&self, is_ready: &dyn Fn(PlayerId) -> bool, facts: &Facts) -> Message {
        let present = |&player: &PlayerId| {
            let round_trip_ms = self.round_trip(player, facts).map(in_millis);
            Present { player, round_trip_ms, ready: is_ready(player) }
        };
        let pause = facts.state.stage().and_then(StageRecord::pause_id);
        Message::Presence { pause, players: self.presence.players.iter().map(present).collect() }
    }

    /// As a guest: takes the host's report.
    pub(crate) fn receive_report(&mut self, report: Vec<Present>, facts: &Facts, out: &mut Outbox) {
        self.set_presence(report.iter().map(|present| present.player).collect(), facts, out);
        self.presence.report = report;
    }

    /// The last round trip between a player and the host: of this player's own link, or as the host has reported it.
    pub(crate) fn round_trip(&self, player: PlayerId, facts: &Facts) -> Option<Duration> {
        let link = match facts.part.host_link() {
            Some(host_link) if player == self.me => host_link,
            Some(_) => return self.presence.reported_round_trip(player),
            None if facts.part.is_host() => facts.peers.with_player(player)?,
            None => return None,
        };
        facts.peers.get(link)?.liveness().round_trip()
    }

    /// Announces the players who left and did not come back.
    pub(crate) fn advance(&mut self, now: Instant, state: &GameState, out: &mut Outbox) {
        while let Some(player) = self.presence.take_departure(now) {
            if let Some(name) = state.announced_name(player) {
                out.event(Event::Left { name });
            }
        }
        self.presence.departures.iter().for_each(|&(_, at)| out.wake_at(at));
    }

    /// Replaces the list of connected players, and emits events for those who came and left. There are no events if
    /// this player has only just arrived itself, and none for a page that was only reloaded.
    fn set_presence(&mut self, players: Vec<PlayerId>, facts: &Facts, out: &mut Outbox) {
        let before = core::mem::replace(&mut self.presence.players, players);
        let after = &self.presence.players;
        if before != *after {
            out.saving.mark_unsaved();
        }
        let came: Vec<PlayerId> = after.iter().copied().filter(|it| !before.contains(it)).collect();
        let left: Vec<PlayerId> = before.iter().copied().filter(|it| !after.contains(it)).collect();
        self.presence.goodbyes.retain(|player| !came.contains(player));
        self.record_absences(&came, &left, facts);
        if !before.contains(&self.me) {
            return;
        }
        for player in came {
            if !self.presence.take_back(player)
                && let Some(name) = facts.state.announced_name(player)
            {
                out.event(Event::Joined { name });
            }
        }
        let left = left.into_iter().filter(|&player| facts.state.is_member(player));
        self.presence.departures.extend(left.map(|it| (it, facts.now + limits::RELOAD_TIME)));
    }

    /// A guest assumes that everybody whom it meets for the first time is a newcomer.
    fn record_absences(&mut self, came: &[PlayerId], left: &[PlayerId], facts: &Facts) {
        let now = facts.clock.game(facts.now);
        let (round, until) = match facts.state.round_span() {
            Some(span) => (Some(span.round), span.starts_at),
            None => (facts.state.stage().map(following_round), now),
        };
        left.iter().for_each(|&player| self.absences.record_departure(player, now));
        for &player in came {
            if !facts.part.is_host() && !self.absences.knows(player) {
                self.absences.record_newcomer(player);
            }
            self.absences.record_arrival(player, round, until);
        }
    }
}

/// Whether this player resends the presence report with each checksum. During a round it does not: only the round-trip
/// times would be new, and they can wait.
pub(crate) fn repeats_report(facts: &Facts) -> bool {
    facts.part.is_host() && !facts.state.is_in_round()
}
