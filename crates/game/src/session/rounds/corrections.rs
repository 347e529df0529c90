//! The results that have changed since this page showed them as final.

use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;

use super::scores::Scores;
use crate::limits;
use crate::rules::{Outcome, Tally, TeamScore};
use crate::stage::RoundId;
use crate::state::GameState;

/// The final results of a match, as this page has last shown them.
#[derive(Clone, Debug, Default)]
pub(super) struct Corrections {
    shown: Vec<RoundResult>,
    /// The last round that had a result. A round without any entries is not among those `shown`.
    last_round: Option<RoundId>,
    corrected: Vec<(RoundId, Outcome)>,
    /// Since when the page shows the `corrected` rounds. `None` while it shows no result.
    told_since: Option<Instant>,
}

/// All that decides the points and the teams' scores of a round.
#[derive(Clone, Debug, PartialEq, Eq)]
struct RoundResult {
    round: RoundId,
    tallies: LiteMap<PlayerId, Tally>,
    outcome: Outcome,
    teams: [TeamScore; 2],
    /// Whether the Party rules apply, and graded shares. A partitioned group may have played by other rules.
    sharing: (bool, bool),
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
        let Some(record) = state.stage() else { return changed };
        let sharing = (record.settings.party(), record.settings.graded());
        let scores = Scores::of(state);
        let before = core::mem::take(self);
        self.last_round = last_round;
        self.told_since = Some(now);

        for ((round, outcome), teams) in scores.outcomes.into_iter().zip(scores.teams) {
            let result =
                RoundResult { round, tallies: state.tallies(round), outcome, teams, sharing };
            let has_changed = before.is_contradicted_by(&result);
            if has_changed {
                changed.push(round);
            }
            let was_corrected = before.corrected.iter().any(|(id, _)| *id == round);
            if has_changed || was_corrected {
                self.corrected.push((round, result.outcome.clone()));
            }
            self.shown.push(result);
        }
        changed
    }

    fn is_contradicted_by(&self, result: &RoundResult) -> bool {
        if let Some(shown) = self.shown.iter().find(|shown| shown.round == result.round) {
            return shown != result;
        }
        // All presses of a round arrive late if only a partitioned group has played it.
        let includes_round =
            |last: RoundId| last.match_no == result.round.match_no && last >= result.round;
        !result.tallies.is_empty() && self.last_round.is_some_and(includes_round)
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
