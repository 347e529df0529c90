//! Tracks whether the peer of a link answers, and on which path. It watches the session's own pings, so it adds no
//! traffic to a link that works.

use protocol::time::Instant;

use crate::limits;

/// The state of a direct path that is open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum DirectPath {
    #[default]
    Heard,
    /// A ping was sent then, and nothing was heard since.
    Asked(Instant),
    /// The answer is overdue.
    Doubted,
    /// The same, and since then the peer has been heard through the relay.
    Outdone(Instant),
}

/// What one end hears of the other.
#[derive(Debug, Default)]
pub(crate) struct Hearing {
    direct: DirectPath,
    /// When a ping was sent, after which nothing was heard on any path.
    asked_at: Option<Instant>,
    /// Until then the peer wants its messages through the relay too.
    peer_needs_relay_until: Instant,
}

impl Hearing {
    /// A ping is sent, on the direct path too if that `is_open`.
    pub(crate) fn record_ping(&mut self, now: Instant, is_open: bool) {
        self.asked_at.get_or_insert(now);
        if is_open && self.direct == DirectPath::Heard {
            self.direct = DirectPath::Asked(now);
        }
    }

    pub(crate) const fn hear_directly(&mut self) {
        self.asked_at = None;
        self.direct = DirectPath::Heard;
    }

    pub(crate) fn hear_relayed(&mut self, now: Instant, peer_needs_relay: bool) {
        self.asked_at = None;
        if self.direct == DirectPath::Doubted {
            self.direct = DirectPath::Outdone(now);
        }
        if peer_needs_relay {
            self.peer_needs_relay_until = now + limits::BOTH_PATHS;
        }
    }

    /// There is no open direct path any more.
    pub(crate) const fn forget_direct(&mut self) {
        self.direct = DirectPath::Heard;
    }

    /// Lets the time pass. Returns whether the direct path is dead.
    pub(crate) fn advance(&mut self, now: Instant) -> bool {
        let is_due = self.direct_due().is_some_and(|at| at <= now);
        if is_due && matches!(self.direct, DirectPath::Asked(_)) {
            self.direct = DirectPath::Doubted;
            return false;
        }
        is_due
    }

    /// Whether an answer is overdue on all paths. That is true once for each ping.
    pub(crate) fn take_silence(&mut self, now: Instant) -> bool {
        self.asked_at.take_if(|at| *at + limits::PROBE_AFTER <= now).is_some()
    }

    /// Whether this end doubts the direct path.
    pub(crate) const fn doubts(&self) -> bool {
        matches!(self.direct, DirectPath::Doubted | DirectPath::Outdone(_))
    }

    /// Whether either end doubts it.
    pub(crate) fn wants_both_paths(&self, now: Instant) -> bool {
        self.doubts() || now < self.peer_needs_relay_until
    }

    pub(crate) fn next_wake(&self) -> Option<Instant> {
        self.asked_at.map(|at| at + limits::PROBE_AFTER).into_iter().chain(self.direct_due()).min()
    }

    fn direct_due(&self) -> Option<Instant> {
        match self.direct {
            DirectPath::Heard | DirectPath::Doubted => None,
            DirectPath::Asked(at) => Some(at + limits::DOUBT_AFTER),
            DirectPath::Outdone(at) => Some(at + limits::GIVE_UP_AFTER),
        }
    }
}
