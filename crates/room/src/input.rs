//! The inputs of a session: a shell turns each callback of the outside world into one [`Input`] and
//! hands it to [`Session::handle_input`](crate::Session::handle_input).

use alloc::vec::Vec;

use seesaw_proof::key::{Signature, Statement};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling::{Candidate, Description, Envelope, Payload};

/// A socket to the signalling server. An id is never used again, so a late callback of an old socket
/// cannot be mistaken for one of its successor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SocketId(pub u32);

/// A connection to a peer, or an attempt at one. An id is never used again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LinkId(pub u32);

/// Something that happened outside of the session.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// Time has passed, as [`Session::next_wake`](crate::Session::next_wake) asked for.
    Tick,
    /// The signalling server sent a message.
    Signalled {
        /// The socket that it arrived on.
        socket: SocketId,
        /// The message.
        envelope: Envelope<Payload>,
    },
    /// A socket was closed or could not be opened.
    SocketClosed {
        /// The socket.
        socket: SocketId,
    },
    /// The socket that is being opened leads to another site than the page's, so the server may be somebody else's.
    ForeignServer,
    /// The browser has reported a new network, in which a socket may be dead and still seem open.
    NetworkChanged {
        /// The socket.
        socket: SocketId,
    },
    /// The description that [`Command::MakeOffer`] or [`Command::MakeAnswer`] asked for was made and
    /// is set as the local description of the link. The session sends it to the peer, followed by
    /// the candidates that were gathered before.
    ///
    /// [`Command::MakeOffer`]: crate::Command::MakeOffer
    /// [`Command::MakeAnswer`]: crate::Command::MakeAnswer
    Described {
        /// The link.
        link: LinkId,
        /// The offer or answer.
        description: Description,
    },
    /// A local ICE candidate was gathered. The shell reports each one as soon as it has it, even
    /// before [`Input::Described`] of the same link: the session holds candidates back until it has
    /// sent the description.
    Gathered {
        /// The link.
        link: LinkId,
        /// The candidate.
        candidate: Candidate,
    },
    /// Both channels of a link are open. The peer's channels may have opened earlier, so its hello
    /// may be reported before this input. The session keeps it until then.
    LinkUp {
        /// The link.
        link: LinkId,
    },
    /// A link was closed by the other side or has failed, and will not recover.
    LinkDown {
        /// The link.
        link: LinkId,
    },
    /// The peer of a link is now heard through the server's relay, or directly again. A relay holds messages back when
    /// packets are lost, so the session waits longer for such a peer. Only a [transport](crate::transport) reports this.
    PathChanged {
        /// The link.
        link: LinkId,
        /// Whether the path leads through the relay.
        is_relayed: bool,
    },
    /// A peer sent a message.
    Received {
        /// The link that it arrived on.
        link: LinkId,
        /// The channel of the link.
        channel: Channel,
        /// The bytes of the message, not validated yet.
        bytes: Vec<u8>,
    },
    /// The shell has signed a statement, as [`Command::Sign`] asked for.
    ///
    /// [`Command::Sign`]: crate::Command::Sign
    Signed {
        /// The statement.
        statement: Statement,
        /// This player's signature.
        signature: Signature,
    },
    /// The shell has verified the signatures of a message, as [`Command::Verify`] asked for.
    ///
    /// [`Command::Verify`]: crate::Command::Verify
    Verified {
        /// The link that the message arrived on.
        link: LinkId,
        /// Whether all of them are valid.
        are_valid: bool,
    },
    /// Too many bytes wait on the live channel of a link. Live messages should wait.
    Congested {
        /// The link.
        link: LinkId,
    },
    /// The bytes that waited on the live channel of a link have been sent.
    Drained {
        /// The link.
        link: LinkId,
    },
    /// The page is closed, reloaded, or hidden and perhaps shown again later. The session says
    /// goodbye to its peers, so that they need not wait for a timeout.
    Unloading,
    /// The page is shown again, the machine woke up, or the network has changed. The session checks
    /// its sockets and links.
    Resumed,
}

impl Input {
    /// Whether this is a timer or a message, which a [stalled](crate::StallDetector) page does not get.
    #[must_use]
    pub const fn shows_listening(&self) -> bool {
        matches!(
            self,
            Self::Tick | Self::PathChanged { .. } | Self::Received { .. } | Self::Signalled { .. }
        )
    }
}
