//! How a round of a lone player compares with that person's earlier rounds.

use core::cmp::Ordering;
use core::time::Duration;

use game::{Direction, PlayerSnapshot};

/// The number of scores that are kept.
const RECENT: usize = 10;

/// The number of equal steps in which a round is drawn. More would show single presses as jags.
const STEPS: u32 = 15;

/// A round beside the earlier ones of the same length.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    pub(crate) score: u64,
    /// The best score before this round, or 0.
    pub(crate) best_before: u64,
    /// The last scores, oldest first.
    pub(crate) recent: Vec<u64>,
    /// The [`course`] of this round.
    pub(crate) course: Vec<u64>,
    /// The course of the best round before, if that was recorded.
    pub(crate) best_course: Option<Vec<u64>>,
}

/// What a score means beside the best one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Achievement {
    NoScore,
    FirstScore,
    /// The best score is beaten by this much.
    NewBest(u64),
    Matched,
    /// This much more would have beaten it.
    Lacks(u64),
}

impl Progress {
    pub(crate) fn achievement(&self) -> Achievement {
        let gap = self.score.abs_diff(self.best_before);
        match self.score.cmp(&self.best_before) {
            _ if self.score == 0 => Achievement::NoScore,
            _ if self.best_before == 0 => Achievement::FirstScore,
            Ordering::Greater => Achievement::NewBest(gap),
            Ordering::Equal => Achievement::Matched,
            Ordering::Less => Achievement::Lacks(gap + 1),
        }
    }
}

/// The last scores after one more round. A round without a score is left out, since mostly nobody has played it.
pub(crate) fn recent_after(mut scores: Vec<u64>, score: u64) -> Vec<u64> {
    scores.extend((score > 0).then_some(score));
    scores.split_off(scores.len().saturating_sub(RECENT))
}

/// The score at equal steps from the start of a round to its end.
pub(crate) fn course(presses: &[(Duration, Direction)], length: Duration) -> Vec<u64> {
    let score_at = |time| {
        let count = |side| presses.iter().filter(|&&(at, it)| it == side && at <= time).count();
        count(Direction::Left).min(count(Direction::Right)) as u64
    };
    (0..=STEPS).map(|step| score_at(length * step / STEPS)).collect()
}

/// The side that a player has pressed more often, if one is.
pub(crate) const fn heavier_side(player: &PlayerSnapshot) -> Option<Direction> {
    match player.value {
        ..0 => Some(Direction::Left),
        0 => None,
        1.. => Some(Direction::Right),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Direction::{Left, Right};

    #[test]
    fn the_last_ten_scores_are_kept_without_idle_rounds() {
        let scores = (1..=12).chain([0]).fold(Vec::new(), recent_after);
        assert_eq!(scores, [3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
    }

    #[test]
    fn a_course_rises_only_with_the_smaller_count() {
        let presses = [(100, Left), (200, Left), (1_500, Right), (14_999, Right)];
        let presses = presses.map(|(ms, side)| (Duration::from_millis(ms), side));
        let course = course(&presses, Duration::from_secs(15));
        assert_eq!(course, [0, 0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2]);
    }
}
