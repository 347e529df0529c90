//! "Keep the beat": each beat counts once, for a press within a fifth of a beat of it.
//!
//! A press is first shifted by the player's own running lag, so a screen or a headphone that is late costs nothing. It
//! must also come at least half a beat after the player's previous press, so mashing hits no beat.

use core::iter::successors;
use core::time::Duration;

use seesaw_protocol::time::Instant;

use super::Signal;
use super::ruling::{Foul, Press, Ruling};

/// The tempo at the start and at the end of a round, in beats in 1,000 seconds. It rises evenly between them.
const TEMPO: (u64, u64) = (2_000, 3_500);

/// The lag is the mean over about this many presses. With fewer, the lag would follow a player who ignores the beat.
/// With more, it would be slow to forget a stray first press.
const LAG_MEMORY: u32 = 6;

/// No beat falls in so much of the end of a round. A press for such a beat would come too late on a device with that lag.
const QUIET_END: Duration = Duration::from_millis(250);

/// One beat of a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Beat {
    /// The number of the beat. Beat 0 is the start of the round.
    pub number: u32,
    /// When it falls, since the start of the round.
    pub at: Duration,
    /// The time until the next beat.
    pub gap: Duration,
}

/// The beat of one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Beats {
    length: Duration,
}

impl Beats {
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

    /// The beats of the round, in order.
    pub fn all(self) -> impl Iterator<Item = Beat> {
        self.without_end().take_while(move |beat| self.has_time_for(beat.at))
    }

    /// The beat that is nearest to a time since the start of the round. After the round's last beat, the beats go on
    /// until twice the round's length. Any later time gives the last of those beats.
    #[must_use]
    pub fn nearest(self, since_start: Duration) -> Beat {
        // A false clock can report any time, and the search visits every beat before it.
        let since_start = since_start.min(self.length * 2);
        self.first_where(|beat| since_start <= beat.at + beat.gap / 2)
    }

    pub(super) fn signal_until(self, since_start: Duration) -> (Signal, Duration) {
        let is_last = |beat: &Beat| !self.has_time_for(beat.at + beat.gap);
        let beat = self.first_where(|beat| since_start < beat.at + beat.gap || is_last(beat));
        let until = if is_last(&beat) { self.length } else { beat.at + beat.gap };
        (Signal::Beat(beat.number), until)
    }

    /// Whether a beat at this time belongs to the round.
    fn has_time_for(self, at: Duration) -> bool {
        at + QUIET_END < self.length
    }

    fn without_end(self) -> impl Iterator<Item = Beat> {
        let beat = move |number, at| Beat { number, at, gap: self.gap_after(at) };
        let next = move |last: &Beat| Some(beat(last.number + 1, last.at + last.gap));
        successors(Some(beat(0, Duration::ZERO)), next)
    }

    fn first_where(self, is_wanted: impl Fn(&Beat) -> bool) -> Beat {
        self.without_end().find(is_wanted).expect("the beats have no end")
    }
}

/// How one player has kept the beat so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Timing {
    /// How long after the beats the player presses, in microseconds. It is negative for a player who is ahead.
    lag_micros: i64,
    /// How many presses the lag is the mean of, up to [`LAG_MEMORY`].
    lag_samples: u32,
    /// The time stamp of the previous press, whether that counted or not.
    previous_at: Option<Instant>,
    /// The lowest number of a beat that may still count.
    next_beat: u32,
    /// How many beats have counted.
    hits: u32,
}

impl Timing {
    /// Judges a press, and learns the player's lag from it.
    pub(super) fn judge(&mut self, beats: Beats, press: Press) -> Ruling {
        let previous_at = self.previous_at.replace(press.at);
        let shifted_micros = micros(press.since_start) - self.lag_micros;
        let shifted = Duration::from_micros(u64::try_from(shifted_micros).unwrap_or(0));
        let beat = match previous_at {
            Some(_) => beats.nearest(shifted),
            // Devices are late and never early, so a first press belongs to the next beat only shortly before it.
            None => beats.first_where(|beat| shifted <= beat.at + beat.gap * 3 / 4),
        };
        let error_micros = shifted_micros - micros(beat.at);
        self.lag_samples = LAG_MEMORY.min(self.lag_samples + 1);
        self.lag_micros += error_micros / i64::from(self.lag_samples);

        // The first press only shows the lag, so it can't miss.
        if let Some(previous_at) = previous_at {
            let is_hasty = press.at.saturating_since(previous_at) < beat.gap / 2;
            let tolerance_micros = micros(beat.gap / 5);
            if is_hasty || beat.number < self.next_beat {
                return foul(Foul::TooFast);
            }
            if error_micros < -tolerance_micros {
                return foul(Foul::TooEarly);
            }
            if error_micros > tolerance_micros {
                return foul(Foul::TooLate);
            }
        }

        // A score takes pairs, and an unmatched press loses a tie. So the odd beat that a round may have counts only in
        // place of a missed one, or a player who hits every beat would lose to a player who does not.
        let beat_count = beats.all().last().map_or(0, |last| last.number + 1);
        if beat.number >= beat_count || self.hits >= beat_count / 2 * 2 {
            return Ruling::Spare;
        }
        self.next_beat = beat.number + 1;
        self.hits += 1;
        Ruling::Counts
    }
}

/// A foul against the beat costs no wait.
const fn foul(foul: Foul) -> Ruling {
    Ruling::Foul { foul, wait: Duration::ZERO..Duration::ZERO }
}

fn micros(span: Duration) -> i64 {
    i64::try_from(span.as_micros()).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::super::tests::{MICRO, press};
    use super::super::{Referee, Rule};
    use super::*;
    use crate::action::Direction::{Left, Right};

    const BEATS: Beats = Beats::new(Duration::from_secs(15));
    const RULE: Rule = Rule::Beat(BEATS);

    /// The referee of a player who has hit the first ten beats exactly, and the next beat.
    fn after_ten_beats() -> (Referee, Beat) {
        let mut referee = Referee::default();
        for beat in BEATS.all().take(10) {
            assert!(referee.judge(RULE, press(Left, beat.at)));
        }
        (referee, BEATS.all().nth(10).unwrap())
    }

    #[test]
    fn a_time_far_beyond_the_round_does_not_overflow_the_number_of_a_beat() {
        assert_eq!(BEATS.nearest(Duration::MAX), BEATS.nearest(Duration::from_secs(30)));
    }

    #[test]
    fn the_beat_speeds_up_from_two_to_three_and_a_half_a_second() {
        let millis = |secs| BEATS.gap_after(Duration::from_secs(secs)).as_millis();
        assert_eq!([0, 5, 15].map(millis), [500, 400, 285]);
    }

    #[test]
    fn a_press_counts_within_a_fifth_of_a_beat() {
        let (referee, beat) = after_ten_beats();
        let foul = |at| {
            let mut referee = referee.clone();
            let counts = referee.judge(RULE, press(Right, at));
            assert_eq!(counts, referee.last_foul().is_none());
            referee.last_foul()
        };
        let fifth = Duration::from_micros((beat.gap / 5).as_micros().try_into().unwrap());

        assert_eq!(foul(beat.at - fifth - MICRO), Some(Foul::TooEarly));
        assert_eq!(foul(beat.at - fifth), None);
        assert_eq!(foul(beat.at + fifth), None);
        assert_eq!(foul(beat.at + fifth + MICRO), Some(Foul::TooLate));
    }

    #[test]
    fn a_press_on_the_beat_is_too_fast_within_half_a_beat_of_a_refused_one() {
        let (mut referee, beat) = after_ten_beats();
        assert!(!referee.judge(RULE, press(Left, beat.at - beat.gap * 2 / 5)));

        assert!(!referee.judge(RULE, press(Right, beat.at)));

        assert_eq!(referee.last_foul(), Some(Foul::TooFast));
    }

    #[test]
    fn a_beat_counts_once_even_if_the_rooms_clock_is_set_back() {
        let (mut referee, beat) = after_ten_beats();
        assert!(referee.judge(RULE, press(Left, beat.at)));

        let again = Press { since_start: beat.at, ..press(Right, beat.at + beat.gap) };

        assert!(!referee.judge(RULE, again));
    }

    #[test]
    fn the_odd_beat_of_a_faultless_player_neither_counts_nor_is_refused() {
        let mut referee = Referee::default();

        let counted = BEATS.all().filter(|beat| referee.judge(RULE, press(Left, beat.at))).count();

        assert_eq!(BEATS.all().count(), 41);
        assert_eq!(counted, 40);
        assert_eq!(referee.refused(), 0);
    }
}
