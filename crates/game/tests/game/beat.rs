//! What ways of playing the beat score, each in many seeded rounds.

use core::time::Duration;

use game::Direction::{Left, Right};
use game::rules::{self, Tally};
use game::settings::{Settings, Twist};
use game::stage::RoundId;
use game::twist::{Beats, Press, Referee, Rule};
use seesaw_protocol::id::RoomId;
use seesaw_protocol::time::Instant;

const SEEDS: u64 = 1_000;

/// The score of a player who hits every beat of a round of 15 seconds.
const FULL: u64 = 20;

/// A round with the beat. All times are in seconds since its start.
#[derive(Clone, Copy)]
struct Round {
    beats: Beats,
    length: f64,
}

impl Round {
    fn of(secs: u8) -> Self {
        let settings = Settings::default().with_round_secs(secs).with_twist(Some(Twist::Beat));
        let rule = Rule::of(RoomId::from_random(1), settings, RoundId { match_no: 1, round_no: 1 });
        let Some(Rule::Beat(beats)) = rule else { panic!("there is no beat") };
        Self { beats, length: secs.into() }
    }

    fn usual() -> Self {
        Self::of(15)
    }

    /// A press for each beat, so much later and with this standard deviation.
    fn follow(self, lag: f64, scatter: f64, rng: &mut fastrand::Rng) -> Vec<f64> {
        self.beats.all().map(|beat| beat.at.as_secs_f64() + lag + scatter * normal(rng)).collect()
    }

    /// Presses from `first` on, each after the gap that follows from the time of the one before.
    fn with_gaps(self, first: f64, mut gap: impl FnMut(f64) -> f64) -> Vec<f64> {
        let times = core::iter::successors(Some(first), |&at| Some(at + gap(at)));
        times.take_while(|&at| at < self.length).collect()
    }

    /// The presses that count, of a player who alternates.
    fn tally(self, times: &[f64]) -> Tally {
        let mut referee = Referee::default();
        let mut tally = Tally::default();
        for (&time, direction) in times.iter().zip([Left, Right].into_iter().cycle()) {
            if !(0.0..self.length).contains(&time) {
                continue;
            }
            let since_start = Duration::from_secs_f64(time);
            let at = Instant::from_micros(0) + since_start;
            if referee.judge(Rule::Beat(self.beats), Press { direction, since_start, at }) {
                tally.negative += u64::from(direction == Left);
                tally.positive += u64::from(direction == Right);
            }
        }
        tally
    }

    /// The scores of a way to play, one for each seed, from the lowest.
    fn scores(self, name: &str, play: impl Fn(&mut fastrand::Rng) -> Vec<f64>) -> Vec<u64> {
        let mut scores: Vec<_> =
            rngs().map(|mut it| self.tally(&play(&mut it)).balanced()).collect();
        scores.sort_unstable();
        let spread = [0, 10, 50, 90, 100].map(|percent| percentile(&scores, percent));
        println!("{name}: the lowest, first tenth, median, last tenth and highest are {spread:?}");
        scores
    }
}

fn rngs() -> impl Iterator<Item = fastrand::Rng> {
    (0..SEEDS).map(fastrand::Rng::with_seed)
}

/// A number from about the standard normal distribution.
fn normal(rng: &mut fastrand::Rng) -> f64 {
    (0..12).map(|_| rng.f64()).sum::<f64>() - 6.0
}

fn percentile(sorted: &[u64], percent: usize) -> u64 {
    sorted[(sorted.len() - 1) * percent / 100]
}

#[test]
fn lag_of_up_to_300_ms_and_an_early_first_press_cost_nothing() {
    let round = Round::usual();

    let late = round.scores("late", |rng| round.follow(0.3 * rng.f64(), 0.0, rng));
    let latest = round.scores("300 ms late", |rng| round.follow(0.3, 0.005, rng));
    let early = round.scores("early", |rng| round.follow(-0.1 * rng.f64(), 0.0, rng));

    assert_eq!([late[0], latest[0], early[0]], [FULL; 3]);
}

#[test]
fn a_first_press_that_only_reacts_to_the_start_is_soon_forgotten() {
    let round = Round::usual();

    let scores = round.scores("reacts", |rng| {
        let mut times = round.follow(0.0, 0.0, rng);
        times[0] = 0.15 + 0.3 * rng.f64();
        times
    });

    assert!(scores[0] >= FULL - 3);
    assert!(percentile(&scores, 50) >= FULL - 1);
}

#[test]
fn a_missed_beat_costs_one_press() {
    let round = Round::usual();
    for mut rng in rngs() {
        let mut times = round.follow(0.05 + 0.1 * rng.f64(), 0.005, &mut rng);
        let percent_missed = rng.u8(..80);
        times.truncate(40);
        times.retain(|_| rng.u8(..100) >= percent_missed);

        assert_eq!(round.tally(&times).presses(), times.len() as u64, "{times:?}");
    }
}

#[test]
fn only_a_left_beat_is_spare() {
    let round = Round::usual();
    for missed in 0..41 {
        let mut times = round.follow(0.0, 0.0, &mut fastrand::Rng::with_seed(0));
        // A time outside of the round is no press, and leaves the sides of the others as they are.
        times[missed] = -1.0;

        let expected = if missed % 2 == 0 { FULL } else { FULL - 1 };
        assert_eq!(round.tally(&times).balanced(), expected, "without beat {missed}");
    }
}

#[test]
fn leaving_out_every_sixth_or_second_beat_costs_only_those() {
    let round = Round::usual();
    for (every, expected) in [(6, 17), (2, 10)] {
        let scores = round.scores("leaves out", |rng| {
            let times = (1..).zip(round.follow(0.05, 0.005, rng));
            times.filter(|(number, _)| number % every != 0).map(|(_, at)| at).collect()
        });

        assert!(scores.iter().all(|&score| score == expected), "every {every}");
    }
}

#[test]
fn nobody_beats_a_player_who_hits_every_beat_in_a_round_of_any_length() {
    for mut rng in rngs() {
        let round = Round::of(rng.u8(Settings::ROUND_SECS));
        let exact = round.tally(&round.follow(0.0, 0.0, &mut rng));
        let rush = 0.1 * rng.f64().powi(3);
        let pause = 0.05 + 0.4 * rng.f64();
        let gap_after = |at| round.beats.gap_after(Duration::from_secs_f64(at)).as_secs_f64();
        let rivals = [
            round.with_gaps(0.0, |at| gap_after(at) - rush),
            round.with_gaps(0.0, |at| gap_after(at) - 0.05),
            round.with_gaps(0.0, |_| pause),
            round.with_gaps(0.0, |_| pause * 2.0 * rng.f64()),
            round.follow(0.0, 0.02, &mut rng),
        ];

        for rival in rivals {
            assert_eq!(rules::ranks(&[exact, round.tally(&rival)])[0], 1, "{rival:?}");
        }
    }
}

#[test]
fn three_presses_a_second_score_at_most_half() {
    let round = Round::usual();

    let even = round.scores("3 a second", |rng| round.with_gaps(0.5 * rng.f64(), |_| 1.0 / 3.0));
    let uneven = round.scores("3 a second, unevenly", |rng| {
        round.with_gaps(0.5 * rng.f64(), |_| 1.0 / 3.0 + 0.02 * normal(rng))
    });

    assert!(percentile(&even, 100) <= FULL / 2);
    // The beat passes through three a second, so luck can keep an uneven player on it for a while.
    assert!(percentile(&uneven, 85) <= FULL / 2);
}

#[test]
fn a_first_timer_scores_three_quarters_in_nine_rounds_of_ten_also_with_lag() {
    let round = Round::usual();
    for lag in [0.0, 0.3] {
        let scores = round.scores("first-timer", |rng| round.follow(lag, 0.045, rng));

        assert!(percentile(&scores, 10) >= FULL * 3 / 4, "with a lag of {lag}");
    }
}

#[test]
fn mashing_scores_nothing() {
    let round = Round::usual();

    let scores = round.scores("mashes", |rng| round.with_gaps(0.0, |_| 0.06 + 0.08 * rng.f64()));

    assert_eq!(percentile(&scores, 100), 0);
}
