//! The counts in the rows of a store or a backup. They take far less memory than a node with the same rows.

use std::collections::{BTreeMap, BTreeSet};

use crate::corrections::{is_correction, restoring};
use crate::entries::{Entries, Entry};
use crate::error::RestoreError;
use crate::ids::Incarnation;
use crate::io::Row;
use crate::names::CounterName;
use crate::rows::{self, Saved};
use crate::store::Pair;
use crate::value::Value;

/// The entries of all counters in a store.
///
/// P and N of an entry only grow, even when the owner lowers or retires a counter. So a store that has a smaller entry
/// than its backup has lost counts, whatever the values of its counters are.
#[derive(Debug)]
pub struct StoredCounts {
    /// `None` for an empty store.
    owner: Option<Incarnation>,
    counters: BTreeMap<CounterName, Box<[Entry]>>,
}

impl StoredCounts {
    /// Reads all rows of a store, in any order.
    ///
    /// # Errors
    /// The rows can't be read.
    pub fn read(rows: impl IntoIterator<Item = Pair>) -> Result<Self, RestoreError> {
        let Saved { owner, counters, .. } = Saved::read(rows)?;
        let counters = counters.into_iter().map(|(name, saved)| {
            let own = owner.zip(saved.own());
            (name, joined(saved.entries.into_iter().chain(own)).iter().collect())
        });
        Ok(Self { owner, counters: counters.collect() })
    }

    /// Each counter in order, with its value and its number of entries.
    pub fn values(&self) -> impl Iterator<Item = (&CounterName, Value, usize)> {
        let counters = self.counters.iter();
        counters.map(|(name, entries)| (name, joined(entries.iter().copied()).sum(), entries.len()))
    }

    /// Whether this store has every count of `other`.
    #[must_use]
    pub fn includes(&self, other: &Self) -> bool {
        self.raised_by(other).next().is_none()
    }

    /// The entries that change if `other` is merged into this store, with their new values.
    fn raised_by<'a>(&self, other: &'a Self) -> impl Iterator<Item = (&'a CounterName, Entry)> {
        other.counters.iter().flat_map(move |(name, entries)| {
            entries.iter().filter_map(move |&(node, value)| {
                let held = self.value(name, node);
                (!value.is_within(held)).then(|| (name, (node, value.join(held))))
            })
        })
    }

    /// The counters that have a correction which `backup` lacks, and whose value merging `backup` would change.
    fn conflicts_with(&self, backup: &Self) -> impl Iterator<Item = Conflict> {
        let is_related = !self.nodes().is_disjoint(&backup.nodes());
        self.counters.iter().filter_map(move |(name, entries)| {
            let saved = backup.counters.get(name)?;
            let is_new = |&(id, value): &Entry| {
                // Only a store with a common past can have an earlier state of the backup's corrections.
                let saved = backup.value(name, id);
                if is_related { !value.is_within(saved) } else { value != saved }
            };
            if !entries.iter().any(|entry| is_correction(entry.0) && is_new(entry)) {
                return None;
            }
            let before = joined(entries.iter().copied());
            let merged = joined(entries.iter().chain(saved).copied());
            let entry = restoring(&before, &merged)?;
            Some(Conflict {
                name: name.clone(),
                kept: before.sum().difference(),
                added: merged.sum().difference(),
                correction: rows::entry(name, entry),
            })
        })
    }

    /// The store's own id, and those of all nodes whose counts it has.
    fn nodes(&self) -> BTreeSet<Incarnation> {
        let ids = self.counters.values().flatten().map(|(id, _)| *id);
        ids.filter(|id| !is_correction(*id)).chain(self.owner).collect()
    }

    fn value(&self, name: &CounterName, node: Incarnation) -> Value {
        let mut entries = self.counters.get(name).into_iter().flatten();
        entries.find(|entry| entry.0 == node).map(|entry| entry.1).unwrap_or_default()
    }
}

/// What an import does to a store.
#[derive(Debug)]
pub struct Import {
    /// The writes, which must be one commit.
    pub writes: Vec<Row>,
    /// The counters about which the owner must decide. The writes add the backup's counts to these too.
    pub conflicts: Vec<Conflict>,
}

/// A counter that the owner has set or retired since the backup, and whose value the backup would change. Only the
/// owner knows whether the value in the store includes the backup's counts.
#[derive(Debug)]
pub struct Conflict {
    /// The counter.
    pub name: CounterName,
    /// Its value in the store.
    pub kept: i128,
    /// Its value with the backup's counts.
    pub added: i128,
    /// The write that corrects the counter back to `kept`. It must follow [`Import::writes`] in the same commit.
    pub correction: Row,
}

/// Adds the counts of a `backup` to a `store`, which may have no rows. `fresh` is 128 random bits that
/// were never used before.
///
/// A new store gets the id `fresh`, because the backup's node may still run, and other nodes may know counts that it
/// made after the backup. So does a store if the backup knows more of its own count, which would mask its next counts.
///
/// # Errors
/// The rows can't be read.
pub fn import(
    store: Vec<Pair>,
    backup: Vec<Pair>,
    fresh: Incarnation,
) -> Result<Import, RestoreError> {
    let own_keys = store.iter().map(|(key, _)| key).filter(|key| rows::is_own_count(key));
    let own_keys: Vec<_> = own_keys.cloned().collect();
    let store = StoredCounts::read(store)?;
    let mut writes = Vec::new();
    if store.owner.is_none() {
        let keys = backup.iter().filter(|(key, _)| rows::is_idempotency(key));
        writes.extend(keys.map(|(key, used)| (key.clone(), Some(used.clone()))));
    }
    let backup = StoredCounts::read(backup)?;

    let is_outdated = store.raised_by(&backup).any(|(_, (node, _))| Some(node) == store.owner);
    if store.owner.is_none() || is_outdated {
        writes.push(rows::owner(fresh));
        // The count of the old id becomes an entry like those of other nodes.
        writes.extend(own_keys.into_iter().map(|key| (key, None)));
        for (name, entries) in &store.counters {
            let own = entries.iter().find(|(node, _)| Some(*node) == store.owner);
            writes.extend(own.map(|entry| rows::entry(name, *entry)));
        }
    }
    // These come last, because the last write of a row counts.
    writes.extend(store.raised_by(&backup).map(|(name, entry)| rows::entry(name, entry)));
    Ok(Import { writes, conflicts: store.conflicts_with(&backup).collect() })
}

fn joined(all: impl Iterator<Item = Entry>) -> Entries {
    let mut entries = Entries::default();
    for entry in all {
        entries.raise(entry);
    }
    entries
}
