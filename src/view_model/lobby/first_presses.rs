//! The presses on the landing page, which teach the rule and start a round against bots.

use game::Direction;

use crate::view_model::round::numbers::Balance;

/// After this many presses on one side alone, the page says why they score nothing.
const HAMMERING: u32 = 3;

/// A press: its direction, and the time stamp of its event in milliseconds.
pub(crate) type Press = (Direction, f64);

/// The counts of a visitor who tries the seesaw.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct FirstPresses {
    left: u32,
    right: u32,
}

/// What the landing page tells its visitor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lesson {
    /// Nothing has been pressed yet.
    Rule,
    /// A press on this side starts the round.
    NowHit(Direction),
    /// The score stays zero until this side is pressed.
    ScoreStaysZero(Direction),
    /// The visitor has scored, which starts the round.
    Learned,
}

impl FirstPresses {
    /// The counts after one more press.
    #[must_use]
    pub(crate) const fn after(self, direction: Direction) -> Self {
        match direction {
            Direction::Left => Self { left: self.left.saturating_add(1), ..self },
            Direction::Right => Self { right: self.right.saturating_add(1), ..self },
        }
    }

    #[must_use]
    pub(crate) const fn lesson(self) -> Lesson {
        let (presses, missing) = match (self.left, self.right) {
            (0, 0) => return Lesson::Rule,
            (presses, 0) => (presses, Direction::Right),
            (0, presses) => (presses, Direction::Left),
            _ => return Lesson::Learned,
        };
        if presses < HAMMERING { Lesson::NowHit(missing) } else { Lesson::ScoreStaysZero(missing) }
    }

    #[must_use]
    pub(crate) fn balance(self) -> Balance {
        Balance::of_warm_up((self.right, self.left))
    }

    #[must_use]
    pub(crate) fn presses(self) -> u64 {
        u64::from(self.left) + u64::from(self.right)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Direction::{Left, Right};

    fn lesson(presses: &[Direction]) -> Lesson {
        presses.iter().copied().fold(FirstPresses::default(), FirstPresses::after).lesson()
    }

    #[test]
    fn one_side_alone_scores_nothing_and_the_other_side_starts_the_round() {
        assert_eq!(lesson(&[]), Lesson::Rule);
        assert_eq!(lesson(&[Left]), Lesson::NowHit(Right));
        assert_eq!(lesson(&[Right; 3]), Lesson::ScoreStaysZero(Left));
        assert_eq!(lesson(&[Left, Right]), Lesson::Learned);
        assert_eq!(lesson(&[Right, Right, Right, Left]), Lesson::Learned);
    }
}
