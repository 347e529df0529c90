//! The room, the replica and the keys of a session, none of which ever change.

use seesaw_proof::key::{PublicKey, Secret};
use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::id::{Replica, RoomId};

/// The room, and this page's player in it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Identity {
    /// The room.
    pub room: RoomId,
    /// The application that runs in the room.
    pub application: ApplicationId,
    /// This page: its player, and how often that player has loaded a page before.
    pub me: Replica,
    /// The player's public key.
    pub key: PublicKey,
    /// Random bytes of this page that nobody else knows.
    pub secret: Secret,
    /// What both ends of every link must know, besides the invite code.
    pub(crate) link_secret: Option<Secret>,
}
