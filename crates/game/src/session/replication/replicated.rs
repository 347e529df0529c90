//! The session's replica of the game, together with what is derived from it.

use alloc::vec::Vec;

use crate::changes::{Changes, MergeOutcome};
use crate::delta::{Checksum, Delta, Digest, Section};
use crate::party::RoundKind;
use crate::result::MatchResult;
use crate::state::GameState;

/// The replicated state and, until the state changes, the digest that was last computed of it.
/// Every change of the state goes through this type, so the digest is never out of date.
#[derive(Clone, Debug, Default)]
pub(super) struct Replicated {
    state: GameState,
    digest: Option<Digest>,
    /// The hashes of the previous digest that still hold. Presses change only those of the counts.
    valid_hashes: Vec<(Section, u64)>,
    /// The result before a running round with a late start. It is kept here, so that a press need not compute it.
    scores_for_late_start: MatchResult,
}

impl Replicated {
    pub(super) fn state(&self) -> &GameState {
        &self.state
    }

    pub(super) const fn scores_for_late_start(&self) -> &MatchResult {
        &self.scores_for_late_start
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
            self.update_scores_for_late_start(changes);
        }
        outcome
    }

    fn update_scores_for_late_start(&mut self, changes: &Changes) {
        let running = if self.state.is_in_round() { self.state.stage() } else { None };
        let with_late_start =
            running.filter(|it| RoundKind::of(it.settings, it.round.round_no) != RoundKind::Plain);
        let Some(record) = with_late_start else {
            self.scores_for_late_start = MatchResult::default();
            return;
        };
        // The entries of the running round are no part of the result.
        let mut entries = changes.counts.iter().chain(&changes.commitments).chain(&changes.sealed);
        let is_outdated = changes.stage
            || !changes.members.is_empty()
            || entries.any(|&(round, _)| round != record.round);
        if is_outdated {
            self.scores_for_late_start = MatchResult::of(&self.state);
        }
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
