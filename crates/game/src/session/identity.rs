//! What never changes in a session.

use proof::key::{PublicKey, Secret};
use protocol::id::{GameId, Replica};

/// The game, and this page's player in it.
#[derive(Clone, Debug)]
pub(super) struct Identity {
    pub(super) game: GameId,
    pub(super) me: Replica,
    pub(super) key: PublicKey,
    pub(super) secret: Secret,
}
