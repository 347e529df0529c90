//! "Follow the arrow": an arrow shows the two sides in turn, and only the side that it shows counts.

use core::time::Duration;

use super::dice::Dice;
use super::ruling::{Foul, Press, Ruling};
use super::{GRACE, Signal};
use crate::action::Direction;

/// The shortest and the longest turn, in milliseconds.
const TURN_MS: (u64, u64) = (1_000, 3_000);

/// A stretch in which the arrow shows one side, in times since the start of the round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Turn {
    /// The side that counts.
    pub side: Direction,
    /// When the arrow turns to that side.
    pub from: Duration,
    /// When it turns away, or the round ends.
    pub until: Duration,
}

/// The arrow of one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrows {
    dice: Dice,
    length: Duration,
}

impl Arrows {
    /// For how long a press on the wrong side holds the player back.
    pub const WAIT: Duration = Duration::from_millis(500);

    pub(super) const fn new(dice: Dice, length: Duration) -> Self {
        Self { dice, length }
    }

    /// The turns, in order. The turns of each side add up to half the round, because a score takes both sides.
    pub fn turns(self) -> impl Iterator<Item = Turn> {
        let (shortest, longest) = TURN_MS;
        let half_ms = self.length.as_secs() * 500;
        let turns_of_a_side = half_ms.div_ceil(shortest.midpoint(longest));

        let mut dice = self.dice;
        let mut side = if dice.between((0, 1)) == 0 { Direction::Left } else { Direction::Right };
        let mut unspent_ms = [half_ms; 2];
        let mut from = Duration::ZERO;
        (0..2 * turns_of_a_side).rev().map(move |later_turns| {
            // This side's later turns must be able to fill the rest of its time.
            let later = later_turns / 2;
            let unspent = &mut unspent_ms[side as usize];
            let at_least = shortest.max(unspent.saturating_sub(later * longest));
            let at_most = longest.min(*unspent - later * shortest);
            let turn_ms = dice.between((at_least, at_most));
            *unspent -= turn_ms;

            let turn = Turn { side, from, until: from + Duration::from_millis(turn_ms) };
            side = side.opposite();
            from = turn.until;
            turn
        })
    }

    /// The turn at a time since the start of the round. After the round's end, that is its last turn.
    #[must_use]
    #[expect(clippy::missing_panics_doc, reason = "a round lasts at least five seconds")]
    pub fn turn_at(self, since_start: Duration) -> Turn {
        let begun = self.turns().take_while(|turn| turn.from <= since_start);
        begun.last().expect("the first turn begins with the round")
    }

    /// The side that a single switch presses. It follows the arrow only when the grace ends, so that a player with one
    /// key is no better off than a player who must react.
    #[must_use]
    pub fn side_of_one_key(self, since_start: Duration) -> Direction {
        let turn = self.turn_at(since_start);
        if since_start < turn.from + GRACE { turn.side.opposite() } else { turn.side }
    }

    pub(super) fn signal_until(self, since_start: Duration) -> (Signal, Duration) {
        let turn = self.turn_at(since_start);
        (Signal::Arrow(turn.side), turn.until)
    }

    pub(super) fn judge(self, Press { direction, since_start, .. }: Press) -> Ruling {
        let turn = self.turn_at(since_start);
        if direction == turn.side {
            Ruling::Counts
        } else if since_start < turn.from + GRACE {
            Ruling::Ignored
        } else {
            Ruling::Foul { foul: Foul::WrongSide, wait: since_start..since_start + Self::WAIT }
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::super::tests::{MICRO, dice, press};
    use super::super::{Referee, Rule};
    use super::*;
    use crate::settings::Settings;

    fn second_turn() -> (Arrows, Turn) {
        let arrows = Arrows::new(dice(1), Duration::from_secs(15));
        (arrows, arrows.turns().nth(1).unwrap())
    }

    #[test]
    fn both_sides_get_half_of_any_round_in_turns_of_one_to_three_seconds() {
        for (game, secs) in (0..50).flat_map(|game| Settings::ROUND_SECS.map(move |it| (game, it)))
        {
            let length = Duration::from_secs(secs.into());
            let turns: Vec<_> = Arrows::new(dice(game), length).turns().collect();

            let mut time_by_side = [Duration::ZERO; 2];
            for turn in &turns {
                assert!(
                    (1_000..=3_000).contains(&(turn.until - turn.from).as_millis()),
                    "{turn:?}"
                );
                time_by_side[turn.side as usize] += turn.until - turn.from;
            }
            assert_eq!(time_by_side, [length / 2; 2]);
            assert!(turns.windows(2).all(|it| it[0].side != it[1].side));
        }
    }

    #[test]
    fn the_old_side_costs_nothing_during_the_grace() {
        let (arrows, turn) = second_turn();
        let mut referee = Referee::default();
        let mut judge = |side, at| referee.judge(Rule::Arrow(arrows), press(side, at));

        assert!(judge(turn.side.opposite(), turn.from - MICRO));
        assert!(!judge(turn.side.opposite(), turn.from + GRACE - MICRO));
        assert!(judge(turn.side, turn.from + GRACE));

        assert_eq!(referee.fouls(), 0);
        assert_eq!(referee.refused(), 1);
    }

    #[test]
    fn a_wrong_press_costs_half_a_second() {
        let (arrows, turn) = second_turn();
        let mut referee = Referee::default();
        let mut judge = |side, at| referee.judge(Rule::Arrow(arrows), press(side, at));
        let wrong_at = turn.from + GRACE;

        assert!(!judge(turn.side.opposite(), wrong_at));
        assert!(!judge(turn.side, wrong_at + Arrows::WAIT - MICRO));
        assert!(judge(turn.side, wrong_at + Arrows::WAIT));

        assert_eq!(referee.fouls(), 1);
        assert_eq!(referee.last_foul(), None);
    }

    #[test]
    fn one_key_follows_the_arrow_when_the_grace_ends_and_never_fouls() {
        let (arrows, turn) = second_turn();
        assert_eq!(arrows.side_of_one_key(turn.from + GRACE - MICRO), turn.side.opposite());
        assert_eq!(arrows.side_of_one_key(turn.from + GRACE), turn.side);

        let mut referee = Referee::default();
        for at in (0..15_000).step_by(10).map(Duration::from_millis) {
            referee.judge(Rule::Arrow(arrows), press(arrows.side_of_one_key(at), at));
        }
        assert_eq!(referee.fouls(), 0);
    }
}
