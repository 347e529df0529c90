//! Tracks whether the peer of a link answers, and on which path. It watches the session's own pings, so it adds no
//! traffic to a link that works.

use protocol::time::Instant;

use super::limits;

/// The state of a direct path that is open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum DirectPath {
    #[default]
    Heard,
    /// A ping was sent at this time, and nothing has been heard since.
    Asked(Instant),
    /// The answer is overdue.
    Doubted,
    /// The answer is overdue, but the peer was heard through the relay at this time.
    RelayOnly(Instant),
}

/// What one end hears of the other.
#[derive(Debug, Default)]
pub(super) struct Hearing {
    direct: DirectPath,
    /// When the oldest ping was sent since the peer was last heard on any path.
    asked_at: Option<Instant>,
    /// Until this time, the peer wants its messages through the relay too.
    peer_needs_relay_until: Instant,
}

impl Hearing {
    /// Records that a ping was sent. `is_open` says whether it also took the direct path.
    pub(super) fn record_ping(&mut self, now: Instant, is_open: bool) {
        self.asked_at.get_or_insert(now);
        if is_open && self.direct == DirectPath::Heard {
            self.direct = DirectPath::Asked(now);
        }
    }

    /// Records a message on the direct path, which ends any doubt about that path.
    pub(super) const fn hear_directly(&mut self) {
        self.asked_at = None;
        self.direct = DirectPath::Heard;
    }

    /// Records a packet from the relay. `peer_needs_relay` says that the peer doubts the direct path.
    pub(super) fn hear_relayed(&mut self, now: Instant, peer_needs_relay: bool) {
        self.asked_at = None;
        if self.direct == DirectPath::Doubted {
            // The peer is alive, so the silence is the direct path's. This starts the timeout for giving it up.
            self.direct = DirectPath::RelayOnly(now);
        }
        if peer_needs_relay {
            self.peer_needs_relay_until = now + limits::BOTH_PATHS;
        }
    }

    /// Resets the state of the direct path after that path has closed.
    pub(super) const fn forget_direct(&mut self) {
        self.direct = DirectPath::Heard;
    }

    /// Applies the timeouts that are due. Returns whether the direct path is dead.
    pub(super) fn advance(&mut self, now: Instant) -> bool {
        let is_due = self.direct_due().is_some_and(|at| at <= now);
        if !is_due {
            return false;
        }
        if matches!(self.direct, DirectPath::Asked(_)) {
            // Silence alone only raises doubt, because the peer itself may be stalled.
            self.direct = DirectPath::Doubted;
            return false;
        }
        // The peer has been heard only through the relay for too long.
        true
    }

    /// Whether an answer is overdue on all paths. Returns `true` at most once for each ping.
    pub(super) fn take_silence(&mut self, now: Instant) -> bool {
        let is_overdue = self.asked_at.is_some_and(|at| at + limits::PROBE_AFTER <= now);
        if is_overdue {
            self.asked_at = None;
        }
        is_overdue
    }

    /// Whether this end doubts the direct path.
    pub(super) const fn doubts(&self) -> bool {
        matches!(self.direct, DirectPath::Doubted | DirectPath::RelayOnly(_))
    }

    /// Whether either end doubts the direct path.
    pub(super) fn wants_both_paths(&self, now: Instant) -> bool {
        self.doubts() || now < self.peer_needs_relay_until
    }

    pub(super) fn next_wake(&self) -> Option<Instant> {
        let silence_due = self.asked_at.map(|at| at + limits::PROBE_AFTER);
        silence_due.into_iter().chain(self.direct_due()).min()
    }

    /// When the present state of the direct path times out.
    fn direct_due(&self) -> Option<Instant> {
        match self.direct {
            DirectPath::Heard | DirectPath::Doubted => None,
            DirectPath::Asked(at) => Some(at + limits::DOUBT_AFTER),
            DirectPath::RelayOnly(at) => Some(at + limits::GIVE_UP_AFTER),
        }
    }
}
