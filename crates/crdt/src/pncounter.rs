//! The counter that goes both ways: two grow-only counts of each replica, one for each direction.

use crate::iter::{PnCounterIntoIter, PnCounterIter};
use crate::sorted::{self, Hint, Rule, TwoCounts};
use crate::{count::Count, error::Error, lattice::Lattice};
use alloc::vec::Vec;
use core::borrow::Borrow;

/// A counter with increments and decrements (the state-based PN-Counter of Shapiro et al.).
///
/// It is two G-Counters, one of increments (P) and one of decrements (N); the value is P − N. A
/// single map of signed counts would not converge to the right value: a decrement makes a count
/// smaller, and a merge by maximum would take it for an old message. Both counts of a replica are
/// in one entry, so that its id is kept, searched and encoded once.
///
/// [`GCounter`](crate::GCounter) says what `C` is, and what the size of the state costs.
///
/// ```
/// use delta_crdt::PnCounter;
///
/// let mut a = PnCounter::new();
/// assert_eq!(a.increment('a', 2), Ok(2));
/// assert_eq!(a.decrement('a', 4), Ok(4));
/// assert_eq!(a.counts(&'a'), (2, 4));
/// assert_eq!(a.value(), -2);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(transparent))]
pub struct PnCounter<R, C = u64> {
    /// Sorted by replica, each replica once, with its increments and its decrements. A replica that
    /// has counted nothing has no entry.
    #[cfg_attr(
        feature = "serde",
        serde(
            deserialize_with = "crate::encoding::pairs_of_counts",
            bound(deserialize = "R: serde::Deserialize<'de> + Ord, \
                                 C: serde::Deserialize<'de> + Count")
        )
    )]
    entries: Vec<(R, C, C)>,
    #[cfg_attr(feature = "serde", serde(skip))]
    last: Hint,
}

impl<R> PnCounter<R> {
    /// A counter at zero.
    #[must_use]
    pub const fn new() -> Self {
        Self { entries: Vec::new(), last: Hint::START }
    }
}

impl<R, C> PnCounter<R, C> {
    /// How many replicas have counted in either direction.
    #[must_use]
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether no replica has counted yet.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The replicas that have counted in either direction, in order, each with its increments and
    /// its decrements.
    #[must_use]
    pub fn iter(&self) -> PnCounterIter<'_, R, C> {
        PnCounterIter { entries: self.entries.iter() }
    }
}

impl<R, C: Count> PnCounter<R, C> {
    /// The sum of all increments (P). It can't overflow; see [`GCounter::value`](crate::GCounter::value).
    #[must_use]
    pub fn positive(&self) -> u128 {
        self.entries.iter().map(|(_, positive, _)| (*positive).into()).sum::<u128>()
    }

    /// The sum of all decrements (N). It can't overflow; see [`GCounter::value`](crate::GCounter::value).
    #[must_use]
    pub fn negative(&self) -> u128 {
        self.entries.iter().map(|(_, _, negative)| (*negative).into()).sum::<u128>()
    }

    /// P − N.
    ///
    /// The difference is exact, since both sums are less than 2¹²⁷ (see [`GCounter::value`](crate::GCounter::value)).
    #[must_use]
    pub fn value(&self) -> i128 {
        0_i128.saturating_add_unsigned(self.positive()).saturating_sub_unsigned(self.negative())
    }
}

impl<R: Ord, C: Count> PnCounter<R, C> {
    /// The increments and the decrements of `replica` in this state; zero for a direction in which
    /// it has no entry.
    #[must_use]
    pub fn counts<Q: Ord + ?Sized>(&self, replica: &Q) -> (C, C)
    where
        R: Borrow<Q>,
    {
        let found = find(&self.entries, replica).ok().and_then(|at| self.entries.get(at));
        found.map_or_else(Default::default, |(_, positive, negative)| (*positive, *negative))
    }

    /// Adds `by` to the increments of `replica`, and returns their new count. Only the writer that
    /// owns `replica` may call this.
    ///
    /// # Errors
    /// [`Error::Overflow`] if the new count would exceed the maximum of `C`. The counter is then
    /// unchanged.
    pub fn increment(&mut self, replica: R, by: C) -> Result<C, Error> {
        self.add(replica, by, |entry| &mut entry.1)
    }

    /// Adds `by` to the decrements of `replica`, and returns their new count. Only the writer that
    /// owns `replica` may call this.
    ///
    /// # Errors
    /// [`Error::Overflow`] if the new count would exceed the maximum of `C`. The counter is then
    /// unchanged.
    pub fn decrement(&mut self, replica: R, by: C) -> Result<C, Error> {
        self.add(replica, by, |entry| &mut entry.2)
    }

    /// Joins one entry: `replica` has made at least `positive` increments and `negative`
    /// decrements. Returns whether the counter changed.
    pub fn raise(&mut self, replica: R, positive: C, negative: C) -> bool {
        let found = find(&self.entries, &replica);
        self.join_at(found, (replica, positive, negative))
    }

    /// Adds `by` to the count of `replica` that `side` chooses, and returns the new count.
    fn add(
        &mut self,
        replica: R,
        by: C,
        side: impl FnOnce(&mut (R, C, C)) -> &mut C,
    ) -> Result<C, Error> {
        let is_there = |at: usize| self.entries.get(at).is_some_and(|(held, ..)| *held == replica);
        let found = self.last.find(is_there, || find(&self.entries, &replica));
        if let Some(entry) = found.ok().and_then(|at| self.entries.get_mut(at)) {
            let count = side(entry);
            *count = count.checked_add(by).ok_or(Error::Overflow)?;
            return Ok(*count);
        }
        let mut entry = (replica, C::default(), C::default());
        *side(&mut entry) = by;
        self.join_at(found, entry);
        Ok(by)
    }

    /// Joins the entry to the one that [`find`] found or did not find.
    fn join_at(&mut self, found: Result<usize, usize>, entry: (R, C, C)) -> bool {
        match found {
            Ok(at) => self.entries.get_mut(at).is_some_and(|held| TwoCounts::join(held, &entry)),
            Err(_) if counts_nothing(&entry) => false,
            Err(at) => {
                self.entries.insert(at, entry);
                true
            }
        }
    }
}

/// The index of the replica's entry, or else the index at which it would be inserted.
fn find<R: Borrow<Q>, C, Q: Ord + ?Sized>(
    entries: &[(R, C, C)],
    replica: &Q,
) -> Result<usize, usize> {
    entries.binary_search_by(|(held, ..)| held.borrow().cmp(replica))
}

/// Whether both counts are zero. Such an entry is not kept.
pub(crate) fn counts_nothing<R, C: Count>((_, positive, negative): &(R, C, C)) -> bool {
    (*positive, *negative) == (C::default(), C::default())
}

impl<R: Ord + Clone, C: Count> PnCounter<R, C> {
    /// Does what [`increment`](Self::increment) does, and returns the delta: a counter with only the
    /// increments of `replica`, or an empty one if `by` is zero. It repairs a lost increment of that
    /// replica, but no lost [decrement](Self::decrement_delta).
    ///
    /// # Errors
    /// [`Error::Overflow`] if the new count would exceed the maximum of `C`. The counter is then
    /// unchanged.
    pub fn increment_delta(&mut self, replica: R, by: C) -> Result<Self, Error> {
        let count = self.increment(replica.clone(), by)?;
        Ok(Self::of_one(replica, (by != C::default()).then_some((count, C::default()))))
    }

    /// Does what [`decrement`](Self::decrement) does, and returns the delta: a counter with only the
    /// decrements of `replica`, or an empty one if `by` is zero. If the delta is lost, the replica's next
    /// decrement repairs that, and so do [`delta_since`](Self::delta_since) and the whole state.
    ///
    /// ```
    /// # use delta_crdt::{Error, Lattice, PnCounter};
    /// let mut here = PnCounter::new();
    /// let mut there = PnCounter::new();
    /// let _lost = here.decrement_delta("ana", 3)?;
    /// there.merge(&here.increment_delta("ana", 1)?);
    /// assert_eq!((here.value(), there.value()), (-2, 1), "an increment does not repair the loss");
    /// there.merge(&here.decrement_delta("ana", 1)?);
    /// assert_eq!(here, there);
    /// # Ok::<(), Error>(())
    /// ```
    ///
    /// # Errors
    /// [`Error::Overflow`] if the new count would exceed the maximum of `C`. The counter is then
    /// unchanged.
    pub fn decrement_delta(&mut self, replica: R, by: C) -> Result<Self, Error> {
        let count = self.decrement(replica.clone(), by)?;
        Ok(Self::of_one(replica, (by != C::default()).then_some((C::default(), count))))
    }

    /// The smallest delta that brings `other` up to `self`: on each side, the counts in which
    /// `self` exceeds it.
    #[must_use]
    pub fn delta_since(&self, other: &Self) -> Self {
        let newer = |ours: &(R, C, C), theirs: Option<&(R, C, C)>| {
            let (positive, negative) =
                theirs.map_or_else(Default::default, |held| (held.1, held.2));
            let above = |ours: C, theirs: C| if ours > theirs { ours } else { C::default() };
            let counts = (above(ours.1, positive), above(ours.2, negative));
            (counts != Default::default()).then(|| (ours.0.clone(), counts.0, counts.1))
        };
        let entries = sorted::difference::<TwoCounts, _>(&self.entries, &other.entries, newer);
        Self { entries, last: Hint::START }
    }

    fn of_one(replica: R, counts: Option<(C, C)>) -> Self {
        let entry = counts.map(|(positive, negative)| (replica, positive, negative));
        Self { entries: entry.into_iter().collect(), last: Hint::START }
    }
}

impl<R: Ord + Clone, C: Count> Lattice for PnCounter<R, C> {
    fn merge(&mut self, other: &Self) -> bool {
        sorted::merge::<TwoCounts, _>(&mut self.entries, &other.entries)
    }
}

impl<R, C> Default for PnCounter<R, C> {
    fn default() -> Self {
        Self { entries: Vec::new(), last: Hint::START }
    }
}

/// Joins the entries (replica, increments, decrements) as [`PnCounter::raise`] does, all at once.
impl<R: Ord, C: Count> Extend<(R, C, C)> for PnCounter<R, C> {
    fn extend<I: IntoIterator<Item = (R, C, C)>>(&mut self, entries: I) {
        let entries = entries.into_iter().filter(|entry| !counts_nothing(entry));
        sorted::extend::<TwoCounts, _>(&mut self.entries, entries.collect());
    }
}

/// Joins the entries (replica, increments, decrements); if a replica appears twice, its greater
/// counts hold.
impl<R: Ord, C: Count> FromIterator<(R, C, C)> for PnCounter<R, C> {
    fn from_iter<I: IntoIterator<Item = (R, C, C)>>(entries: I) -> Self {
        let mut counter = Self::default();
        counter.extend(entries);
        counter
    }
}

impl<'a, R, C: Count> IntoIterator for &'a PnCounter<R, C> {
    type Item = (&'a R, C, C);
    type IntoIter = PnCounterIter<'a, R, C>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<R, C> IntoIterator for PnCounter<R, C> {
    type Item = (R, C, C);
    type IntoIter = PnCounterIntoIter<R, C>;

    fn into_iter(self) -> Self::IntoIter {
        PnCounterIntoIter { entries: self.entries.into_iter() }
    }
}
