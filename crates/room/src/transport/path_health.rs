//! Tracks whether the peer of a link answers, and on which path. It watches the session's own pings, so it adds no
//! traffic to a link that works.

use seesaw_protocol::time::Instant;

use super::limits;

/// The state of a direct path that is open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum DirectHealth {
    #[default]
    Responsive,
    /// A ping was sent at this time, and nothing has been heard since.
    AwaitingAnswer(Instant),
    /// The answer is overdue.
    Doubted,
    /// The answer is overdue, but the peer was heard through the relay at this time.
    RelayOnly(Instant),
}

/// Whether the peer answers this end's pings. The direct path is *doubted* while an answer on it is overdue.
#[derive(Debug, Default)]
pub(super) struct PathHealth {
    direct: DirectHealth,
    /// When the oldest ping was sent since the peer was last heard on any path.
    unanswered_ping_at: Option<Instant>,
    /// Until this time, the peer wants its messages through the relay too.
    peer_needs_relay_until: Instant,
    /// When the peer was last heard on the direct path.
    heard_directly_at: Instant,
    /// Whether the direct path still carried the peer's messages when the peer last asked for the relay.
    was_heard_at_request: bool,
}

impl PathHealth {
    /// Starts the timeouts for the answer to a ping, unless an earlier unanswered ping has started them.
    pub(super) fn record_ping(&mut self, now: Instant, was_sent_directly: bool) {
        self.unanswered_ping_at.get_or_insert(now);
        if was_sent_directly && self.direct == DirectHealth::Responsive {
            self.direct = DirectHealth::AwaitingAnswer(now);
        }
    }

    /// Records a message on the direct path, which ends any doubt about that path.
    pub(super) const fn record_direct_arrival(&mut self, now: Instant) {
        self.heard_directly_at = now;
        self.unanswered_ping_at = None;
        self.direct = DirectHealth::Responsive;
    }

    /// Records a packet from the relay. `peer_needs_relay` says that the peer hears nothing on the direct path.
    pub(super) fn record_relayed_arrival(&mut self, now: Instant, peer_needs_relay: bool) {
        self.unanswered_ping_at = None;
        if self.direct == DirectHealth::Doubted {
            // The peer is alive, so the direct path must be at fault. Start the timeout for closing that path.
            self.direct = DirectHealth::RelayOnly(now);
        }
        if peer_needs_relay {
            self.peer_needs_relay_until = now + limits::BOTH_PATHS;
            self.was_heard_at_request = now < self.heard_directly_at + limits::DOUBT_AFTER / 2;
        }
    }

    /// Resets the state of the direct path after that path has closed.
    pub(super) const fn reset_direct(&mut self) {
        self.direct = DirectHealth::Responsive;
    }

    /// Applies the timeouts that are due. Returns whether the direct path is dead.
    pub(super) fn advance(&mut self, now: Instant) -> bool {
        let is_due = self.direct_deadline().is_some_and(|at| at <= now);
        if !is_due {
            return false;
        }
        if matches!(self.direct, DirectHealth::AwaitingAnswer(_)) {
            // Don't close the path yet: it may work, and the peer's page may just be too busy to answer.
            self.direct = DirectHealth::Doubted;
            return false;
        }
        // The peer has been heard only through the relay for too long.
        true
    }

    /// Returns whether a ping has gone unanswered on all paths for too long. If so, clears that timeout, so that it is
    /// reported only once.
    pub(super) fn poll_ping_timeout(&mut self, now: Instant) -> bool {
        let is_overdue = self.unanswered_ping_at.is_some_and(|at| at + limits::PROBE_AFTER <= now);
        if is_overdue {
            self.unanswered_ping_at = None;
        }
        is_overdue
    }

    /// Whether the answer to a ping is overdue on the direct path.
    pub(super) const fn is_direct_unresponsive(&self) -> bool {
        matches!(self.direct, DirectHealth::Doubted | DirectHealth::RelayOnly(_))
    }

    /// Whether messages must take the relay too, because this end or the peer hears nothing on the direct path.
    pub(super) fn wants_both_paths(&self, now: Instant) -> bool {
        self.is_direct_unresponsive() || now < self.peer_needs_relay_until
    }

    /// Whether only the peer doubts the direct path. Either that path has failed in one direction, or this page's
    /// messages are late.
    pub(super) fn is_peer_waiting(&self, now: Instant) -> bool {
        self.was_heard_at_request
            && now < self.peer_needs_relay_until
            && !self.is_direct_unresponsive()
    }

    pub(super) fn next_wake(&self) -> Option<Instant> {
        let ping_deadline = self.unanswered_ping_at.map(|at| at + limits::PROBE_AFTER);
        ping_deadline.into_iter().chain(self.direct_deadline()).min()
    }

    /// When the present state of the direct path times out.
    fn direct_deadline(&self) -> Option<Instant> {
        match self.direct {
            DirectHealth::Responsive | DirectHealth::Doubted => None,
            DirectHealth::AwaitingAnswer(at) => Some(at + limits::DOUBT_AFTER),
            DirectHealth::RelayOnly(at) => Some(at + limits::GIVE_UP_AFTER),
        }
    }
}
