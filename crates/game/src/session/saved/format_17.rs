//! Upgrades the labels in saved sessions up to format 17, whose hashes name scores that are computed differently today.
//!
//! - In those formats a twisted round is played for its own pot, like a plain one.
//! - All verdicts in format 16, and some in format 17, name their scores by a hash of the match's sums. Different results
//!   can have equal sums, so pages compare [`MatchResult::scores_hash`] instead.

use alloc::vec::Vec;

use seesaw_protocol::peer::plain_bytes;

use crate::commitment::SealHash;
use crate::delta::Delta;
use crate::result::MatchResult;
use crate::session::rounds::Labels;
use crate::stage::{RoundId, StageRecord};
use crate::state::GameState;
use crate::twist;

/// Keeps the scores of the `saved` state final if they were, and keeps their new points from passing for a correction.
pub(super) fn upgrade_labels(labels: &mut Labels, saved: &Delta) {
    let mut state = GameState::default();
    let _ = state.merge(saved);
    let Some(record) = state.stage() else { return };

    if record.rounds_with_result().any(|it| twist::is_twisted(record.settings, it.round_no)) {
        labels.forget_shown();
    }

    let Some(verdict) = labels.verdict_mut() else { return };
    let last_round = record.rounds_with_result().last();
    let without_twist =
        StageRecord { settings: record.settings.with_twist(None), ..record.clone() };
    let saved_result = MatchResult::at(&state, &without_twist);
    let was_final = verdict.scores == saved_result.scores_hash(last_round)
        || verdict.scores == hash_of_sums(&saved_result, last_round);
    if was_final {
        verdict.scores = MatchResult::of(&state).scores_hash(last_round);
    }
}

fn hash_of_sums(result: &MatchResult, last_round: Option<RoundId>) -> SealHash {
    let scorers = result.standings.iter().filter(|it| it.standing.presses > 0);
    let sums: Vec<_> = scorers
        .map(|it| (it.id, it.standing.points, it.standing.balanced, it.standing.presses))
        .collect();
    SealHash::of_scores(&plain_bytes(&(last_round, sums, result.per_head())))
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::id::{PlayerId, RoomId};
    use seesaw_room::Saved;

    use super::*;

    #[test]
    fn a_verdict_on_other_counts_does_not_become_one_on_the_saved_counts() {
        let bytes = include_bytes!("../../../tests/released/session-17-party-mix-podium-ben.bin");
        let (_, room, player) = postcard::from_bytes::<(u32, RoomId, PlayerId)>(bytes).unwrap();
        let saved = Saved::decode(bytes, room, player).unwrap();
        let (stage, rounds, mut labels): (_, _, Labels) =
            postcard::from_bytes(&saved.data).unwrap();
        let mut state = Delta { room: saved.state, stage, rounds };
        state.rounds[0].counts.pop();
        let saved_hash = labels.verdict_mut().unwrap().scores;

        upgrade_labels(&mut labels, &state);

        assert_eq!(labels.verdict_mut().unwrap().scores, saved_hash);
    }
}
