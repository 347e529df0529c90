//! The grow-only counter: one count for each replica, and of two versions the greater one holds.

use crate::iter::{GCounterIntoIter, GCounterIter};
use crate::sorted::{self, Hint, OneCount};
use crate::{count::Count, error::Error, lattice::Lattice};
use alloc::vec::Vec;
use core::borrow::Borrow;

/// A counter that only grows (the state-based G-Counter of Shapiro et al.).
///
/// Each replica counts under its own id `R`; the value is the sum of all counts. Only one writer
/// may ever use an id: the crate's documentation shows what is lost otherwise.
///
/// A count is a `u64`, or another [`Count`] that the parameter `C` names, such as `u32` where
/// memory or a wire format asks for it. [`new`](Self::new) makes a counter of the default type; a
/// counter of another type comes from `GCounter::<R, u32>::default()`.
///
/// The entries are in one vector, sorted by replica. Two states are merged, and compared, in one
/// walk along both; a delta of `m` entries takes `m log n` steps, as does any lookup. Entries in
/// any order are collected in `n log n` steps. A replica that counts again and again finds its
/// entry at once. Only the first count of a replica that comes by itself moves the entries behind
/// it: some microseconds at ten thousand replicas, and a millisecond at a million.
///
/// ```
/// use delta_crdt::{GCounter, Lattice};
///
/// let mut a = GCounter::new();
/// let mut b = GCounter::new();
/// assert_eq!(a.increment('a', 3), Ok(3));
/// assert_eq!(b.increment('b', 2), Ok(2));
/// assert!(a.merge(&b));
/// assert_eq!(a.value(), 5);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(transparent))]
pub struct GCounter<R, C = u64> {
    /// Sorted by replica, each replica once. A replica that has counted nothing has no entry, so
    /// that equal counters have one representation, in memory and in bytes.
    #[cfg_attr(
        feature = "serde",
        serde(
            deserialize_with = "crate::encoding::counts",
            bound(deserialize = "R: serde::Deserialize<'de> + Ord, \
                                 C: serde::Deserialize<'de> + Count")
        )
    )]
    entries: Vec<(R, C)>,
    #[cfg_attr(feature = "serde", serde(skip))]
    last: Hint,
}

impl<R> GCounter<R> {
    /// A counter at zero.
    #[must_use]
    pub const fn new() -> Self {
        Self { entries: Vec::new(), last: Hint::START }
    }
}

impl<R, C> GCounter<R, C> {
    /// How many replicas have counted.
    #[must_use]
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether no replica has counted yet.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The replicas that have counted, in order, each with its count, which is never zero.
    #[must_use]
    pub fn iter(&self) -> GCounterIter<'_, R, C> {
        GCounterIter { entries: self.entries.iter() }
    }
}

impl<R, C: Count> GCounter<R, C> {
    /// The sum of all counts.
    ///
    /// The sum can't overflow: there are fewer than 2⁶³ entries, since a vector holds at most
    /// `isize::MAX` bytes, and each count is less than 2⁶⁴.
    #[must_use]
    pub fn value(&self) -> u128 {
        self.entries.iter().map(|(_, count)| (*count).into()).sum::<u128>()
    }
}

impl<R: Ord, C: Count> GCounter<R, C> {
    /// The count of `replica` in this state; zero if it has no entry.
    #[must_use]
    pub fn count<Q: Ord + ?Sized>(&self, replica: &Q) -> C
    where
        R: Borrow<Q>,
    {
        self.count_at(find(&self.entries, replica))
    }

    /// Adds `by` to the count of `replica`, and returns its new count.
    ///
    /// Only the writer that owns `replica` may call this. The new count is a delta in its smallest
    /// form: other replicas join it with [`raise`](Self::raise).
    ///
    /// # Errors
    /// [`Error::Overflow`] if the new count would exceed the maximum of `C`. The counter is then
    /// unchanged: a count that wrapped around would shrink, and every merge would ignore it.
    pub fn increment(&mut self, replica: R, by: C) -> Result<C, Error> {
        let is_there = |at: usize| self.entries.get(at).is_some_and(|(held, _)| *held == replica);
        let found = self.last.find(is_there, || find(&self.entries, &replica));
        let count = self.count_at(found).checked_add(by).ok_or(Error::Overflow)?;
        self.join_at(found, count, replica);
        Ok(count)
    }

    /// Joins one entry: `replica` has counted at least `count`. Returns whether the counter
    /// changed.
    pub fn raise(&mut self, replica: R, count: C) -> bool {
        self.join_at(find(&self.entries, &replica), count, replica)
    }

    fn count_at(&self, found: Result<usize, usize>) -> C {
        found.ok().and_then(|at| self.entries.get(at)).map_or_else(C::default, |(_, count)| *count)
    }

    /// Joins `count` to the entry that [`find`] found or did not find.
    ///
    /// `get` in place of an index, here and above, leaves no bounds check that could panic.
    fn join_at(&mut self, found: Result<usize, usize>, count: C, replica: R) -> bool {
        match found {
            Ok(at) => self.entries.get_mut(at).is_some_and(|(_, held)| sorted::raise(held, count)),
            Err(_) if count == C::default() => false,
            Err(at) => {
                self.entries.insert(at, (replica, count));
                true
            }
        }
    }
}

/// The index of the replica's entry, or else the index at which it would be inserted.
fn find<R: Borrow<Q>, C, Q: Ord + ?Sized>(entries: &[(R, C)], replica: &Q) -> Result<usize, usize> {
    entries.binary_search_by(|(held, _)| held.borrow().cmp(replica))
}

impl<R: Ord + Clone, C: Count> GCounter<R, C> {
    /// Does what [`increment`](Self::increment) does, and returns the delta: a counter with the
    /// changed entry alone, or with none if `by` is zero.
    ///
    /// # Errors
    /// [`Error::Overflow`] if the new count would exceed the maximum of `C`. The counter is then
    /// unchanged.
    pub fn increment_delta(&mut self, replica: R, by: C) -> Result<Self, Error> {
        let count = self.increment(replica.clone(), by)?;
        let changed = by != C::default();
        Ok(changed.then_some((replica, count)).into_iter().collect())
    }

    /// The smallest delta that brings `other` up to `self`: the entries in which `self` exceeds it.
    #[must_use]
    pub fn delta_since(&self, other: &Self) -> Self {
        let newer = |ours: &(R, C), theirs: Option<&(R, C)>| {
            let is_known = theirs.is_some_and(|theirs| theirs.1 >= ours.1);
            (!is_known).then(|| ours.clone())
        };
        let entries = sorted::difference::<OneCount, _>(&self.entries, &other.entries, newer);
        Self { entries, last: Hint::START }
    }
}

impl<R: Ord + Clone, C: Count> Lattice for GCounter<R, C> {
    fn merge(&mut self, other: &Self) -> bool {
        sorted::merge::<OneCount, _>(&mut self.entries, &other.entries)
    }
}

impl<R, C> Default for GCounter<R, C> {
    fn default() -> Self {
        Self { entries: Vec::new(), last: Hint::START }
    }
}

/// Joins the entries as [`GCounter::raise`] does, all at once.
impl<R: Ord, C: Count> Extend<(R, C)> for GCounter<R, C> {
    fn extend<I: IntoIterator<Item = (R, C)>>(&mut self, entries: I) {
        let entries = entries.into_iter().filter(|(_, count)| *count != C::default());
        sorted::extend::<OneCount, _>(&mut self.entries, entries.collect());
    }
}

/// Joins the entries; if a replica appears twice, its greater count holds.
impl<R: Ord, C: Count> FromIterator<(R, C)> for GCounter<R, C> {
    fn from_iter<I: IntoIterator<Item = (R, C)>>(entries: I) -> Self {
        let mut counter = Self::default();
        counter.extend(entries);
        counter
    }
}

impl<'a, R, C: Count> IntoIterator for &'a GCounter<R, C> {
    type Item = (&'a R, C);
    type IntoIter = GCounterIter<'a, R, C>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<R, C> IntoIterator for GCounter<R, C> {
    type Item = (R, C);
    type IntoIter = GCounterIntoIter<R, C>;

    fn into_iter(self) -> Self::IntoIter {
        GCounterIntoIter { entries: self.entries.into_iter() }
    }
}
