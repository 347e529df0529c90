//! Limits how many bytes a client, or all clients of one source, may send: the generic cell rate
//! algorithm (ITU-T I.371, annex A), a token bucket that stores one instant instead of a fill level
//! and a timer.
//!
//! Everything that a client sent is charged, so a bucket can be in debt. The client is not read
//! again before the debt is paid.

use core::time::Duration;

use seesaw_protocol::time::Instant;

/// The capacity and the refill rate of a token bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rate {
    /// How many bytes may be sent at once.
    pub burst_bytes: usize,
    /// How many bytes a second may be sent beyond the burst. Zero counts as one.
    pub bytes_per_second: usize,
}

/// A token bucket, with the capacity and the refill rate of a [`Rate`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct RateLimiter {
    /// When the bucket is full again (the algorithm's "theoretical arrival time").
    full_at: Instant,
}

impl RateLimiter {
    /// A full bucket.
    pub(crate) const fn new(now: Instant) -> Self {
        Self { full_at: now }
    }

    /// Takes `bytes` out of the bucket, and returns [when its debt is paid](Self::paid_at).
    pub(crate) fn charge(&mut self, now: Instant, bytes: usize, rate: Rate) -> Instant {
        self.full_at = self.full_at.max(now) + refill_time(bytes, rate);
        self.paid_at(rate)
    }

    /// The time at which the bucket's debt is paid. The bucket is in debt only while this time is in the future.
    pub(crate) fn paid_at(&self, rate: Rate) -> Instant {
        let burst = refill_time(rate.burst_bytes, rate).as_micros();
        let burst = u64::try_from(burst).unwrap_or(u64::MAX);
        Instant::from_micros(self.full_at.as_micros().saturating_sub(burst))
    }

    /// When the bucket is full again.
    pub(crate) const fn full_at(&self) -> Instant {
        self.full_at
    }
}

/// How long a bucket takes to refill by `bytes`.
pub(crate) fn refill_time(bytes: usize, rate: Rate) -> Duration {
    let per_second = rate.bytes_per_second.max(1) as u64;
    // Only a configured value can be large enough to overflow this product.
    let micros = (bytes as u64).saturating_mul(1_000_000) / per_second;
    Duration::from_micros(micros)
}

#[cfg(test)]
mod tests {
    use super::*;

    const RATE: Rate = Rate { burst_bytes: 1_000, bytes_per_second: 100 };

    #[test]
    fn the_burst_is_available_at_once_and_a_debt_is_paid_at_the_steady_rate() {
        let start = Instant::from_micros(50_000_000);
        let mut limiter = RateLimiter::new(start);
        assert!(limiter.charge(start, 600, RATE) <= start);
        assert!(limiter.charge(start, 400, RATE) <= start);
        assert_eq!(limiter.charge(start, 50, RATE), start + Duration::from_millis(500));
        assert_eq!(limiter.charge(start, 50, RATE), start + Duration::from_secs(1));
        let later = start + Duration::from_secs(1);
        assert_eq!(limiter.charge(later, 0, RATE), later);
        assert_eq!(limiter.full_at(), start + Duration::from_secs(11));
    }

    #[test]
    fn the_bucket_never_holds_more_than_the_burst() {
        let start = Instant::from_micros(0);
        let mut limiter = RateLimiter::new(start);
        let later = start + Duration::from_secs(3_600);
        assert!(limiter.charge(later, 1_000, RATE) <= later);
        assert!(limiter.charge(later, 1, RATE) > later);
    }
}
