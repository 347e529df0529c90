//! How a round of a lone player compares with that person's earlier rounds.

use core::cmp::Ordering;
use core::time::Duration;

use game::{Direction, PlayerSnapshot};

/// The number of scores that are kept.
const RECENT: usize = 10;

/// A round beside the earlier ones of the same length.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    pub(crate) score: u64,
    /// The best score before this round, or 0.
    pub(crate) best_before: u64,
    /// The last scores, oldest first.
    pub(crate) recent: Vec<u64>,
    /// The [`paces`] of this round.
    pub(crate) paces: Vec<u64>,
    /// The paces of the best round before, if that was recorded.
    pub(crate) best_paces: Option<Vec<u64>>,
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

    /// The top of the chart's vertical axis: the highest pace, rounded up so that the middle of the axis is whole too.
    pub(crate) fn top_pace(&self) -> u64 {
        let all = self.paces.iter().chain(self.best_paces.iter().flatten());
        all.copied().fold(1, u64::max).next_multiple_of(2)
    }

    /// Leaves only this round.
    pub(crate) fn forget_earlier(&mut self) {
        self.best_before = 0;
        self.recent = Vec::new();
        self.best_paces = None;
    }
}

/// The last scores after one more round. A round without a score is omitted, since mostly nobody has played it.
pub(crate) fn recent_after(mut scores: Vec<u64>, score: u64) -> Vec<u64> {
    if score > 0 {
        scores.push(score);
    }
    scores.split_off(scores.len().saturating_sub(RECENT))
}

/// The number of presses in each second of a round of `secs` seconds. A press at the very end belongs to the last second.
pub(crate) fn paces(presses: &[(Duration, Direction)], secs: u64) -> Vec<u64> {
    let second_of = |at: Duration| at.as_secs().min(secs - 1);
    let pace = |second| presses.iter().filter(|&&(at, _)| second_of(at) == second).count() as u64;
    (0..secs).map(pace).collect()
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
    fn the_pace_falls_where_the_hands_tire() {
        let presses = [(100, Left), (200, Left), (999, Right), (1_000, Right), (5_000, Right)];
        let presses = presses.map(|(ms, side)| (Duration::from_millis(ms), side));
        assert_eq!(paces(&presses, 5), [3, 1, 0, 0, 1]);
    }

    #[test]
    fn the_axis_reaches_the_faster_of_the_two_rounds() {
        let progress = Progress { paces: vec![3, 4], ..Progress::default() };
        assert_eq!(Progress::default().top_pace(), 2);
        assert_eq!(progress.top_pace(), 4);
        assert_eq!(Progress { best_paces: Some(vec![9, 2]), ..progress }.top_pace(), 10);
    }
}
