//! The players who are connected: the host counts its links and reports them, and its guests take
//! the report.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::PlayerId;
use protocol::name::Name;
use protocol::peer::{Message, Present};
use protocol::stage::{RoundId, StageRecord};
use protocol::time::Instant;

use super::keep_alive::in_millis;
use super::role::Role;
use super::{Session, stages};
use crate::input::LinkId;
use crate::limits;
use crate::output::Event;

/// The players who are connected with the host.
#[derive(Clone, Debug)]
pub(super) struct Presence {
    /// In order of arrival, displays last; the host is one of them.
    players: Vec<PlayerId>,
    /// The host's last report, for a guest.
    report: Vec<Present>,
    /// The players who have just left, and when that is announced if they do not come back before.
    departures: Vec<(PlayerId, Instant)>,
}

impl Presence {
    pub(super) const fn new(players: Vec<PlayerId>) -> Self {
        Self { players, report: Vec::new(), departures: Vec::new() }
    }

    pub(super) fn players(&self) -> &[PlayerId] {
        &self.players
    }

    pub(super) fn contains(&self, player: PlayerId) -> bool {
        self.players.contains(&player)
    }

    /// Whether so many players are connected that messages to everybody about everybody are most of what
    /// the host sends.
    pub(super) fn has_many(&self) -> bool {
        self.players.len() > limits::FEW_PLAYERS
    }

    /// Whether no other player is connected.
    pub(super) fn is_alone(&self, me: PlayerId) -> bool {
        self.players.iter().all(|&player| player == me)
    }

    /// The first of them who does not host: it takes over if the host is lost.
    pub(super) fn successor(&self, host: PlayerId) -> Option<PlayerId> {
        self.players.iter().copied().find(|&player| player != host)
    }

    /// The round trip between a player and the host, as the host has reported it.
    pub(super) fn reported_round_trip(&self, player: PlayerId) -> Option<Duration> {
        let present = self.report.iter().find(|present| present.player == player)?;
        present.round_trip_ms.map(|ms| Duration::from_millis(ms.into()))
    }

    /// A player came. Returns whether it was away for so short a time that nobody heard of it.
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

impl Session {
    /// As the host: counts who is connected, and reports it to everybody if it has changed.
    pub(super) fn update_presence(&mut self, now: Instant) {
        if !self.is_host() {
            return;
        }
        let is_connected = |player: &PlayerId| {
            *player == self.me.player || self.links.with_player(*player).is_some()
        };
        let (mut players, displays): (Vec<_>, Vec<_>) = (self.state().members().into_iter())
            .filter(is_connected)
            .partition(|&player| !self.state().is_display(player));
        // The list is also the line of succession, at whose end the displays stand.
        players.extend(displays);
        if players == self.presence.players {
            return;
        }
        if let Role::Host(hosting) = &mut self.role
            && self.presence.is_alone(self.me.player)
        {
            hosting.wait_for_lost(now);
            // A host that came back as if it had been alone would not look for its successor.
            self.persistence.save_at_once();
        }
        self.set_presence(now, players);
        // The profiles of those who came must arrive before the report that names them.
        for (_, peer) in self.links.peers_mut() {
            peer.deltas.hurry();
        }
        self.flush(now);
        for id in self.links.established() {
            self.send_presence(id);
        }
    }

    /// As the host: whether a guest other than `player` is certainly connected. After a sleep, only a guest
    /// that has answered a ping is.
    pub(super) fn has_guests_besides(&self, player: PlayerId) -> bool {
        self.links
            .peers()
            .any(|peer| peer.player() != player && peer.liveness.has_answered_since_wake())
    }

    /// As the host: reports who is connected, and how well.
    pub(super) fn send_presence(&mut self, id: LinkId) {
        let pause = self.state().stage().and_then(StageRecord::pause_id);
        let present = |&player: &PlayerId| {
            let round_trip_ms = self.round_trip(player).map(in_millis);
            Present { player, round_trip_ms, ready: self.votes.is_ready(pause, player) }
        };
        let players = self.presence.players.iter().map(present).collect();
        self.outbox.send(id, Message::Presence { pause, players });
    }

    /// As the host: reports at once who is ready. In a large game that is too much data; there it
    /// comes with the next checksum, within a second.
    pub(super) fn report_ready(&mut self) {
        let is_prompt = self.presence.players.len() <= limits::PROMPT_REPORTS;
        for id in self.links.established() {
            if is_prompt {
                self.send_presence(id);
            } else if let Some(peer) = self.links.peer_mut(id) {
                peer.anti_entropy.record_change();
            }
        }
    }

    /// The host reports who is connected, how well, and who is ready.
    pub(super) fn receive_presence(
        &mut self,
        now: Instant,
        pause: Option<RoundId>,
        mut report: Vec<Present>,
    ) {
        report.truncate(limits::LINKS);
        let ready = report.iter().filter(|present| present.ready).map(|present| present.player);
        self.votes.replace(pause, ready.collect());
        self.set_presence(now, report.iter().map(|present| present.player).collect());
        self.presence.report = report;
    }

    /// Replaces the connected players, and reports who came and who left. A player who has just
    /// come itself gets no such events, and nobody gets them for a page that was only loaded again.
    fn set_presence(&mut self, now: Instant, players: Vec<PlayerId>) {
        let before = core::mem::replace(&mut self.presence.players, players);
        if before != self.presence.players {
            self.persistence.mark_unsaved();
        }
        self.record_absences(now, &before);
        if !before.contains(&self.me.player) {
            return;
        }
        let after = &self.presence.players;
        let came: Vec<PlayerId> =
            after.iter().copied().filter(|player| !before.contains(player)).collect();
        let left: Vec<PlayerId> =
            before.into_iter().filter(|player| !after.contains(player)).collect();
        for player in came {
            if !self.presence.take_back(player) {
                self.announce(player, |name| Event::Joined { name });
            }
        }
        for player in left {
            if self.state().is_member(player) {
                self.presence.departures.push((player, now + limits::RELOAD_TIME));
            }
        }
    }

    /// Announces the players who left and did not come back.
    pub(super) fn advance_departures(&mut self, now: Instant) {
        while let Some(player) = self.presence.take_departure(now) {
            self.announce(player, |name| Event::Left { name });
        }
        for &(_, at) in &self.presence.departures {
            self.wake.wake_at(at);
        }
    }

    /// The name under which a player's coming and going is announced. A display is nobody, and has none.
    pub(super) fn announced_name(&self, player: PlayerId) -> Option<Name> {
        let profile = self.state().profile(player).filter(|profile| !profile.is_display())?;
        Some(profile.name.clone())
    }

    /// Announces that a player came or went.
    fn announce(&mut self, player: PlayerId, event: fn(Name) -> Event) {
        if let Some(name) = self.announced_name(player) {
            self.outbox.event(event(name));
        }
    }

    /// Records who has come and who has gone since the players `before` were connected. A guest assumes
    /// that everybody whom it meets for the first time is a newcomer.
    fn record_absences(&mut self, now: Instant, before: &[PlayerId]) {
        let now = self.clock.game(now);
        let state = self.replicated.state();
        let (round, until) = match state.round_span() {
            Some(span) => (Some(span.round), span.starts_at),
            None => (state.stage().map(stages::following_round), now),
        };
        let after = &self.presence.players;
        for &player in before.iter().filter(|player| !after.contains(player)) {
            self.absences.record_departure(player, now);
        }
        for &player in after.iter().filter(|player| !before.contains(player)) {
            if !self.role.is_host() && !self.absences.knows(player) {
                self.absences.record_newcomer(player);
            }
            self.absences.record_arrival(player, round, until);
        }
    }
}
