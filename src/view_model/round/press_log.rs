//! Logs this player's presses in a round with their times, to make a ghost from them. The times come from snapshots,
//! which follow each press but at most once a frame.

use core::time::Duration;

use game::stage::RoundId;
use game::{Direction, Phase, Snapshot};

/// A round that this player played from its beginning.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct PlayedRound {
    /// The length of the round in seconds.
    pub(crate) secs: u64,
    /// The smaller of the two counts.
    pub(crate) balanced: u64,
    /// The presses in order, each with its time since the round began. The limit on the pace of presses bounds the
    /// length.
    pub(crate) presses: Vec<(Duration, Direction)>,
}

/// The presses of the current round, and the best round of the match before it.
#[derive(Clone, Debug, Default)]
pub(crate) struct PressLog {
    round: Option<RoundId>,
    /// The counts of ← and → so far; `None` if this page did not see the round begin, as after a reload.
    counts: Option<[u64; 2]>,
    current: PlayedRound,
    best: Option<PlayedRound>,
}

impl PressLog {
    /// Takes in a snapshot.
    pub(crate) fn observe(&mut self, snapshot: &Snapshot) {
        let length = snapshot.round_length();
        let at = match snapshot.phase {
            Phase::Countdown { .. } => Duration::ZERO,
            Phase::Playing { left } => length.saturating_sub(left),
            // The last presses, which were made before the end.
            Phase::Tally { .. } | Phase::Result { .. } => {
                length.saturating_sub(Duration::from_millis(1))
            }
            _ => return,
        };
        let Some(me) = snapshot.player(snapshot.me).filter(|me| me.plays) else { return };
        let now = [me.negative, me.positive];
        let round = snapshot.round_id();
        if self.round != Some(round) {
            self.begin(round, length.as_secs());
            self.counts = (now == [0; 2] && at < length).then_some(now);
        }
        let Some(before) = self.counts.as_mut() else { return };
        for (direction, (now, before)) in
            [Direction::Left, Direction::Right].into_iter().zip(now.into_iter().zip(*before))
        {
            for _ in before..now {
                self.current.presses.push((at, direction));
            }
        }
        *before = now;
        self.current.balanced = me.balanced;
    }

    /// The last round of the match, if it has presses and was seen whole.
    #[must_use]
    pub(crate) fn last(&self) -> Option<&PlayedRound> {
        Some(&self.current).filter(|round| round.balanced > 0)
    }

    /// The round of the match with the most balanced presses, of those that were seen whole.
    #[must_use]
    pub(crate) fn best(&self) -> Option<&PlayedRound> {
        self.best.iter().chain(self.last()).max_by_key(|round| round.balanced)
    }

    fn begin(&mut self, round: RoundId, secs: u64) {
        let same_match = self.round.is_some_and(|before| before.match_no == round.match_no);
        self.best = if same_match { self.best().cloned() } else { None };
        self.current = PlayedRound { secs, ..PlayedRound::default() };
        self.round = Some(round);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;
    use game::Direction::{Left, Right};

    /// A moment of a round of fifteen seconds, with this player's counts.
    fn playing(round: u8, millis: u64, [left, right]: [u64; 2]) -> Snapshot {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 7)]);
        snapshot.phase = Phase::Playing { left: Duration::from_millis(15_000 - millis) };
        snapshot.round = round;
        let me = &mut snapshot.players[0];
        me.negative = left;
        me.positive = right;
        me.balanced = left.min(right);
        snapshot
    }

    fn log(snapshots: &[Snapshot]) -> PressLog {
        let mut log = PressLog::default();
        for snapshot in snapshots {
            log.observe(snapshot);
        }
        log
    }

    #[test]
    fn each_press_has_the_time_of_the_snapshot_that_shows_it() {
        let ended = Phase::Tally { waiting_for: Vec::new() };
        let log = log(&[
            playing(1, 0, [0, 0]),
            playing(1, 300, [1, 0]),
            playing(1, 450, [2, 1]),
            Snapshot { phase: ended, ..playing(1, 0, [2, 2]) },
        ]);
        let expected = [(300, Left), (450, Left), (450, Right), (14_999, Right)];
        let round = log.last().unwrap();
        assert_eq!(round.presses, expected.map(|(at, side)| (Duration::from_millis(at), side)));
        assert_eq!(round.secs, 15);
        assert_eq!(round.balanced, 2);
    }

    #[test]
    fn a_round_that_was_not_seen_from_its_beginning_is_omitted() {
        assert_eq!(log(&[playing(1, 9_000, [4, 4]), playing(1, 9_100, [5, 5])]).last(), None);
        let mut watching = playing(1, 0, [0, 0]);
        watching.players[0].plays = false;
        assert_eq!(log(&[watching]).last(), None);
    }

    #[test]
    fn the_best_round_of_the_match_is_kept() {
        let rounds = [(1, 5), (2, 9), (3, 7)];
        let mut snapshots: Vec<Snapshot> = Vec::new();
        for (round, count) in rounds {
            snapshots.extend([playing(round, 0, [0, 0]), playing(round, 99, [count, count])]);
        }
        let best = |snapshots: &[Snapshot]| log(snapshots).best().map(|round| round.balanced);
        assert_eq!(best(&snapshots), Some(9));
        snapshots.push(Snapshot { match_no: 2, ..playing(1, 0, [0, 0]) });
        assert_eq!(best(&snapshots), None, "a new match has begun");
    }
}
