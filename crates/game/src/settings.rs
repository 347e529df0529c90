//! The settings that the host chooses for a match.

// To add a setting:
//
// 1. Add a field to `Settings` and to `Fields`, and the expected bytes to the test `crates/game/tests/game/wire.rs`.
//    Pages of the last release can't decode such a stage, so raise `PROTOCOL_VERSION`. A saved session holds a stage
//    too, so add a format version as `CONTRIBUTING.md` describes.
// 2. Add the setting to the form in `src/components/lobby/settings.rs`, with its label (`src/text.rs`), and to what the
//    device remembers in `src/storage/match_settings.rs`.
// 3. Add it to the simulated matches in `testing/simulation/src/plan.rs`. If it changes who wins, add it to `rules.rs`.
// 4. Test the setting with a newcomer and with a change of host. Then run `cargo xtask sim`.

use core::ops::RangeInclusive;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::limits::ROUNDS;

/// A variation of the rules for a whole match.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Twist {
    /// Counts are hidden in the last five seconds of a round. This twist affects only what the pages show.
    Blind,
    /// Every round has a [traffic light](crate::twist::Lights).
    Light,
    /// In every round, only the side that an [arrow](crate::twist::Arrows) shows counts.
    Arrow,
    /// In every round, presses must keep a [beat](crate::twist::Beats).
    Beat,
    /// The first of several rounds is plain. The others have the light, the arrow and the beat, in an order that
    /// differs from match to match.
    Mix,
}

impl Twist {
    /// All twists, in the order in which a host is offered them.
    pub const ALL: [Self; 5] = [Self::Mix, Self::Light, Self::Arrow, Self::Beat, Self::Blind];
}

/// A match's twist, and how the match came by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum TwistChoice {
    Chosen(Twist),
    /// Mix came with the Party rules, and goes with them.
    MixOfParty,
}

/// The twists by the numbers that messages, saved sessions and browsers' storage have for them. Add a twist at the end,
/// and never reuse a number: stored settings may still name a twist that is gone, and then have none.
const NUMBERED_TWISTS: [Option<TwistChoice>; 8] = [
    Some(TwistChoice::Chosen(Twist::Blind)),
    None,
    None,
    Some(TwistChoice::Chosen(Twist::Light)),
    Some(TwistChoice::Chosen(Twist::Arrow)),
    Some(TwistChoice::Chosen(Twist::Beat)),
    Some(TwistChoice::Chosen(Twist::Mix)),
    Some(TwistChoice::MixOfParty),
];

/// The settings of a match, within the rules' bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "Fields", into = "Fields")]
pub struct Settings {
    rounds: u8,
    round_secs: u8,
    pause_secs: Option<u8>,
    teams: bool,
    twist: Option<TwistChoice>,
    party: bool,
    graded: bool,
}

/// The settings as they are encoded, not validated yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Fields {
    pub(crate) rounds: u8,
    pub(crate) round_secs: u8,
    pub(crate) pause_secs: Option<u8>,
    pub(crate) teams: bool,
    pub(crate) twist: Option<u8>,
    pub(crate) party: bool,
    pub(crate) graded: bool,
}

impl TryFrom<Fields> for Settings {
    type Error = SettingsError;

    fn try_from(fields: Fields) -> Result<Self, SettingsError> {
        let settings = Self::new(fields.rounds, fields.round_secs)?
            .with_pause_secs(fields.pause_secs)
            .with_teams(fields.teams)
            .with_party(fields.party)
            .with_graded(fields.graded);
        // The setters correct whatever is out of bounds.
        let is_in_bounds = Fields::from(settings) == Fields { twist: None, ..fields };
        if !is_in_bounds {
            return Err(SettingsError);
        }
        match fields.twist {
            Some(number) => settings.with_twist_number(number).ok_or(SettingsError),
            None => Ok(settings),
        }
    }
}

impl From<Settings> for Fields {
    fn from(settings: Settings) -> Self {
        let Settings { rounds, round_secs, pause_secs, teams, twist: _, party, graded } = settings;
        Self {
            rounds,
            round_secs,
            pause_secs,
            teams,
            twist: settings.twist_number(),
            party,
            graded,
        }
    }
}

/// The settings are outside the rules' bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a match has 1 to {ROUNDS} rounds of 5 to 60 seconds, with pauses of 3 to 60 seconds")]
pub struct SettingsError;

impl Settings {
    /// The lengths of a round that a host may choose, in seconds.
    pub const ROUND_SECS: RangeInclusive<u8> = 5..=60;

    /// The lengths of the pause after a round that a host may choose, in seconds.
    pub const PAUSE_SECS: RangeInclusive<u8> = 3..=60;

    /// A match of `rounds` rounds of `round_secs` seconds. The rest is as by default.
    ///
    /// # Errors
    ///
    /// [`SettingsError`] outside 1 to 9 rounds or 5 to 60 seconds.
    pub fn new(rounds: u8, round_secs: u8) -> Result<Self, SettingsError> {
        let settings = Self::default().with_rounds(rounds).with_round_secs(round_secs);
        let is_valid = (settings.rounds, settings.round_secs) == (rounds, round_secs);
        if is_valid { Ok(settings) } else { Err(SettingsError) }
    }

    /// The number of rounds in the match.
    #[must_use]
    pub const fn rounds(self) -> u8 {
        self.rounds
    }

    /// The length of a round, in seconds.
    #[must_use]
    pub const fn round_secs(self) -> u8 {
        self.round_secs
    }

    /// The length of a round.
    #[must_use]
    pub const fn round_length(self) -> Duration {
        Duration::from_secs(self.round_secs as u64)
    }

    /// How long a result is shown before the match continues by itself. `None` if the host continues it by hand.
    #[must_use]
    pub fn pause(self) -> Option<Duration> {
        self.pause_secs.map(|secs| Duration::from_secs(secs.into()))
    }

    /// Whether two teams play against each other.
    #[must_use]
    pub const fn teams(self) -> bool {
        self.teams
    }

    /// The variation of the rules.
    #[must_use]
    pub const fn twist(self) -> Option<Twist> {
        match self.twist {
            Some(TwistChoice::Chosen(twist)) => Some(twist),
            Some(TwistChoice::MixOfParty) => Some(Twist::Mix),
            None => None,
        }
    }

    /// The number by which the twist is stored and sent.
    #[must_use]
    pub fn twist_number(self) -> Option<u8> {
        let twist = self.twist?;
        let mut numbered = (0..).zip(NUMBERED_TWISTS);
        numbered.find(|&(_, numbered)| numbered == Some(twist)).map(|(number, _)| number)
    }

    /// Whether the match has the Party rules in place of the classic ones.
    #[must_use]
    pub const fn party(self) -> bool {
        self.party
    }

    /// Whether a round, by its number from 1, is the final of a Party match.
    #[must_use]
    pub const fn is_final(self, round_no: u8) -> bool {
        self.party && round_no == self.rounds
    }

    /// Whether the last places of a large Party match get different shares, and not one point each. This is not a
    /// choice of the players: the host sets it when it calls the first round.
    #[must_use]
    pub const fn graded(self) -> bool {
        self.graded
    }
}

/// The same settings with one of them changed. A number out of bounds becomes the nearest that is
/// allowed.
impl Settings {
    /// With this number of rounds.
    #[must_use]
    pub fn with_rounds(self, rounds: u8) -> Self {
        Self { rounds: rounds.clamp(1, ROUNDS), ..self }
    }

    /// With rounds of `secs` seconds.
    #[must_use]
    pub fn with_round_secs(self, secs: u8) -> Self {
        Self { round_secs: nearest(secs, Self::ROUND_SECS), ..self }
    }

    /// With pauses of `secs` seconds; with `None`, the host goes on by hand.
    #[must_use]
    pub fn with_pause_secs(self, secs: Option<u8>) -> Self {
        Self { pause_secs: secs.map(|secs| nearest(secs, Self::PAUSE_SECS)), ..self }
    }

    /// With or without teams.
    #[must_use]
    pub const fn with_teams(self, teams: bool) -> Self {
        Self { teams, ..self }
    }

    /// With this variation of the rules, or none.
    #[must_use]
    pub fn with_twist(self, twist: Option<Twist>) -> Self {
        Self { twist: twist.map(TwistChoice::Chosen), ..self }
    }

    /// With the twist that has this [number](Self::twist_number). `None` if no twist has ever had it.
    #[must_use]
    pub fn with_twist_number(self, number: u8) -> Option<Self> {
        let twist = *NUMBERED_TWISTS.get(usize::from(number))?;
        Some(Self { twist, ..self })
    }

    /// With the Party rules, or the classic ones.
    #[must_use]
    pub const fn with_party(self, party: bool) -> Self {
        Self { party, ..self }.with_graded(self.graded())
    }

    /// As a host switches Party on or off. Party brings [`Twist::Mix`] along if no twist is chosen, and takes only that
    /// Mix away again.
    #[must_use]
    pub const fn with_party_switched(self, party: bool) -> Self {
        let twist = match self.twist {
            None if party => Some(TwistChoice::MixOfParty),
            Some(TwistChoice::MixOfParty) if !party => None,
            twist => twist,
        };
        Self { twist, ..self }.with_party(party)
    }

    /// With or without [graded shares](Self::graded). A classic match never has them.
    #[must_use]
    pub const fn with_graded(self, graded: bool) -> Self {
        Self { graded: graded && self.party, ..self }
    }
}

fn nearest(number: u8, range: RangeInclusive<u8>) -> u8 {
    number.clamp(*range.start(), *range.end())
}

/// Three classic rounds of fifteen seconds with pauses of eight, without teams and twists.
impl Default for Settings {
    fn default() -> Self {
        Self {
            rounds: 3,
            round_secs: 15,
            pause_secs: Some(8),
            teams: false,
            twist: None,
            party: false,
            graded: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bounds_are_kept() {
        assert!(Settings::new(1, 5).is_ok());
        assert!(Settings::new(9, 60).is_ok());
        for (rounds, secs) in [(0, 15), (10, 15), (3, 4), (3, 61)] {
            assert_eq!(Settings::new(rounds, secs), Err(SettingsError), "{rounds} × {secs} s");
        }
        for pause in [0, 2, 61] {
            let fields = Fields { pause_secs: Some(pause), ..Settings::default().into() };
            assert_eq!(Settings::try_from(fields), Err(SettingsError));
        }
    }

    #[test]
    fn party_brings_mix_along_and_leaves_a_chosen_twist_alone() {
        let party = Settings::default().with_party_switched(true);
        assert_eq!(party.twist(), Some(Twist::Mix));
        assert_eq!(Settings::try_from(Fields::from(party)), Ok(party));
        assert_eq!(party.with_party_switched(false), Settings::default());

        for twist in Twist::ALL {
            let chosen = Settings::default().with_twist(Some(twist));
            assert_eq!(chosen.with_party_switched(true), chosen.with_party(true));
            assert_eq!(chosen.with_party_switched(true).with_party_switched(false), chosen);
        }
    }

    #[test]
    fn twists_keep_their_numbers() {
        let number = |twist| Settings::default().with_twist(Some(twist)).twist_number();
        assert_eq!(Twist::ALL.map(number), [6, 3, 4, 5, 0].map(Some));
        assert_eq!(Settings::default().with_party_switched(true).twist_number(), Some(7));
        let unknown = Fields { twist: Some(8), ..Settings::default().into() };
        assert_eq!(Settings::try_from(unknown), Err(SettingsError));
    }

    #[test]
    fn a_changed_number_becomes_the_nearest_that_is_allowed() {
        let settings =
            Settings::default().with_rounds(0).with_round_secs(99).with_pause_secs(Some(1));
        assert_eq!((settings.rounds, settings.round_secs, settings.pause_secs), (1, 60, Some(3)));
        assert_eq!(settings.with_pause_secs(None).pause(), None);
    }
}
