//! The clock of a transport's timeouts. It stands still while the page is [stalled](StallDetector), so that a slow
//! page does not mistake its paths and its socket for dead.

use core::time::Duration;

use crate::stall::StallDetector;
use seesaw_protocol::time::Instant;

/// The shell's clock, minus the time for which the page was stalled.
#[derive(Debug, Default)]
pub(super) struct Clock {
    stall_detector: StallDetector,
    /// The total time for which the page was stalled.
    total_stalled: Duration,
    /// The shell's time of the last input.
    last_input_at: Instant,
}

impl Clock {
    /// Records an input, and holds the clock back by any stall that the input reveals. `now` and `requested_wake` are
    /// on the shell's clock. A timer or a message ends a stall, but a user's action does not.
    pub(super) fn record(
        &mut self,
        now: Instant,
        requested_wake: Option<Instant>,
        is_timer_or_message: bool,
    ) {
        // If the deadline had already passed at the previous input, the shell could not have met it. Measure the tick's
        // delay from that input, so that the time before it does not count as a stall.
        let requested_wake = requested_wake.map(|at| at.max(self.last_input_at));
        let stalled_for = self.stall_detector.record(now, requested_wake, is_timer_or_message);
        self.total_stalled += stalled_for;
        self.last_input_at = now;
    }

    /// Converts a time of the shell to this clock.
    pub(super) fn read(&self, now: Instant) -> Instant {
        now - self.total_stalled
    }

    /// When the shell should send the next tick, on the shell's clock. `due` is the next deadline on this clock.
    pub(super) fn next_wake(&self, due: Option<Instant>) -> Option<Instant> {
        self.stall_detector.next_wake(due.map(|at| at + self.total_stalled))
    }
}
