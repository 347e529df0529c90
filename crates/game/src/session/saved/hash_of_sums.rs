//! Reads a saved verdict that names its scores by a hash of the match's sums, as all verdicts in format 16 and some in
//! format 17 do. Different results can have equal sums, so pages compare [`MatchResult::scores_hash`] instead.

use alloc::vec::Vec;

use seesaw_protocol::peer::plain_bytes;

use crate::commitment::SealHash;
use crate::message::Verdict;
use crate::result::MatchResult;
use crate::state::GameState;

/// Gives a verdict the present hash, if it has the hash of the sums of the saved `state`.
pub(crate) fn upgrade_verdict(verdict: &mut Verdict, state: &GameState) {
    let result = MatchResult::of(state);
    let last_round = state.stage().and_then(|record| record.rounds_with_result().last());
    let scorers = result.standings.iter().filter(|it| it.standing.presses > 0);
    let sums: Vec<_> = scorers
        .map(|it| (it.id, it.standing.points, it.standing.balanced, it.standing.presses))
        .collect();
    let hash_of_sums = SealHash::of_scores(&plain_bytes(&(last_round, sums, result.per_head())));
    if verdict.scores == hash_of_sums {
        verdict.scores = result.scores_hash(last_round);
    }
}
