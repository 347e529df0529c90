//! The configuration with which [`Session::new`](crate::Session::new) makes a session.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::key::{PublicKey, Secret};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::name::{Name, NameError};
use seesaw_protocol::profile::{Colour, Profile};

/// The configuration of a session.
#[derive(Clone, Debug)]
pub struct Config {
    /// The room's invitation, with which the page was opened. Whoever makes the room chooses it at random.
    pub invitation: Invitation,
    /// This player's public key, of which its id is made. The shell has the private key, and signs
    /// with it when the session asks ([`Command::Sign`](crate::Command::Sign)).
    pub key: PublicKey,
    /// How many times this player has started before in this tab. Every start has a number of its
    /// own, so that no two of them ever write the same entry of a counter.
    pub incarnation: u16,
    /// The secret that proves to the signalling server, after a reload, that the player's address
    /// belongs to the same tab. It has at least 128 random bits.
    pub token: String,
    /// The player's name, colour, and whether it takes part.
    pub profile: Profile,
    /// Whether the player makes the room or joins it.
    pub opening: Opening,
    /// The bytes of the last [`Command::Save`](crate::Command::Save), after a reload. Bytes that
    /// cannot be read, or that belong to another room or player, are ignored.
    pub saved: Option<Vec<u8>>,
    /// How long ago those bytes were saved, by the machine's wall clock: the room's clock went on
    /// meanwhile. Zero where it is not known; the host's clock soon corrects it.
    pub saved_age: Duration,
    /// The seed of the jitter of retries.
    pub seed: u64,
    /// Fresh random bytes for each start, of which nonces and the keys of links are derived.
    pub secret: Secret,
}

impl Config {
    /// This player.
    #[must_use]
    pub fn player(&self) -> PlayerId {
        PlayerId::of(self.invitation.room, self.key)
    }
}

/// How a player comes to a room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Opening {
    /// The player makes the room and hosts it.
    Create,
    /// The player has opened an invitation to the room.
    Join,
}

/// The profile of a player who takes part.
///
/// # Errors
///
/// [`NameError`] if nothing visible is in the name.
pub fn profile(name: &str, colour: u8) -> Result<Profile, NameError> {
    Ok(Profile::new(Name::clean(name)?, Colour::from(colour)))
}
