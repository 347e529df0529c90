//! Shortcuts for the tests of the other owners and of applications.

use proof::key::Statement;

use super::Peers;
use crate::input::LinkId;

impl Peers {
    /// The statement that the peer of a link has to sign.
    pub(crate) fn awaited_proof(&self, id: LinkId) -> Option<Statement> {
        Some(self.contacts.get(&id)?.greeting()?.awaited_proof()?.1)
    }
}
