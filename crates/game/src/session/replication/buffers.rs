//! Buffers that are reused from one press to the next, so that a press allocates nothing.

use crate::changes::Changes;
use crate::delta::{Delta, RoundDelta};
use crate::stage::RoundId;

/// A reusable delta and set of changes. A caller takes one, fills it, and gives it back. Taking it again before that
/// yields a new, empty one.
#[derive(Clone, Debug, Default)]
pub(super) struct Buffers {
    delta: Delta,
    changes: Changes,
}

impl Buffers {
    /// A delta with the entries of one round, which `write` adds.
    pub(super) fn take_delta(
        &mut self,
        round: RoundId,
        write: impl FnOnce(&mut RoundDelta),
    ) -> Delta {
        let mut delta = core::mem::take(&mut self.delta);
        let mut entries = delta.rounds.pop().unwrap_or(RoundDelta::new(round));
        entries.round = round;
        // This empties the lists, but keeps their allocations.
        entries.retain_members(&|_| false);
        write(&mut entries);
        delta.rounds.push(entries);
        delta
    }

    /// Stores a delta from [`take_delta`](Self::take_delta) for reuse. The caller must not have added anything to it.
    pub(super) fn give_back_delta(&mut self, delta: Delta) {
        self.delta = delta;
    }

    /// An empty set of changes.
    pub(super) fn take_changes(&mut self) -> Changes {
        core::mem::take(&mut self.changes)
    }

    pub(super) fn give_back_changes(&mut self, changes: Changes) {
        self.changes = changes.cleared();
    }
}
