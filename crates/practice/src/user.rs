//! A simulated user: how fast and how evenly a bot presses the keys.
//!
//! Like a person, a user takes a moment to begin, is never quite regular, has better and worse
//! rounds, and now and then presses the key of its stronger hand twice. Slow users are more common
//! than fast ones, so that a beginner sometimes wins.

use core::time::Duration;

use game::Direction;

use crate::random::Rng;

/// The slowest and the fastest pace, in presses in ten seconds. With [`FORM`] that is 3 to 9 presses
/// a second: beginners manage 6, practised players 10.
const PACE: (u64, u64) = (34, 80);

/// How far the pace of one round differs from a user's own pace at most, in percent.
const FORM: u64 = 10;

/// How far the pause between two presses differs from the round's usual pause at most, in percent.
const UNEVENNESS: u64 = 25;

/// How often the clumsiest users press with the stronger hand out of turn, in percent. It costs them
/// a sixth of their balanced presses.
const CLUMSIEST: u64 = 30;

/// The shortest and the longest time from the start of a round to the first press, in milliseconds:
/// the reaction times of people.
const REACTION_MS: (u64, u64) = (150, 450);

/// A simulated user.
#[derive(Clone, Debug)]
pub struct User {
    rng: Rng,
    /// Presses in ten seconds, on average over many rounds.
    pace: u64,
    /// The usual pause between two presses in the current round, in milliseconds.
    pause_ms: u64,
    stronger: Direction,
    /// How often the user presses with the stronger hand out of turn, in percent.
    clumsiness: u64,
    last: Direction,
}

impl User {
    /// The user with this seed.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        let mut rng = Rng::new(seed);
        let (slowest, fastest) = PACE;
        // The lesser of two draws, so that fast users are rare.
        let pace = rng.between(slowest, fastest).min(rng.between(slowest, fastest));
        let stronger = if rng.below(2) == 0 { Direction::Left } else { Direction::Right };
        let clumsiness = rng.below(CLUMSIEST + 1);
        Self { rng, pace, pause_ms: 0, stronger, clumsiness, last: stronger }
    }

    /// Begins a round. Returns the time from the round's start to the first press.
    pub fn start_round(&mut self) -> Duration {
        let pace = self.pace * self.around_hundred(FORM);
        self.pause_ms = 100 * 10_000 / pace;
        let (min_ms, max_ms) = REACTION_MS;
        Duration::from_millis(self.rng.between(min_ms, max_ms))
    }

    /// The next press, and the pause after it.
    pub fn press(&mut self) -> (Direction, Duration) {
        let slips = self.rng.percent(self.clumsiness);
        self.last = match self.last {
            _ if slips => self.stronger,
            Direction::Left => Direction::Right,
            Direction::Right => Direction::Left,
        };
        let pause_ms = self.pause_ms * self.around_hundred(UNEVENNESS) / 100;
        (self.last, Duration::from_millis(pause_ms))
    }

    /// A number that differs from a hundred by `spread` at most.
    fn around_hundred(&mut self, spread: u64) -> u64 {
        self.rng.between(100 - spread, 100 + spread)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The balanced count and the number of presses of a round of fifteen seconds.
    fn round(user: &mut User) -> (u64, u64) {
        let mut at = user.start_round();
        let mut left = 0;
        let mut right = 0;
        while at < Duration::from_secs(15) {
            let (direction, pause) = user.press();
            *(if direction == Direction::Left { &mut left } else { &mut right }) += 1;
            at += pause;
        }
        (left.min(right), left + right)
    }

    #[test]
    fn every_user_presses_at_a_pace_that_people_reach() {
        for seed in 0..500 {
            let mut user = User::new(seed);
            for _ in 0..3 {
                let (balanced, presses) = round(&mut user);
                assert!((3 * 14..=9 * 15).contains(&presses), "seed {seed}: {presses} presses");
                assert!(balanced * 10 > presses * 3, "seed {seed}: {balanced} of {presses}");
            }
        }
    }

    #[test]
    fn users_differ_and_have_better_and_worse_rounds() {
        let first_round = |seed| round(&mut User::new(seed)).0;
        let counts = [first_round(1), first_round(2), first_round(3), first_round(4)];
        assert!(counts.iter().any(|&count| count != counts[0]), "{counts:?}");
        let mut user = User::new(5);
        assert_ne!(round(&mut user), round(&mut user));
    }

    #[test]
    fn a_beginner_sometimes_wins_against_three() {
        // Six presses a second, evenly, for fifteen seconds.
        let beginner = 45;
        let wins = (0..300)
            .filter(|trial| (0..3).all(|bot| round(&mut User::new(trial * 3 + bot)).0 < beginner));
        let wins = wins.count();
        assert!((60..240).contains(&wins), "{wins} of 300");
    }
}
