//! What the browser remembers about a kept room besides its state: its key, and who this person is in it.

use protocol::name::Name;
use serde::{Deserialize, Serialize};

/// The first byte of a record. The fields follow in postcard's format.
const FORMAT: u8 = 1;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::hooks) struct Record {
    pub(super) application: String,
    /// The room's key as text.
    pub(super) key: String,
    /// When a page last entered the room, in milliseconds since 1970.
    pub(super) opened_ms: u64,
    pub(in crate::hooks) is_creator: bool,
    pub(in crate::hooks) name: Name,
    pub(in crate::hooks) incarnation: u16,
    /// The secret that proves to the signalling server that the member's address is still this browser's.
    pub(in crate::hooks) token: String,
    /// The member's private key. Whoever could read it here could read the room's key too.
    pub(in crate::hooks) private_key: [u8; 32],
}

impl Record {
    pub(super) fn encode(&self) -> Vec<u8> {
        protocol::peer::plain_bytes(&(FORMAT, self))
    }

    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(bytes.strip_prefix(&[FORMAT])?).ok()
    }
}
