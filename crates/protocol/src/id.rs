//! Identifiers of rooms, players and replicas, and their addresses at the signalling server.

use alloc::string::{String, ToString};
use core::fmt;
use core::str::FromStr;

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::PublicKey;
use serde::{Deserialize, Serialize};

use crate::base32;

/// Digits of a room's id: 60 bits, so that no two rooms get the same one. The id is public; the invite code
/// is the secret.
const ROOM_DIGITS: u32 = 12;
const ROOM_BITS: u64 = (1 << 60) - 1;

/// Digits of a player's id: all 64 bits.
const PLAYER_DIGITS: u32 = 13;

/// The text is not an id of the wanted kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not an id")]
pub struct ParseIdError;

/// The id of a room. Written as twelve base-32 digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "[u8; 8]", into = "[u8; 8]")]
pub struct RoomId(u64);

impl RoomId {
    /// The id made of the lowest 60 of 64 random bits.
    #[must_use]
    pub const fn from_random(bits: u64) -> Self {
        Self(bits & ROOM_BITS)
    }
}

impl From<[u8; 8]> for RoomId {
    fn from(bytes: [u8; 8]) -> Self {
        Self::from_random(u64::from_be_bytes(bytes))
    }
}

impl From<RoomId> for [u8; 8] {
    fn from(room: RoomId) -> Self {
        room.0.to_be_bytes()
    }
}

impl fmt::Display for RoomId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&base32::encode(self.0, ROOM_DIGITS))
    }
}

impl FromStr for RoomId {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        base32::decode(text, ROOM_DIGITS as usize).map(Self).ok_or(ParseIdError)
    }
}

/// The id of a player in one room; eight bytes on the wire. Only one browser tab uses an id at a time, but another tab
/// can take it over.
///
/// The id is a hash of the player's public key and the room's id ([`PlayerId::of`]). Stealing an id would take a second
/// key with the same hash: each try succeeds with a probability of 2⁻⁶⁴, and tries for one room are useless for
/// another. A player can find two keys with the *same* id in about 2³² tries, but owns both and gains nothing. One
/// person's ids in two rooms can't be linked, because each room gets its own key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "[u8; 8]", into = "[u8; 8]")]
pub struct PlayerId(u64);

impl PlayerId {
    /// The id of the player with this public key.
    #[must_use]
    pub fn of(room: RoomId, key: PublicKey) -> Self {
        let room: [u8; 8] = room.into();
        Self::from(truncated(hash(Purpose::PlayerId, &[&room, key.as_bytes()])))
    }

    /// The id made of 64 random bits, which belongs to no key.
    #[must_use]
    pub const fn from_random(bits: u64) -> Self {
        Self(bits)
    }

    /// The id's 64 bits.
    #[must_use]
    pub const fn to_bits(self) -> u64 {
        self.0
    }
}

impl From<[u8; 8]> for PlayerId {
    fn from(bytes: [u8; 8]) -> Self {
        Self(u64::from_be_bytes(bytes))
    }
}

impl From<PlayerId> for [u8; 8] {
    fn from(player: PlayerId) -> Self {
        player.0.to_be_bytes()
    }
}

impl fmt::Display for PlayerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&base32::encode(self.0, PLAYER_DIGITS))
    }
}

impl FromStr for PlayerId {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        base32::decode(text, PLAYER_DIGITS as usize).map(Self).ok_or(ParseIdError)
    }
}

/// A writer of counts: a player in one incarnation. Each page load is a new incarnation, because a reloaded page may
/// have lost its last count. If it counted from zero again in the same entry, the old, higher count would hide the new
/// increments.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Replica {
    /// The player that the count belongs to.
    pub player: PlayerId,
    /// The incarnation: 0 for the player's first page, and one more each time that it is loaded again.
    pub incarnation: u16,
}

/// An address at the signalling server. Its text form is the peer id there, in the form that PeerJS
/// clients accept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Address {
    /// An address of a room's host, whichever player that is. Index 0 is the usual one. A higher index is used while
    /// the server still reserves the lower ones for hosts that vanished.
    Host {
        /// The room that is hosted there.
        room: RoomId,
        /// The index of the host address within the room.
        index: u8,
    },
    /// A player's own address, whether it hosts or not.
    Player {
        /// The room that the player is in.
        room: RoomId,
        /// The player.
        player: PlayerId,
    },
}

impl Address {
    /// The room that the address belongs to.
    #[must_use]
    pub const fn room(self) -> RoomId {
        match self {
            Self::Host { room, .. } | Self::Player { room, .. } => room,
        }
    }

    /// The player, if this is a player's own address.
    #[must_use]
    pub const fn player(self) -> Option<PlayerId> {
        match self {
            Self::Host { .. } => None,
            Self::Player { player, .. } => Some(player),
        }
    }

    /// The peer id under which the signalling server knows the address.
    #[must_use]
    pub fn to_peer_id(self) -> String {
        self.to_string()
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Host { room, index } => write!(f, "{room}-{index}"),
            Self::Player { room, player } => write!(f, "{room}-{player}"),
        }
    }
}

impl FromStr for Address {
    type Err = ParseIdError;

    /// Parses a peer id, accepting only the canonical spelling. The signalling server compares ids as strings, so any
    /// other spelling of an address names a different client.
    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        let (room, whose) = text.split_once('-').ok_or(ParseIdError)?;
        let room = room.parse()?;
        let address = match whose.parse() {
            Ok(player) => Self::Player { room, player },
            Err(_) => Self::Host { room, index: whose.parse().map_err(|_| ParseIdError)? },
        };
        if address.to_string() == text { Ok(address) } else { Err(ParseIdError) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_round_trip_through_text() {
        let room = RoomId::from_random(0xfedc_ba98_7654_3210);
        let player = PlayerId::from_random(u64::MAX);
        assert_eq!(room.to_string().parse(), Ok(room));
        assert_eq!(player.to_string().parse(), Ok(player));
        for address in [Address::Host { room, index: 2 }, Address::Player { room, player }] {
            assert_eq!(address.to_peer_id().parse(), Ok(address));
            let capitals = address.to_peer_id().to_uppercase();
            assert_eq!(capitals.parse::<Address>(), Err(ParseIdError), "another client's id");
        }
    }

    #[test]
    fn a_peer_id_has_the_form_that_peerjs_clients_require() {
        let room = RoomId::from_random(1);
        let id = Address::Host { room, index: 0 }.to_peer_id();
        assert_eq!(id, "000000000001-0");
        let words = id.split('-').all(|word| word.bytes().all(|b| b.is_ascii_alphanumeric()));
        assert!(words);
        assert!(id.split('-').all(|word| !word.is_empty()));
    }

    #[test]
    fn invalid_ids_are_refused() {
        for text in ["", "abc", "abcdefghjkmnpq", "abcdefghjkm!", "000000000001-", "x-0", "-0"] {
            assert!(text.parse::<RoomId>().is_err(), "{text:?}");
            assert!(text.parse::<Address>().is_err(), "{text:?}");
        }
    }
}
