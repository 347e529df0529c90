//! The identity of a bot: its name, its keys and its other secrets, which are new for each process.

use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::profile::Profile;
use seesaw_room::{Config, Opening};

use crate::keys::KeyPair;

/// A player of this process.
pub(crate) struct Identity {
    pub(crate) keys: KeyPair,
    pub(crate) profile: Profile,
    token: String,
    secret: Secret,
    seed: u64,
}

impl Identity {
    /// The bot with this number, from 0.
    ///
    /// # Errors
    ///
    /// The system gives no random numbers.
    pub(crate) fn new(number: usize) -> Result<Self, getrandom::Error> {
        let mut private = [0; 32];
        let mut secret = [0; 32];
        let mut token = [0; 16];
        for bytes in [&mut private[..], &mut secret, &mut token] {
            getrandom::fill(bytes)?;
        }
        let number = number + 1;
        let colour = u8::try_from(number % 256).expect("the remainder is a byte");
        Ok(Self {
            keys: KeyPair::new(private),
            profile: seesaw_room::profile(&format!("Bot {number}"), colour)
                .expect("the name is visible"),
            token: format!("{:032x}", u128::from_be_bytes(token)),
            secret: Secret(secret),
            seed: getrandom::u64()?,
        })
    }

    /// The player's id in a game.
    pub(crate) fn player(&self, game: RoomId) -> PlayerId {
        PlayerId::of(game, self.keys.public())
    }

    /// The configuration of the player's session.
    pub(crate) fn config(&self, invitation: Invitation, opening: Opening) -> Config {
        Config {
            invitation,
            key: self.keys.public(),
            incarnation: 0,
            token: self.token.clone(),
            profile: self.profile.clone(),
            opening,
            saved: None,
            saved_age: Duration::ZERO,
            seed: self.seed,
            secret: self.secret.clone(),
        }
    }
}
