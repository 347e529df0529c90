//! The contract between a transport and its shell.

use alloc::vec::Vec;

use crate::input::{Input, SocketId};
use crate::output::Command;
use seesaw_protocol::peer::Channel;

/// Something that happened outside of the transport.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it is moved once, to the transport")]
pub enum Incoming {
    /// Any input that a shell reports to a session. Its link ids name the shell's peer connections.
    Input(Input),
    /// A binary message arrived on a signalling socket.
    Frame {
        /// The socket.
        socket: SocketId,
        /// The message, not validated yet.
        bytes: Vec<u8>,
    },
}

impl Incoming {
    /// Whether this is a timer or a message, which a [stalled](crate::StallDetector) page does not get.
    pub(super) const fn shows_listening(&self) -> bool {
        match self {
            Self::Input(input) => input.shows_listening(),
            Self::Frame { .. } => true,
        }
    }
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
    /// Carry this out. Its link ids name peer connections, whose messages may be as long as
    /// [`PACKET_BYTES`](seesaw_protocol::transport::PACKET_BYTES).
    Command(Command),
    /// Send a binary message on a signalling socket.
    Frame {
        /// The socket, which is open.
        socket: SocketId,
        /// The shell must drop a frame of the live channel while the socket's send buffer holds more than
        /// [`SOCKET_BACKLOG_BYTES`](super::limits::SOCKET_BACKLOG_BYTES).
        channel: Channel,
        /// The message.
        bytes: Vec<u8>,
    },
}

/// Whether WebRTC works in a shell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WebRtc {
    /// WebRTC works, as far as is known.
    Available,
    /// WebRTC was asked for a description and has produced none since. Links do not wait for it.
    Silent,
    /// The shell has no WebRTC.
    Missing,
}
