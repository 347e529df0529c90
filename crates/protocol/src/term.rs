//! The terms of a room's hosts.

use seesaw_proof::hash::Purpose;
use seesaw_proof::key::{SignedBy, Statement};
use serde::{Deserialize, Serialize};

use crate::id::Replica;

/// A host's term, as in leader election. The number rises with every change of host. No two
/// replicas can hold the same term, so after a partition exactly one of two hosts has the higher
/// term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Term {
    /// One more than the number of the former host's term.
    pub number: u32,
    /// The replica that claimed the term and hosts in it.
    pub host: Replica,
}

impl Term {
    /// The statement with which the host claims this term. The host's id is derived from the room's id, so the
    /// statement is valid in no other room.
    #[must_use]
    pub fn statement(&self) -> Statement {
        Statement::new(Purpose::Claim, &[&crate::encoding::plain_bytes(self)])
    }
}

/// A term, signed by its host. So anybody can pass a term on, and nobody can invent one for another player.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Claim {
    /// The term.
    pub term: Term,
    /// The host's signature of [`Term::statement`]. `None` while signing is pending; until then the host sends no
    /// message that names the term.
    pub signed_by: Option<SignedBy>,
}
