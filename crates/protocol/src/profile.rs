//! How a player appears to the others.

use seesaw_proof::hash::Purpose;
use seesaw_proof::key::{SignedBy, Statement};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::encoding::plain_bytes;
use crate::id::PlayerId;
use crate::limits::PROFILE_DATA_BYTES;
use crate::name::Name;

/// A profile with the logical time stamp of its last change, as a last-writer-wins register.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StampedProfile {
    /// Rises by one with each change that the player makes.
    pub stamp: u32,
    /// The profile.
    pub profile: Profile,
    /// The player's signature of [`statement`](Self::statement). `None` while signing is pending; the player does not
    /// send the profile until then.
    pub signed_by: Option<SignedBy>,
}

impl StampedProfile {
    /// The statement that `player` signs to confirm this profile. A player's id is derived from the room's id, so the
    /// statement is valid in no other room.
    #[must_use]
    pub fn statement(&self, player: PlayerId) -> Statement {
        let player: [u8; 8] = player.into();
        let Profile { name, colour, participation, data } = &self.profile;
        let mut bytes = plain_bytes(&(self.stamp, name, colour, participation));
        // The data has no length here, because saved sessions hold signatures of exactly these bytes.
        bytes.extend_from_slice(data.as_bytes());
        Statement::new(Purpose::Profile, &[&player, &bytes])
    }
}

/// How a player appears to the others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Profile {
    /// The player's name.
    pub name: Name,
    /// The player's colour and symbol.
    pub colour: Colour,
    /// Whether the player plays.
    pub participation: Participation,
    /// What else the application knows about the player.
    pub data: ProfileData,
}

impl Profile {
    /// The profile of a player who takes part.
    #[must_use]
    pub const fn new(name: Name, colour: Colour) -> Self {
        let participation = Participation::Player;
        Self { name, colour, participation, data: ProfileData::EMPTY }
    }

    /// Whether the player plays.
    #[must_use]
    pub fn plays(&self) -> bool {
        self.participation == Participation::Player
    }

    /// Whether the player is a spectator without a person.
    #[must_use]
    pub fn is_display(&self) -> bool {
        self.participation == Participation::Display
    }
}

/// An application's bytes in a [`Profile`]: at most [`PROFILE_DATA_BYTES`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProfileData {
    bytes: [u8; PROFILE_DATA_BYTES],
    len: u8,
}

impl ProfileData {
    /// No bytes.
    pub const EMPTY: Self = Self { bytes: [0; PROFILE_DATA_BYTES], len: 0 };

    /// Copies `data`. Returns `None` if it is too long.
    #[must_use]
    pub fn new(data: &[u8]) -> Option<Self> {
        let mut bytes = [0; PROFILE_DATA_BYTES];
        bytes.get_mut(..data.len())?.copy_from_slice(data);
        Some(Self { bytes, len: data.len().try_into().ok()? })
    }

    /// The bytes.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        &self.bytes[..self.len.into()]
    }
}

impl Serialize for ProfileData {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(self.as_bytes())
    }
}

impl<'de> Deserialize<'de> for ProfileData {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = <&[u8]>::deserialize(deserializer)?;
        Self::new(bytes).ok_or_else(|| de::Error::custom("the data of a profile is too long"))
    }
}

/// The part that a player chose to take in the room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Participation {
    /// The player takes part.
    Player,
    /// The player only watches.
    Spectator,
    /// A spectator without a person, such as a television. A display is not listed among the players, nobody waits for
    /// it, and it hosts only if nobody else is there.
    Display,
}

/// The number of colours, each with a symbol of its own, from which players choose.
pub const COLOURS: u8 = 12;

/// A player's colour and symbol: an index below [`COLOURS`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "u8", into = "u8")]
pub struct Colour(u8);

/// Any number names a colour: the palette repeats.
impl From<u8> for Colour {
    fn from(index: u8) -> Self {
        Self(index % COLOURS)
    }
}

impl From<Colour> for u8 {
    fn from(colour: Colour) -> Self {
        colour.0
    }
}
