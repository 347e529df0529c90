//! Tracks how many bytes each sender occupies in a store that all senders share.

use std::collections::BTreeMap;

use crate::config::admits_share;

/// How many bytes each owner holds.
///
/// Invariant: `total` is the sum of `held`, and `held` has no entry of zero.
#[derive(Debug)]
pub struct Shares<K> {
    held: BTreeMap<K, usize>,
    total: usize,
}

impl<K> Default for Shares<K> {
    fn default() -> Self {
        Self { held: BTreeMap::new(), total: 0 }
    }
}

impl<K: Ord> Shares<K> {
    /// How many bytes all owners hold together.
    #[must_use]
    pub const fn total(&self) -> usize {
        self.total
    }

    /// Whether `owner` may add `bytes` to a store of `capacity`; see [`admits_share`].
    #[must_use]
    pub fn admits(&self, owner: &K, bytes: usize, capacity: usize, divisor: usize) -> bool {
        let held = self.held.get(owner).copied().unwrap_or_default();
        admits_share(held, bytes, self.total, capacity, divisor)
    }

    /// Adds `bytes` to what `owner` holds.
    pub fn add(&mut self, owner: K, bytes: usize) {
        *self.held.entry(owner).or_default() += bytes;
        self.total += bytes;
    }

    /// Gives back `bytes` that `owner` added before.
    pub fn remove(&mut self, owner: &K, bytes: usize) {
        self.total -= bytes;
        if let Some(held) = self.held.get_mut(owner) {
            *held -= bytes;
            if *held == 0 {
                self.held.remove(owner);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_owner_holds_what_it_has_not_given_back_and_is_forgotten_at_zero() {
        let mut shares = Shares::default();
        shares.add("alice", 300);
        shares.add("bob", 50);

        shares.remove(&"alice", 100);
        assert_eq!(shares.held, BTreeMap::from([("alice", 200), ("bob", 50)]));
        assert_eq!(shares.total(), 250);

        shares.remove(&"alice", 200);
        assert_eq!(shares.held, BTreeMap::from([("bob", 50)]));
        assert_eq!(shares.total(), 50);
    }
}
