//! The contract between a transport and its shell.

use alloc::vec::Vec;

use game::{Command, Input, SocketId};
use protocol::peer::Channel;

/// Something that happened outside of the transport.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it is moved once, to the transport")]
pub enum Incoming {
    /// Anything that a shell reports to a session. Its links are the shell's peer connections.
    Input(Input),
    /// A binary message arrived on a signalling socket.
    Frame {
        /// The socket.
        socket: SocketId,
        /// The message, not validated yet.
        bytes: Vec<u8>,
    },
}

impl From<Input> for Incoming {
    fn from(input: Input) -> Self {
        Self::Input(input)
    }
}

/// Something to do, in the order in which the transport gives its outputs.
#[derive(Clone, Debug, PartialEq)]
pub enum Output {
    /// Hand this to the session.
    Input(Input),
    /// Carry this out. Its links are peer connections, whose messages may be as long as
    /// [`PACKET_BYTES`](protocol::transport::PACKET_BYTES).
    Command(Command),
    /// Send a binary message on a signalling socket.
    Frame {
        /// The socket, which is open.
        socket: SocketId,
        /// A frame of the live channel is to be dropped while more than
        /// [`SOCKET_BACKLOG_BYTES`](crate::limits::SOCKET_BACKLOG_BYTES) wait on the socket.
        channel: Channel,
        /// The message.
        bytes: Vec<u8>,
    },
}

/// Whether a shell makes peer connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WebRtc {
    /// It does, as far as is known.
    Available,
    /// It was asked for a description, and has made none since. Links do not wait for it.
    Silent,
    /// It does not.
    Missing,
}
