//! The session's replica of the game, together with its digest.

use alloc::vec::Vec;

use crate::changes::{Changes, MergeOutcome};
use crate::delta::{Checksum, Delta, Digest, Section};
use crate::state::GameState;

/// The replicated state and, until the state changes, the digest that was last computed of it.
/// Every change of the state goes through this type, so the digest is never out of date.
#[derive(Clone, Debug, Default)]
pub(super) struct Replicated {
    state: GameState,
    digest: Option<Digest>,
    /// The hashes of the previous digest that still hold. Presses change only those of the counts.
    valid_hashes: Vec<(Section, u64)>,
}

impl Replicated {
    pub(super) fn state(&self) -> &GameState {
        &self.state
    }

    /// Merges a delta into the state. The keys of what it raises are added to `changes`.
    pub(super) fn merge(&mut self, changes: Changes, delta: &Delta) -> MergeOutcome {
        let outcome = self.state.merge_with_changes(changes, delta);
        let changes = &outcome.changes;
        if !changes.is_empty() {
            // Invalidate the cached digest. If only counts have changed, the other sections' hashes stay valid.
            if let Some(digest) = self.digest.take() {
                self.valid_hashes = digest.sections;
            }
            let more_than_counts_changed = changes.needs_control();
            if more_than_counts_changed {
                self.valid_hashes.clear();
            }
            self.valid_hashes.retain(|(section, _)| !matches!(section, Section::Counts(_)));
        }
        outcome
    }

    /// The digest of the state, which is cached until the state changes.
    pub(super) fn digest(&mut self) -> &Digest {
        self.digest.get_or_insert_with(|| {
            let digest = self.state.digest_with(&self.valid_hashes);
            debug_assert!(digest == self.state.digest(), "a hash is out of date");
            digest
        })
    }

    /// Two hashes of the digest, by which replicas find out whether they differ.
    pub(super) fn checksum(&mut self) -> Checksum {
        let digest = self.digest().clone();
        self.checksum_of(&digest)
    }

    /// Condenses a digest into two hashes: one of the running round's counts, which change with every press, and one of
    /// all other sections.
    pub(super) fn checksum_of(&self, digest: &Digest) -> Checksum {
        let running_counts = self.state.round_span().map(|span| Section::Counts(span.round));
        let mut checksum = Checksum { counts: 0, rest: 0 };
        for &(section, hash) in &digest.sections {
            if Some(section) == running_counts {
                checksum.counts = hash;
            } else {
                checksum.rest = checksum.rest.rotate_left(1) ^ hash;
            }
        }
        checksum
    }

    /// The sections of a peer's digest that differ from this replica's.
    pub(super) fn differing_from(&mut self, theirs: &Digest) -> Vec<Section> {
        let ours = self.digest().clone();
        self.state.differing(&ours, theirs)
    }
}
