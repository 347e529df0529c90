//! The debug log's account of the signalling sockets. Each socket ends with exactly one line that gives the reason.
//!
//! A line never has a token, a join code or an IP address. The only text of a client's that it shows is an [`Id`].

use std::{fmt, io};

use broker::{CloseReason, ConnectRefusal, PeerId, SocketId};
use seesaw_protocol::signalling::CODE_PREFIX;
use tracing::debug;

use crate::http::refusal::RATE_LIMITED;
use crate::http::websocket::CloseFrame;

/// The close code of a browser that leaves a page (RFC 6455 section 7.4.1).
const GOING_AWAY: u16 = 1001;

/// Why a socket is closed.
#[derive(Debug)]
pub(crate) enum Cause {
    /// The broker has unregistered the client.
    Broker(CloseReason),
    ServerStops,
    /// The client has broken the protocol. The frame is the server's answer.
    Violation(CloseFrame),
    /// The client has sent a closing frame, perhaps with a code.
    ClientCloses(Option<u16>),
    /// The stream has ended without a closing frame.
    Dropped,
    ReadFailed(io::ErrorKind),
    WriteFailed(io::ErrorKind),
}

/// A client's id as the log shows it.
pub(super) struct Id<'a>(pub(super) &'a PeerId);

/// Logs the end of a socket that was not [`refused`].
pub(super) fn closed(socket: SocketId, cause: &Cause) {
    debug!(%socket, reason = cause.to_string(), "closed a socket");
}

/// Logs a refusal. The client is told in `PeerServer`'s words, but the operator needs to know which option applies.
pub(super) fn refused(socket: SocketId, refusal: ConnectRefusal) {
    let reason = match refusal {
        ConnectRefusal::Incomplete => "its URL lacks the key, the id or the token",
        ConnectRefusal::InvalidKey => "its key is not the server's (--key)",
        ConnectRefusal::TooLong => "its id or token is too long, or its id is not printable ASCII",
        ConnectRefusal::Full => "the server has too many clients (--concurrent-limit)",
        ConnectRefusal::SourceFull => "its address has too many clients (--address-clients)",
        ConnectRefusal::RateLimited => RATE_LIMITED,
        ConnectRefusal::IdTaken => "its id is taken by another client",
        ConnectRefusal::TooManyCodes => "its address has tried too many join codes",
        other => &other.to_string(),
    };
    debug!(%socket, reason, "refused a client");
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Broker(CloseReason::TimedOut) => f.write_str(
                "timed out: the client was silent for its lease, or for --alive-timeout",
            ),
            Self::Broker(reason) => write!(f, "{reason}"),
            Self::ServerStops => f.write_str("the server is stopping"),
            Self::Violation(CloseFrame { code, reason }) => {
                write!(f, "the client sent invalid data: {reason} (code {code})")
            }
            Self::ClientCloses(None) => f.write_str("the client closed it"),
            Self::ClientCloses(Some(GOING_AWAY)) => {
                write!(f, "the client closed it and is going away (code {GOING_AWAY})")
            }
            Self::ClientCloses(Some(code)) => write!(f, "the client closed it (code {code})"),
            // TLS reports the abrupt end of a stream as an error.
            Self::Dropped | Self::ReadFailed(io::ErrorKind::UnexpectedEof) => {
                f.write_str("the connection ended without a closing frame")
            }
            Self::WriteFailed(io::ErrorKind::TimedOut) => {
                f.write_str("the client stopped reading what the server sends")
            }
            Self::ReadFailed(error) | Self::WriteFailed(error) => {
                write!(f, "the connection failed: {error}")
            }
        }
    }
}

impl fmt::Display for Id<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = self.0.as_str();
        if id.starts_with(CODE_PREFIX) {
            // The rest is a join code, which gives access to a game.
            return write!(f, "{CODE_PREFIX}…");
        }
        if id.contains([' ', '"', '=']) {
            // Without quotes, a part of the id could pass for another field of the line.
            return write!(f, "{id:?}");
        }
        f.write_str(id)
    }
}
