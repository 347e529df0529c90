//! The durable counts of all nodes: a PN-Counter with an entry for each incarnation.

use core::{hash::Hasher, mem};
use std::collections::BTreeSet;

use delta_crdt::PnCounter;

use crate::ids::Incarnation;
use crate::limits::INCARNATIONS;
use crate::value::Value;

/// A node and all that it has ever counted.
pub type Entry = (Incarnation, Value);

#[derive(Debug, Default)]
pub(crate) struct Entries {
    counts: PnCounter<Incarnation>,
    sum: Value,
    /// Entries of other nodes that are not in the store yet.
    changed: BTreeSet<Incarnation>,
    /// The entries that the commit in progress writes.
    in_flight: BTreeSet<Incarnation>,
}

impl Entries {
    /// The sum of all entries, saturating at `u64::MAX`.
    pub(crate) const fn sum(&self) -> Value {
        self.sum
    }

    /// The entries, with `own` replacing the entry of the same node.
    pub(crate) fn with(&self, own: Entry) -> impl Iterator<Item = Entry> {
        let others = self.iter().filter(move |(node, _)| *node != own.0);
        others.chain([own].into_iter().filter(|(_, value)| *value != Value::default()))
    }

    pub(crate) fn len(&self) -> usize {
        self.counts.len()
    }

    pub(crate) fn value(&self, node: Incarnation) -> Value {
        self.counts.counts(&node).into()
    }

    /// Joins an entry that the store contains, or that this node can derive from it.
    pub(crate) fn raise(&mut self, (node, value): Entry) -> bool {
        let is_raised = self.counts.raise(node, value.p, value.n);
        if is_raised {
            let saturate = |sum: u128| u64::try_from(sum).unwrap_or(u64::MAX);
            self.sum =
                Value { p: saturate(self.counts.positive()), n: saturate(self.counts.negative()) };
        }
        is_raised
    }

    /// Joins an entry received from another node. Returns `false` if there is no space for it.
    pub(crate) fn learn(&mut self, (node, value): Entry) -> bool {
        let held = self.value(node);
        if held == Value::default() && self.len() >= INCARNATIONS {
            return false;
        }
        if self.raise((node, value)) {
            self.changed.insert(node);
        }
        true
    }

    /// All entries, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = Entry> {
        self.counts.iter().map(|(node, p, n)| (*node, Value { p, n }))
    }

    /// The entries that `known` lacks, or has with a smaller count.
    pub(crate) fn newer_than(&self, known: &[Entry]) -> Vec<Entry> {
        let known: PnCounter<Incarnation> =
            known.iter().map(|(node, value)| (*node, value.p, value.n)).collect();
        let is_newer = |(node, value): &Entry| !value.is_within(known.counts(node).into());
        self.iter().filter(is_newer).collect()
    }

    /// A summary. Different entries have different digests, except with negligible probability.
    ///
    /// FNV-1a with 64 bits (draft-eastlake-fnv), which is the same on every node.
    pub(crate) fn digest(&self) -> u64 {
        let mut hasher = fnv::FnvHasher::default();
        for (node, value) in self.iter() {
            hasher.write(&node.0.to_le_bytes());
            hasher.write([value.p, value.n].map(u64::to_le_bytes).as_flattened());
        }
        hasher.finish()
    }

    pub(crate) fn is_changed(&self) -> bool {
        !self.changed.is_empty()
    }

    /// Begins a commit. Returns the entries to write.
    pub(crate) fn stage(&mut self) -> impl Iterator<Item = Entry> {
        self.in_flight = mem::take(&mut self.changed);
        self.in_flight.iter().map(|node| (*node, self.value(*node)))
    }

    /// The commit is durable.
    pub(crate) fn commit(&mut self) {
        self.in_flight.clear();
    }

    /// The commit failed. Entries from other nodes are still valid, so the next commit writes them.
    pub(crate) fn roll_back(&mut self) {
        self.changed.append(&mut self.in_flight);
    }

    /// Marks the entry of `node` to be written by the next commit.
    pub(crate) fn save(&mut self, node: Incarnation) {
        self.changed.insert(node);
    }
}
