//! Detects auto-clickers, which press keys at more regular intervals than a person can.

use seesaw_protocol::time::Instant;

use crate::action::Direction;

/// Two intervals between presses count as equal if they differ by less than this. A person's vary ten times as much.
const TOLERANCE_MICROS: u64 = 2_000;

/// The fewest intervals that are enough to judge a rhythm.
const MIN_INTERVALS: u32 = 50;

/// The presses of a player in a round, as far as they show its rhythm.
#[derive(Clone, Debug, Default)]
pub(super) struct Rhythm {
    /// For each key: the time of its last press and the interval before that press, in microseconds.
    last_by_key: [(u64, u64); 2],
    /// How many intervals were compared with the one before them on the same key.
    intervals: u32,
    /// How many of those intervals nearly equalled the previous interval.
    regular_intervals: u32,
}

impl Rhythm {
    /// Records a press with the time stamp `at`. Compares the interval since the same key's last press with the
    /// interval before that.
    pub(super) fn press(&mut self, key: Direction, at: Instant) {
        let key_index = usize::from(key == Direction::Right);
        let (previous_at, previous_interval) = self.last_by_key[key_index];
        let interval = at.as_micros().saturating_sub(previous_at);
        self.last_by_key[key_index] = (at.as_micros(), interval);

        self.intervals += 1;
        // Exactly equal intervals don't count. A person produces them too, in a browser that rounds time stamps to many
        // milliseconds.
        let is_nearly_equal = (1..TOLERANCE_MICROS).contains(&interval.abs_diff(previous_interval));
        if is_nearly_equal {
            self.regular_intervals += 1;
        }
    }

    /// Whether the presses look like an auto-clicker's: more than three quarters of the intervals nearly equalled the
    /// previous one. A person stays below half, even on a keyboard that reports its keys only every 8 ms.
    pub(super) fn is_mechanical(&self) -> bool {
        self.intervals >= MIN_INTERVALS && self.regular_intervals * 4 > self.intervals * 3
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether 60 presses of each key are found to be an auto-clicker's. Each is late by up to `jitter_micros`,
    /// and its time stamp is a multiple of `step_micros`.
    fn is_mechanical(jitter_micros: u64, step_micros: u64) -> bool {
        let mut rhythm = Rhythm::default();
        let mut random = fastrand::Rng::with_seed(1);
        for press in 0..60 {
            for (key, offset) in [(Direction::Left, 0), (Direction::Right, 50_000)] {
                let at = press * 100_000 + offset + random.u64(..=jitter_micros);
                rhythm.press(key, Instant::from_micros(at - at % step_micros));
            }
        }
        rhythm.is_mechanical()
    }

    #[test]
    fn an_auto_clicker_presses_more_regularly_than_hands() {
        assert!(is_mechanical(1_000, 100), "an auto-clicker's timer");
        assert!(!is_mechanical(15_000, 100), "the steadiest hands");
        assert!(!is_mechanical(15_000, 8_000), "the same on a keyboard that reports each 8 ms");
    }

    #[test]
    fn rounded_time_stamps_and_few_presses_show_nothing() {
        assert!(!is_mechanical(1_000, 100_000));
        let mut rhythm = Rhythm::default();
        for press in 0..MIN_INTERVALS {
            assert!(!rhythm.is_mechanical());
            rhythm.press(
                Direction::Left,
                Instant::from_micros(u64::from(press * 100_100 + press % 2)),
            );
        }
    }

    #[test]
    fn three_quarters_of_equal_intervals_are_not_enough() {
        let is_mechanical = |regular_intervals| {
            Rhythm { intervals: 100, regular_intervals, ..Rhythm::default() }.is_mechanical()
        };
        assert!(!is_mechanical(75));
        assert!(is_mechanical(76));
    }
}
