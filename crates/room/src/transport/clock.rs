//! The clock of a transport's timeouts. It stands still while the page is [stalled](StallDetector), so that a slow
//! page does not mistake its paths and its socket for dead.

use core::time::Duration;

use crate::stall::StallDetector;
use protocol::time::Instant;

/// The shell's clock, less the time in which the page could not listen.
#[derive(Debug, Default)]
pub(super) struct Clock {
    stall_detector: StallDetector,
    /// The total time for which the page was stalled.
    behind: Duration,
    /// The shell's time of the last input.
    called_at: Instant,
}

impl Clock {
    /// Records an input, and holds the clock back by any stall that it reveals. The transport had asked for a tick at
    /// `wake`; both times are the shell's. `listens` says that the input is of a kind that a stalled page does not get.
    pub(super) fn record(&mut self, now: Instant, wake: Option<Instant>, listens: bool) {
        // A deadline that had passed before the previous input counts only from that input.
        let wake = wake.map(|at| at.max(self.called_at));
        let stalled_for = self.stall_detector.record(now, wake, listens);
        self.behind += stalled_for;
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
