//! The node's monotonic clock.

use seesaw_protocol::time::Instant;

/// Follows the shell's clock, but never runs backwards. If the shell's clock is set back, this clock ignores the jump
/// and continues from where it was.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock {
    told: Instant,
    now: Instant,
}

impl Clock {
    pub(crate) const fn new(told: Instant) -> Self {
        Self { told, now: told }
    }

    /// Advances this clock. `told` is the current time on the shell's clock.
    pub(crate) fn advance(&mut self, told: Instant) {
        self.now = self.now + told.saturating_since(self.told);
        self.told = told;
    }

    pub(crate) const fn now(&self) -> Instant {
        self.now
    }

    /// Converts a time of this clock to the shell's clock.
    pub(crate) fn told_at(&self, time: Instant) -> Instant {
        self.told + time.saturating_since(self.now)
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;

    #[test]
    fn a_clock_that_is_set_back_costs_no_time() {
        let at = |seconds: u64| Instant::from_micros(seconds * 1_000_000);
        let mut clock = Clock::new(at(100));
        clock.advance(at(110));
        clock.advance(at(50));
        clock.advance(at(55));
        assert_eq!(clock.now(), at(115));
        assert_eq!(clock.told_at(clock.now() + Duration::from_secs(1)), at(56));
    }
}
