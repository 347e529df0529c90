//! The iterators of the counters and of the two-phase set. They are named here so that a caller can
//! keep one in a field; the types' `iter` and `into_iter` make them.

use core::slice;

use alloc::vec;

use crate::{count::Count, gset::GSet};

/// The entries of a [`GCounter`](crate::GCounter) by reference, in the order of the replicas.
#[derive(Debug)]
pub struct GCounterIter<'a, R, C> {
    pub(crate) entries: slice::Iter<'a, (R, C)>,
}

impl<'a, R, C: Count> Iterator for GCounterIter<'a, R, C> {
    type Item = (&'a R, C);

    fn next(&mut self) -> Option<Self::Item> {
        self.entries.next().map(|(replica, count)| (replica, *count))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.entries.size_hint()
    }
}

impl<R, C: Count> ExactSizeIterator for GCounterIter<'_, R, C> {}

/// The entries of a [`GCounter`](crate::GCounter) by value, in the order of the replicas.
#[derive(Debug)]
pub struct GCounterIntoIter<R, C> {
    pub(crate) entries: vec::IntoIter<(R, C)>,
}

impl<R, C> Iterator for GCounterIntoIter<R, C> {
    type Item = (R, C);

    fn next(&mut self) -> Option<Self::Item> {
        self.entries.next()
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.entries.size_hint()
    }
}

impl<R, C> ExactSizeIterator for GCounterIntoIter<R, C> {}

/// The entries of a [`PnCounter`](crate::PnCounter) by reference, in the order of the replicas:
/// each replica with its increments and its decrements.
#[derive(Debug)]
pub struct PnCounterIter<'a, R, C> {
    pub(crate) entries: slice::Iter<'a, (R, C, C)>,
}

impl<'a, R, C: Count> Iterator for PnCounterIter<'a, R, C> {
    type Item = (&'a R, C, C);

    fn next(&mut self) -> Option<Self::Item> {
        self.entries.next().map(|(replica, positive, negative)| (replica, *positive, *negative))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.entries.size_hint()
    }
}

impl<R, C: Count> ExactSizeIterator for PnCounterIter<'_, R, C> {}

/// The entries of a [`PnCounter`](crate::PnCounter) by value, in the order of the replicas: each
/// replica with its increments and its decrements.
#[derive(Debug)]
pub struct PnCounterIntoIter<R, C> {
    pub(crate) entries: vec::IntoIter<(R, C, C)>,
}

impl<R, C> Iterator for PnCounterIntoIter<R, C> {
    type Item = (R, C, C);

    fn next(&mut self) -> Option<Self::Item> {
        self.entries.next()
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.entries.size_hint()
    }
}

impl<R, C> ExactSizeIterator for PnCounterIntoIter<R, C> {}

/// The values of a [`TwoPhaseSet`](crate::TwoPhaseSet) by reference, in order, without those that
/// were removed.
#[derive(Debug)]
pub struct TwoPhaseSetIter<'a, T> {
    pub(crate) added: slice::Iter<'a, T>,
    pub(crate) removed: &'a GSet<T>,
}

impl<'a, T: Ord> Iterator for TwoPhaseSetIter<'a, T> {
    type Item = &'a T;

    fn next(&mut self) -> Option<Self::Item> {
        self.added.find(|value| !self.removed.contains(value))
    }
}

/// The values of a [`TwoPhaseSet`](crate::TwoPhaseSet) by value, in order, without those that were
/// removed.
#[derive(Debug)]
pub struct TwoPhaseSetIntoIter<T> {
    pub(crate) added: vec::IntoIter<T>,
    pub(crate) removed: GSet<T>,
}

impl<T: Ord> Iterator for TwoPhaseSetIntoIter<T> {
    type Item = T;

    fn next(&mut self) -> Option<Self::Item> {
        self.added.find(|value| !self.removed.contains(value))
    }
}
