//! The times at which a round was first called on this page.
//!
//! Two partitioned groups may play the same round at different times. When they meet, one stage replaces the other.
//! Each player still plays at the times of its own group, so that nobody's round is cut short or prolonged.

use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::RoomTime;

use crate::stage::RoundId;
use crate::state::{GameState, Span};

/// The earliest starts that this page has known for a round.
#[derive(Clone, Copy, Debug)]
pub(super) struct FirstCall {
    round: RoundId,
    /// The earliest start of any stage of the round.
    earliest_start: RoomTime,
    /// The earliest start of a stage that had this player in its roster. A player who is called to an earlier start
    /// than its own joins in at once, because nobody will wait for a later end.
    earliest_own_start: Option<RoomTime>,
}

impl FirstCall {
    /// Updates the earliest known starts, `previous`, with the stage in `state`. A different round starts afresh.
    pub(super) fn updated(previous: Option<Self>, state: &GameState, me: PlayerId) -> Option<Self> {
        let round = state.stage()?.round;
        let previous = previous.filter(|first| first.round == round);
        // In a pause the starts are kept. The host may go back from the result to the same round, if it meets a
        // partitioned group that is still playing that round.
        let Some(Span { starts_at, .. }) = state.round_span() else { return previous };

        let previous_own_start = previous.and_then(|first| first.earliest_own_start);
        let earliest_own_start = if state.roster().contains(&me) {
            Some(previous_own_start.map_or(starts_at, |start| start.min(starts_at)))
        } else {
            previous_own_start
        };
        Some(Self {
            round,
            earliest_start: previous.map_or(starts_at, |first| first.earliest_start.min(starts_at)),
            earliest_own_start,
        })
    }

    /// The stage's span, shifted to the earliest start for which this player was in the roster. `None` if the player
    /// has never been in this round's roster.
    pub(super) fn own_span(self, stage_span: Span) -> Option<Span> {
        let starts_at = self.earliest_own_start?;
        let ends_at = starts_at + stage_span.ends_at.saturating_since(stage_span.starts_at);
        Some(Span { starts_at, ends_at, ..stage_span })
    }

    /// How long before the current stage's start the earliest of the partitioned groups began this round.
    pub(super) fn head_start(self, stage_span: Span) -> Duration {
        stage_span.starts_at.saturating_since(self.earliest_start)
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use seesaw_protocol::id::Replica;
    use seesaw_protocol::term::Term;

    use super::*;
    use crate::delta::Delta;
    use crate::settings::Settings;
    use crate::stage::{Stage, StageRecord};

    const ME: PlayerId = PlayerId::from_random(1);

    /// A round that starts at this time, with or without this player.
    fn round(micros: u64, is_called: bool) -> Stage {
        let roster = Vec::from_iter(is_called.then_some(ME));
        Stage::Round { starts_at: RoomTime::from_micros(micros), roster }
    }

    /// This player's start after these stages of one round.
    fn own_start<const N: usize>(stages: [Stage; N]) -> Option<u64> {
        let mut state = GameState::default();
        let mut first = None;
        let term = Term { number: 1, host: Replica { player: ME, incarnation: 0 } };
        for (step, stage) in (0..).zip(stages) {
            let round = RoundId { match_no: 1, round_no: 1 };
            let stage = Some(StageRecord::new(round, term, step, Settings::default(), stage));
            let _ = state.merge(&Delta { stage, ..Delta::default() });
            first = FirstCall::updated(first, &state, ME);
        }
        Some(first?.own_span(state.round_span()?)?.starts_at.as_micros())
    }

    #[test]
    fn a_player_who_is_called_to_an_earlier_start_does_not_wait_for_its_own() {
        assert_eq!(own_start([round(20, true), round(18, true)]), Some(18));
        assert_eq!(own_start([round(20, true), round(18, false)]), Some(20));
        assert_eq!(own_start([round(20, true), round(22, true)]), Some(20));
    }

    #[test]
    fn a_player_keeps_the_start_to_which_it_was_first_called() {
        assert_eq!(own_start([round(18, false)]), None);
        assert_eq!(own_start([round(18, false), round(20, true), round(22, true)]), Some(20));
        assert_eq!(own_start([round(18, true), Stage::Result, round(40, false)]), Some(18));
    }
}
