//! A token bucket, which limits how often something may happen and allows a burst. RFC 2697 calls its two numbers the
//! committed information rate and the committed burst size.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::limits::{BACKLOG, Rate};

/// The bucket counts millionths of a token, so that it gains a whole number of them in each microsecond.
const MICROS: u64 = 1_000_000;

/// A bucket that is filled at a rate, up to its burst.
#[derive(Clone, Copy, Debug)]
pub struct TokenBucket {
    rate: Rate,
    /// The tokens at [`filled_at`](Self::filled_at), in millionths.
    tokens: u64,
    filled_at: Instant,
}

impl TokenBucket {
    /// A full bucket.
    #[must_use]
    pub const fn new(rate: Rate, now: Instant) -> Self {
        Self { rate, tokens: rate.burst as u64 * MICROS, filled_at: now }
    }

    /// Whether the bucket holds this many tokens.
    #[must_use]
    pub fn holds(&self, now: Instant, tokens: u32) -> bool {
        u64::from(tokens) * MICROS <= self.level(now)
    }

    /// Takes tokens out. Returns whether there were enough; otherwise the bucket stays as it was.
    pub fn take(&mut self, now: Instant, tokens: u32) -> bool {
        self.tokens = self.level(now);
        self.filled_at = self.filled_at.max(now);

        let Some(rest) = self.tokens.checked_sub(u64::from(tokens) * MICROS) else { return false };
        self.tokens = rest;
        true
    }

    /// Adds the tokens that accrued in the `span` before `now`, even beyond the burst. The excess is limited to what
    /// accrues in [`BACKLOG`].
    pub fn overfill(&mut self, now: Instant, span: Duration) {
        let tokens = self.level(now - span).saturating_add(self.inflow(span));
        self.tokens = tokens.min(self.burst() + self.inflow(BACKLOG));
        self.filled_at = now;
    }

    /// The content of the bucket at `now`, in millionths of a token.
    fn level(&self, now: Instant) -> u64 {
        let inflow = self.inflow(now.saturating_since(self.filled_at));
        let refilled = self.tokens.saturating_add(inflow).min(self.burst());
        // An overfilled bucket keeps its excess.
        refilled.max(self.tokens)
    }

    /// How many millionths of a token accrue in `span`.
    fn inflow(&self, span: Duration) -> u64 {
        u64::try_from(span.as_micros())
            .unwrap_or(u64::MAX)
            .saturating_mul(u64::from(self.rate.per_second))
    }

    /// The capacity of the bucket, in millionths of a token.
    fn burst(&self) -> u64 {
        u64::from(self.rate.burst) * MICROS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bucket_gives_its_burst_and_then_its_rate() {
        let at = |ms: u64| Instant::from_micros(ms * 1_000);
        let mut bucket = TokenBucket::new(Rate { burst: 3, per_second: 2 }, at(0));
        assert!(bucket.holds(at(0), 3));
        assert!(!bucket.holds(at(0), 4));

        assert!(bucket.take(at(0), 1));
        assert!(bucket.take(at(0), 2));

        assert!(!bucket.take(at(499), 1));
        assert!(bucket.take(at(500), 1));
        assert!(!bucket.take(at(999), 1));

        assert!(bucket.take(at(60_000), 3), "it never holds more than its burst");
        assert!(!bucket.take(at(60_000), 1));
        assert!(!bucket.take(at(0), 1), "a clock that goes back fills nothing");
    }

    #[test]
    fn the_largest_numbers_do_not_overflow() {
        let rate = Rate { burst: u32::MAX, per_second: u32::MAX };
        let mut bucket = TokenBucket::new(rate, Instant::from_micros(0));
        assert!(bucket.take(Instant::from_micros(u64::MAX), u32::MAX));
        assert!(!bucket.take(Instant::from_micros(u64::MAX), 1));
    }

    #[test]
    fn a_bucket_is_overfilled_by_a_bounded_backlog() {
        for (secs, tokens) in [(8, 19), (600, 123)] {
            let start = Instant::default();
            let span = Duration::from_secs(secs);
            let mut bucket = TokenBucket::new(Rate { burst: 3, per_second: 2 }, start);

            bucket.overfill(start + span, span);

            assert!(bucket.take(start + 2 * span, tokens));
            assert!(!bucket.holds(start + 2 * span, 1));
        }
    }
}
