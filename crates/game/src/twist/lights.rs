//! "Traffic light": no press counts on red, and each press on red costs time once the light is green again.

use core::ops::Range;
use core::time::Duration;

use super::dice::Dice;
use super::ruling::{Foul, Press, Ruling};
use super::{GRACE, Signal};

/// The shortest and the longest green, in milliseconds. It varies so much that nobody can count on it.
const GREEN_MS: (u64, u64) = (2_000, 3_500);

/// The warning before red.
const AMBER: Duration = GRACE;

/// The shortest and the longest red, in milliseconds.
const RED_MS: (u64, u64) = (600, 900);

/// The end of a round is green for at least this long, so that it ends with a sprint.
const SPRINT: Duration = Duration::from_secs(1);

/// A colour of the light.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Light {
    /// Presses count.
    Green,
    /// Presses count, and red is next.
    Amber,
    /// A press does not count, and is a [foul](Foul::OnRed).
    Red,
}

/// One amber and red phase of the light, in times since the start of the round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stop {
    /// When the light turns amber.
    pub amber: Duration,
    /// When it turns red.
    pub red: Duration,
    /// When it turns green again.
    pub green: Duration,
}

/// The light of one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lights {
    dice: Dice,
    length: Duration,
}

impl Lights {
    /// For how long each press on red holds the player back once the light is green.
    pub const WAIT: Duration = Duration::from_secs(1);

    /// The longest wait after one stop. It equals the shortest green phase.
    pub const MAX_WAIT: Duration = Duration::from_secs(2);

    pub(super) const fn new(dice: Dice, length: Duration) -> Self {
        Self { dice, length }
    }

    /// The stops, in order. Even the shortest round has one.
    pub fn stops(self) -> impl Iterator<Item = Stop> {
        let sprint_start = self.length.saturating_sub(SPRINT);
        let mut dice = self.dice;
        // When the light last turned green.
        let mut green = Duration::ZERO;
        core::iter::from_fn(move || {
            let green_length = dice.duration(GREEN_MS);
            let red_length = dice.duration(RED_MS);
            let latest_amber = sprint_start.saturating_sub(AMBER + red_length);
            // The first stop is moved forward if necessary, so that it fits into a short round.
            let amber =
                if green.is_zero() { green_length.min(latest_amber) } else { green + green_length };
            green = amber + AMBER + red_length;
            (amber <= latest_amber).then_some(Stop { amber, red: amber + AMBER, green })
        })
    }

    pub(super) fn signal_until(self, since_start: Duration) -> (Signal, Duration) {
        let (light, until) = match self.stops().find(|stop| since_start < stop.green) {
            Some(stop) if since_start < stop.amber => (Light::Green, stop.amber),
            Some(stop) if since_start < stop.red => (Light::Amber, stop.red),
            Some(stop) => (Light::Red, stop.green),
            None => (Light::Green, self.length),
        };
        (Signal::Light(light), until)
    }

    /// `wait` is what the player's earlier presses on red have cost last.
    pub(super) fn judge(self, press: Press, wait: &Range<Duration>) -> Ruling {
        let (Signal::Light(Light::Red), green) = self.signal_until(press.since_start) else {
            return Ruling::Counts;
        };
        let is_same_stop = wait.start == green;
        let waits_until = if is_same_stop { wait.end } else { green };
        let end = (waits_until + Self::WAIT).min(green + Self::MAX_WAIT);
        Ruling::Foul { foul: Foul::OnRed, wait: green..end }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{MICRO, dice, press};
    use super::super::{Referee, Rule};
    use super::*;
    use crate::action::Direction::Left;

    fn lights(game: u64, secs: u64) -> Lights {
        Lights::new(dice(game), Duration::from_secs(secs))
    }

    #[test]
    fn every_round_has_a_stop_and_ends_with_a_sprint() {
        for (game, secs) in (0..200).flat_map(|game| [5, 6, 15, 60].map(|secs| (game, secs))) {
            let lights = lights(game, secs);
            let last = lights.stops().last().expect("there is a stop");
            assert!(last.green + SPRINT <= lights.length, "game {game}, {secs} s");
            assert_eq!(
                lights.signal_until(last.green),
                (Signal::Light(Light::Green), lights.length)
            );
        }
    }

    #[test]
    fn amber_warns_of_red() {
        let lights = lights(1, 15);
        for Stop { amber, red, green } in lights.stops() {
            assert_eq!(lights.signal_until(amber - MICRO), (Signal::Light(Light::Green), amber));
            assert_eq!(lights.signal_until(amber), (Signal::Light(Light::Amber), amber + AMBER));
            assert_eq!(lights.signal_until(red), (Signal::Light(Light::Red), green));
        }
    }

    #[test]
    fn a_press_on_red_holds_the_player_back_for_a_second_of_green() {
        let lights = lights(1, 15);
        let stop = lights.stops().next().unwrap();
        let mut referee = Referee::default();
        let mut judge = |at| referee.judge(Rule::Light(lights), press(Left, at));

        assert!(judge(stop.red - MICRO), "amber is only a warning");
        assert!(!judge(stop.red));
        assert!(!judge(stop.green + Lights::WAIT - MICRO));
        assert!(judge(stop.green + Lights::WAIT));

        assert_eq!(referee.fouls(), 1);
    }

    #[test]
    fn each_stop_costs_two_seconds_at_most() {
        let lights = lights(1, 15);
        let mut referee = Referee::default();

        for stop in lights.stops().take(2) {
            assert!((0..5).all(|_| !referee.judge(Rule::Light(lights), press(Left, stop.red))));
            assert_eq!(referee.held_for(stop.green), Some(Lights::MAX_WAIT));
        }

        assert_eq!(referee.fouls(), 10);
    }
}
