//! The times at which a round was first called on this page.
//!
//! Two parted groups may play the same round at different times. When they meet, one stage replaces the other. Each
//! player still plays at the times of its own group, so that nobody's round is cut short or prolonged.

use core::time::Duration;

use protocol::id::PlayerId;

use crate::state::{GameState, Span};

/// The round that runs, as this page first knew it.
#[derive(Clone, Copy, Debug)]
pub(super) struct FirstCall {
    span: Span,
    /// Whether this player has been in the roster of a stage with these times.
    plays: bool,
}

impl FirstCall {
    /// The first call of the round in `state`, given that of the state before. `None` in a pause.
    pub(super) fn after(before: Option<Self>, state: &GameState, me: PlayerId) -> Option<Self> {
        let (span, plays) = (state.round_span()?, state.roster().contains(&me));
        Some(match before.filter(|first| first.span.round == span.round) {
            Some(first) if first.span.starts_at == span.starts_at => {
                Self { plays: first.plays || plays, ..first }
            }
            Some(first) => first,
            None => Self { span, plays },
        })
    }

    /// The times at which this player plays, if they are not those of the present stage, `held`. `is_called` says
    /// whether that stage's roster has this player. If so, and if that stage starts earlier, nobody will wait for a
    /// later end, and the player joins in at once.
    pub(super) fn own_span(self, held: Span, is_called: bool) -> Option<Span> {
        let starts_at = self.span.starts_at;
        let ends_at = starts_at + held.ends_at.saturating_since(held.starts_at);
        let applies = self.plays && (starts_at < held.starts_at || !is_called);
        applies.then_some(Span { starts_at, ends_at, ..held })
    }

    /// For how long this page's group has played before the start of the present stage.
    pub(super) fn head_start(self, held: Span) -> Duration {
        held.starts_at.saturating_since(self.span.starts_at)
    }
}

#[cfg(test)]
mod tests {
    use protocol::stage::RoundId;
    use protocol::time::GameTime;

    use super::*;

    fn span(second: u64) -> Span {
        let [starts_at, ends_at] =
            [second, second + 15].map(|it| GameTime::from_micros(it * 1_000_000));
        Span { round: RoundId { match_no: 1, round_no: 1 }, starts_at, ends_at }
    }

    #[test]
    fn a_player_who_is_called_to_an_earlier_start_does_not_wait_for_its_own() {
        let first = FirstCall { span: span(20), plays: true };
        let own = |held, is_called| first.own_span(span(held), is_called).map(|it| it.starts_at);
        let kept = Some(span(20).starts_at);
        assert_eq!([own(18, true), own(18, false), own(22, true)], [None, kept, kept]);
    }
}
