//! The twists that decide which presses count: the [traffic light](Lights), the [arrow](Arrows) and the [beat](Beats).
//!
//! A round's [`Rule`] follows from the game's id, the settings and the round, so every page shows the same [`Signal`]
//! without a message. A page's [`Referee`] applies the rule to that page's own presses, and those that it refuses stay
//! out of the count. So counts, proofs and messages are those of a plain round. Fewer presses count, so the round is
//! played for the [largest pot](crate::party::pot) of the match so far.
//!
//! ```
//! use game::settings::{Settings, Twist};
//! use game::stage::RoundId;
//! use game::twist::Rule;
//! use seesaw_protocol::id::RoomId;
//!
//! let settings = Settings::default().with_twist(Some(Twist::Mix));
//! let rule = |round_no| Rule::of(RoomId::from_random(1), settings, RoundId { match_no: 1, round_no });
//! assert!(rule(1).is_none());
//! assert_ne!(rule(2).map(Rule::twist), rule(3).map(Rule::twist));
//! ```

// To add a twist:
//
// 1. Write its logic in a file beside `twist/arrows.rs`, and add a variant to `Twist`, `Rule` and `Signal`. The compiler
//    then asks for its picture, its sounds, its strings, and how bots and the simulation's checker treat it.
// 2. Give it the next number in `NUMBERED_TWISTS`, and raise `PROTOCOL_VERSION`.
// 3. Add it to `Twist::ALL`, to `MIXES` if Mix is to have it, and to the table in `docs/PLAYING.md`.

mod arrows;
mod beats;
mod dice;
mod lights;
mod referee;
mod ruling;

use core::time::Duration;

use seesaw_protocol::id::RoomId;

use crate::action::Direction;
use crate::settings::{Settings, Twist};
use crate::stage::RoundId;
pub use arrows::{Arrows, Turn};
pub use beats::{Beat, Beats};
use dice::Dice;
pub use lights::{Light, Lights, Stop};
pub use referee::Referee;
pub use ruling::{Foul, Press};

/// The time that a player gets to react to a signal. A player who watches the signal needs at most 400 ms.
pub const GRACE: Duration = Duration::from_millis(450);

/// The time in which a first-timer takes in a rule of six words and its picture.
const READING_TIME: Duration = Duration::from_secs(3);

/// The orders in which [`Twist::Mix`] plays its twists. Each match of a game takes the next order, which begins with
/// another twist and has another pair in its first two places.
const MIXES: [[Twist; 3]; 6] = {
    use Twist::{Arrow, Beat, Light};
    [
        [Light, Arrow, Beat],
        [Beat, Light, Arrow],
        [Arrow, Beat, Light],
        [Light, Beat, Arrow],
        [Arrow, Light, Beat],
        [Beat, Arrow, Light],
    ]
};

/// The twist of one round, with the times of its signals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// No press counts on red.
    Light(Lights),
    /// Only the side that an arrow shows counts.
    Arrow(Arrows),
    /// Each beat counts once, for a press that falls on it.
    Beat(Beats),
}

/// What a twist shows all players at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// The colour of the light.
    Light(Light),
    /// The side that counts.
    Arrow(Direction),
    /// The number of the latest beat, from 0.
    Beat(u32),
}

/// Whether a round has a [`Rule`]. Unlike the rule itself, that does not depend on the game or the match.
#[must_use]
pub fn is_twisted(settings: Settings, round_no: u8) -> bool {
    twist_of(settings, round_no, MIXES[0]).is_some()
}

/// How much longer than usual the countdown of a round is.
#[must_use]
pub fn reading_time(settings: Settings, round_no: u8) -> Duration {
    if is_twisted(settings, round_no) { READING_TIME } else { Duration::ZERO }
}

/// The twist that decides which presses of a round count, in a match whose Mix has the order `mix`.
fn twist_of(settings: Settings, round_no: u8, mix: [Twist; 3]) -> Option<Twist> {
    // The lobby is round 0.
    let rounds_before = round_no.checked_sub(1)?;
    match settings.twist() {
        Some(twist @ (Twist::Light | Twist::Arrow | Twist::Beat)) => Some(twist),
        Some(Twist::Mix) => {
            let plain_rounds = u8::from(settings.rounds() > 1);
            let twisted_before = rounds_before.checked_sub(plain_rounds)?;
            Some(mix[usize::from(twisted_before) % mix.len()])
        }
        Some(Twist::Blind) | None => settings.is_final(round_no).then_some(Twist::Light),
    }
}

impl Rule {
    /// The rule of a round; `None` if all its presses count.
    #[must_use]
    pub fn of(game: RoomId, settings: Settings, round: RoundId) -> Option<Self> {
        let game_bytes: [u8; 8] = game.into();
        let mix = (usize::from(game_bytes[7]) + usize::from(round.match_no)) % MIXES.len();
        let dice = Dice::new(game, round);
        let length = settings.round_length();
        match twist_of(settings, round.round_no, MIXES[mix])? {
            Twist::Light => Some(Self::Light(Lights::new(dice, length))),
            Twist::Arrow => Some(Self::Arrow(Arrows::new(dice, length))),
            Twist::Beat => Some(Self::Beat(Beats::new(length))),
            Twist::Blind | Twist::Mix => None,
        }
    }

    /// The setting that gives every round this kind of rule.
    #[must_use]
    pub const fn twist(self) -> Twist {
        match self {
            Self::Light(_) => Twist::Light,
            Self::Arrow(_) => Twist::Arrow,
            Self::Beat(_) => Twist::Beat,
        }
    }

    /// The signal at a time since the start of the round.
    #[must_use]
    pub fn signal(self, since_start: Duration) -> Signal {
        let (signal, _) = self.signal_until(since_start);
        signal
    }

    /// The time until the signal changes, or until the round ends.
    #[must_use]
    pub fn next_change(self, since_start: Duration) -> Duration {
        let (_, until) = self.signal_until(since_start);
        until.saturating_sub(since_start)
    }

    /// The signal at a time since the start of the round, and the time at which it ends.
    fn signal_until(self, since_start: Duration) -> (Signal, Duration) {
        match self {
            Self::Light(lights) => lights.signal_until(since_start),
            Self::Arrow(arrows) => arrows.signal_until(since_start),
            Self::Beat(beats) => beats.signal_until(since_start),
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use seesaw_protocol::time::Instant;

    use super::*;

    pub(super) const MICRO: Duration = Duration::from_micros(1);

    /// The dice of the first round of a game.
    pub(super) fn dice(game: u64) -> Dice {
        Dice::new(RoomId::from_random(game), RoundId { match_no: 1, round_no: 1 })
    }

    /// A press on a page whose clock was at zero when the round began.
    pub(super) fn press(direction: Direction, since_start: Duration) -> Press {
        Press { direction, since_start, at: Instant::from_micros(0) + since_start }
    }

    fn twists(game: u64, match_no: u16, settings: Settings) -> Vec<Option<Twist>> {
        let twist = |round_no| {
            let rule =
                Rule::of(RoomId::from_random(game), settings, RoundId { match_no, round_no });
            assert_eq!(rule.is_some(), is_twisted(settings, round_no));
            rule.map(Rule::twist)
        };
        (1..=settings.rounds()).map(twist).collect()
    }

    #[test]
    fn a_classic_match_and_a_lobby_have_no_rule() {
        let classic = Settings::default();
        assert_eq!(twists(1, 1, classic), [None; 3]);
        assert_eq!(twists(1, 1, classic.with_twist(Some(Twist::Blind))), [None; 3]);
        assert!(!is_twisted(classic.with_twist(Some(Twist::Arrow)), 0));
    }

    #[test]
    fn the_final_has_the_light_if_the_setting_gives_it_no_twist() {
        let party = Settings::default().with_party(true);
        let with = |twist| twists(1, 1, party.with_twist(twist));
        assert_eq!(with(None), [None, None, Some(Twist::Light)]);
        assert_eq!(with(Some(Twist::Blind)), [None, None, Some(Twist::Light)]);
        assert_eq!(with(Some(Twist::Beat)), [Some(Twist::Beat); 3]);
    }

    #[test]
    fn mix_begins_plainly_and_repeats_neither_a_twist_nor_the_last_match() {
        let mix = Settings::default().with_twist(Some(Twist::Mix));
        for (game, match_no) in (0..12).flat_map(|game| (1..=7).map(move |it| (game, it))) {
            for settings in (1..=9).map(|rounds| mix.with_rounds(rounds)) {
                let order = twists(game, match_no, settings);
                assert_eq!(order[0].is_none(), settings.rounds() > 1);
                assert!(order[1..].iter().all(Option::is_some), "{order:?}");
                assert!(order.windows(2).all(|pair| pair[0] != pair[1]), "{order:?}");
                assert_ne!(order, twists(game, match_no + 1, settings));
            }
        }
    }

    #[test]
    fn two_matches_of_three_rounds_have_all_twists() {
        let mix = Settings::default().with_twist(Some(Twist::Mix));
        for match_no in 1..=6 {
            let both = [twists(1, match_no, mix), twists(1, match_no + 1, mix)].concat();
            assert!(MIXES[0].iter().all(|&twist| both.contains(&Some(twist))), "{both:?}");
        }
    }

    #[test]
    fn the_signals_differ_between_games_matches_and_rounds() {
        for twist in [Twist::Light, Twist::Arrow] {
            let first_change = |game, match_no, round_no| {
                let settings = Settings::default().with_twist(Some(twist));
                let round = RoundId { match_no, round_no };
                let rule = Rule::of(RoomId::from_random(game), settings, round).unwrap();
                rule.next_change(Duration::ZERO)
            };
            assert_ne!(first_change(1, 1, 1), first_change(2, 1, 1));
            assert_ne!(first_change(1, 1, 1), first_change(1, 2, 1));
            assert_ne!(first_change(1, 1, 1), first_change(1, 1, 2));
        }
    }

    #[test]
    fn a_signal_lasts_exactly_until_its_next_change() {
        for (twist, game) in MIXES[0].into_iter().flat_map(|it| (0..20).map(move |game| (it, game)))
        {
            let settings = Settings::default().with_twist(Some(twist));
            let round = RoundId { match_no: 1, round_no: 1 };
            let rule = Rule::of(RoomId::from_random(game), settings, round).unwrap();
            let mut from = Duration::ZERO;
            while from < settings.round_length() {
                let until = from + rule.next_change(from);
                assert_eq!(rule.signal(until - MICRO), rule.signal(from));
                assert!(
                    until == settings.round_length() || rule.signal(until) != rule.signal(from)
                );
                from = until;
            }
            assert_eq!(from, settings.round_length());
        }
    }
}
