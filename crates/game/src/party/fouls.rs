//! The cost of presses on red: the player's keys count for nothing while the others go on.

use core::ops::Range;
use core::time::Duration;

use super::{Light, Lights};

/// One player's presses on red in a round, and what they cost. Times are those since the start of the round.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fouls {
    presses: u32,
    cost: Duration,
    /// The penalty that follows the last red light at which the player pressed. No press counts during it.
    penalty: Range<Duration>,
}

impl Fouls {
    /// For how long each press on red holds the player back once the light is green.
    pub const COST: Duration = Duration::from_secs(1);

    /// The maximum penalty for one stop. It equals the shortest green phase.
    pub const MAX_COST: Duration = Duration::from_secs(2);

    /// Returns whether a press counts. A press on red does not, and extends the penalty that starts when the light
    /// turns green. A press during that penalty does not count either.
    pub fn judge(&mut self, lights: Lights, since_start: Duration) -> bool {
        let signal = lights.at(since_start);
        if signal.light != Light::Red {
            return self.held_for(since_start).is_none();
        }

        let green_at = since_start + signal.left;
        if self.penalty.start != green_at {
            // This is the first press during this red light, so a new penalty begins.
            self.penalty = green_at..green_at;
        }
        let end = (self.penalty.end + Self::COST).min(green_at + Self::MAX_COST);
        self.cost += end - self.penalty.end;
        self.penalty.end = end;
        self.presses = self.presses.saturating_add(1);
        false
    }

    /// How often the player has pressed on red.
    #[must_use]
    pub const fn presses(&self) -> u32 {
        self.presses
    }

    /// The time that these presses cost in all.
    #[must_use]
    pub const fn cost(&self) -> Duration {
        self.cost
    }

    /// The remaining penalty time after the light has turned green; `None` if no penalty is running.
    #[must_use]
    pub fn held_for(&self, since_start: Duration) -> Option<Duration> {
        self.penalty.contains(&since_start).then(|| self.penalty.end - since_start)
    }
}

#[cfg(test)]
mod tests {
    use super::super::lights::tests::lights;
    use super::*;

    const MICRO: Duration = Duration::from_micros(1);

    #[test]
    fn a_press_on_red_holds_the_player_back_for_a_second_of_green() {
        let lights = lights(1, 1, 15);
        let mut fouls = Fouls::default();
        let stop = lights.stops().next().unwrap();

        assert!(fouls.judge(lights, stop.red - MICRO), "amber is only a warning");
        assert!(!fouls.judge(lights, stop.red));
        assert_eq!(fouls.held_for(stop.green), Some(Fouls::COST));

        assert!(!fouls.judge(lights, stop.green + Fouls::COST - MICRO));
        assert!(fouls.judge(lights, stop.green + Fouls::COST));

        assert_eq!(fouls.presses(), 1);
        assert_eq!(fouls.cost(), Fouls::COST);
    }

    #[test]
    fn each_stop_costs_two_seconds_at_most() {
        let lights = lights(1, 1, 15);
        let mut fouls = Fouls::default();

        for stop in lights.stops().take(2) {
            assert!((0..5).all(|_| !fouls.judge(lights, stop.red)));
            assert_eq!(fouls.held_for(stop.green), Some(Fouls::MAX_COST));
        }

        assert_eq!(fouls.presses(), 10);
        assert_eq!(fouls.cost(), 2 * Fouls::MAX_COST);
    }
}
