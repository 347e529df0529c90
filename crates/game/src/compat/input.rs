//! One type for the [room's inputs](seesaw_room::Input) and the player's [actions](crate::Action).

use alloc::vec::Vec;

use seesaw_proof::key::{Signature, Statement};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling::{Candidate, Description, Envelope, Payload};
use seesaw_protocol::time::Instant;
use seesaw_room::{LinkId, SocketId};

use crate::action::{Control, Direction};

/// Something that happened outside of the session.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// Time has passed, as [`Session::next_wake`](crate::Session::next_wake) asked for.
    Tick,
    /// The player pressed a key. In the lobby that is a warm-up, which all see and which scores
    /// nothing.
    Press {
        /// The key.
        direction: Direction,
        /// The time stamp of the key event. It decides whether the press was in time.
        at: Instant,
    },
    /// The player used a control of the interface.
    Control(Control),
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
    /// Too many bytes wait on the live channel of a link. Deltas have to wait.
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
    /// The page is shown again, the machine woke up, or the network came back. The session checks
    /// its sockets and links.
    Resumed,
}

impl Input {
    /// The peer of a link is now heard through the server's relay, or directly again. A relay holds messages back when
    /// packets are lost, so the session waits longer for such a peer. A shell without a relay never needs this input.
    ///
    /// It has the form of a live message, because a further variant would break the shells that match on this type.
    #[must_use]
    pub fn path_changed(link: LinkId, is_relayed: bool) -> Self {
        seesaw_room::Input::path_changed(link, is_relayed).into()
    }

    /// Whether this is a timer or a message, which a [stalled](seesaw_room::StallDetector) page does not get.
    #[must_use]
    pub const fn shows_listening(&self) -> bool {
        matches!(self, Self::Tick | Self::Received { .. } | Self::Signalled { .. })
    }
}

impl From<seesaw_room::Input> for Input {
    #[inline]
    fn from(input: seesaw_room::Input) -> Self {
        use seesaw_room::Input as Room;
        match input {
            Room::Tick => Self::Tick,
            Room::Signalled { socket, envelope } => Self::Signalled { socket, envelope },
            Room::SocketClosed { socket } => Self::SocketClosed { socket },
            Room::Described { link, description } => Self::Described { link, description },
            Room::Gathered { link, candidate } => Self::Gathered { link, candidate },
            Room::LinkUp { link } => Self::LinkUp { link },
            Room::LinkDown { link } => Self::LinkDown { link },
            Room::Received { link, channel, bytes } => Self::Received { link, channel, bytes },
            Room::Signed { statement, signature } => Self::Signed { statement, signature },
            Room::Verified { link, are_valid } => Self::Verified { link, are_valid },
            Room::Congested { link } => Self::Congested { link },
            Room::Drained { link } => Self::Drained { link },
            Room::Unloading => Self::Unloading,
            Room::Resumed => Self::Resumed,
        }
    }
}

/// Every input is one of the room, except for what the player does.
impl TryFrom<Input> for seesaw_room::Input {
    /// The input itself, which is a press or a control.
    type Error = Input;

    #[inline]
    fn try_from(input: Input) -> Result<Self, Input> {
        Ok(match input {
            Input::Press { .. } | Input::Control(_) => return Err(input),
            Input::Tick => Self::Tick,
            Input::Signalled { socket, envelope } => Self::Signalled { socket, envelope },
            Input::SocketClosed { socket } => Self::SocketClosed { socket },
            Input::Described { link, description } => Self::Described { link, description },
            Input::Gathered { link, candidate } => Self::Gathered { link, candidate },
            Input::LinkUp { link } => Self::LinkUp { link },
            Input::LinkDown { link } => Self::LinkDown { link },
            Input::Received { link, channel, bytes } => Self::Received { link, channel, bytes },
            Input::Signed { statement, signature } => Self::Signed { statement, signature },
            Input::Verified { link, are_valid } => Self::Verified { link, are_valid },
            Input::Congested { link } => Self::Congested { link },
            Input::Drained { link } => Self::Drained { link },
            Input::Unloading => Self::Unloading,
            Input::Resumed => Self::Resumed,
        })
    }
}
