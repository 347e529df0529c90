//! Keeps links alive: pings, and the end of links that fell silent.
//!
//! The browser itself reports a lost connection late (`disconnected` after 6 s, `failed` after
//! 16 s), so the session judges a link by what is heard on it; see
//! [`Liveness`](super::liveness::Liveness) for what counts as silence.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Message;
use seesaw_protocol::time::Instant;

use super::{Peers, PingPace};
use crate::connections::{CloseCause, Connections};
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::role::Role;

impl Peers {
    /// The links that have timed out: while connecting, in the handshake, or because the peer is silent.
    pub(crate) fn overdue(&self, now: Instant, connections: &Connections) -> Vec<LinkId> {
        let overdue = connections.iter().filter(|(id, link)| {
            let deadline = link.deadline().or_else(|| self.contacts.get(id)?.deadline());
            deadline.is_some_and(|at| at <= now)
        });
        overdue.map(|(id, _)| id).collect()
    }

    /// What an [overdue](Self::overdue) link has waited for in vain.
    pub(crate) fn timeout_cause(
        &self,
        now: Instant,
        id: LinkId,
        connections: &Connections,
    ) -> CloseCause {
        if let Some(peer) = self.get(id) {
            return CloseCause::Silent(now.saturating_since(peer.liveness.heard_at()));
        }
        match connections.get(id) {
            Some(link) if !link.is_answered() => CloseCause::OfferUnanswered,
            Some(link) if link.is_negotiating() => CloseCause::NoPath,
            _ => CloseCause::HandshakeTimeout,
        }
    }

    /// Records whether this page's host has a crowd of guests, which can fill its uplink. That lengthens its timeout.
    pub(crate) fn set_hosts_crowd(&mut self, host: LinkId, hosts_crowd: bool) {
        if let Some(peer) = self.get_mut(host) {
            peer.liveness.set_hosts_crowd(hosts_crowd);
        }
    }

    /// Pings the peer of a link if that is due at this pace, and schedules wake-ups for the next ping and the timeout.
    pub(crate) fn advance(&mut self, now: Instant, id: LinkId, pace: PingPace, out: &mut Outbox) {
        let Some(contact) = self.contacts.get_mut(&id) else { return };
        if let Some(deadline) = contact.deadline() {
            out.wake_at(deadline);
        }

        let Some(peer) = contact.peer_mut() else { return };
        let due = peer.liveness.next_ping(now, pace);
        if due > now {
            out.wake_at(due);
            return;
        }

        self.last_nonce = self.last_nonce.wrapping_add(1);
        peer.liveness.record_ping(self.last_nonce, now);
        let round_trip_ms = peer.liveness.round_trip().map(in_millis);
        out.send_live(id, &Message::Ping { nonce: self.last_nonce, round_trip_ms });
        out.wake_at(now + pace.min_interval());
    }

    /// Records the round trip that a peer has reported in its ping.
    pub(crate) fn receive_ping(
        &mut self,
        now: Instant,
        id: LinkId,
        round_trip_ms: Option<u16>,
        role: Role,
    ) {
        let Some(peer) = self.get_mut(id) else { return };
        let Some(ms) = round_trip_ms else { return };
        let round_trip = Duration::from_millis(ms.into());
        peer.liveness.set_round_trip(round_trip);
        // A host mostly repeats what its guest has told it, so the guest would count one late pong twice.
        if role != Role::Guest(id) {
            peer.liveness.delays_mut().record(now, round_trip);
        }
    }

    /// Records a pong. Returns when the matching ping was sent, but only for a pong from this player's host, because
    /// only those pongs are clock samples.
    pub(crate) fn receive_pong(
        &mut self,
        now: Instant,
        id: LinkId,
        nonce: u32,
        role: Role,
    ) -> Option<Instant> {
        let sent = self.get_mut(id)?.liveness.record_pong(nonce, now)?;
        let is_from_host = role == Role::Guest(id);
        is_from_host.then_some(sent)
    }

    /// If a link's peer is silent: its player, and the start of the silence.
    pub(crate) fn silence(&self, id: LinkId) -> Option<(PlayerId, Instant)> {
        let peer = self.get(id)?;
        Some((peer.player(), peer.liveness.silent_since()?))
    }

    /// Forgets the earlier pings on a link. If the link leads to the host, the next ping is then due at once.
    pub(crate) fn probe(&mut self, id: LinkId) {
        if let Some(peer) = self.get_mut(id) {
            peer.liveness.forget_pings();
        }
    }

    /// Makes up for a span in which this page was stalled: extends all timeouts, and lets the backlog pass the rate
    /// limits.
    pub(crate) fn compensate_stall(&mut self, now: Instant, span: Duration) {
        for (_, contact) in self.contacts.iter_mut() {
            contact.compensate_stall(now, span);
        }
    }

    /// Restarts every peer's timeout, because silence while the machine slept or the page was hidden proves nothing.
    pub(crate) fn reset_silence(&mut self, now: Instant) {
        for peer in self.contacts.iter_mut().filter_map(|(_, contact)| contact.peer_mut()) {
            peer.liveness.restart(now);
        }
    }
}

/// A round trip as it is reported to others.
pub(crate) fn in_millis(round_trip: Duration) -> u16 {
    u16::try_from(round_trip.as_millis()).unwrap_or(u16::MAX)
}
