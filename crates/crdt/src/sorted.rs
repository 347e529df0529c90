//! Vectors that are sorted by key and have each key once, which is how counters and sets keep their
//! entries. Two of them are joined, and compared, in one walk along both.
//!
//! A walk gallops (Bentley and Yao, *An almost optimal algorithm for unbounded searching*, 1976):
//! it doubles its steps along the longer vector, so that a small delta takes `m log n` comparisons
//! and two states of similar size take `n + m`.

use alloc::vec::{self, Vec};
use core::borrow::Borrow;
use core::cmp::Ordering;
use core::hash::{Hash, Hasher};

use crate::count::Count;

/// How entries of the type `E` are ordered and joined.
pub(crate) trait Rule<E> {
    /// Compares the keys.
    fn compare(one: &E, other: &E) -> Ordering;

    /// Joins an entry with the same key. Returns whether that changed `ours`.
    fn join(ours: &mut E, theirs: &E) -> bool;
}

/// The entries of a G-Counter: a replica and its count.
pub(crate) struct OneCount;

/// The entries of a PN-Counter: a replica, its increments and its decrements.
pub(crate) struct TwoCounts;

/// The values of a set, which have nothing to join.
pub(crate) struct NoCount;

impl<R: Ord, C: Count> Rule<(R, C)> for OneCount {
    fn compare(one: &(R, C), other: &(R, C)) -> Ordering {
        one.0.cmp(&other.0)
    }

    fn join(ours: &mut (R, C), theirs: &(R, C)) -> bool {
        raise(&mut ours.1, theirs.1)
    }
}

impl<R: Ord, C: Count> Rule<(R, C, C)> for TwoCounts {
    fn compare(one: &(R, C, C), other: &(R, C, C)) -> Ordering {
        one.0.cmp(&other.0)
    }

    fn join(ours: &mut (R, C, C), theirs: &(R, C, C)) -> bool {
        // Not `||`, which would skip the second count whenever the first changed.
        raise(&mut ours.1, theirs.1) | raise(&mut ours.2, theirs.2)
    }
}

impl<T: Ord> Rule<T> for NoCount {
    fn compare(one: &T, other: &T) -> Ordering {
        one.cmp(other)
    }

    fn join(_: &mut T, _: &T) -> bool {
        false
    }
}

/// Joins `count` to `held`, and returns whether that changed it.
pub(crate) fn raise<C: Count>(held: &mut C, count: C) -> bool {
    let inflated = count > *held;
    *held = count.max(*held);
    inflated
}

/// Joins borrowed entries, and clones those that are new. Returns whether anything changed.
pub(crate) fn merge<X: Rule<E>, E: Clone>(entries: &mut Vec<E>, others: &[E]) -> bool {
    let (known, inflated) = join_known::<X, E>(entries, others);
    let others = others.get(known..).unwrap_or_default();
    inflated | join_all::<X, _, _>(entries, known, others.iter(), E::clone)
}

/// Joins entries of any order, which may repeat a key: sorts them once, and then joins them.
pub(crate) fn extend<X: Rule<E>, E>(entries: &mut Vec<E>, mut others: Vec<E>) {
    sort::<X, E>(&mut others);
    if entries.is_empty() {
        *entries = others;
    } else {
        join_all::<X, _, _>(entries, 0, others.into_iter(), |entry| entry);
    }
}

/// Sorts the entries, and joins those with the same key.
pub(crate) fn sort<X: Rule<E>, E>(entries: &mut Vec<E>) {
    entries.sort_unstable_by(X::compare);
    entries.dedup_by(|later, first| {
        let is_same = X::compare(later, first).is_eq();
        if is_same {
            X::join(first, later);
        }
        is_same
    });
}

/// Joins entries as long as both have the same keys in the same places, which is all there is to do
/// if two states have the same replicas. Returns how many, and whether anything changed.
fn join_known<X: Rule<E>, E>(entries: &mut [E], others: &[E]) -> (usize, bool) {
    let mut known = 0;
    let mut inflated = false;
    for (ours, theirs) in entries.iter_mut().zip(others) {
        if X::compare(ours, theirs).is_ne() {
            break;
        }
        inflated |= X::join(ours, theirs);
        known += 1;
    }
    (known, inflated)
}

/// Joins `others`, which are sorted and above the first `at` entries, in one walk. Returns whether
/// anything changed.
///
/// As long as they bring no new key, entries are joined where they are, and nothing is allocated.
/// From the first new key on, the entries behind it are taken out and put back in order with the
/// new ones. If the first new key is the last one of `others`, as in a delta of one entry, it is inserted.
fn join_all<X: Rule<E>, E, O: Borrow<E>>(
    entries: &mut Vec<E>,
    mut at: usize,
    mut others: impl ExactSizeIterator<Item = O>,
    own: impl Fn(O) -> E,
) -> bool {
    let mut inflated = false;
    while let Some(theirs) = others.next() {
        let ahead = entries.get_mut(at..).unwrap_or_default();
        match seek::<X, E>(ahead, theirs.borrow()) {
            Ok(found) => {
                inflated |= ahead.get_mut(found).is_some_and(|ours| X::join(ours, theirs.borrow()));
                at += found + 1;
            }
            Err(below) if others.len() == 0 => {
                entries.insert(at + below, own(theirs));
                return true;
            }
            Err(below) => {
                let behind = entries.split_off(at + below).into_iter();
                entries.reserve(1 + behind.len() + others.len());
                entries.push(own(theirs));
                weave::<X, E, O>(entries, behind, others, own);
                return true;
            }
        }
    }
    inflated
}

/// Appends two sorted sequences to `entries` in their common order.
fn weave<X: Rule<E>, E, O: Borrow<E>>(
    entries: &mut Vec<E>,
    mut ours: vec::IntoIter<E>,
    others: impl Iterator<Item = O>,
    own: impl Fn(O) -> E,
) {
    for theirs in others {
        let is_there = move_below::<X, E>(&mut ours, entries, theirs.borrow());
        if !is_there {
            entries.push(own(theirs));
        } else if let Some(held) = ours.as_mut_slice().first_mut() {
            X::join(held, theirs.borrow());
        }
    }
    entries.extend(ours);
}

/// Moves the entries with a smaller key than `entry`, and returns whether the next one has the same
/// key. Where two states are mixed, these are few, and a search would take longer than the moves.
fn move_below<X: Rule<E>, E>(from: &mut vec::IntoIter<E>, to: &mut Vec<E>, entry: &E) -> bool {
    for _ in 0..4 {
        let Some(first) = from.as_slice().first() else { return false };
        let order = X::compare(first, entry);
        if order.is_ge() {
            return order.is_eq();
        }
        if let Some(moved) = from.next() {
            to.push(moved);
        }
    }
    let found = seek::<X, E>(from.as_slice(), entry);
    let (Ok(below) | Err(below)) = found;
    to.extend(from.by_ref().take(below));
    found.is_ok()
}

/// Collects what `newer` makes of each entry and of its counterpart in `others`, in one walk.
pub(crate) fn difference<X: Rule<E>, E>(
    entries: &[E],
    others: &[E],
    newer: impl Fn(&E, Option<&E>) -> Option<E>,
) -> Vec<E> {
    let mut rest = others.iter();
    let delta = entries.iter().filter_map(|ours| {
        let theirs = match seek::<X, E>(rest.as_slice(), ours) {
            Ok(below) => rest.nth(below),
            Err(below) => {
                rest = rest.as_slice().get(below..).unwrap_or_default().iter();
                None
            }
        };
        newer(ours, theirs)
    });
    delta.collect()
}

/// Searches the sorted entries for the key of `entry`, from the front. Returns the index of the
/// entry with this key, or else that of the first entry with a greater one.
#[inline]
fn seek<X: Rule<E>, E>(entries: &[E], entry: &E) -> Result<usize, usize> {
    let Some(first) = entries.first() else { return Err(0) };
    match X::compare(first, entry) {
        Ordering::Equal => Ok(0),
        Ordering::Less => gallop::<X, E>(entries, entry),
        Ordering::Greater => Err(0),
    }
}

/// The rest of [`seek`] if the first entry has a smaller key.
fn gallop<X: Rule<E>, E>(entries: &[E], entry: &E) -> Result<usize, usize> {
    let mut low = 1;
    let mut step = 2;
    loop {
        match entries.get(step - 1).map(|held| X::compare(held, entry)) {
            Some(Ordering::Less) => {
                low = step;
                step *= 2;
            }
            Some(Ordering::Equal) => return Ok(step - 1),
            Some(Ordering::Greater) | None => break,
        }
    }
    let between = entries.get(low..entries.len().min(step - 1)).unwrap_or_default();
    let found = between.binary_search_by(|held| X::compare(held, entry));
    found.map(|at| low + at).map_err(|at| low + at)
}

/// The index of the entry that was incremented last, where the next increment looks first: a
/// replica increments its own entry again and again. It is no part of the value: all hints are
/// equal.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Hint(usize);

impl Hint {
    pub(crate) const START: Self = Self(0);

    /// Returns the index that `is_there` confirms or else `search` finds, and remembers it.
    pub(crate) fn find(
        &mut self,
        is_there: impl FnOnce(usize) -> bool,
        search: impl FnOnce() -> Result<usize, usize>,
    ) -> Result<usize, usize> {
        if is_there(self.0) {
            return Ok(self.0);
        }
        let found = search();
        let (Ok(at) | Err(at)) = found;
        self.0 = at;
        found
    }
}

impl PartialEq for Hint {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Hint {}

impl Hash for Hint {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
