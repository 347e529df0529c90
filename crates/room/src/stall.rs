//! Detects that a page is stalled: too busy to receive its messages and timers.
//!
//! An overloaded browser still delivers keys and clicks, while messages and timers wait for seconds. The page hears
//! nothing from its peers then, although they have answered. The page notices this because a tick that it has requested
//! does not arrive.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::limits;

/// How soon an overdue tick is requested again. Shells rely on a wake-up being later than the last input.
const TICK_RETRY: Duration = Duration::from_millis(1);

/// Measures for how long a page is stalled, so that its timeouts can be extended by that time.
#[derive(Clone, Copy, Debug, Default)]
pub struct StallDetector {
    /// While a tick is overdue: the instant from which further time counts as stalled.
    stalled_from: Option<Instant>,
    last_input: Instant,
}

impl StallDetector {
    /// Records an input of a page that had asked to be woken at `wake`. `is_timer_or_message` is
    /// [`Input::shows_listening`](crate::Input::shows_listening). Returns for how long the page was stalled since the
    /// previous input. A gap beyond [`limits::MAX_STALL`] is a sleep, and counts as zero.
    pub fn record(
        &mut self,
        now: Instant,
        wake: Option<Instant>,
        is_timer_or_message: bool,
    ) -> Duration {
        self.last_input = now;
        let stalled_from = match (self.stalled_from, wake) {
            (Some(from), _) => from,
            (None, Some(wake)) if wake <= now => wake + limits::LATE_TICK,
            // No tick is overdue.
            (None, _) => return Duration::ZERO,
        };
        // A timer or a message ends the stall. Otherwise it continues, and the next call reports the time from now on.
        self.stalled_from = if is_timer_or_message { None } else { Some(stalled_from.max(now)) };

        let span = now.saturating_since(stalled_from);
        let has_slept = span > limits::MAX_STALL;
        if has_slept { Duration::ZERO } else { span }
    }

    /// When to wake a page whose next work is due at `wake`. An overdue tick is requested again even if a click has
    /// done its work, because a click does not show that the stall is over.
    #[must_use]
    pub fn next_wake(&self, wake: Option<Instant>) -> Option<Instant> {
        let overdue_tick = self
            .stalled_from
            .map(|from| if from > self.last_input { from } else { from + TICK_RETRY });
        overdue_tick.into_iter().chain(wake).min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(millis: u64) -> Instant {
        Instant::from_micros(millis * 1_000)
    }

    #[test]
    fn a_page_is_stalled_from_a_late_tick_until_it_listens() {
        let mut stall_detector = StallDetector::default();

        // The time, the wake-up before it, whether the page listens; the stalled time, and the next wake-up.
        for (now, wake, is_timer_or_message, stalled, next) in [
            (90, 100, false, 0, 60_000),
            (100, 100, false, 0, 150),
            (200, 900, false, 50, 201),
            (300, 900, true, 100, 60_000),
            (950, 900, true, 0, 60_000),
            (11_050, 1_000, true, 10_000, 60_000),
            (22_051, 12_000, true, 0, 60_000),
        ] {
            let span = stall_detector.record(at(now), Some(at(wake)), is_timer_or_message);

            assert_eq!(span.as_millis(), stalled, "at {now}");
            assert_eq!(stall_detector.next_wake(Some(at(60_000))), Some(at(next)), "at {now}");
        }
    }
}
