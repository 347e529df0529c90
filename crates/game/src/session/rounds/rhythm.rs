//! The rhythm of a player's presses. A program that presses keys does it more regularly than hands.

use protocol::time::Instant;

use crate::action::Direction;

/// Two pauses that differ by less than this are equal, in microseconds. Hands vary them by ten times as much.
const TOLERANCE: u64 = 2_000;

/// The fewest pauses that are enough to judge a rhythm.
const MIN_PAUSES: u32 = 50;

/// The presses of a player in a round, as far as they show its rhythm.
#[derive(Clone, Debug, Default)]
pub(super) struct Rhythm {
    /// For each key: the time of its last press and the pause before that press, in microseconds.
    last: [(u64, u64); 2],
    /// How many pauses were compared with the one before them on the same key.
    pauses: u32,
    /// How many of those pauses nearly equalled the previous pause.
    equal: u32,
}

impl Rhythm {
    /// Records a press with the time stamp `at`, and compares the pause before it with the same key's previous pause.
    pub(super) fn press(&mut self, key: Direction, at: Instant) {
        let key_index = usize::from(key == Direction::Right);
        let (previous_at, previous_pause) = self.last[key_index];
        let pause = at.as_micros().saturating_sub(previous_at);
        self.last[key_index] = (at.as_micros(), pause);

        self.pauses += 1;
        // Exactly equal pauses don't count. They are common in browsers that round time stamps to many milliseconds.
        let is_nearly_equal = (1..TOLERANCE).contains(&pause.abs_diff(previous_pause));
        if is_nearly_equal {
            self.equal += 1;
        }
    }

    /// Whether more than three quarters of the pauses were as long as the one before. Even when a keyboard
    /// reports its keys only each 8 ms, hands reach less than half.
    pub(super) fn is_mechanical(&self) -> bool {
        self.pauses >= MIN_PAUSES && self.equal * 4 > self.pauses * 3
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether 60 presses of each key are found to be a program's. Each is late by up to `jitter_micros`,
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
    fn a_program_presses_more_regularly_than_hands() {
        assert!(is_mechanical(1_000, 100), "a timer of a program");
        assert!(!is_mechanical(15_000, 100), "the steadiest hands");
        assert!(!is_mechanical(15_000, 8_000), "the same on a keyboard that reports each 8 ms");
    }

    #[test]
    fn rounded_time_stamps_and_few_presses_show_nothing() {
        assert!(!is_mechanical(1_000, 100_000));
        let mut rhythm = Rhythm::default();
        for press in 0..MIN_PAUSES {
            assert!(!rhythm.is_mechanical());
            rhythm.press(
                Direction::Left,
                Instant::from_micros(u64::from(press * 100_100 + press % 2)),
            );
        }
    }

    #[test]
    fn three_quarters_of_equal_pauses_are_not_enough() {
        let is_mechanical =
            |equal| Rhythm { pauses: 100, equal, ..Rhythm::default() }.is_mechanical();
        assert!(!is_mechanical(75) && is_mechanical(76));
    }
}
