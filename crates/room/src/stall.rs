//! The time in which a page could not listen.
//!
//! An overloaded browser still delivers keys and clicks, while messages and timers wait for seconds. The page hears
//! nothing from its peers then, although they have answered. It can tell by the tick that it has asked for and does not
//! get.

use core::time::Duration;

use protocol::time::Instant;

use crate::limits;

/// How soon an owed tick is asked for again. Shells rely on a wake-up being later than the last input.
const SOON: Duration = Duration::from_millis(1);

/// Measures for how long a page is stalled, so that its time-outs can leave that time out.
#[derive(Clone, Copy, Debug, Default)]
pub struct StallDetector {
    /// While a tick is owed: the instant from which further time counts as stalled.
    from: Option<Instant>,
    last_input: Instant,
}

impl StallDetector {
    /// Records an input of a page that had asked to be woken at `wake`. `listens` is
    /// [`Input::shows_listening`](crate::Input::shows_listening). Returns for how long the page was stalled since the
    /// previous input.
    pub fn record(&mut self, now: Instant, wake: Option<Instant>, listens: bool) -> Duration {
        self.last_input = now;
        let owed = || wake.filter(|&at| at <= now).map(|at| at + limits::LATE_TICK);
        let Some(from) = self.from.or_else(owed) else { return Duration::ZERO };
        self.from = (!listens).then_some(from.max(now));
        let span = now.saturating_since(from);
        if span > limits::LONGEST_STALL { Duration::ZERO } else { span }
    }

    /// When to wake a page whose next work is due at `wake`. A click may have done the work of an owed tick, but only
    /// the tick shows that the page listens.
    #[must_use]
    pub fn next_wake(&self, wake: Option<Instant>) -> Option<Instant> {
        let owed = self.from.map(|from| if from > self.last_input { from } else { from + SOON });
        owed.into_iter().chain(wake).min()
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
        for (now, wake, listens, stalled, next) in [
            (90, 100, false, 0, 60_000),
            (100, 100, false, 0, 150),
            (200, 900, false, 50, 201),
            (300, 900, true, 100, 60_000),
            (950, 900, true, 0, 60_000),
            (11_050, 1_000, true, 10_000, 60_000),
            (22_051, 12_000, true, 0, 60_000),
        ] {
            assert_eq!(
                stall_detector.record(at(now), Some(at(wake)), listens).as_millis(),
                stalled,
                "at {now}"
            );
            assert_eq!(stall_detector.next_wake(Some(at(60_000))), Some(at(next)), "at {now}");
        }
    }
}
