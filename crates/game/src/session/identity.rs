//! The game, the replica and the keys of a session, none of which ever change.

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
