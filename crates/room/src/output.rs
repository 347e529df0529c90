//! The outputs of a session: commands that its shell must carry out, and events that it may show.

use alloc::string::String;
use alloc::vec::Vec;

use seesaw_proof::key::{Check, Statement};
use seesaw_protocol::id::{Address, PlayerId};
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::{Bytes, Channel, Refusal};
pub use seesaw_protocol::refusal::RefusalReason;
use seesaw_protocol::signalling::{Candidate, Description, Envelope, Payload};

use crate::input::{LinkId, SocketId};

/// A command or an event.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it is moved once, to the shell that asked for it")]
pub enum Output {
    /// To be carried out, in the order in which the session gives its outputs.
    Command(Command),
    /// To be shown, if the shell has somewhere to show it.
    Event(Event),
}

/// A task for the shell.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// Open a socket to the signalling server.
    OpenSocket {
        /// The id of the new socket.
        socket: SocketId,
        /// The address to register at the server.
        address: Address,
        /// The secret that proves, after a reload, that the address belongs to the same tab.
        token: String,
    },
    /// Close a socket. The session expects no further input from it.
    CloseSocket {
        /// The socket.
        socket: SocketId,
    },
    /// Send a message to the signalling server. If the socket is not open yet, the shell keeps the
    /// message until it is.
    Signal {
        /// The socket to send it on.
        socket: SocketId,
        /// The message.
        envelope: Envelope<Payload>,
    },
    /// Make a peer connection with both channels, and an offer for it. If the link exists already,
    /// make an offer that restarts ICE on it (RFC 8829 section 5.2.3.1). The shell answers with
    /// [`Input::Described`](crate::Input::Described).
    MakeOffer {
        /// The id of the link.
        link: LinkId,
    },
    /// Make a peer connection with both channels from the peer's offer, and an answer to it. If the
    /// link exists already, the offer restarts ICE on it. The shell answers with
    /// [`Input::Described`](crate::Input::Described).
    MakeAnswer {
        /// The id of the link.
        link: LinkId,
        /// The peer's offer.
        offer: Description,
    },
    /// Set the peer's answer as the remote description of a link that this side has offered. The
    /// session gives this command at most once for an offer, and before any
    /// [`Command::TakeCandidate`] that follows it.
    TakeAnswer {
        /// The link.
        link: LinkId,
        /// The peer's answer.
        answer: Description,
    },
    /// Add an ICE candidate of the peer to a link. The session gives this command only after
    /// [`Command::TakeAnswer`] or [`Command::MakeAnswer`] for the same link, and holds candidates
    /// back until then. The shell has to keep that order: the remote description comes first, even
    /// if it is set asynchronously. An `RTCPeerConnection` keeps the order of the calls itself.
    TakeCandidate {
        /// The link.
        link: LinkId,
        /// The peer's candidate.
        candidate: Candidate,
    },
    /// Send a message to a peer.
    Send {
        /// The link to send it on.
        link: LinkId,
        /// The channel of the link.
        channel: Channel,
        /// The bytes of the message.
        bytes: Bytes,
    },
    /// Close a link once everything sent on it has left. The session expects no further input from
    /// it.
    Close {
        /// The link.
        link: LinkId,
    },
    /// Sign a statement with this player's private key. The shell answers with
    /// [`Input::Signed`](crate::Input::Signed), now or later.
    Sign {
        /// The statement.
        statement: Statement,
    },
    /// Verify the signatures in a peer's message. The shell answers with [`Input::Verified`](crate::Input::Verified),
    /// now or later. Meanwhile the session buffers the link's control messages in order. Each link has at most one such
    /// request pending.
    Verify {
        /// The link that the message arrived on.
        link: LinkId,
        /// The signatures. The message is good if all of them are.
        checks: Vec<Check>,
    },
    /// Keep these bytes for this tab, in place of those before. They restore the session after a
    /// reload ([`Config::saved`](crate::Config::saved)).
    Save(Vec<u8>),
}

/// Something that the shell may show once, as it happens. What lasts can be read from the
/// [`Room`](crate::Room).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// A player is connected with the host now.
    Joined {
        /// The player's name.
        name: Name,
    },
    /// A player is no longer connected with the host: it left, or its connection was lost.
    Left {
        /// The player's name.
        name: Name,
    },
    /// A host has removed a player.
    Removed {
        /// The player's name.
        name: Name,
        /// The name of the host who has signed the removal, if it is known. It may be the host of a partitioned
        /// group.
        by: Option<Name>,
    },
    /// Another player hosts from now on.
    HostChanged {
        /// The new host.
        host: PlayerId,
    },
    /// The session has refused a message. A bug report should include it.
    Refused {
        /// The sender, if it had proved who it is.
        player: Option<PlayerId>,
        /// The reason that the sender was given, if its link was closed.
        refusal: Option<Refusal>,
        /// The reason for the log.
        reason: RefusalReason,
    },
}
