//! Keeps a token bucket for each peer id and each source address, and counts the clients of each source.
//!
//! A bucket outlives its socket, so a client can't refill it by reconnecting. A bucket without a client is dropped once
//! it is full, because a new bucket would be the same.

use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;

use crate::config::Config;
use crate::ids::{PeerId, Source};
use crate::limits;
use crate::rate_limiter::{RateLimiter, refill_time};

/// The accounts of all sources, and those of the ids that are not registered.
#[derive(Debug, Default)]
pub(crate) struct Accounts {
    sources: BTreeMap<Source, SourceAccount>,
    idle_sources: Ledger<Source>,
    idle_ids: Ledger<PeerId>,
}

/// The account of a source with registered clients.
#[derive(Debug)]
struct SourceAccount {
    clients: usize,
    limiter: RateLimiter,
}

impl Accounts {
    /// How many registered clients a source has.
    pub(crate) fn clients(&self, source: Source) -> usize {
        self.sources.get(&source).map_or(0, |account| account.clients)
    }

    /// Charges a source, and returns the time at which its debt is paid.
    pub(crate) fn charge(
        &mut self,
        now: Instant,
        source: Source,
        bytes: usize,
        config: &Config,
    ) -> Instant {
        if let Some(limiter) = self.limiter_of(source) {
            return limiter.charge(now, bytes, config.source_rate);
        }
        let mut limiter = RateLimiter::new(now);
        let paid_at = limiter.charge(now, bytes, config.source_rate);
        self.idle_sources.put(now, source, limiter);
        paid_at
    }

    /// Charges a source for a request, unless its debt exceeds `credit` bytes. In that case the request must be
    /// refused, and the error is the time at which the debt is paid. A refused request adds no debt, so a flood of
    /// requests locks out the source's other clients only while it lasts.
    pub(crate) fn admit(
        &mut self,
        now: Instant,
        source: Source,
        bytes: usize,
        credit: usize,
        config: &Config,
    ) -> Result<(), Instant> {
        let paid_at = self.charge(now, source, 0, config);
        if paid_at > now + refill_time(credit, config.source_rate) {
            return Err(paid_at);
        }
        self.charge(now, source, bytes, config);
        Ok(())
    }

    /// Charges a source if it can pay without going into debt; otherwise returns the time at which it can. The charge
    /// is capped at half a bucket, because the request itself is charged too.
    pub(crate) fn buy(
        &mut self,
        now: Instant,
        source: Source,
        bytes: usize,
        config: &Config,
    ) -> Result<(), Instant> {
        let bytes = bytes.min(config.source_rate.burst_bytes / 2);
        let mut limiter = self.limiter_of(source).copied().unwrap_or(RateLimiter::new(now));
        let paid_at = limiter.charge(now, bytes, config.source_rate);
        if paid_at > now {
            return Err(paid_at);
        }
        self.charge(now, source, bytes, config);
        Ok(())
    }

    /// The bucket of a source. `None` means that no bucket is stored, which is the same as a full bucket.
    fn limiter_of(&mut self, source: Source) -> Option<&mut RateLimiter> {
        match self.sources.get_mut(&source) {
            Some(account) => Some(&mut account.limiter),
            None => self.idle_sources.get_mut(&source),
        }
    }

    /// Adds a client of `source`, and returns the bucket of its id.
    pub(crate) fn register(&mut self, now: Instant, source: Source, id: &PeerId) -> RateLimiter {
        let account = self.sources.entry(source).or_insert_with(|| {
            let limiter = self.idle_sources.take(&source).unwrap_or(RateLimiter::new(now));
            SourceAccount { clients: 0, limiter }
        });
        account.clients += 1;
        self.idle_ids.take(id).unwrap_or(RateLimiter::new(now))
    }

    /// Removes a client of `source`, and keeps the bucket of its id.
    pub(crate) fn unregister(
        &mut self,
        now: Instant,
        source: Source,
        id: PeerId,
        limiter: RateLimiter,
    ) {
        self.idle_ids.put(now, id, limiter);
        let Some(account) = self.sources.get_mut(&source) else {
            return;
        };
        account.clients -= 1;
        if account.clients == 0 {
            let limiter = account.limiter;
            self.sources.remove(&source);
            self.idle_sources.put(now, source, limiter);
        }
    }
}

/// Buckets that have no client. Each is kept until it is full again.
///
/// Invariant: `buckets` and `order` hold the same keys and instants.
#[derive(Debug)]
struct Ledger<K> {
    buckets: BTreeMap<K, Bucket>,
    /// The keys, ordered by the time of their next check.
    order: BTreeSet<(Instant, K)>,
}

#[derive(Debug)]
struct Bucket {
    limiter: RateLimiter,
    /// When to check the bucket: the time at which it is full, or earlier if it was charged while idle.
    look_at: Instant,
}

impl<K> Default for Ledger<K> {
    fn default() -> Self {
        Self { buckets: BTreeMap::new(), order: BTreeSet::new() }
    }
}

impl<K: Clone + Ord> Ledger<K> {
    fn take(&mut self, key: &K) -> Option<RateLimiter> {
        let Bucket { limiter, look_at } = self.buckets.remove(key)?;
        self.order.remove(&(look_at, key.clone()));
        Some(limiter)
    }

    /// The stored bucket of `key`, which the caller may charge.
    fn get_mut(&mut self, key: &K) -> Option<&mut RateLimiter> {
        self.buckets.get_mut(key).map(|bucket| &mut bucket.limiter)
    }

    /// Stores a bucket and drops all full buckets. If there are still too many, drops the bucket that is full soonest.
    fn put(&mut self, now: Instant, key: K, limiter: RateLimiter) {
        self.take(&key);
        self.insert(key, limiter);
        while let Some((look_at, key)) = self.order.first()
            && (*look_at <= now || self.buckets.len() > limits::SIGNAL_IDLE_BUCKETS)
        {
            let look_at = *look_at;
            let key = key.clone();
            if let Some(limiter) = self.take(&key).filter(|limiter| limiter.full_at() > look_at) {
                self.insert(key, limiter);
            }
        }
    }

    fn insert(&mut self, key: K, limiter: RateLimiter) {
        let look_at = limiter.full_at();
        self.order.insert((look_at, key.clone()));
        self.buckets.insert(key, Bucket { limiter, look_at });
    }
}

#[cfg(test)]
mod tests {
    use core::net::Ipv4Addr;
    use core::time::Duration;

    use super::*;

    fn source(last: u8) -> Source {
        Source::from(core::net::IpAddr::from(Ipv4Addr::new(192, 0, 2, last)))
    }

    #[test]
    fn a_source_keeps_its_debt_while_it_has_no_client() {
        let mut accounts = Accounts::default();
        let config = Config::default();
        let now = Instant::from_micros(1_000_000_000);
        let burst = config.source_rate.burst_bytes;
        assert!(accounts.charge(now, source(1), burst, &config) <= now);
        let id = PeerId::new("alice").expect("a short id");
        let limiter = accounts.register(now, source(1), &id);
        assert!(accounts.charge(now, source(1), 1_000_000, &config) > now);
        accounts.unregister(now, source(1), id, limiter);
        assert_eq!(accounts.clients(source(1)), 0);
        assert!(accounts.charge(now, source(1), 1, &config) > now);
        assert!(accounts.charge(now, source(2), 1, &config) <= now, "another source has no debt");
    }

    #[test]
    fn a_source_that_waits_as_long_as_it_is_told_can_pay() {
        let mut accounts = Accounts::default();
        let config = Config::default();
        let mut now = Instant::from_micros(1_000_000_000);
        let burst = config.source_rate.burst_bytes;
        for bytes in [burst / 4, burst / 2, burst, burst * 3, 1] {
            accounts.charge(now, source(1), 1_000, &config);
            if let Err(paid_at) = accounts.buy(now, source(1), bytes, &config) {
                assert!(accounts.buy(now, source(1), bytes, &config).is_err());
                now = paid_at + Duration::from_secs(1);
                accounts.charge(now, source(1), 1_000, &config);
                assert_eq!(accounts.buy(now, source(1), bytes, &config), Ok(()), "{bytes}");
            }
        }
        assert!(now > Instant::from_micros(1_000_000_000));
    }

    #[test]
    fn buckets_are_dropped_when_they_are_full() {
        let mut ledger = Ledger::default();
        let config = Config::default();
        let now = Instant::from_micros(0);
        for key in 0..1_000 {
            let mut limiter = RateLimiter::new(now);
            limiter.charge(now, 1_000, config.client_rate);
            ledger.put(now, key, limiter);
        }
        assert_eq!(ledger.buckets.len(), 1_000);
        let later = now + Duration::from_secs(60);
        ledger.put(later, 1_000, RateLimiter::new(later));
        assert_eq!(ledger.buckets.len(), 0);
        assert_eq!(ledger.order.len(), 0);
    }

    #[test]
    fn a_bucket_that_was_charged_is_kept_until_it_is_full() {
        let mut ledger = Ledger::default();
        let rate = Config::default().client_rate;
        let mut limiter = RateLimiter::new(Instant::from_micros(0));
        limiter.charge(Instant::from_micros(0), 1_000, rate);
        let first = limiter.full_at();
        ledger.put(Instant::from_micros(0), 1, limiter);
        ledger.get_mut(&1).expect("it is kept").charge(first, 1_000, rate);
        let full_at = ledger.get_mut(&1).expect("it is kept").full_at();
        assert!(full_at > first);
        ledger.put(first, 2, RateLimiter::new(first));
        assert_eq!(ledger.buckets.keys().collect::<Vec<_>>(), [&1]);
        ledger.put(full_at, 2, RateLimiter::new(full_at));
        assert!(ledger.buckets.is_empty());
        assert!(ledger.order.is_empty());
    }

    #[test]
    fn the_number_of_kept_buckets_is_bounded() {
        let mut ledger = Ledger::default();
        let config = Config::default();
        let now = Instant::from_micros(0);
        for key in 0..=limits::SIGNAL_IDLE_BUCKETS {
            let mut limiter = RateLimiter::new(now);
            limiter.charge(now, if key == 7 { 1_000 } else { 2_000 }, config.client_rate);
            ledger.put(now, key, limiter);
        }
        assert_eq!(ledger.buckets.len(), limits::SIGNAL_IDLE_BUCKETS);
        assert!(ledger.take(&7).is_none(), "the one with the least debt was dropped");
        assert!(ledger.take(&8).is_some());
    }
}
