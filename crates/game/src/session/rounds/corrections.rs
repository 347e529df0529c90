//! The results that have changed since this page showed them as final.

use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;

use super::scores::Scores;
use crate::rules::{Outcome, Tally};
use crate::stage::RoundId;
use crate::state::GameState;

/// The final results of a match, as this page has last shown them.
#[derive(Clone, Debug, Default)]
pub(super) struct Corrections {
    shown: Vec<(RoundId, LiteMap<PlayerId, Tally>)>,
    corrected: Vec<(RoundId, Outcome)>,
}

impl Corrections {
    /// Records the scores of `state` as shown and final. A round whose tallies differ from those shown before is listed
    /// as corrected until [`dismiss`](Self::dismiss). Returns the rounds that this call has found changed.
    pub(super) fn record(&mut self, state: &GameState) -> Vec<RoundId> {
        let mut changed = Vec::new();
        let before = core::mem::take(self);
        for (round, outcome) in Scores::of(state).outcomes {
            let tallies = state.tallies(round);
            let has_changed =
                before.shown.iter().any(|(id, shown)| *id == round && *shown != tallies);
            if has_changed {
                changed.push(round);
            }
            let was_corrected = before.corrected.iter().any(|(id, _)| *id == round);
            if has_changed || was_corrected {
                self.corrected.push((round, outcome));
            }
            self.shown.push((round, tallies));
        }
        changed
    }

    /// Forgets the corrections. Called when the match goes on, by which time the player has seen them.
    pub(super) fn dismiss(&mut self) {
        self.corrected.clear();
    }

    /// The corrected rounds, with their new outcomes.
    pub(super) fn rounds(&self) -> &[(RoundId, Outcome)] {
        &self.corrected
    }
}
