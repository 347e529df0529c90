//! Shortcuts for the tests of the other owners and of applications.

use seesaw_proof::key::Statement;

use super::Peers;
use crate::input::LinkId;

impl Peers {
    /// The statement that the peer of a link has to sign.
    pub(crate) fn awaited_proof(&self, id: LinkId) -> Option<Statement> {
        let handshake = self.contacts.get(&id)?.handshake()?;
        let (_hello, statement) = handshake.awaited_proof()?;
        Some(statement)
    }
}
