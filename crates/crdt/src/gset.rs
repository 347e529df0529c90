//! The grow-only set: a value that was added stays.

use crate::lattice::Lattice;
use crate::sorted::{self, NoCount};
use alloc::vec::{self, Vec};
use core::borrow::Borrow;
use core::slice;

/// A set that only grows (the G-Set of Shapiro et al.). Two states join to their union.
///
/// The values are in one sorted vector. Two sets are merged, and compared, in one walk along both;
/// a lookup takes `log n` steps, and values in any order are collected in `n log n` steps. Only a
/// new value that comes by itself moves the values behind it.
///
/// ```
/// use delta_crdt::{GSet, Lattice};
///
/// let mut sealed = GSet::from_iter(["ana"]);
/// assert!(sealed.merge(&GSet::from_iter(["ana", "ben"])));
/// assert!(sealed.contains(&"ben"));
/// assert!(!sealed.insert("ben"), "the set contains it already");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(transparent))]
pub struct GSet<T> {
    /// Sorted, each value once.
    #[cfg_attr(
        feature = "serde",
        serde(
            deserialize_with = "crate::encoding::values",
            bound(deserialize = "T: serde::Deserialize<'de> + Ord")
        )
    )]
    values: Vec<T>,
}

impl<T> GSet<T> {
    /// The empty set.
    #[must_use]
    pub const fn new() -> Self {
        Self { values: Vec::new() }
    }

    /// The values, in order.
    pub fn iter(&self) -> slice::Iter<'_, T> {
        self.values.iter()
    }

    /// How many values the set has.
    #[must_use]
    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// Whether the set has no values.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.values.is_empty()
    }
}

impl<T: Ord> GSet<T> {
    /// Adds `value`, and returns whether it was new.
    pub fn insert(&mut self, value: T) -> bool {
        match self.values.binary_search(&value) {
            Ok(_) => false,
            Err(at) => {
                self.values.insert(at, value);
                true
            }
        }
    }

    /// Whether `value` has been added.
    #[must_use]
    pub fn contains<Q: Ord + ?Sized>(&self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.values.binary_search_by(|held| held.borrow().cmp(value)).is_ok()
    }
}

impl<T: Ord + Clone> GSet<T> {
    /// Adds `value`, and returns the delta: a set with `value` if it was new, or else the empty
    /// set.
    pub fn insert_delta(&mut self, value: T) -> Self {
        if self.insert(value.clone()) { Self::from_iter([value]) } else { Self::new() }
    }

    /// The smallest delta that brings `other` up to `self`: the values that `other` lacks.
    #[must_use]
    pub fn delta_since(&self, other: &Self) -> Self {
        let newer = |ours: &T, theirs: Option<&T>| theirs.is_none().then(|| ours.clone());
        Self { values: sorted::difference::<NoCount, _>(&self.values, &other.values, newer) }
    }
}

impl<T: Ord + Clone> Lattice for GSet<T> {
    fn merge(&mut self, other: &Self) -> bool {
        sorted::merge::<NoCount, _>(&mut self.values, &other.values)
    }
}

impl<T> Default for GSet<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Ord> Extend<T> for GSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        sorted::extend::<NoCount, _>(&mut self.values, values.into_iter().collect());
    }
}

impl<T: Ord> FromIterator<T> for GSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        let mut set = Self::new();
        set.extend(values);
        set
    }
}

impl<'a, T> IntoIterator for &'a GSet<T> {
    type Item = &'a T;
    type IntoIter = slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<T> IntoIterator for GSet<T> {
    type Item = T;
    type IntoIter = vec::IntoIter<T>;

    fn into_iter(self) -> Self::IntoIter {
        self.values.into_iter()
    }
}
