//! The results that have changed since this page showed them as final.

use alloc::vec::Vec;

use litemap::LiteMap;
use protocol::id::PlayerId;
use protocol::stage::RoundId;

use super::scores::Scores;
use crate::rules::{Outcome, Tally};
use crate::state::GameState;

/// The final results of a match, as this page has last shown them.
#[derive(Clone, Debug, Default)]
pub(super) struct Corrections {
    shown: Vec<(RoundId, LiteMap<PlayerId, Tally>)>,
    corrected: Vec<(RoundId, Outcome)>,
}

impl Corrections {
    /// The scores of this state are shown as final.
    pub(super) fn record(&mut self, state: &GameState) {
        let before = core::mem::take(self);
        for (round, outcome) in Scores::of(state).outcomes {
            let tallies = state.tallies(round);
            let has_changed =
                before.shown.iter().any(|(of, shown)| *of == round && *shown != tallies);
            if has_changed || before.corrected.iter().any(|(of, _)| *of == round) {
                self.corrected.push((round, outcome));
            }
            self.shown.push((round, tallies));
        }
    }

    /// The match goes on, so the corrections so far have been seen.
    pub(super) fn dismiss(&mut self) {
        self.corrected.clear();
    }

    pub(super) fn rounds(&self) -> &[(RoundId, Outcome)] {
        &self.corrected
    }
}
