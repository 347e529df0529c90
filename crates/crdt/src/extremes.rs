//! The registers that keep the greatest or the least value ever written.

use crate::lattice::Lattice;

/// The greatest value that any replica wrote. A register is its own smallest delta.
///
/// ```
/// use delta_crdt::{Lattice, Max};
///
/// let mut term = Max::new(3);
/// assert!(term.merge(&Max::new(5)));
/// assert!(!term.raise(4));
/// assert_eq!(*term.value(), 5);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(transparent))]
pub struct Max<T> {
    value: T,
}

impl<T: Ord> Max<T> {
    /// A register with the value `value`.
    #[must_use]
    pub const fn new(value: T) -> Self {
        Self { value }
    }

    /// Joins `value`, and returns whether it was greater than every earlier value.
    pub fn raise(&mut self, value: T) -> bool {
        let inflated = value > self.value;
        if inflated {
            self.value = value;
        }
        inflated
    }

    /// The greatest value so far.
    #[must_use]
    pub const fn value(&self) -> &T {
        &self.value
    }

    /// Consumes the register, and returns the greatest value so far.
    #[must_use]
    pub fn into_value(self) -> T {
        self.value
    }
}

impl<T: Ord + Clone> Lattice for Max<T> {
    fn merge(&mut self, other: &Self) -> bool {
        // Cloned only if it wins: a value may be on the heap.
        let inflated = other.value > self.value;
        if inflated {
            self.value.clone_from(&other.value);
        }
        inflated
    }
}

/// The least value that any replica wrote. A register is its own smallest delta.
///
/// The order of this lattice is the reverse of the order of `T`: the least value is the upper
/// bound.
///
/// ```
/// use delta_crdt::{Lattice, Min};
///
/// let mut joined_at_ms = Min::new(1_700);
/// assert!(joined_at_ms.merge(&Min::new(1_500)));
/// assert!(!joined_at_ms.lower(1_600));
/// assert_eq!(*joined_at_ms.value(), 1_500);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(transparent))]
pub struct Min<T> {
    value: T,
}

impl<T: Ord> Min<T> {
    /// A register with the value `value`.
    #[must_use]
    pub const fn new(value: T) -> Self {
        Self { value }
    }

    /// Joins `value`, and returns whether it was less than every earlier value.
    pub fn lower(&mut self, value: T) -> bool {
        let inflated = value < self.value;
        if inflated {
            self.value = value;
        }
        inflated
    }

    /// The least value so far.
    #[must_use]
    pub const fn value(&self) -> &T {
        &self.value
    }

    /// Consumes the register, and returns the least value so far.
    #[must_use]
    pub fn into_value(self) -> T {
        self.value
    }
}

impl<T: Ord + Clone> Lattice for Min<T> {
    fn merge(&mut self, other: &Self) -> bool {
        // Cloned only if it wins: a value may be on the heap.
        let inflated = other.value < self.value;
        if inflated {
            self.value.clone_from(&other.value);
        }
        inflated
    }
}
