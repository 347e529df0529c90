//! A game's code of six characters, and what is said to the page that holds it.
//!
//! The host holds the signalling id of the code. A [`Call`] travels to it as the description of an `OFFER`, and a
//! [`Reply`] comes back in an `ANSWER`, so any `PeerServer` passes them on.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::{self, Write};
use core::str::FromStr;

use proof::hash::{Purpose, hash, truncated};

use crate::invitation::Invitation;
use crate::name::Name;
use crate::signalling::CODE_PREFIX;

/// The characters of a code. None looks like another, and without vowels they spell no word.
pub const ALPHABET: &str = "CFHJKLMQRTWXY2346789";

/// The number of characters in a code. There are 64 million codes.
pub const LENGTH: usize = 6;

/// A code by which somebody knocks at a game.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JoinCode([u8; LENGTH]);

/// The text is not six characters of [`ALPHABET`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a code has {LENGTH} characters of {ALPHABET}")]
pub struct ParseJoinCodeError;

impl JoinCode {
    /// The code of a game. `attempt` rises while another game holds the code. Every player computes the same ones,
    /// so a code outlasts a change of host, and ends when the link is replaced.
    #[must_use]
    pub fn of(invitation: Invitation, attempt: u8) -> Self {
        let bytes: [u8; 2 * LENGTH] = derive(b"code", invitation, &[attempt]);
        Self(core::array::from_fn(|at| {
            let random = u16::from_be_bytes([bytes[2 * at], bytes[2 * at + 1]]);
            ALPHABET.as_bytes()[usize::from(random) % ALPHABET.len()]
        }))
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
}

impl fmt::Display for JoinCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|&letter| f.write_char(letter.into()))
    }
}

impl FromStr for JoinCode {
    type Err = ParseJoinCodeError;

    /// Reads the six characters in either letter case.
    fn from_str(text: &str) -> Result<Self, ParseJoinCodeError> {
        let letters: [u8; LENGTH] = text.as_bytes().try_into().map_err(|_| ParseJoinCodeError)?;
        let letters = letters.map(|letter| letter.to_ascii_uppercase());
        let is_valid = letters.iter().all(|letter| ALPHABET.as_bytes().contains(letter));
        if is_valid { Ok(Self(letters)) } else { Err(ParseJoinCodeError) }
    }
}

/// The signalling token with which any host of a game holds its code.
#[must_use]
pub fn token(invitation: Invitation) -> String {
    to_hex(&derive::<16>(b"hold", invitation, &[]))
}

/// The proof, for the caller with this signalling id, that a code is that of its game.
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
    /// A newcomer asks for the link. It repeats this while it waits.
    Knock {
        /// The public key of X25519 for which the link is to be encrypted.
        key: [u8; 32],
        /// The name that the host sees.
        name: Name,
    },
    /// A player asks whether the code is that of its own game.
    Which,
}

/// A message of the holder of a code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The host has not decided.
    Wait,
    /// The host says no.
    No,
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
            Self::Knock { key, name } => format!("knock {} {}", to_hex(key), name.as_str()),
            Self::Which => "which".into(),
        }
    }

    /// Reads a message; `None` if the text is none.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        match words(text) {
            ["knock", key, name] => {
                Some(Self::Knock { key: array(key)?, name: String::from(name).try_into().ok()? })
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
            Self::Link { key, record } => format!("link {} {}", to_hex(key), to_hex(record)),
            Self::Here(proof) => format!("here {}", to_hex(proof)),
        }
    }

    /// Reads a message; `None` if the text is none.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        match words(text) {
            ["wait", "", ""] => Some(Self::Wait),
            ["no", "", ""] => Some(Self::No),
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
    use crate::id::GameId;
    use crate::invitation::InviteCode;

    fn invitation(secret: u64) -> Invitation {
        Invitation { game: GameId::from_random(7), code: InviteCode::from_random(secret) }
    }

    #[test]
    fn a_code_is_read_in_either_letter_case() {
        let code: JoinCode = "ktW482".parse().unwrap();
        assert_eq!(code.grouped(), "KTW 482");
        assert_eq!(code.to_peer_id(), "seesaw-code-KTW482");
        for wrong in ["KTW48", "KTW4822", "KTW480", "KTWä8", ""] {
            assert_eq!(wrong.parse::<JoinCode>(), Err(ParseJoinCodeError), "{wrong}");
        }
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
        let knock = Call::Knock { key: [0xa7; 32], name: Name::clean("Ana María").unwrap() };
        for call in [knock, Call::Which] {
            assert_eq!(Call::decode(&call.encode()), Some(call));
        }
        let link = Reply::Link { key: [1; 32], record: vec![0, 255, 16] };
        for reply in [Reply::Wait, Reply::No, link, Reply::Here([9; 16])] {
            let text = reply.encode();
            assert_eq!(Reply::decode(&text[..text.len() - 1]), None);
            assert_eq!(Reply::decode(&text), Some(reply));
        }
        assert_eq!(Call::decode(&format!("knock {} a\u{202e}b", "00".repeat(32))), None);
        assert_eq!(Reply::decode("here ää"), None);
    }
}
