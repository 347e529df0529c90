//! The changes with which the owner sets or retires a counter.
//!
//! Counts only grow, so a correction adds the difference to P or to N. A correction is stored like a node's entry,
//! under an id that all nodes share, and is joined by maximum like any other entry. So the same correction made at two
//! nodes counts once.

use crate::entries::{Entries, Entry};
use crate::ids::Incarnation;
use crate::value::Value;

/// The id of the entry that accumulates the amounts added by [`Correction::Set`].
const SET: Incarnation = Incarnation(u128::from_be_bytes(*b"seesaw: set to.."));

/// The id of the entry that cancels all other entries as of the last retirement. Its P is the sum of their N, and its N
/// is the sum of their P.
const RETIRED: Incarnation = Incarnation(u128::from_be_bytes(*b"seesaw: retired."));

/// What the owner does to a counter. Counts that the node has not heard of yet are added to the result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Correction {
    /// Gives the counter this value.
    Set(i64),
    /// Sets the counter to zero. Until somebody counts on it again, the counter is not listed and does not count
    /// towards the limit on counters, unless the configuration names it.
    Retire,
}

impl Correction {
    /// Whether this correction must create the counter if it does not exist.
    pub(crate) const fn needs_counter(self) -> bool {
        !matches!(self, Self::Set(0) | Self::Retire)
    }

    /// The entry that applies this correction to a counter with `entries`, or `None` if no change is needed. `sum` is
    /// the sum of the entries and of the counts that the same commit writes.
    pub(crate) fn entry(self, entries: &Entries, sum: Value) -> Option<Entry> {
        match self {
            Self::Set(target) => setting(entries, sum, target.into()),
            Self::Retire => raising(entries, (RETIRED, cancelling(entries, sum))),
        }
    }
}

/// Whether an entry with this id holds corrections, and not the counts of a node.
pub(crate) fn is_correction(id: Incarnation) -> bool {
    id == SET || id == RETIRED
}

/// The entry that gives a counter with the entries `merged` the value that it had with the entries `before`, or `None`
/// if no change is needed. A retired counter stays retired.
pub(crate) fn restoring(before: &Entries, merged: &Entries) -> Option<Entry> {
    if is_retired(before) {
        return Correction::Retire.entry(merged, merged.sum());
    }
    setting(merged, merged.sum(), before.sum().difference())
}

fn setting(entries: &Entries, sum: Value, target: i128) -> Option<Entry> {
    let Value { p, n } = entries.value(SET);
    let missing = target - sum.difference();
    let amount = u64::try_from(missing.abs()).unwrap_or(u64::MAX);
    let value = if missing > 0 {
        Value { p: p.saturating_add(amount), n }
    } else {
        Value { p, n: n.saturating_add(amount) }
    };
    raising(entries, (SET, value))
}

/// The join of an entry with the one that `entries` have, or `None` if that changes nothing.
fn raising(entries: &Entries, (id, value): Entry) -> Option<Entry> {
    let held = entries.value(id);
    (!value.is_within(held)).then(|| (id, value.join(held)))
}

/// Whether the counter was retired, and nothing was counted since.
pub(crate) fn is_retired(entries: &Entries) -> bool {
    let sum = entries.sum();
    sum.p == sum.n && sum.p > 0 && entries.value(RETIRED) == cancelling(entries, sum)
}

/// The value of [`RETIRED`] that cancels the rest of `sum`.
fn cancelling(entries: &Entries, sum: Value) -> Value {
    let held = entries.value(RETIRED);
    Value { p: sum.n.saturating_sub(held.n), n: sum.p.saturating_sub(held.p) }
}
