//! What a store of rooms has seen, as a version vector.
//!
//! The rooms themselves can't show whether a store is as new as a backup, because a missing room may have been deleted
//! or lost. Neither can an id of the store, which an old copy of the store has too. So each *run* that changes a store
//! has a random id, under which it counts its changes. A backup carries these counts, and a complete restore joins them
//! into its target.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The id of a run. A run changes only one store, so its changes have one order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct RunId(pub(super) [u8; 16]);

impl RunId {
    pub(super) fn random() -> Self {
        Self(Uuid::new_v4().into_bytes())
    }
}

/// The number of changes of each run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct History(BTreeMap<RunId, u64>);

impl History {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn changes(&self, run: RunId) -> u64 {
        self.0.get(&run).copied().unwrap_or(0)
    }

    /// Whether this history includes every change of `other`.
    pub(super) fn has_seen(&self, other: &Self) -> bool {
        other.runs().all(|(run, changes)| changes <= self.changes(run))
    }

    /// Includes the first `changes` changes of `run`.
    pub(super) fn raise(&mut self, run: RunId, changes: u64) {
        self.0.insert(run, changes.max(self.changes(run)));
    }

    pub(super) fn join(&mut self, other: &Self) {
        for (run, changes) in other.runs() {
            self.raise(run, changes);
        }
    }

    pub(super) fn runs(&self) -> impl Iterator<Item = (RunId, u64)> {
        self.0.iter().map(|(run, changes)| (*run, *changes))
    }
}
