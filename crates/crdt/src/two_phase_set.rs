//! The set whose removals are final: a removed value can't return.

use crate::iter::{TwoPhaseSetIntoIter, TwoPhaseSetIter};
use crate::{gset::GSet, lattice::Lattice};
use core::borrow::Borrow;

/// A set with additions and final removals (the 2P-Set of Shapiro et al.): one G-Set of the values
/// that were added and one of the values that were removed. The set contains a value if it was
/// added and not removed.
///
/// A removal wins over every addition of the same value, whether it was made before, after or at
/// the same time. A value can be removed before it is added, and can then never be added: the paper
/// forbids this, but here a removal may arrive, over another link, before the addition that it
/// answers.
///
/// ```
/// use delta_crdt::{Lattice, TwoPhaseSet};
///
/// let mut host = TwoPhaseSet::from_iter(["mallory"]);
/// let mut guest = host.clone();
/// host.remove("mallory");
/// guest.insert("ana");
/// guest.merge(&host);
/// assert!(guest.iter().eq(&["ana"]));
/// assert!(!guest.insert("mallory"), "a removed value can't return");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(bound(deserialize = "T: serde::Deserialize<'de> + Ord"))
)]
pub struct TwoPhaseSet<T> {
    added: GSet<T>,
    removed: GSet<T>,
}

impl<T> TwoPhaseSet<T> {
    /// The empty set.
    #[must_use]
    pub const fn new() -> Self {
        Self { added: GSet::new(), removed: GSet::new() }
    }

    /// The values that were added and not removed, in order.
    #[must_use]
    pub fn iter(&self) -> TwoPhaseSetIter<'_, T> {
        TwoPhaseSetIter { added: self.added.iter(), removed: &self.removed }
    }

    /// All values that were ever added, including those removed since, in order.
    pub fn added(&self) -> impl Iterator<Item = &T> {
        self.added.iter()
    }

    /// All values that were ever removed, including those never added, in order.
    pub fn removed(&self) -> impl Iterator<Item = &T> {
        self.removed.iter()
    }
}

impl<T: Ord> TwoPhaseSet<T> {
    /// Adds `value`, unless it was removed. Returns whether the set changed, which means that it
    /// contains `value` now and did not before.
    pub fn insert(&mut self, value: T) -> bool {
        !self.removed.contains(&value) && self.added.insert(value)
    }

    /// Removes `value` for ever, whether or not it was ever added. Returns whether the set changed.
    pub fn remove(&mut self, value: T) -> bool {
        self.removed.insert(value)
    }

    /// Whether `value` was added and not removed.
    #[must_use]
    pub fn contains<Q: Ord + ?Sized>(&self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.added.contains(value) && !self.removed.contains(value)
    }
}

impl<T: Ord + Clone> TwoPhaseSet<T> {
    /// Does what [`insert`](Self::insert) does, and returns the delta, which is empty if the set
    /// did not change.
    pub fn insert_delta(&mut self, value: T) -> Self {
        if self.removed.contains(&value) {
            return Self::new();
        }
        Self { added: self.added.insert_delta(value), removed: GSet::new() }
    }

    /// Does what [`remove`](Self::remove) does, and returns the delta, which is empty if the set
    /// did not change.
    pub fn remove_delta(&mut self, value: T) -> Self {
        Self { added: GSet::new(), removed: self.removed.insert_delta(value) }
    }

    /// The smallest delta that brings `other` up to `self`: the additions and the removals that
    /// `other` lacks.
    #[must_use]
    pub fn delta_since(&self, other: &Self) -> Self {
        Self {
            added: self.added.delta_since(&other.added),
            removed: self.removed.delta_since(&other.removed),
        }
    }
}

impl<T: Ord + Clone> Lattice for TwoPhaseSet<T> {
    fn merge(&mut self, other: &Self) -> bool {
        // Not `||`, which would skip the removals whenever there was an addition.
        self.added.merge(&other.added) | self.removed.merge(&other.removed)
    }
}

impl<T> Default for TwoPhaseSet<T> {
    fn default() -> Self {
        Self::new()
    }
}

/// Adds the values as [`TwoPhaseSet::insert`] does: a removed value stays out.
impl<T: Ord> Extend<T> for TwoPhaseSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        self.added.extend(values.into_iter().filter(|value| !self.removed.contains(value)));
    }
}

impl<T: Ord> FromIterator<T> for TwoPhaseSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        let mut set = Self::new();
        set.extend(values);
        set
    }
}

impl<'a, T: Ord> IntoIterator for &'a TwoPhaseSet<T> {
    type Item = &'a T;
    type IntoIter = TwoPhaseSetIter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<T: Ord> IntoIterator for TwoPhaseSet<T> {
    type Item = T;
    type IntoIter = TwoPhaseSetIntoIter<T>;

    fn into_iter(self) -> Self::IntoIter {
        TwoPhaseSetIntoIter { added: self.added.into_iter(), removed: self.removed }
    }
}
