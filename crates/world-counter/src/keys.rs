//! The idempotency keys of one or more counters. A request that is repeated with the same key counts once.

use core::mem;
use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;
use serde::{Deserialize, Serialize};

use crate::ages::Ages;
use crate::error::Refusal;
use crate::limits::{KEY_AGE, KEYS, MIN_AGE};
use crate::names::{CounterName, IdempotencyKey};
use crate::value::Value;

/// The maximum number of keys that expire at once, so that the commit that deletes them stays short. The rest expire
/// later.
const FORGOTTEN_AT_ONCE: usize = 10_000;

/// An idempotency key, together with the name of its counter.
pub(crate) type Key = (CounterName, IdempotencyKey);

/// The request in which a key was used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Used {
    /// Keys are numbered in the order in which they came.
    pub(crate) number: u64,
    /// The amount that the request added.
    pub(crate) amount: Value,
}

#[derive(Debug)]
pub(crate) struct Keys {
    used: BTreeMap<Key, Used>,
    /// The keys by age. Keys of different counters can share a number if they were in separate sets before a restart.
    by_number: BTreeSet<(u64, Key)>,
    /// Whether any restored key is in quotes. Earlier versions stored the quotes as part of the key.
    has_quoted: bool,
    /// The number of the next key.
    next: u64,
    ages: Ages,
    /// Keys whose rows must be written or deleted.
    changed: BTreeSet<Key>,
    /// The keys that the commit in progress writes or deletes.
    in_flight: BTreeSet<Key>,
}

impl Keys {
    pub(crate) fn new(now: Instant, used: BTreeMap<Key, Used>) -> Self {
        let by_number: BTreeSet<_> =
            used.iter().map(|(key, used)| (used.number, key.clone())).collect();
        let next = by_number.last().map_or(0, |(last, _)| last.saturating_add(1));
        Self {
            has_quoted: used.keys().any(|(_, key)| key.as_str().starts_with('"')),
            used,
            by_number,
            next,
            ages: Ages::new(MIN_AGE, now, next),
            changed: BTreeSet::new(),
            in_flight: BTreeSet::new(),
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.used.len()
    }

    /// Whether the key was used for this amount before.
    ///
    /// # Errors
    /// The key was used for a different amount.
    pub(crate) fn is_repeated(&self, key: &Key, amount: Value) -> Result<bool, Refusal> {
        let mut earlier = self.used.get(key);
        if earlier.is_none() && self.has_quoted {
            // An earlier version may have stored this key with its quotes.
            let (counter, bare) = key;
            if let Ok(quoted) = format!("\"{bare}\"").parse() {
                earlier = self.used.get(&(counter.clone(), quoted));
            }
        }
        match earlier {
            None => Ok(false),
            Some(used) if used.amount == amount => Ok(true),
            Some(_) => Err(Refusal::KeyReused),
        }
    }

    /// Makes space for one more key.
    ///
    /// # Errors
    /// [`Refusal::Busy`] if all keys are too young to be forgotten.
    pub(crate) fn make_space(&mut self, now: Instant) -> Result<(), Refusal> {
        if self.used.len() >= KEYS && self.forget(self.ages.reached(now, MIN_AGE), 1) == 0 {
            return Err(Refusal::Busy);
        }
        Ok(())
    }

    /// Remembers a key that was not used before.
    pub(crate) fn remember(&mut self, now: Instant, key: Key, amount: Value) {
        self.ages.note(now, self.next);
        let number = self.next;
        self.next = self.next.saturating_add(1);
        self.by_number.insert((number, key.clone()));
        self.changed.insert(key.clone());
        self.used.insert(key, Used { number, amount });
    }

    /// Forgets the keys that have reached their age.
    pub(crate) fn expire(&mut self, now: Instant) {
        self.ages.note(now, self.next);
        self.forget(self.ages.reached(now, KEY_AGE), FORGOTTEN_AT_ONCE);
        self.ages.forget(now, KEY_AGE);
    }

    /// Forgets up to `max` keys with numbers below `before`, the oldest first. Returns how many.
    fn forget(&mut self, before: u64, max: usize) -> usize {
        let mut forgotten = 0;
        while forgotten < max
            && self.by_number.first().is_some_and(|(number, _)| *number < before)
            && let Some((_, key)) = self.by_number.pop_first()
        {
            self.used.remove(&key);
            self.changed.insert(key);
            forgotten += 1;
        }
        forgotten
    }

    pub(crate) fn is_changed(&self) -> bool {
        !self.changed.is_empty()
    }

    /// Begins a commit. Returns the keys whose rows change; `None` deletes a row.
    pub(crate) fn stage(&mut self) -> impl Iterator<Item = (&Key, Option<&Used>)> {
        self.in_flight = mem::take(&mut self.changed);
        self.in_flight.iter().map(|key| (key, self.used.get(key)))
    }

    /// The commit is durable.
    pub(crate) fn commit(&mut self) {
        self.in_flight.clear();
    }

    /// The commit failed: forgets the keys of its requests and of all later requests, which are all refused. The next
    /// commit deletes their rows, because the store may contain them after all.
    pub(crate) fn roll_back(&mut self) {
        self.changed.append(&mut self.in_flight);
        for key in &self.changed {
            if let Some(used) = self.used.remove(key) {
                self.by_number.remove(&(used.number, key.clone()));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(number: usize) -> Key {
        ("world".parse().unwrap(), format!("key-{number}").parse().unwrap())
    }

    #[test]
    fn a_full_memory_forgets_only_keys_that_are_no_longer_repeated() {
        let start = Instant::from_micros(0);
        let one = Value { p: 1, n: 0 };
        let mut keys = Keys::new(start, BTreeMap::new());
        for number in 0..KEYS {
            keys.make_space(start).unwrap();
            keys.remember(start, key(number), one);
        }
        assert_eq!(keys.make_space(start), Err(Refusal::Busy));
        let later = start + MIN_AGE;
        keys.expire(later);
        assert_eq!(keys.make_space(later), Err(Refusal::Busy));
        assert_eq!(keys.make_space(later + MIN_AGE), Ok(()));
        assert_eq!(keys.is_repeated(&key(0), one), Ok(false));
        assert_eq!(keys.is_repeated(&key(1), one), Ok(true));
    }

    #[test]
    fn a_key_is_remembered_for_a_day() {
        let start = Instant::from_micros(0);
        let one = Value { p: 1, n: 0 };
        let mut keys = Keys::new(start, BTreeMap::new());
        keys.remember(start, key(1), one);
        keys.expire(start + MIN_AGE);
        keys.remember(start + MIN_AGE, key(2), one);
        keys.expire(start + KEY_AGE);
        assert_eq!(keys.is_repeated(&key(1), one), Ok(true));
        keys.expire(start + KEY_AGE + MIN_AGE);
        assert_eq!(keys.len(), 1);
        assert_eq!(keys.is_repeated(&key(1), one), Ok(false));
    }

    #[test]
    fn a_key_that_was_stored_with_its_quotes_is_known_without_them() {
        let amount = Value { p: 1, n: 0 };
        let quoted = (key(1).0, "\"key-1\"".parse().unwrap());
        let keys =
            Keys::new(Instant::from_micros(0), [(quoted, Used { number: 0, amount })].into());
        assert_eq!(keys.is_repeated(&key(1), amount), Ok(true));
    }
}
