//! How a bot reacts to the traffic light of a Party final.
//!
//! Like a person, a bot usually stops while the light is amber, sometimes notices it too late, and needs a moment to
//! start again. Some bots are more careless than others, independently of their speed.

use core::time::Duration;

use game::party::{Lights, Stop};

use crate::random::Rng;

/// The range of reaction times of an attentive player, in milliseconds.
const REACTION_MS: (u64, u64) = (200, 420);

/// The range of reaction times after a lapse of attention, in milliseconds.
const LAPSE_MS: (u64, u64) = (500, 1_300);

/// How many stops the most careless players notice late, in percent.
const MAX_CARELESSNESS: u64 = 50;

/// The attention of one player.
#[derive(Clone, Debug)]
pub struct Attention {
    rng: Rng,
    /// The percentage of stops that this player notices late.
    carelessness: u64,
    /// The latest stop, with the times at which the player stops and resumes pressing.
    rest: Option<(Stop, Duration, Duration)>,
}

impl Attention {
    /// The attention with this seed.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        let mut rng = Rng::new(seed);
        Self { carelessness: rng.below(MAX_CARELESSNESS + 1), rng, rest: None }
    }

    /// How long to delay a press that is due `since_start` into the round. `None` if the press is made on time.
    pub fn wait(&mut self, lights: Lights, since_start: Duration) -> Option<Duration> {
        let stop = lights.stops().take_while(|stop| stop.amber <= since_start).last()?;
        if self.rest.is_none_or(|(known, ..)| known != stop) {
            // The reaction times are drawn once for each stop.
            let to_stop = if self.rng.percent(self.carelessness) { LAPSE_MS } else { REACTION_MS };
            let mut draw = |(min_ms, max_ms)| self.rng.millis(min_ms, max_ms);
            let stops_at = stop.amber + draw(to_stop);
            let resumes_at = stop.green + draw(REACTION_MS);
            self.rest = Some((stop, stops_at, resumes_at));
        }
        let (_, from, until) = self.rest?;
        (from..until).contains(&since_start).then(|| until - since_start)
    }
}

#[cfg(test)]
mod tests {
    use game::settings::Settings;
    use game::stage::RoundId;
    use seesaw_protocol::id::RoomId;

    use super::*;

    #[test]
    fn most_players_rest_by_the_time_that_the_light_is_red_and_go_on_soon_after_it() {
        let settings = Settings::default().with_party(true);
        let round = RoundId { match_no: 1, round_no: 3 };
        let lights = Lights::of(RoomId::from_random(1), settings, round).unwrap();
        let stop = lights.stops().next().unwrap();
        let resting =
            |at| (0..1_000).filter(|&it| Attention::new(it).wait(lights, at).is_some()).count();
        assert!((700..800).contains(&resting(stop.red)));
        assert_eq!([stop.amber, stop.green + Duration::from_millis(420)].map(resting), [0, 0]);
    }
}
