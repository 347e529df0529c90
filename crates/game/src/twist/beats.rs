//! "Keep the beat": a press counts if it comes one beat after the player's previous press.
//!
//! Only the gap between the two presses is judged, and not whether they fall on the beats. So a screen or a headphone
//! that is late costs nothing.

use core::time::Duration;

use super::Signal;
use super::referee::{Foul, Press, Ruling};

/// The tempo at the start and at the end of a round, in beats in 1,000 seconds. It rises evenly between them.
const TEMPO: (u64, u64) = (2_000, 3_500);

/// The beat of one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Beats {
    length: Duration,
}

impl Beats {
    /// How much a gap may differ from a beat. It is about a quarter of the shortest beat.
    pub const TOLERANCE: Duration = Duration::from_millis(75);

    pub(super) const fn new(length: Duration) -> Self {
        Self { length }
    }

    /// The length of a beat that begins at a time since the start of the round.
    #[must_use]
    pub fn gap_after(self, since_start: Duration) -> Duration {
        let (first, last) = TEMPO;
        let elapsed = since_start.min(self.length);
        let elapsed_ms = elapsed.as_secs() * 1_000 + u64::from(elapsed.subsec_millis());
        let tempo = first + (last - first) * elapsed_ms / (self.length.as_secs() * 1_000);
        Duration::from_micros(1_000_000_000 / tempo)
    }

    pub(super) fn signal_until(self, since_start: Duration) -> (Signal, Duration) {
        let mut number = 0;
        let mut next_beat = self.gap_after(Duration::ZERO);
        while next_beat <= since_start && next_beat < self.length {
            number += 1;
            next_beat += self.gap_after(next_beat);
        }
        (Signal::Beat(number), next_beat.min(self.length))
    }

    /// The first press has no gap that could be wrong. After that, the previous press need not have counted.
    pub(super) fn judge(self, press: Press, previous: Option<Press>) -> Ruling {
        let Some(previous) = previous else { return Ruling::Counts };
        let gap = press.at.saturating_since(previous.at);
        let beat = self.gap_after(previous.since_start);
        if gap.abs_diff(beat) <= Self::TOLERANCE {
            return Ruling::Counts;
        }
        let foul = if gap < beat { Foul::TooFast } else { Foul::TooSlow };
        Ruling::Foul { foul, wait: Duration::ZERO..Duration::ZERO }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{MICRO, press};
    use super::super::{Referee, Rule};
    use super::*;
    use crate::action::Direction::{Left, Right};

    const BEATS: Beats = Beats::new(Duration::from_secs(15));
    const RULE: Rule = Rule::Beat(BEATS);

    #[test]
    fn the_beat_speeds_up_from_two_to_three_and_a_half_a_second() {
        let millis = |secs| BEATS.gap_after(Duration::from_secs(secs)).as_millis();
        assert_eq!([0, 5, 15].map(millis), [500, 400, 285]);
    }

    #[test]
    fn a_gap_counts_within_75_ms_of_the_beat() {
        let foul = |gap| {
            let mut referee = Referee::default();
            let first = Duration::from_secs(5);
            assert!(referee.judge(RULE, press(Left, first)));
            let counts = referee.judge(RULE, press(Right, first + gap));
            assert_eq!(counts, referee.last_foul().is_none());
            referee.last_foul()
        };
        let [shortest, longest] = [325, 475].map(Duration::from_millis);

        assert_eq!(foul(shortest - MICRO), Some(Foul::TooFast));
        assert_eq!(foul(shortest), None);
        assert_eq!(foul(longest), None);
        assert_eq!(foul(longest + MICRO), Some(Foul::TooSlow));
    }

    #[test]
    fn a_player_who_hears_every_beat_late_loses_nothing() {
        for delay in [0, 150, 300].map(Duration::from_millis) {
            let mut referee = Referee::default();
            let mut beat = Duration::ZERO;
            while beat + delay < BEATS.length {
                assert!(referee.judge(RULE, press(Left, beat + delay)), "{beat:?} + {delay:?}");
                beat += RULE.next_change(beat);
            }
        }
    }

    #[test]
    fn a_miss_costs_one_press() {
        let mut referee = Referee::default();
        let counted =
            [0, 100, 600].map(|ms| referee.judge(RULE, press(Left, Duration::from_millis(ms))));
        assert_eq!(counted, [true, false, true]);
    }

    #[test]
    fn a_correction_of_the_rooms_clock_changes_no_gap() {
        let mut referee = Referee::default();
        let second = press(Right, Duration::from_millis(500));

        referee.judge(RULE, press(Left, Duration::ZERO));

        assert!(referee.judge(RULE, Press { since_start: Duration::from_millis(700), ..second }));
    }
}
