//! The observed-remove set: a map whose keys have no values.

use alloc::boxed::Box;
use core::{
    borrow::Borrow,
    fmt::{self, Debug, Formatter},
};

use serde::{Serialize, de::DeserializeOwned};

use super::{Map, Shared};
use crate::document::{Visit, visit::Kind};

/// A sorted set to which a removed value can return.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// A removal undoes the insertions that its replica has seen. So of an insertion and a concurrent
/// removal, the insertion wins. `T` needs `Ord` and serde's traits.
///
/// ```
/// use delta_crdt::Set;
///
/// let mut days = Set::from_iter([24, 6]);
/// days.insert(13);
/// days.remove(&24);
/// assert!(days.iter().eq(&[6, 13]));
/// ```
#[derive(Clone, PartialEq, Eq)]
pub struct Set<T>(pub(super) Map<T, Nothing>);

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Nothing;

impl<T> Set<T> {
    /// Creates an empty set.
    pub const fn new() -> Self {
        Self(Map::new())
    }

    /// Returns the number of values.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether the set has no values.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether the set has the value.
    pub fn contains<Q: Ord + ?Sized>(&self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.0.contains_key(value)
    }

    /// Iterates over the values in ascending order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + Clone {
        self.0.keys()
    }

    /// Removes all values.
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

impl<T: Ord + Serialize + DeserializeOwned> Set<T> {
    /// Inserts a value, and returns whether it is new. Even if not, it outlasts a concurrent removal.
    pub fn insert(&mut self, value: T) -> bool {
        self.0.insert(value, Nothing).is_none()
    }

    /// Removes a value, and returns whether it was there.
    pub fn remove<Q: Ord + ?Sized>(&mut self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.0.remove(value).is_some()
    }

    /// Removes the values for which `keep` returns false.
    pub fn retain(&mut self, mut keep: impl FnMut(&T) -> bool) {
        self.0.retain(|value, _| keep(value));
    }
}

impl<T: Ord + Serialize + DeserializeOwned> Shared for Set<T> {
    fn empty() -> Self {
        Self::new()
    }

    fn visit(&mut self, visit: Visit<'_>) {
        self.0.visit(visit.kind(Kind::Set));
    }
}

impl Shared for Nothing {
    fn empty() -> Self {
        Self
    }

    fn visit(&mut self, _: Visit<'_>) {}
}

impl<T> Default for Set<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Ord + Serialize + DeserializeOwned> FromIterator<T> for Set<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        Self(values.into_iter().map(|value| (value, Nothing)).collect())
    }
}

impl<'a, T> IntoIterator for &'a Set<T> {
    type Item = &'a T;
    type IntoIter = Box<dyn Iterator<Item = &'a T> + 'a>;

    fn into_iter(self) -> Self::IntoIter {
        Box::new(self.iter())
    }
}

impl<T: Debug> Debug for Set<T> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.debug_set().entries(self.iter()).finish()
    }
}
