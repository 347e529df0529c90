//! The join-semilattice: the trait of all types but the handoff counter and the concurrent counter.

use alloc::collections::BTreeMap;

/// A state that can be joined with another of its type.
///
/// An implementation must keep three laws. For all states `a`, `b` and `c`, with `⊔` for the merge:
///
/// - commutative: `a ⊔ b = b ⊔ a`;
/// - associative: `(a ⊔ b) ⊔ c = a ⊔ (b ⊔ c)`;
/// - idempotent: `a ⊔ a = a`.
///
/// The merge defines the order of the states: `a ≤ b` if and only if `a ⊔ b = b`, which means that
/// merging `a` into `b` returns `false`.
pub trait Lattice {
    /// Raises `self` to the least upper bound of `self` and `other`.
    ///
    /// Returns whether that changed `self`. If not, `other` contained nothing new, and the caller
    /// has nothing to send on.
    fn merge(&mut self, other: &Self) -> bool;
}

/// Two maps of lattices join key by key; a missing key is below every state at that key.
///
/// Call it as `Lattice::merge`: the standard library plans a method `BTreeMap::merge` of its own.
///
/// ```
/// use delta_crdt::{Lattice, Max};
/// use std::collections::BTreeMap;
///
/// let mut best = BTreeMap::from([("ana", Max::new(12)), ("ben", Max::new(30))]);
/// let others = BTreeMap::from([("ana", Max::new(25)), ("cleo", Max::new(7))]);
/// Lattice::merge(&mut best, &others);
/// assert_eq!(best.into_values().map(Max::into_value).collect::<Vec<_>>(), [25, 30, 7]);
/// ```
impl<K: Ord + Clone, V: Lattice + Clone> Lattice for BTreeMap<K, V> {
    fn merge(&mut self, other: &Self) -> bool {
        let mut inflated = false;
        for (key, theirs) in other {
            if let Some(ours) = self.get_mut(key) {
                inflated |= ours.merge(theirs);
            } else {
                self.insert(key.clone(), theirs.clone());
                inflated = true;
            }
        }
        inflated
    }
}

/// `None` is below every state. That gives an empty state to a lattice that has none, such as [`Min`](crate::Min).
///
/// ```
/// use delta_crdt::{Lattice, Min};
///
/// let mut fastest = None;
/// assert!(fastest.merge(&Some(Min::new(12))));
/// assert!(fastest.merge(&Some(Min::new(9))));
/// assert!(!fastest.merge(&None));
/// assert_eq!(fastest, Some(Min::new(9)));
/// ```
impl<T: Lattice + Clone> Lattice for Option<T> {
    fn merge(&mut self, other: &Self) -> bool {
        match (self, other) {
            (_, None) => false,
            (Some(ours), Some(theirs)) => ours.merge(theirs),
            (ours, theirs) => {
                ours.clone_from(theirs);
                true
            }
        }
    }
}

/// Defines a struct whose fields are lattices, and implements [`Lattice`] for it: two such structs join field by field.
///
/// ```
/// use delta_crdt::{GSet, Lattice, Max, lattice};
///
/// lattice! {
///     #[derive(Debug, Default, PartialEq)]
///     pub struct Auction {
///         pub bidders: GSet<&'static str>,
///         pub bid: Max<u32>,
///     }
/// }
///
/// let mut here = Auction { bidders: GSet::from_iter(["ana"]), bid: Max::new(12) };
/// assert!(here.merge(&Auction { bidders: GSet::from_iter(["ben"]), bid: Max::new(30) }));
/// assert_eq!(here, Auction { bidders: GSet::from_iter(["ana", "ben"]), bid: Max::new(30) });
/// assert!(!here.merge(&Auction::default()));
/// ```
#[macro_export]
macro_rules! lattice {
    (
        $(#[$attribute:meta])*
        $visibility:vis struct $name:ident {
            $($(#[$field_attribute:meta])* $field_visibility:vis $field:ident: $type:ty),+ $(,)?
        }
    ) => {
        $(#[$attribute])*
        $visibility struct $name {
            $($(#[$field_attribute])* $field_visibility $field: $type),+
        }

        impl $crate::Lattice for $name {
            fn merge(&mut self, other: &Self) -> bool {
                // With `||`, the fields after the first one that changes would not be merged.
                $($crate::Lattice::merge(&mut self.$field, &other.$field))|+
            }
        }
    };
}
