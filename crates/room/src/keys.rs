//! A set of keys in a sorted vector, which keeps its memory when keys are taken out.

use alloc::vec::{Drain, Vec};
use core::slice;

/// A set of keys of replicated entries, in order.
///
/// Keys are inserted one after the other, because they come in order and are few.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Keys<K>(Vec<K>);

impl<K: Copy + Ord> Keys<K> {
    /// The keys, in order.
    pub fn iter(&self) -> slice::Iter<'_, K> {
        self.0.iter()
    }

    /// The number of keys.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there is no key.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds a key, unless the set has it.
    pub fn insert(&mut self, key: K) {
        // Keys usually arrive in ascending order, and then need no search.
        if self.0.last().is_none_or(|&last| last < key) {
            self.0.push(key);
        } else if let Err(at) = self.0.binary_search(&key) {
            self.0.insert(at, key);
        }
    }

    /// Adds the keys of another set.
    #[inline]
    pub fn extend(&mut self, other: &Self) {
        for &key in other {
            self.insert(key);
        }
    }

    /// Keeps the keys for which the condition holds.
    pub fn retain(&mut self, is_kept: &mut dyn FnMut(&K) -> bool) {
        self.0.retain(is_kept);
    }

    /// Takes all keys out, in order.
    pub fn drain(&mut self) -> Drain<'_, K> {
        self.0.drain(..)
    }
}

impl<K> Default for Keys<K> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<K: Copy + Ord> FromIterator<K> for Keys<K> {
    fn from_iter<I: IntoIterator<Item = K>>(keys: I) -> Self {
        let mut set = Self::default();
        for key in keys {
            set.insert(key);
        }
        set
    }
}

impl<'a, K> IntoIterator for &'a Keys<K> {
    type Item = &'a K;
    type IntoIter = slice::Iter<'a, K>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}
