//! Keeps links alive: pings, the clock that they keep, and the end of links that fell silent.
//!
//! The browser itself reports a lost connection late (`disconnected` after 6 s, `failed` after
//! 16 s), so the session judges a link by what is heard on it; see
//! [`Liveness`](super::links) for what counts as silence.

use core::time::Duration;

use protocol::peer::Message;
use protocol::time::{GameTime, Instant};

use super::Session;
use super::links::{Link, PingPace};
use super::role::Relation;
use crate::input::LinkId;
use crate::limits;
use crate::output::RefusalReason;

impl Session {
    /// Closes links that took too long or fell silent, and sends pings and checksums on the others.
    pub(super) fn advance_links(&mut self, now: Instant) {
        for id in self.links.find_all(&|link| link.deadline().is_some_and(|at| at <= now)) {
            self.close_link(now, id);
        }
        // From here on no link is added or removed.
        let mut position = 0;
        while let Some(id) = self.links.id_at(position) {
            if let Some(deadline) = self.links.get(id).and_then(Link::deadline) {
                self.wake.wake_at(deadline);
            }
            self.advance_pings(now, id);
            self.advance_comparison(now, id);
            position += 1;
        }
    }

    fn advance_pings(&mut self, now: Instant, id: LinkId) {
        let pace = match self.role.relation_to(id) {
            Relation::Host if self.clock.samples() < limits::CLOCK_BURST => PingPace::ClockBurst,
            Relation::Host => self.pace_for_host(now, id),
            Relation::Guest => PingPace::WhenQuiet(limits::GUEST_QUIET),
            Relation::Other if self.is_host_silent(now) => PingPace::WhenQuiet(limits::PING_RETRY),
            Relation::Other => PingPace::WhenQuiet(limits::STANDBY_QUIET),
        };
        let Some(due) = self.links.peer(id).map(|peer| peer.liveness.next_ping(now, pace)) else {
            return;
        };
        if due > now {
            self.wake.wake_at(due);
            return;
        }
        let nonce = self.links.next_nonce();
        let Some(peer) = self.links.peer_mut(id) else { return };
        peer.liveness.record_ping(nonce, now);
        let round_trip_ms = peer.liveness.round_trip().map(in_millis);
        self.outbox.send_live(id, &Message::Ping { nonce, round_trip_ms });
        self.wake.wake_at(now + pace.shortest_interval());
    }

    /// As a guest: whether the host has not answered for so long that it may be lost. Then this player finds
    /// out whether it hears the others.
    fn is_host_silent(&self, now: Instant) -> bool {
        let host = self.role.host_link().and_then(|host_link| self.links.peer(host_link));
        host.and_then(|peer| peer.liveness.suspicious_from()).is_some_and(|at| at <= now)
    }

    pub(super) fn receive_ping(
        &mut self,
        now: Instant,
        id: LinkId,
        nonce: u32,
        round_trip_ms: Option<u16>,
    ) {
        if let (Some(peer), Some(ms)) = (self.links.peer_mut(id), round_trip_ms) {
            peer.liveness.set_round_trip(Duration::from_millis(ms.into()));
        }
        let pong = Message::Pong { nonce, now: self.clock.game(now) };
        self.outbox.send_live(id, &pong);
    }

    /// The answer to a ping; the host's is also a sample of its clock.
    pub(super) fn receive_pong(&mut self, now: Instant, id: LinkId, nonce: u32, game: GameTime) {
        let Some(peer) = self.links.peer_mut(id) else { return };
        let Some(sent) = peer.liveness.record_pong(nonce, now) else { return };
        if self.role.host_link() == Some(id) && self.clock.sample(sent, game, now).is_err() {
            // If the clock of the host or of this machine has stood still, this ends with another link, on which
            // the clock is read anew.
            self.refuse(now, id, RefusalReason::ClockJump);
        }
    }

    /// The machine slept, or the page was hidden: that nothing was heard meanwhile proves nothing,
    /// and the machine's clock may have stood still.
    pub(super) fn forgive_silence(&mut self, now: Instant) {
        for (_, peer) in self.links.peers_mut() {
            peer.liveness.restart(now);
        }
        self.page.wake(now);
        if self.role.host_link().is_some() {
            self.clock.resample();
        }
    }
}

/// A round trip as it is reported to others.
pub(super) fn in_millis(round_trip: Duration) -> u16 {
    u16::try_from(round_trip.as_millis()).unwrap_or(u16::MAX)
}
