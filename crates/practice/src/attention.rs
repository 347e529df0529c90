//! How a bot plays the twists.
//!
//! Like a person, a bot usually reacts to a light or an arrow in time, and sometimes notices it too late. It keeps a
//! beat only roughly. Some bots are more careless or less steady than others, independently of their speed.

use core::time::Duration;

use game::Direction;
use game::twist::{Arrows, Beats, Rule, Stop, Turn};

use crate::random::Rng;

/// The range of reaction times of an attentive player, in milliseconds.
const REACTION_MS: (u64, u64) = (200, 420);

/// The range of reaction times after a lapse of attention, in milliseconds.
const LAPSE_MS: (u64, u64) = (500, 1_300);

/// How many signals the most careless players notice late, in percent.
const MAX_CARELESSNESS: u64 = 50;

/// How far a press strays from its beat at most, in milliseconds, for the steadiest and the least
/// steady players. These are standard deviations of 20 and 60 ms.
const UNSTEADINESS_MS: (u64, u64) = (50, 150);

/// How far the most hasty players are ahead of each beat, in milliseconds. People tend to rush.
const MAX_HASTE_MS: u64 = 30;

/// The attention and the sense of rhythm of one player.
#[derive(Clone, Debug)]
pub struct Attention {
    rng: Rng,
    /// The percentage of signals that this player notices late.
    carelessness: u64,
    unsteadiness_ms: u64,
    haste: Duration,
    /// The latest stop, with the times at which the player stops and resumes pressing.
    rest: Option<(Stop, Duration, Duration)>,
    /// The latest turn of the arrow, with the time at which the player follows it.
    followed: Option<(Turn, Duration)>,
}

impl Attention {
    /// The attention with this seed.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        let mut rng = Rng::new(seed);
        let carelessness = rng.below(MAX_CARELESSNESS + 1);
        let unsteadiness_ms = rng.between(UNSTEADINESS_MS.0, UNSTEADINESS_MS.1);
        let haste = rng.millis(0, MAX_HASTE_MS);
        Self { rng, carelessness, unsteadiness_ms, haste, rest: None, followed: None }
    }

    /// How long to delay a press that is due `since_start` into the round. `None` if the press is made on time.
    pub fn wait(&mut self, rule: Option<Rule>, since_start: Duration) -> Option<Duration> {
        let Some(Rule::Light(lights)) = rule else { return None };
        let stop = lights.stops().take_while(|stop| stop.amber <= since_start).last()?;
        if self.rest.is_none_or(|(known, ..)| known != stop) {
            // The reaction times are drawn once for each stop.
            let stops_at = stop.amber + self.reaction();
            let resumes_at = stop.green + self.rng.millis(REACTION_MS.0, REACTION_MS.1);
            self.rest = Some((stop, stops_at, resumes_at));
        }
        let (_, from, until) = self.rest?;
        (from..until).contains(&since_start).then(|| until - since_start)
    }

    /// The key of a press `since_start` into the round, and the pause after it. `plain` is what they would be in a round
    /// without a twist.
    pub fn adapt(
        &mut self,
        rule: Option<Rule>,
        since_start: Duration,
        plain: (Direction, Duration),
    ) -> (Direction, Duration) {
        let (key, pause) = plain;
        match rule {
            None | Some(Rule::Light(_)) => plain,
            // One finger has two thirds of the pace of two.
            Some(Rule::Arrow(arrows)) => (self.side(arrows, since_start), pause * 3 / 2),
            Some(Rule::Beat(beats)) => (key, self.gap(beats, since_start)),
        }
    }

    /// Draws the time in which the player reacts to a signal.
    fn reaction(&mut self) -> Duration {
        let (min_ms, max_ms) =
            if self.rng.percent(self.carelessness) { LAPSE_MS } else { REACTION_MS };
        self.rng.millis(min_ms, max_ms)
    }

    /// The side that the player believes the arrow to show.
    fn side(&mut self, arrows: Arrows, since_start: Duration) -> Direction {
        let turn = arrows.turn_at(since_start);
        let follows_at = match self.followed {
            Some((known, follows_at)) if known == turn => follows_at,
            _ => turn.from + self.reaction(),
        };
        self.followed = Some((turn, follows_at));
        if since_start < follows_at { turn.side.opposite() } else { turn.side }
    }

    /// Draws the time from a press until the player's attempt at the next beat.
    fn gap(&mut self, beats: Beats, since_start: Duration) -> Duration {
        let beat = beats.nearest(since_start + self.haste);
        if beat.at + beat.gap < since_start {
            // A false clock is far beyond the round. There is no next beat to aim at, so the player keeps the tempo.
            return beat.gap;
        }
        // In the difference of two draws, small errors are more common than large ones.
        let later = self.rng.millis(0, self.unsteadiness_ms);
        let earlier = self.rng.millis(0, self.unsteadiness_ms);
        (beat.at + beat.gap + later).saturating_sub(since_start + earlier + self.haste)
    }
}

#[cfg(test)]
mod tests {
    use game::settings::{Settings, Twist};
    use game::stage::RoundId;
    use game::twist::{Press, Referee};
    use seesaw_protocol::id::RoomId;
    use seesaw_protocol::time::Instant;

    use super::*;

    fn rule(twist: Twist) -> Rule {
        let settings = Settings::default().with_twist(Some(twist));
        Rule::of(RoomId::from_random(1), settings, RoundId { match_no: 1, round_no: 1 }).unwrap()
    }

    #[test]
    fn most_players_rest_by_the_time_that_the_light_is_red_and_go_on_soon_after_it() {
        let rule @ Rule::Light(lights) = rule(Twist::Light) else { panic!("there is no light") };
        let stop = lights.stops().next().unwrap();
        let resting =
            |at| (0..1_000).filter(|&it| Attention::new(it).wait(Some(rule), at).is_some()).count();
        assert!((700..800).contains(&resting(stop.red)));
        assert_eq!([stop.amber, stop.green + Duration::from_millis(420)].map(resting), [0, 0]);
    }

    #[test]
    fn players_follow_the_arrow_and_the_beat_with_some_mistakes() {
        for rule in [Twist::Arrow, Twist::Beat].map(rule) {
            let mut presses = 0;
            let mut fouls = 0;
            for seed in 0..100 {
                let mut attention = Attention::new(seed);
                let mut referee = Referee::default();
                let mut since_start = Duration::ZERO;
                while since_start < Duration::from_secs(15) {
                    let plain = (Direction::Left, Duration::from_millis(150));
                    let (direction, pause) = attention.adapt(Some(rule), since_start, plain);
                    let at = Instant::from_micros(0) + since_start;
                    referee.judge(rule, Press { direction, since_start, at });
                    since_start += pause;
                    presses += 1;
                }
                fouls += referee.fouls();
            }
            assert!((2..20).contains(&(fouls * 100 / presses)), "{rule:?}: {fouls} of {presses}");
        }
    }
}
