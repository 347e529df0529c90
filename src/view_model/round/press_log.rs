//! Logs this player's presses in a round with their times, to make a ghost from them. The times come from snapshots,
//! which follow each press but at most once a frame.

use core::time::Duration;

use game::rules::Tally;
use game::stage::RoundId;
use game::{Direction, Phase, Snapshot};

/// A round that this player played from its beginning.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct PlayedRound {
    /// The length of the round in seconds.
    pub(crate) secs: u64,
    /// The presses in order, each with its time since the round began. The limit on the pace of presses bounds the
    /// length.
    pub(crate) presses: Vec<(Duration, Direction)>,
}

/// The presses of the latest round.
#[derive(Clone, Debug, Default)]
pub(crate) struct PressLog {
    round: Option<RoundId>,
    /// The counts so far; `None` if this page did not see the round begin, as after a reload.
    counts: Option<Tally>,
    current: PlayedRound,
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
        let now = Tally { positive: me.positive, negative: me.negative };
        if self.round != Some(snapshot.round_id()) {
            self.round = Some(snapshot.round_id());
            self.counts = (now.presses() == 0 && at < length).then_some(now);
            self.current = PlayedRound { secs: length.as_secs(), presses: Vec::new() };
        }
        let Some(before) = self.counts else { return };

        // The order of the presses in one frame is not known. Those that raise the score are put last, because at the
        // limit of the pace no others count.
        let mut sides = [
            (Direction::Left, before.negative..now.negative),
            (Direction::Right, before.positive..now.positive),
        ];
        if now.positive > now.negative {
            sides.reverse();
        }
        for (direction, presses) in sides {
            self.current.presses.extend(presses.map(|_| (at, direction)));
        }
        self.counts = Some(now);
    }

    /// The latest round, if it has a score and was seen whole.
    #[must_use]
    pub(crate) fn last(&self) -> Option<&PlayedRound> {
        self.counts.filter(|counts| counts.balanced() > 0).map(|_| &self.current)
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
    }

    #[test]
    fn a_round_that_was_not_seen_from_its_beginning_is_omitted() {
        assert_eq!(log(&[playing(1, 9_000, [4, 4]), playing(1, 9_100, [5, 5])]).last(), None);
        let mut watching = playing(1, 0, [0, 0]);
        watching.players[0].plays = false;
        assert_eq!(log(&[watching]).last(), None);
    }

    #[test]
    fn of_the_presses_in_one_frame_those_that_raise_the_score_come_last() {
        let log = log(&[playing(1, 0, [0, 0]), playing(1, 10, [0, 1]), playing(1, 20, [1, 2])]);
        let sides = log.last().unwrap().presses.iter().map(|&(_, side)| side);
        assert_eq!(sides.collect::<Vec<_>>(), [Right, Right, Left]);
    }
}
