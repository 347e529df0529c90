//! The last-writer-wins register: one value, with a stamp that orders the writes.

use crate::lattice::Lattice;

/// A value with a stamp; of two values, the one with the greater stamp wins (the LWW-Register of
/// Shapiro et al.). A register is its own smallest delta.
///
/// A stamp is logical: a writer chooses one that is greater than every stamp it has seen, such as
/// `(counter, writer)`. If two writers choose the same stamp nevertheless, the greater value wins.
/// So the states are totally ordered, by stamp and then by value, and the merge takes the greater
/// one. Without the second comparison, each of two replicas would keep its own value for ever.
///
/// Of two writes at the same time, one is lost. That suits a name or a setting; the crate's
/// documentation shows why it does not suit a counter.
///
/// ```
/// use delta_crdt::{Lattice, LwwRegister};
///
/// let mut here = LwwRegister::new(1, "Ana");
/// let mut there = here.clone();
/// here.set(2, "Anna");
/// there.set(2, "Anne");
/// assert!(here.merge(&there));
/// assert!(!there.merge(&here));
/// assert_eq!(here.value(), &"Anne");
/// assert_eq!(there.value(), &"Anne");
/// assert!(!here.set(1, "Annika"), "a smaller stamp loses");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct LwwRegister<S, V> {
    stamp: S,
    value: V,
}

impl<S: Ord, V: Ord> LwwRegister<S, V> {
    /// A register with the value `value`, written at `stamp`.
    #[must_use]
    pub const fn new(stamp: S, value: V) -> Self {
        Self { stamp, value }
    }

    /// Joins `value`, written at `stamp`. Returns whether the register changed. If not, its value
    /// has a greater stamp, or the same stamp and is not less.
    pub fn set(&mut self, stamp: S, value: V) -> bool {
        let inflated = self.is_below(&stamp, &value);
        if inflated {
            *self = Self { stamp, value };
        }
        inflated
    }

    /// The stamp at which the value was written.
    #[must_use]
    pub const fn stamp(&self) -> &S {
        &self.stamp
    }

    /// The value with the greatest stamp.
    #[must_use]
    pub const fn value(&self) -> &V {
        &self.value
    }

    fn is_below(&self, stamp: &S, value: &V) -> bool {
        (&self.stamp, &self.value) < (stamp, value)
    }
}

impl<S: Ord + Clone, V: Ord + Clone> Lattice for LwwRegister<S, V> {
    fn merge(&mut self, other: &Self) -> bool {
        // Cloned only if it wins: a name or settings may be on the heap.
        let inflated = self.is_below(&other.stamp, &other.value);
        if inflated {
            self.clone_from(other);
        }
        inflated
    }
}
