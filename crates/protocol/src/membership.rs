//! The entries that add a player to a room or remove one. Each entry is signed by the player who asked for it, so
//! anybody can check it, no matter who forwards it. A player's id depends on the room's id, so a signature from one
//! room is not valid in another.

use seesaw_proof::hash::Purpose;
use seesaw_proof::key::{SignedBy, Statement};
use serde::{Deserialize, Serialize};

use crate::id::PlayerId;
use crate::term::Term;

/// A member of the room and its place in the order of arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// The player.
    pub player: PlayerId,
    /// The position in the order in which the hosts entered members; 0 is the first. It decides
    /// the order of succession.
    pub seat: u32,
    /// The player's signature of its request to join ([`Member::statement`]). `None` while signing is pending; the
    /// player sends no hello until then.
    pub request: Option<SignedBy>,
}

impl Member {
    /// The statement that a player asks to join.
    #[must_use]
    pub fn statement(player: PlayerId) -> Statement {
        Statement::new(Purpose::Request, &[&<[u8; 8]>::from(player)])
    }
}

/// The removal of a member by a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Removal {
    /// The player who is removed.
    pub player: PlayerId,
    /// The term whose host has removed the player.
    pub term: Term,
    /// That host's signature of [`Removal::statement`].
    pub signed_by: SignedBy,
}

impl Removal {
    /// The statement that the host of a term removes a player.
    #[must_use]
    pub fn statement(player: PlayerId, term: Term) -> Statement {
        Statement::new(Purpose::Removal, &[&<[u8; 8]>::from(player), term.statement().as_bytes()])
    }
}
