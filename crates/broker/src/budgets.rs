//! A map of token buckets. A full bucket is not stored, so idle keys take no memory.

use std::collections::BTreeMap;

use seesaw_protocol::time::Instant;

use crate::limits;
use crate::rate_limiter::{Rate, RateLimiter};

/// A token bucket for each key, all with one [`Rate`].
#[derive(Debug)]
pub struct Budgets<K> {
    rate: Rate,
    buckets: BTreeMap<K, RateLimiter>,
}

impl<K: Ord> Budgets<K> {
    /// Buckets that are all full.
    #[must_use]
    pub const fn new(rate: Rate) -> Self {
        Self { rate, buckets: BTreeMap::new() }
    }

    /// Takes `bytes` out of a bucket, even if that puts it in debt. Returns the time at which the debt is paid, which
    /// is `now` or earlier if there is no debt. The caller must bound the number of keys.
    pub fn charge(&mut self, now: Instant, key: K, bytes: usize) -> Instant {
        let bucket = self.buckets.entry(key).or_insert(RateLimiter::new(now));
        bucket.charge(now, bytes, self.rate)
    }

    /// Takes `bytes` out of a bucket. Returns `false` and takes nothing if the bucket has too few, or if the key is new
    /// and [`limits::SIGNAL_IDLE_BUCKETS`] buckets are in use.
    pub fn spend(&mut self, now: Instant, key: K, bytes: usize) -> bool {
        let known = self.buckets.get(&key).copied();
        let has_space = known.is_some() || self.buckets.len() < limits::SIGNAL_IDLE_BUCKETS;
        let mut bucket = known.unwrap_or(RateLimiter::new(now));
        let is_paid = has_space && bucket.charge(now, bytes, self.rate) <= now;
        if is_paid {
            self.buckets.insert(key, bucket);
        }
        is_paid
    }

    /// Forgets the buckets that are full again. To be called about once a second.
    pub fn sweep(&mut self, now: Instant) {
        self.buckets.retain(|_, bucket| bucket.full_at() > now);
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;

    const START: Instant = Instant::from_micros(60_000_000);
    const RATE: Rate = Rate { burst_bytes: 2, bytes_per_second: 1 };

    #[test]
    fn what_is_refused_costs_nothing_and_each_key_pays_for_itself() {
        let mut budgets = Budgets::new(RATE);
        assert_eq!([0; 4].map(|_| budgets.spend(START, 'a', 1)), [true, true, false, false]);
        assert!(budgets.spend(START, 'b', 1));
        assert!(budgets.spend(START + Duration::from_secs(1), 'a', 1));
    }

    #[test]
    fn forged_keys_take_bounded_memory_until_their_buckets_are_full() {
        let mut budgets = Budgets::new(RATE);
        assert!((0..limits::SIGNAL_IDLE_BUCKETS).all(|key| budgets.spend(START, key, 1)));
        budgets.sweep(START);
        assert!(!budgets.spend(START, usize::MAX, 1));
        assert!(budgets.spend(START, 0, 1));
        let later = START + Duration::from_secs(1);
        budgets.sweep(later);
        assert!(budgets.spend(later, usize::MAX, 1));
    }
}
