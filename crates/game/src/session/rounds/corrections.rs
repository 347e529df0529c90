//! The results that have changed since this page showed them as final.

use alloc::vec::Vec;

use seesaw_protocol::time::Instant;

use crate::commitment::SealHash;
use crate::limits;
use crate::result::{MatchResult, RoundResult};
use crate::rules::Outcome;
use crate::stage::RoundId;
use crate::state::GameState;

/// The final results of a match, as this page has last shown them.
#[derive(Clone, Debug, Default)]
pub(super) struct Corrections {
    shown: Vec<(RoundId, SealHash)>,
    /// The last round that had a result. A round without any entries is not among those `shown`.
    last_round: Option<RoundId>,
    corrected: Vec<(RoundId, Outcome)>,
    /// Since when the page shows the `corrected` rounds. `None` while it shows no result.
    told_since: Option<Instant>,
}

impl Corrections {
    /// Records the scores of `state` as shown and final. A round whose result differs from the one shown before is
    /// listed as corrected until [`dismiss`](Self::dismiss). Returns the rounds that this call has found changed.
    pub(super) fn record(
        &mut self,
        now: Instant,
        last_round: Option<RoundId>,
        state: &GameState,
    ) -> Vec<RoundId> {
        let mut changed = Vec::new();
        let before = core::mem::take(self);
        self.last_round = last_round;
        self.told_since = Some(now);

        for result in MatchResult::of(state).rounds {
            let round = result.id;
            let has_changed = before.is_contradicted_by(&result);
            if has_changed {
                changed.push(round);
            }
            let was_corrected = before.corrected.iter().any(|(id, _)| *id == round);
            if has_changed || was_corrected {
                self.corrected.push((round, result.outcome.clone()));
            }
            self.shown.push((round, result.scores_hash()));
        }
        changed
    }

    fn is_contradicted_by(&self, result: &RoundResult) -> bool {
        if let Some((_, shown)) = self.shown.iter().find(|(round, _)| *round == result.id) {
            return *shown != result.scores_hash();
        }
        // All presses of a round arrive late if only a partitioned group has played it.
        let includes_round =
            |last: RoundId| last.match_no == result.id.match_no && last >= result.id;
        let has_presses = result.players.iter().any(|player| player.tally.presses() > 0);
        has_presses && self.last_round.is_some_and(includes_round)
    }

    /// Called while the match goes on. Forgets the corrections, unless the player has had no time to read them.
    pub(super) fn dismiss(&mut self, now: Instant) {
        let Some(told_since) = self.told_since.take() else { return };
        if now >= told_since + limits::TIME_TO_READ {
            self.corrected.clear();
        }
    }

    /// The corrected rounds, with their new outcomes.
    pub(super) fn rounds(&self) -> &[(RoundId, Outcome)] {
        &self.corrected
    }
}
