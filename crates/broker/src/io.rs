//! The broker's inputs and outputs: what a shell passes to
//! [`Broker::handle_input`](crate::Broker::handle_input) and takes from
//! [`Broker::poll_output`](crate::Broker::poll_output).

use core::fmt;
use core::time::Duration;

use seesaw_protocol::signalling::{Envelope, KEY, Kind, TOO_MANY_CODES};
use seesaw_protocol::time::Instant;

use crate::guesses::Guess;
use crate::ids::{PeerId, SocketId, Source};

/// The query parameters of the URL with which a client opens its socket,
/// `/peerjs?key=…&id=…&token=…&lease=…`. A missing parameter is an empty string.
#[derive(Clone, PartialEq, Eq)]
pub struct ConnectParams {
    /// The realm's key; only [`Config::key`](crate::Config::key) is accepted.
    pub key: String,
    /// The id that the client wants to register.
    pub id: String,
    /// The client's secret. A client that presents the same id and token again resumes its
    /// registration on the new socket.
    pub token: String,
    /// How long the client may be silent before it loses its id, if that is shorter than
    /// [`Config::alive_timeout`](crate::Config::alive_timeout). A client that sends frequently asks for a short lease,
    /// so that its id is freed soon after it vanishes. `PeerServer` does not have this parameter.
    pub lease: Option<Duration>,
}

impl ConnectParams {
    /// The parameters of a client that uses the default key and asks for no lease.
    #[must_use]
    pub fn new(id: &str, token: &str) -> Self {
        Self { key: KEY.to_owned(), id: id.to_owned(), token: token.to_owned(), lease: None }
    }
}

/// Omits the token, so that it never appears in a log.
impl fmt::Debug for ConnectParams {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { key, id, token: _, lease } = self;
        f.debug_struct("ConnectParams")
            .field("key", key)
            .field("id", id)
            .field("lease", lease)
            .finish_non_exhaustive()
    }
}

/// Something that happened outside of the broker. `P` is the type of a message's payload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input<P> {
    /// A client opened a socket. The broker registers the client and sends it `OPEN`, or refuses
    /// it.
    Connected {
        /// The new socket; its id was never used before.
        socket: SocketId,
        /// Where the client connects from.
        source: Source,
        /// The parameters that the client presented.
        params: ConnectParams,
    },
    /// A message arrived on a socket.
    Received {
        /// The socket.
        socket: SocketId,
        /// The message. The broker overwrites its `src` with the id of the socket's client.
        message: Envelope<P>,
        /// The message's length on the wire, in bytes.
        bytes: usize,
    },
    /// Something that is not a message arrived on a socket, such as a ping. It is charged like a
    /// message, and is a sign of life.
    Frame {
        /// The socket.
        socket: SocketId,
        /// The length on the wire, in bytes.
        bytes: usize,
    },
    /// The message of a [`Command::Send`] could not be queued for its socket.
    Undelivered {
        /// The socket that did not take the message.
        socket: SocketId,
        /// The message.
        message: Envelope<P>,
        /// Why the message could not be queued.
        failure: DeliveryFailure,
    },
    /// A socket is closed. Sent once per socket, whichever side closed it.
    Closed {
        /// The socket.
        socket: SocketId,
    },
    /// A message from a client of another node to a client of this node. See [`crate::cluster`].
    Forwarded {
        /// The message, with its sender and its destination.
        message: Envelope<P>,
        /// The sender's source; `None` for a message of the other node's broker.
        source: Option<Source>,
        /// The approximate length of the encoded message, in bytes.
        bytes: usize,
    },
    /// Another node holds an id. Messages that wait for it are forwarded.
    Appeared {
        /// The id.
        id: PeerId,
    },
    /// No other node holds the id any more.
    Vanished {
        /// The id.
        id: PeerId,
    },
    /// A client of another node has the id now.
    Evicted {
        /// The id.
        id: PeerId,
        /// Whether it is the same client on a newer socket.
        same_client: bool,
    },
    /// Time has passed; see [`Broker::next_wake`](crate::Broker::next_wake).
    Tick,
}

/// Why a socket did not take a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeliveryFailure {
    /// The socket's outbox has no space for a message from this source.
    Full,
    /// The socket is closed.
    Gone,
}

/// Something that the broker wants done or reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output<P> {
    /// The shell must carry this out.
    Command(Command<P>),
    /// The shell may log this.
    Event(Event),
}

/// An action that the shell must carry out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command<P> {
    /// Send a message on a socket. If that is impossible, report [`Input::Undelivered`].
    Send {
        /// The socket.
        socket: SocketId,
        /// The message.
        message: Envelope<P>,
        /// The source whose share of the socket's outbox the message uses: the sender's, or the recipient's if the
        /// message is from the broker. The shell divides an outbox between sources with
        /// [`admits_share`](crate::admits_share), so that a flood harms only its senders.
        charged_to: Source,
    },
    /// Pass a message to the node that holds the id of its destination.
    Forward {
        /// The message.
        message: Envelope<P>,
        /// The sender's source; `None` for a message of the broker.
        source: Option<Source>,
    },
    /// Do not read the socket before `until`, because its client, or all clients of its source
    /// together, sent more than [`Config`](crate::Config) allows.
    Pause {
        /// The socket.
        socket: SocketId,
        /// When the socket may be read again.
        until: Instant,
    },
    /// Send a message of kind [`ConnectRefusal::kind`] whose payload's `msg` is the refusal as
    /// text, then close the socket without a close code, as `PeerServer` does.
    Refuse {
        /// The socket.
        socket: SocketId,
        /// Why the client is not registered.
        refusal: ConnectRefusal,
    },
    /// Close a socket whose client is no longer registered.
    Close {
        /// The socket.
        socket: SocketId,
        /// Why it is closed.
        reason: CloseReason,
    },
}

/// Why a client is not registered. The error message is sent to the client, and matches `PeerServer`'s message for the
/// same error if there is one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ConnectRefusal {
    /// The key, the id or the token is missing.
    #[error("No id, token, or key supplied to websocket server")]
    Incomplete,
    /// The key is not the realm's.
    #[error("Invalid key provided")]
    InvalidKey,
    /// The id or the token is longer than [`limits`](crate::limits) allows. `PeerServer` has no such
    /// limit and no text for it.
    #[error("Id or token is too long, or the id has characters other than printable ASCII")]
    TooLong,
    /// [`Config::max_clients`](crate::Config::max_clients) clients are registered.
    #[error("Server has reached its concurrent user limit")]
    Full,
    /// [`Config::max_clients_per_source`](crate::Config::max_clients_per_source) clients of the
    /// client's source are registered. `PeerServer` has no such limit.
    #[error("Too many clients from this address")]
    SourceFull,
    /// The client's source sent more than
    /// [`Config::source_rate`](crate::Config::source_rate) allows. `PeerServer` has no such limit.
    #[error("Too many requests from this address")]
    RateLimited,
    /// A client with another token has registered the id.
    #[error("ID is taken")]
    IdTaken,
    /// The client's source has tried more join codes than [`limits::CODE_GUESSES`](crate::limits::CODE_GUESSES) allows.
    /// A registered client that then writes to a code is unregistered too. `PeerServer` has no such limit.
    #[error("{TOO_MANY_CODES}")]
    TooManyCodes,
}

impl ConnectRefusal {
    /// The kind of the message that reports the refusal to the client.
    #[must_use]
    pub const fn kind(self) -> Kind {
        match self {
            Self::IdTaken => Kind::IdTaken,
            Self::Incomplete
            | Self::InvalidKey
            | Self::TooLong
            | Self::Full
            | Self::SourceFull
            | Self::RateLimited
            | Self::TooManyCodes => Kind::Error,
        }
    }
}

/// Why the broker closes the socket of a registered client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum CloseReason {
    /// The client gave up its id with a `LEAVE`.
    #[error("the client left")]
    Left,
    /// The client resumed on another socket.
    #[error("replaced by a newer socket")]
    Replaced,
    /// The client sent nothing for the time of its lease.
    #[error("timed out")]
    TimedOut,
    /// The socket was closed already; see [`DeliveryFailure::Gone`].
    #[error("gone")]
    Gone,
    /// Another client holds the id at another node.
    #[error("the id is taken at another node")]
    Taken,
}

/// Something that happened in the broker, for the log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event {
    /// A client registered a free id.
    Registered {
        /// The client's socket.
        socket: SocketId,
        /// The client's id.
        id: PeerId,
    },
    /// A client resumed its registration on a new socket.
    Resumed {
        /// The client's new socket.
        socket: SocketId,
        /// The client's id.
        id: PeerId,
        /// The client's old socket, which is closed.
        replaced: SocketId,
    },
    /// A client is no longer registered and its id is free.
    Unregistered {
        /// The client's socket.
        socket: SocketId,
        /// The client's id.
        id: PeerId,
    },
    /// The queued messages of one sender were dropped because their destination did not connect
    /// within [`Config::expire_timeout`](crate::Config::expire_timeout).
    Expired {
        /// The sender.
        src: PeerId,
        /// The absent peer.
        dst: PeerId,
    },
    /// A message to an absent peer was dropped because a queue limit was reached.
    Dropped {
        /// The sender.
        src: PeerId,
        /// The absent peer.
        dst: PeerId,
    },
    /// A message to a client was dropped because the outbox of its socket had no space for it.
    OutboxFull {
        /// The socket.
        socket: SocketId,
    },
    /// A client was [paused](Command::Pause).
    Throttled {
        /// The client's socket.
        socket: SocketId,
        /// Where the client connects from.
        source: Source,
    },
    /// A message was relayed from one client to another, which is connected to this node.
    Relayed,
    /// A source was charged for a guess at a join code. The node sends the guess to all other nodes, which pass it to
    /// [`Broker::note_guess`](crate::Broker::note_guess).
    Guessed(Guess),
}
