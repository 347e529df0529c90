//! A message of a peer whose signatures are being verified, and what arrived after it.
//! [`verification`](super::verification) has them verified.

use alloc::boxed::Box;
use alloc::vec::Vec;

use seesaw_protocol::peer::Message;

use crate::limits;

/// The messages of a link's control channel that wait for a verification.
#[derive(Clone, Debug)]
pub(crate) struct Unverified {
    message: Box<Message>,
    /// The messages after it, in their order.
    queued: Vec<Vec<u8>>,
    /// How many bytes they take.
    queued_bytes: usize,
    is_link_down: bool,
}

impl Unverified {
    pub(crate) fn new(message: Message) -> Self {
        Self {
            message: Box::new(message),
            queued: Vec::new(),
            queued_bytes: 0,
            is_link_down: false,
        }
    }

    /// Buffers a message that arrived meanwhile. Returns `false` and drops the message if the buffer would exceed
    /// [`limits::UNVERIFIED_BYTES`].
    pub(crate) fn buffer(&mut self, bytes: &[u8]) -> bool {
        // The overhead counts too, so that empty messages can't grow the buffer without bound.
        self.queued_bytes += bytes.len() + size_of::<Vec<u8>>();
        let has_space = self.queued_bytes <= limits::UNVERIFIED_BYTES;
        if has_space {
            self.queued.push(bytes.to_vec());
        }
        has_space
    }

    /// Records that the link is closed or lost. The buffered messages are still handled.
    pub(crate) fn record_link_down(&mut self) {
        self.is_link_down = true;
    }

    pub(crate) fn is_link_down(&self) -> bool {
        self.is_link_down
    }

    /// The message that was verified, and those after it.
    pub(crate) fn into_messages(self) -> (Message, Vec<Vec<u8>>) {
        (*self.message, self.queued)
    }
}
