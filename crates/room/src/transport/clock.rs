//! The clock of a transport's time-outs. It stands still while the page is [stalled](StallDetector), so that a slow page does
//! not take its paths and its socket for dead.

use core::time::Duration;

use crate::stall::StallDetector;
use protocol::time::Instant;

/// The shell's clock, less the time in which the page could not listen.
#[derive(Debug, Default)]
pub(super) struct Clock {
    stall_detector: StallDetector,
    behind: Duration,
    called_at: Instant,
}

impl Clock {
    /// Records an input. The transport had asked for a tick at `wake`; both times are the shell's.
    pub(super) fn record(&mut self, now: Instant, wake: Option<Instant>, listens: bool) {
        self.behind +=
            self.stall_detector.record(now, wake.map(|at| at.max(self.called_at)), listens);
        self.called_at = now;
    }

    /// This clock's reading at a time of the shell.
    pub(super) fn read(&self, now: Instant) -> Instant {
        now - self.behind
    }

    /// The shell's time for the next tick, if work is `due` at a reading of this clock.
    pub(super) fn next_wake(&self, due: Option<Instant>) -> Option<Instant> {
        self.stall_detector.next_wake(due.map(|at| at + self.behind))
    }
}
