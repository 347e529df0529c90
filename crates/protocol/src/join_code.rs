//! A room's join code of six characters, and the messages to and from the page that holds it.
//!
//! The code is derived from the room's invitation, and the host registers it as a signalling id. A [`Call`] travels to
//! the host as the metadata of an `OFFER`, and a [`Reply`] comes back in an `ANSWER`, so any `PeerServer` passes them
//! on.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::{self, Write};
use core::str::FromStr;

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::Secret;
use serde::{Deserialize, Serialize};

use crate::id::RoomId;
use crate::invitation::{Invitation, InviteCode, InviteCodes};
use crate::name::Name;
use crate::signalling::CODE_PREFIX;

/// The characters of a code. None looks like another, and without vowels they spell no word.
pub const ALPHABET: &str = "CFHJKLMQRTWXY2346789";

/// The number of characters in a code. Of the 64 million codes, 61 million can be drawn; the others are rude.
pub const LENGTH: usize = 6;

/// The number of codes that a room can try. Among a thousand rooms, one in 10¹⁴ finds all of them taken.
const ATTEMPTS: u8 = 3;

/// Pairs of a character outside the alphabet and the alphabet's character that people misread as it.
const LOOK_ALIKES: [[u8; 2]; 8] = [*b"OQ", *b"0Q", *b"IL", *b"1L", *b"Z2", *b"B8", *b"G6", *b"VY"];

/// Obscenities, slurs and symbols of hate that the alphabet can spell, in English and other widely spoken languages.
const RUDE_GROUPS: &str = "69 88 HH 666 KKK XXX WTF FCK FKC FCQ FKK FXK F4K F4C FML JFC CCK CLT TWT TW4T \
                           J3W HTLR K4CK CTM XYJ KRW";

/// A code with which a newcomer asks a room's host for the invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "[u8; LENGTH]")]
pub struct JoinCode([u8; LENGTH]);

/// The text is not six characters of [`ALPHABET`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a code has {LENGTH} characters of {ALPHABET}")]
pub struct ParseJoinCodeError;

impl JoinCode {
    /// The code of a room. The host tries the next `attempt` if another room holds the code. Every player computes the
    /// same codes, so a code survives a change of host, and ends when the invitation is replaced.
    #[must_use]
    pub fn of(invitation: Invitation, attempt: u8) -> Self {
        let bytes: [u8; 2 * LENGTH] = derive(b"code", invitation, &[attempt]);
        Self(core::array::from_fn(|at| {
            let random = u16::from_be_bytes([bytes[2 * at], bytes[2 * at + 1]]);
            ALPHABET.as_bytes()[usize::from(random) % ALPHABET.len()]
        }))
    }

    /// The codes that a room can have, in the order in which its first host tries them.
    pub fn candidates(invitation: Invitation) -> impl Iterator<Item = Self> {
        (0..ATTEMPTS).map(move |attempt| Self::of(invitation, attempt))
    }

    /// The signalling id that the host holds.
    #[must_use]
    pub fn to_peer_id(self) -> String {
        format!("{CODE_PREFIX}{self}")
    }

    /// The code in two groups of three, as it is shown.
    #[must_use]
    pub fn grouped(self) -> String {
        let mut text = format!("{self}");
        text.insert(LENGTH / 2, ' ');
        text
    }

    fn is_rude(self) -> bool {
        let contains = |group: &[u8]| self.0.windows(group.len()).any(|part| part == group);
        RUDE_GROUPS.as_bytes().split(|&byte| byte == b' ').any(contains)
    }
}

impl fmt::Display for JoinCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for &letter in &self.0 {
            f.write_char(letter.into())?;
        }
        Ok(())
    }
}

impl FromStr for JoinCode {
    type Err = ParseJoinCodeError;

    /// Reads the six characters in either letter case. A look-alike, such as O for Q, counts as the character meant.
    fn from_str(text: &str) -> Result<Self, ParseJoinCodeError> {
        let letters: [u8; LENGTH] = text.as_bytes().try_into().map_err(|_| ParseJoinCodeError)?;
        let letters = letters.map(|typed| {
            let typed = typed.to_ascii_uppercase();
            LOOK_ALIKES.iter().find(|pair| pair[0] == typed).map_or(typed, |pair| pair[1])
        });
        Self::try_from(letters)
    }
}

impl TryFrom<[u8; LENGTH]> for JoinCode {
    type Error = ParseJoinCodeError;

    fn try_from(letters: [u8; LENGTH]) -> Result<Self, ParseJoinCodeError> {
        let is_valid = letters.iter().all(|letter| ALPHABET.as_bytes().contains(letter));
        if is_valid { Ok(Self(letters)) } else { Err(ParseJoinCodeError) }
    }
}

/// Draws the invitation of a new room from a source of random bits. None of the room's codes contains a rude group.
///
/// A rude code is avoided by redrawing the invitation, because all versions must derive the same codes from it.
pub fn draw_invitation(mut random: impl FnMut() -> u64) -> Invitation {
    let room = RoomId::from_random(random());
    let mut bits = random();
    loop {
        let invitation = Invitation { room, code: InviteCode::from_random(bits) };
        if !has_rude_code(invitation) {
            return invitation;
        }
        bits = bits.wrapping_add(1);
    }
}

/// [Replaces](InviteCodes::replace) the invitation of a room by one whose codes contain no rude group.
pub fn replace_link(codes: &mut InviteCodes, room: RoomId, secret: &Secret) {
    let mut drawn = *codes;
    loop {
        drawn.replace(secret);
        if !has_rude_code(Invitation { room, code: drawn.present() }) {
            return codes.learn(drawn.present());
        }
    }
}

fn has_rude_code(invitation: Invitation) -> bool {
    JoinCode::candidates(invitation).any(JoinCode::is_rude)
}

/// The signalling token with which any host of a room holds its code.
#[must_use]
pub fn token(invitation: Invitation) -> String {
    to_hex(&derive::<16>(b"hold", invitation, &[]))
}

/// Proves to the caller with this signalling id that the holder of a code knows `invitation`.
#[must_use]
pub fn proof(invitation: Invitation, caller: &str) -> [u8; 16] {
    derive(b"here", invitation, caller.as_bytes())
}

fn derive<const N: usize>(label: &[u8; 4], invitation: Invitation, more: &[u8]) -> [u8; N] {
    truncated(hash(Purpose::JoinCode, &[label, format!("{invitation}").as_bytes(), more]))
}

/// A message to the holder of a code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Call {
    /// A newcomer asks for the invitation. It repeats this while it waits.
    Knock {
        /// The public key of X25519 for which the invitation is to be encrypted.
        key: [u8; 32],
        /// The name that the host sees.
        name: Name,
        /// The name of a player of the caller's browser whom a host has removed from this room.
        removed: Option<Name>,
    },
    /// A player asks whether the code is that of its own room.
    Which,
}

/// A reply from the holder of a code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The host has not decided.
    Wait,
    /// The host says no.
    No,
    /// The host lets nobody new in.
    Closed,
    /// The host says yes.
    Link {
        /// The host's public key of X25519.
        key: [u8; 32],
        /// A [record](crate::transport::Record) with the invitation as text.
        record: Vec<u8>,
    },
    /// The answer to [`Call::Which`], a [`proof()`].
    Here([u8; 16]),
}

impl Call {
    /// The message as text.
    #[must_use]
    pub fn encode(&self) -> String {
        match self {
            Self::Knock { key, name, removed: None } => {
                format!("knock {} {}", to_hex(key), name.as_str())
            }
            Self::Knock { key, name, removed: Some(removed) } => {
                format!("again {} {}\n{}", to_hex(key), name.as_str(), removed.as_str())
            }
            Self::Which => "which".into(),
        }
    }

    /// Parses a call; `None` if the text is not a valid call.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        let read_name = |text: &str| Name::try_from(String::from(text)).ok();
        match words(text) {
            ["knock", key, name] => {
                Some(Self::Knock { key: array(key)?, name: read_name(name)?, removed: None })
            }
            ["again", key, names] => {
                // A page of an earlier version sends one name. It must get far enough to be told about the version.
                let (name, removed) = names.split_once('\n').unwrap_or((names, names));
                let removed = Some(read_name(removed)?);
                Some(Self::Knock { key: array(key)?, name: read_name(name)?, removed })
            }
            ["which", "", ""] => Some(Self::Which),
            _ => None,
        }
    }
}

impl Reply {
    /// The message as text.
    #[must_use]
    pub fn encode(&self) -> String {
        match self {
            Self::Wait => "wait".into(),
            Self::No => "no".into(),
            Self::Closed => "closed".into(),
            Self::Link { key, record } => format!("link {} {}", to_hex(key), to_hex(record)),
            Self::Here(proof) => format!("here {}", to_hex(proof)),
        }
    }

    /// Parses a reply; `None` if the text is not a valid reply.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        match words(text) {
            ["wait", "", ""] => Some(Self::Wait),
            ["no", "", ""] => Some(Self::No),
            ["closed", "", ""] => Some(Self::Closed),
            ["link", key, record] => {
                Some(Self::Link { key: array(key)?, record: from_hex(record)? })
            }
            ["here", proof, ""] => Some(Self::Here(array(proof)?)),
            _ => None,
        }
    }
}

/// The first two words of a text, and the rest.
fn words(text: &str) -> [&str; 3] {
    let mut words = text.splitn(3, ' ');
    core::array::from_fn(|_| words.next().unwrap_or_default())
}

/// Bytes as hexadecimal digits.
#[must_use]
pub fn to_hex(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

fn from_hex(text: &str) -> Option<Vec<u8>> {
    let digit = |&letter: &u8| u8::try_from(char::from(letter).to_digit(16)?).ok();
    text.as_bytes()
        .chunks(2)
        .map(|pair| Some(digit(&pair[0])? << 4 | digit(pair.get(1)?)?))
        .collect()
}

fn array<const N: usize>(text: &str) -> Option<[u8; N]> {
    from_hex(text)?.try_into().ok()
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    fn invitation(secret: u64) -> Invitation {
        Invitation { room: RoomId::from_random(7), code: InviteCode::from_random(secret) }
    }

    #[test]
    fn a_code_is_read_in_either_letter_case() {
        let code: JoinCode = "ktW482".parse().unwrap();
        assert_eq!(code.grouped(), "KTW 482");
        assert_eq!(code.to_peer_id(), "seesaw-code-KTW482");
        for wrong in ["KTW48", "KTW4822", "KTW48S", "KTWä8", ""] {
            assert_eq!(wrong.parse::<JoinCode>(), Err(ParseJoinCodeError), "{wrong}");
        }
    }

    #[test]
    fn a_look_alike_is_read_as_the_character_that_is_meant() {
        for (typed, meant) in [("Oo0Qq4", "QQQQQ4"), ("Ii1lL7", "LLLLL7"), ("zBgVv9", "286YY9")] {
            assert_eq!(format!("{}", typed.parse::<JoinCode>().unwrap()), meant);
        }
    }

    #[test]
    fn no_new_or_replaced_link_has_a_rude_code() {
        let is_rude = |invitation| {
            let mut codes = JoinCode::candidates(invitation).map(|code| format!("{code}"));
            codes.any(|code| ["KKK", "WTF", "FCK", "666", "88"].iter().any(|it| code.contains(it)))
        };
        assert!((0..2_000).map(invitation).any(is_rude), "the seeds include rude invitations");
        for seed in 0..2_000 {
            let mut bits = [7, seed].into_iter();
            let first = draw_invitation(|| bits.next().unwrap());
            let mut codes = InviteCodes::new(first.code);
            replace_link(&mut codes, first.room, &Secret([1; 32]));
            let second = Invitation { code: codes.present(), ..first };
            assert!(!is_rude(first), "seed {seed}");
            assert!(!is_rude(second), "seed {seed}");
            assert_ne!(first, second, "seed {seed}");
            let mut expected = InviteCodes::new(first.code);
            expected.learn(second.code);
            assert_eq!(codes, expected, "a discarded invitation displaces no former one");
        }
    }

    #[test]
    fn few_codes_are_rude_and_a_running_room_keeps_such_a_code() {
        let rude = (0..20_000).filter(|&seed| JoinCode::of(invitation(seed), 0).is_rude()).count();
        assert!((1..1_000).contains(&rude), "{rude} of 20,000");
        assert_eq!("KKK9RX".parse().map(JoinCode::grouped), Ok("KKK 9RX".into()));
    }

    #[test]
    fn another_link_and_another_attempt_have_another_code() {
        let code = JoinCode::of(invitation(1), 0);
        assert_eq!(format!("{code}").parse(), Ok(code));
        assert_ne!(code, JoinCode::of(invitation(2), 0));
        assert_ne!(code, JoinCode::of(invitation(1), 1));
    }

    #[test]
    fn messages_survive_their_text_and_no_cut_one_is_misread() {
        let knock = |removed| Call::Knock {
            key: [0xa7; 32],
            name: Name::clean("Ana María").unwrap(),
            removed,
        };
        for call in [knock(None), knock(Name::clean("Ben B").ok()), Call::Which] {
            assert_eq!(Call::decode(&call.encode()), Some(call));
        }
        let invitation = Reply::Link { key: [1; 32], record: vec![0, 255, 16] };
        for reply in [Reply::Wait, Reply::No, Reply::Closed, invitation, Reply::Here([9; 16])] {
            let text = reply.encode();
            assert_eq!(Reply::decode(&text[..text.len() - 1]), None);
            assert_eq!(Reply::decode(&text), Some(reply));
        }
        assert_eq!(Call::decode(&format!("knock {} a\u{202e}b", "00".repeat(32))), None);
        assert_eq!(Reply::decode("here ää"), None);
    }
}
