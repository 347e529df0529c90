//! A ghost is a recording of one person's presses in one round, which a bot replays as an
//! [`Opponent`](crate::Opponent). Its text form fits into a link, so friends can play against each other at different
//! times and without a server.

use core::time::Duration;

use game::Direction;
use game::rules::Tally;
use game::settings::Settings;
use seesaw_protocol::profile::{Colour, Profile};

/// The maximum length of a packed ghost, in letters. It keeps the whole URL below 1.5 kB, which every chat program
/// accepts. A round of a minute fits at thirteen presses a second.
pub const GHOST_LETTERS: usize = 1_400;

/// The version of the packed form, its first byte.
const VERSION: u8 = 1;

/// The resolution of the presses' times, in milliseconds: half a frame.
const TICK_MS: u64 = 8;

/// A replay makes each press in the last millisecond of its tick. No press is then earlier than the person's was, so
/// the limit on the pace refuses none that it has let pass.
pub(crate) const REPLAY_DELAY: Duration = Duration::from_millis(TICK_MS - 1);

/// One byte holds a gap of fewer ticks than this, followed by a press. The value itself encodes a wait of this many
/// ticks without a press.
const WAIT: u16 = 127;

/// The flag for a press in the same direction as the previous press. Most presses alternate.
const SAME: u8 = 128;

/// The bits of a letter: digits to the base of 32.
const LETTER_BITS: u32 = 5;

/// The checksum's size in bytes.
const SUM: usize = 4;

/// A recorded round of one player.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ghost {
    profile: Profile,
    round_secs: u8,
    presses: Vec<Press>,
}

/// A press, by its time since the round began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Press {
    tick: u16,
    direction: Direction,
}

/// Why a ghost can't be created or decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum GhostError {
    /// The text is no packed ghost, or a part of it is missing or changed.
    #[error("a part is missing or changed")]
    Damaged,
    /// Another version of the game has packed it.
    #[error("it is of version {0}, not {VERSION}")]
    Version(u8),
    /// A press is outside the round, out of order, or faster than a person can press.
    #[error("nobody can have played this round")]
    Impossible,
    /// The packed ghost would be longer than [`GHOST_LETTERS`].
    #[error("there are too many presses for a link")]
    TooLong,
}

impl Ghost {
    /// The round of `round_secs` seconds that a player with this profile has played. The presses are in
    /// order, each with its time since the round began.
    ///
    /// # Errors
    ///
    /// [`GhostError::Impossible`] and [`GhostError::TooLong`].
    pub fn new(
        profile: Profile,
        round_secs: u8,
        presses: impl IntoIterator<Item = (Duration, Direction)>,
    ) -> Result<Self, GhostError> {
        let press = |(at, direction): (Duration, Direction)| {
            let ticks = u64::try_from(at.as_millis()).unwrap_or(u64::MAX) / TICK_MS;
            Press { tick: u16::try_from(ticks).unwrap_or(u16::MAX), direction }
        };
        let presses = presses.into_iter().map(press).collect();
        let ghost = Self { profile, round_secs, presses }.checked()?;
        if ghost.encode().len() > GHOST_LETTERS {
            return Err(GhostError::TooLong);
        }
        Ok(ghost)
    }

    /// The person's name and colour.
    #[must_use]
    pub fn profile(&self) -> &Profile {
        &self.profile
    }

    /// The same round with another name and colour. If `name` has no visible character, the ghost is unchanged.
    #[must_use]
    pub fn renamed(mut self, name: &str, colour: Colour) -> Self {
        if let Ok(profile) = seesaw_room::profile(name, colour.into()) {
            self.profile = profile;
        }
        self
    }

    /// The length of the round in seconds, within [`Settings::ROUND_SECS`].
    #[must_use]
    pub fn round_secs(&self) -> u8 {
        self.round_secs
    }

    /// The counts of the round.
    #[must_use]
    pub fn tally(&self) -> Tally {
        let left = self.presses.iter().filter(|press| press.direction == Direction::Left).count();
        Tally { positive: (self.presses.len() - left) as u64, negative: left as u64 }
    }

    /// The balanced count of the round.
    #[must_use]
    pub fn balanced(&self) -> u64 {
        self.tally().balanced()
    }

    /// The press with this index, and its time since the round began; `None` after the last.
    #[must_use]
    pub fn press(&self, index: usize) -> Option<(Duration, Direction)> {
        let Press { tick, direction } = *self.presses.get(index)?;
        Some((Duration::from_millis(u64::from(tick) * TICK_MS), direction))
    }

    /// Checks that a person could have played this round.
    fn checked(self) -> Result<Self, GhostError> {
        let end = u64::from(self.round_secs) * 1_000;
        let mut before = 0;
        let mut presses = 0;
        for &Press { tick, .. } in &self.presses {
            let at = u64::from(tick) * TICK_MS;
            presses += 1;
            let max_presses = game::max_presses(Duration::from_millis(at));
            if tick < before || at >= end || presses > max_presses {
                return Err(GhostError::Impossible);
            }
            before = tick;
        }
        if Settings::ROUND_SECS.contains(&self.round_secs) {
            Ok(self)
        } else {
            Err(GhostError::Impossible)
        }
    }

    /// Packs the ghost into letters and digits only, so that no chat program cuts the link short.
    #[must_use]
    pub fn encode(&self) -> String {
        let name = self.profile.name.as_str().as_bytes();
        // A name has twenty characters, which are eighty bytes at most.
        let name_len = u8::try_from(name.len()).unwrap_or(u8::MAX);
        let mut bytes = vec![VERSION, self.round_secs, self.profile.colour.into(), name_len];
        bytes.extend_from_slice(name);
        let mut now = 0;
        let mut last = Direction::Right;
        for &Press { tick, direction } in &self.presses {
            let mut wait = tick - now;
            while wait >= WAIT {
                bytes.push(low_byte(WAIT));
                wait -= WAIT;
            }
            let same = if direction == last { SAME } else { 0 };
            bytes.push(low_byte(wait) | same);
            now = tick;
            last = direction;
        }
        bytes.extend_from_slice(&checksum(&bytes));
        to_letters(&bytes)
    }

    /// Unpacks what [`Self::encode`] has packed. Capitals are accepted.
    ///
    /// # Errors
    ///
    /// [`GhostError::Damaged`], [`GhostError::Version`] and [`GhostError::Impossible`].
    pub fn decode(text: &str) -> Result<Self, GhostError> {
        if text.len() > GHOST_LETTERS {
            return Err(GhostError::Damaged);
        }
        let bytes = from_letters(text).ok_or(GhostError::Damaged)?;
        let (bytes, sum) = bytes.split_last_chunk::<SUM>().ok_or(GhostError::Damaged)?;
        if checksum(bytes) != *sum {
            return Err(GhostError::Damaged);
        }
        let &[version, round_secs, colour, name_len, ref rest @ ..] = bytes else {
            return Err(GhostError::Damaged);
        };
        if version != VERSION {
            return Err(GhostError::Version(version));
        }
        let (name, presses) = rest.split_at_checked(name_len.into()).ok_or(GhostError::Damaged)?;
        let name = core::str::from_utf8(name).map_err(|_| GhostError::Damaged)?;
        let profile = seesaw_room::profile(name, colour).map_err(|_| GhostError::Damaged)?;
        Self { profile, round_secs, presses: unpack(presses) }.checked()
    }
}

/// The presses of these bytes. A ghost has at most [`GHOST_LETTERS`], so the ticks can't overflow.
fn unpack(bytes: &[u8]) -> Vec<Press> {
    let mut tick = 0_u16;
    let mut direction = Direction::Right;
    let mut presses = Vec::with_capacity(bytes.len());
    for byte in bytes {
        let wait = u16::from(byte & !SAME);
        tick = tick.saturating_add(wait);
        if wait < WAIT {
            direction = match direction {
                same if byte & SAME > 0 => same,
                Direction::Left => Direction::Right,
                Direction::Right => Direction::Left,
            };
            presses.push(Press { tick, direction });
        }
    }
    presses
}

fn low_byte(ticks: u16) -> u8 {
    ticks.to_be_bytes()[1]
}

/// FNV-1a with 32 bits: a link that was cut or mistyped is noticed.
fn checksum(bytes: &[u8]) -> [u8; SUM] {
    let add = |sum: u32, byte: &u8| (sum ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
    bytes.iter().fold(0x811c_9dc5, add).to_be_bytes()
}

/// The bytes as digits to the base of 32, most significant bits first.
fn to_letters(bytes: &[u8]) -> String {
    let mut text = String::new();
    let mut bits = 0_u32;
    let mut held = 0;
    // The last letter is filled up with zeros.
    for byte in bytes.iter().copied().chain([0]) {
        bits = bits << 8 | u32::from(byte);
        held += 8;
        while held >= LETTER_BITS && text.len() * 5 < bytes.len() * 8 {
            held -= LETTER_BITS;
            text.extend(char::from_digit(bits >> held & 31, 32));
        }
        bits &= (1 << held) - 1;
    }
    text
}

/// The reverse of [`to_letters`]; `None` if a letter is no such digit.
fn from_letters(text: &str) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    let mut bits = 0_u32;
    let mut held = 0;
    for letter in text.chars() {
        bits = bits << LETTER_BITS | letter.to_digit(32)?;
        held += LETTER_BITS;
        if held >= 8 {
            held -= 8;
            bytes.extend(u8::try_from(bits >> held));
            bits &= (1 << held) - 1;
        }
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::vec;
    use proptest::prelude::*;

    fn direction(left: bool) -> Direction {
        if left { Direction::Left } else { Direction::Right }
    }

    fn ghost(secs: u8, presses: &[(u64, bool)]) -> Result<Ghost, GhostError> {
        let presses =
            presses.iter().map(|&(millis, left)| (Duration::from_millis(millis), direction(left)));
        Ghost::new(seesaw_room::profile("Ana", 3).unwrap(), secs, presses)
    }

    /// A round of `secs` seconds with `per_second` presses a second, left and right in turn.
    fn steady(secs: u8, per_second: u64) -> Result<Ghost, GhostError> {
        let presses =
            (0..u64::from(secs) * per_second).map(|n| (n * 1_000 / per_second, n % 2 == 0));
        ghost(secs, &presses.collect::<Vec<_>>())
    }

    proptest! {
        #[test]
        fn a_packed_round_is_the_same_when_it_is_unpacked(
            name in "[a-zß-ý]{1,20}",
            colour in 0_u8..12,
            presses in vec((20_u64..3_000, any::<bool>()), 0..200),
        ) {
            let mut at = 0;
            let presses = presses.into_iter().map(|(pause, left)| {
                at += pause;
                (Duration::from_millis(at), direction(left))
            });
            let presses: Vec<_> = presses.take_while(|(at, _)| at.as_secs() < 60).collect();
            let ghost = Ghost::new(seesaw_room::profile(&name, colour).unwrap(), 60, presses).unwrap();
            prop_assert_eq!(Ghost::decode(&ghost.encode()), Ok(ghost.clone()));
            prop_assert_eq!(Ghost::decode(&ghost.encode().to_uppercase()), Ok(ghost));
        }

        #[test]
        fn any_text_is_a_ghost_or_is_refused(text in "[0-9a-v]{0,200}|.{0,20}") {
            if let Ok(ghost) = Ghost::decode(&text) {
                prop_assert!(ghost.checked().is_ok());
            }
        }

        #[test]
        fn a_link_that_was_cut_or_mistyped_is_refused(at in 0_usize..100, letter in "[0-9a-v]") {
            let text = steady(15, 8).unwrap().encode();
            prop_assert_eq!(Ghost::decode(&text[..at]), Err(GhostError::Damaged));
            let mut changed = text.clone();
            changed.replace_range(at..=at, &letter);
            prop_assert_eq!(Ghost::decode(&changed).is_ok(), changed == text);
        }
    }

    #[test]
    fn the_fastest_round_of_a_minute_fits_into_a_link() {
        let minute = steady(60, 13).unwrap();
        assert_eq!(minute.balanced(), 390);
        assert!(minute.encode().len() <= GHOST_LETTERS);
        assert!(steady(15, 10).unwrap().encode().len() < 300);
        assert_eq!(steady(60, 20), Err(GhostError::TooLong));
    }

    #[test]
    fn a_round_that_nobody_can_have_played_is_refused() {
        let impossible = Err(GhostError::Impossible);
        assert_eq!(ghost(4, &[]), impossible, "no round is so short");
        assert_eq!(ghost(5, &[(5_000, true)]), impossible, "the round is over");
        assert_eq!(ghost(5, &[(900, true), (100, true)]), impossible, "time runs forwards");
        assert_eq!(ghost(5, &[(100, true); 60]), impossible, "sixty at once");
        assert!(ghost(5, &[(4_999, true)]).is_ok());
    }

    #[test]
    fn another_version_is_named() {
        let mut bytes = vec![VERSION + 1, 9, 9, 9];
        bytes.extend(checksum(&bytes));
        assert_eq!(Ghost::decode(&to_letters(&bytes)), Err(GhostError::Version(VERSION + 1)));
    }
}
