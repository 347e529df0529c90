//! The traffic light of a final. Its times follow from the game's id and the round, so every page shows the same
//! without a message.

use core::time::Duration;

use seesaw_protocol::id::RoomId;

use super::RoundKind;
use crate::settings::Settings;
use crate::stage::RoundId;

/// The shortest and the longest green, in milliseconds. It varies so much that nobody can count on it.
const GREEN_MS: (u64, u64) = (2_000, 3_500);

/// The warning before red. A player who watches the light stops within 400 ms.
const AMBER: Duration = Duration::from_millis(450);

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
    /// A press does not count, and is a [foul](super::Fouls).
    Red,
}

/// The light at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Signal {
    /// Its colour.
    pub light: Light,
    /// The time until it changes, or until the round ends.
    pub left: Duration,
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
    seed: u64,
    length: Duration,
}

impl Lights {
    /// The light of a round; `None` unless the round is a [final](RoundKind::Final).
    #[must_use]
    pub fn of(game: RoomId, settings: Settings, round: RoundId) -> Option<Self> {
        let seed = u64::from_be_bytes(game.into()) ^ u64::from(round.match_no) << 32;
        let is_final = RoundKind::of(settings, round.round_no) == RoundKind::Final;
        is_final.then(|| Self { seed, length: settings.round_length() })
    }

    /// The stops, in order. Even the shortest round has one.
    pub fn stops(self) -> impl Iterator<Item = Stop> {
        let sprint_start = self.length.saturating_sub(SPRINT);
        let mut random = self.seed;
        // When the light last turned green.
        let mut green = Duration::ZERO;
        core::iter::from_fn(move || {
            let green_length = random_duration(&mut random, GREEN_MS);
            let red_length = random_duration(&mut random, RED_MS);
            let latest_amber = sprint_start.saturating_sub(AMBER + red_length);
            // The first stop is moved forward if necessary, so that it fits into a short round.
            let amber =
                if green.is_zero() { green_length.min(latest_amber) } else { green + green_length };
            green = amber + AMBER + red_length;
            (amber <= latest_amber).then_some(Stop { amber, red: amber + AMBER, green })
        })
    }

    /// The light at a time since the start of the round.
    #[must_use]
    pub fn at(self, since_start: Duration) -> Signal {
        let (light, until) = match self.stops().find(|stop| since_start < stop.green) {
            Some(stop) if since_start < stop.amber => (Light::Green, stop.amber),
            Some(stop) if since_start < stop.red => (Light::Amber, stop.red),
            Some(stop) => (Light::Red, stop.green),
            None => (Light::Green, self.length),
        };
        Signal { light, left: until.saturating_sub(since_start) }
    }
}

/// Advances the generator `random`, and returns a duration from `min_ms` to `max_ms`. The generator is linear
/// congruential, with the constants of Knuth's MMIX.
fn random_duration(random: &mut u64, (min_ms, max_ms): (u64, u64)) -> Duration {
    *random =
        random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
    // The low bits of such a generator are the least random.
    Duration::from_millis(min_ms + (*random >> 33) % (max_ms - min_ms + 1))
}

#[cfg(test)]
pub(super) mod tests {
    use alloc::vec::Vec;

    use super::*;

    const MICRO: Duration = Duration::from_micros(1);

    pub(in crate::party) fn lights(game: u64, match_no: u16, secs: u8) -> Lights {
        let settings = Settings::default().with_party(true).with_round_secs(secs);
        Lights::of(RoomId::from_random(game), settings, RoundId { match_no, round_no: 3 }).unwrap()
    }

    #[test]
    fn only_a_final_has_a_light() {
        let game = RoomId::from_random(1);
        let party = Settings::default().with_party(true);
        assert_eq!(Lights::of(game, party, RoundId { match_no: 1, round_no: 2 }), None);
        assert_eq!(
            Lights::of(game, Settings::default(), RoundId { match_no: 1, round_no: 3 }),
            None
        );
    }

    /// Pages of different versions must agree on these times.
    #[test]
    fn the_stops_follow_from_the_game_and_the_match() {
        let millis = |lights: Lights| {
            let times = lights.stops().map(|stop| (stop.red.as_millis(), stop.green.as_millis()));
            times.collect::<Vec<_>>()
        };
        assert_eq!(millis(lights(1, 1, 15)), [(3_153, 3_923), (7_538, 8_436), (11_370, 12_172)]);
        assert_ne!(millis(lights(1, 1, 15)), millis(lights(1, 2, 15)));
        assert_ne!(millis(lights(1, 1, 15)), millis(lights(2, 1, 15)));
    }

    #[test]
    fn every_round_has_a_stop_and_ends_with_a_sprint() {
        for (game, secs) in (0..200).flat_map(|game| [5, 6, 15, 60].map(|secs| (game, secs))) {
            let lights = lights(game, 1, secs);
            let last = lights.stops().last().expect("there is a stop");
            assert!(last.green + SPRINT <= lights.length, "game {game}, {secs} s");
            assert_eq!(lights.at(last.green).left, lights.length - last.green);
        }
    }

    #[test]
    fn amber_warns_of_red() {
        let lights = lights(1, 1, 15);
        for Stop { amber, red, green } in lights.stops() {
            assert_eq!(lights.at(amber - MICRO).light, Light::Green);
            assert_eq!(lights.at(amber - MICRO).left, MICRO);

            assert_eq!(lights.at(amber).light, Light::Amber);
            assert_eq!(lights.at(amber).left, AMBER);

            assert_eq!(lights.at(red).light, Light::Red);
            assert_eq!(lights.at(red).left, green - red);

            assert_eq!(lights.at(green).light, Light::Green);
        }
    }
}
