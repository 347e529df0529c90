//! The state that the simulated users share, and the record of what they really did to it.

use std::collections::{BTreeMap, BTreeSet};

use crdt::{Lattice, Max, PnCounter, lattice};
use protocol::id::Replica;
use serde::{Deserialize, Serialize};

lattice! {
    /// A counter, and at most one blob for each page.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    pub(crate) struct Board {
        pub(super) counter: PnCounter<Replica>,
        pub(super) blobs: BTreeMap<Replica, Max<String>>,
    }
}

impl Board {
    /// Whether this state has everything of another.
    pub(super) fn includes(&self, other: &Self) -> bool {
        !self.clone().merge(other)
    }
}

/// Every change that a session has accepted. It counts them by itself, and uses no delta of a session.
#[derive(Debug, Default)]
pub(crate) struct Ledger {
    /// The increments and the decrements of each replica.
    counts: BTreeMap<Replica, (u64, u64)>,
    /// The length of each replica's blob.
    blobs: BTreeMap<Replica, usize>,
    /// The replicas whose last changes may have been lost with their page.
    destroyed: BTreeSet<Replica>,
    /// The replicas whose changes no open page needs to have at present.
    excused: BTreeSet<Replica>,
}

impl Ledger {
    pub(super) fn record_count(&mut self, replica: Replica, is_up: bool) {
        let (up, down) = self.counts.entry(replica).or_default();
        *if is_up { up } else { down } += 1;
    }

    pub(super) fn record_blob(&mut self, replica: Replica, length: usize) {
        self.blobs.insert(replica, length);
    }

    pub(super) fn destroy(&mut self, last: Replica) {
        let earlier = (0..=last.incarnation).map(|incarnation| Replica { incarnation, ..last });
        self.destroyed.extend(earlier);
    }

    /// Sets whether the open pages may lack the changes that were made until now.
    pub(super) fn excuse_earlier_changes(&mut self, are_excused: bool) {
        let earlier = self.counts.keys().chain(self.blobs.keys());
        self.excused = earlier.copied().filter(|_| are_excused).collect();
    }

    /// A replica for which the state has a higher count than its user made.
    pub(super) fn invented(&self, state: &Board) -> Option<Replica> {
        let mut counts = state.counter.iter();
        let found = counts.find(|(replica, up, down)| {
            let made = self.counts.get(replica).copied().unwrap_or_default();
            *up > made.0 || *down > made.1
        });
        found.map(|(replica, ..)| *replica)
    }

    /// A replica whose changes must have survived, and are not all in the state.
    pub(super) fn lost(&self, state: &Board) -> Option<Replica> {
        let counts = self.counts.iter().filter(|(it, made)| state.counter.counts(it) != **made);
        let length = |replica| state.blobs.get(replica).map(|blob| blob.value().len());
        let blobs = self.blobs.iter().filter(|(it, made)| length(it) != Some(**made));
        let mut lacking = counts.map(|it| *it.0).chain(blobs.map(|it| *it.0));
        lacking.find(|replica| !self.destroyed.contains(replica) && !self.excused.contains(replica))
    }
}
