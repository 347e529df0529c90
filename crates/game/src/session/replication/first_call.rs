//! The times at which a round was first called on this page.
//!
//! Two partitioned groups may play the same round at different times. When they meet, one stage replaces the other.
//! Each player still plays at the times of its own group, so that nobody's round is cut short or prolonged.

use core::time::Duration;

use protocol::id::PlayerId;
use protocol::stage::RoundId;
use protocol::time::GameTime;

use crate::state::{GameState, Span};

/// The earliest starts that this page has known for a round.
#[derive(Clone, Copy, Debug)]
pub(super) struct FirstCall {
    round: RoundId,
    /// The earliest start of any stage of the round.
    of_anybody: GameTime,
    /// The earliest start of a stage that had this player in its roster. A player who is called to an earlier start
    /// than its own joins in at once, because nobody will wait for a later end.
    own: Option<GameTime>,
}

impl FirstCall {
    /// Updates the earliest known starts, `before`, with the stage in `state`. A different round starts afresh.
    pub(super) fn after(before: Option<Self>, state: &GameState, me: PlayerId) -> Option<Self> {
        let round = state.stage()?.round;
        let before = before.filter(|first| first.round == round);
        // The starts outlast the round's result, because the host calls the round again if another group still plays
        // it.
        let Some(Span { starts_at, .. }) = state.round_span() else { return before };

        let own_before = before.and_then(|first| first.own);
        let own = if state.roster().contains(&me) {
            Some(own_before.map_or(starts_at, |own| own.min(starts_at)))
        } else {
            own_before
        };
        Some(Self {
            round,
            of_anybody: before.map_or(starts_at, |first| first.of_anybody.min(starts_at)),
            own,
        })
    }

    /// The times at which this player plays the round of the present stage, `held`; `None` if it does not play.
    pub(super) fn own_span(self, held: Span) -> Option<Span> {
        let starts_at = self.own?;
        let ends_at = starts_at + held.ends_at.saturating_since(held.starts_at);
        Some(Span { starts_at, ends_at, ..held })
    }

    /// How much earlier than the present stage, `held`, the first group started this round.
    pub(super) fn head_start(self, held: Span) -> Duration {
        held.starts_at.saturating_since(self.of_anybody)
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use protocol::delta::Delta;
    use protocol::id::Replica;
    use protocol::settings::Settings;
    use protocol::stage::{Stage, StageRecord, Term};

    use super::*;

    const ME: PlayerId = PlayerId::from_random(1);

    /// A round that starts at this time, with or without this player.
    fn round(micros: u64, is_called: bool) -> Stage {
        let roster = Vec::from_iter(is_called.then_some(ME));
        Stage::Round { starts_at: GameTime::from_micros(micros), roster }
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
            first = FirstCall::after(first, &state, ME);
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
