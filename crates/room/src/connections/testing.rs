//! Shortcuts for the tests of the other owners and of applications.

use alloc::string::ToString;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::Address;
use seesaw_protocol::time::Instant;

use super::{Connections, Link};
use crate::input::{LinkId, SocketId};

impl Connections {
    /// A link whose channels are not open yet. Its connection is named by its id.
    pub(crate) fn attempt(&mut self, side: Side, address: Address, now: Instant) -> LinkId {
        self.last_id += 1;
        let id = LinkId(self.last_id);
        self.links.insert(id, Link::new(side, address, SocketId(1), id.0.to_string(), now));
        id
    }

    pub(crate) fn own_socket(&self) -> Option<SocketId> {
        self.signalling.own_socket()
    }
}
