//! Compatibility with programs that were written against an earlier release: former names, and a wrapper of the
//! [room's transport](seesaw_room::transport) that works with [`game::Input`].

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use game::{Command, Config, Input, LinkId, SocketId};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;
use seesaw_room::transport::{self as inner, WebRtc};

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
        /// [`SOCKET_BACKLOG_BYTES`](crate::limits::SOCKET_BACKLOG_BYTES).
        channel: Channel,
        /// The message.
        bytes: Vec<u8>,
    },
}

impl From<inner::Output> for Output {
    fn from(output: inner::Output) -> Self {
        match output {
            inner::Output::Input(input) => Self::Input(input.into()),
            inner::Output::Command(command) => Self::Command(command),
            inner::Output::Frame { socket, channel, bytes } => {
                Self::Frame { socket, channel, bytes }
            }
        }
    }
}

/// The transport of one session, for a shell that has no [`Engine`](seesaw_room::engine::Engine).
///
/// ```
/// use game::{Config, Opening, Session};
/// use seesaw_protocol::time::Instant;
/// use transport::{Output, Transport, WebRtc};
/// # use seesaw_protocol::{id::RoomId, invitation::Invitation};
/// # let config = Config {
/// #     invitation: Invitation::public(RoomId::from_random(1)),
/// #     key: seesaw_proof::ideal::key(2),
/// #     incarnation: 0,
/// #     token: "a secret of this tab".into(),
/// #     profile: game::profile("Ada", 0).expect("the name is visible"),
/// #     opening: Opening::Join,
/// #     saved: None,
/// #     saved_age: core::time::Duration::ZERO,
/// #     seed: 3,
/// #     secret: seesaw_proof::key::Secret([4; 32]),
/// # };
///
/// let now = Instant::from_micros(0);
/// let mut transport = Transport::new(&config, WebRtc::Available);
/// let mut session = Session::new(config, now);
/// loop {
///     while let Some(output) = session.poll_output() {
///         if let game::Output::Command(command) = output {
///             transport.carry_out(now, command);
///         }
///     }
///     match transport.poll_output() {
///         Some(Output::Input(input)) => session.handle_input(now, input),
///         Some(Output::Command(_command)) => { /* carry it out */ }
///         Some(Output::Frame { .. }) => { /* send it as a binary message */ }
///         None => break,
///     }
/// }
/// // What happens next goes to `transport.handle_input`, and so does the next tick.
/// let _next_tick = session.next_wake().into_iter().chain(transport.next_wake()).min();
/// ```
#[derive(Debug)]
pub struct Transport {
    inner: inner::Transport,
    /// The presses and controls that pass through, and the outputs of `inner` that came before the last of them.
    outputs: VecDeque<Output>,
}

impl Transport {
    /// The transport of the session with this configuration.
    #[must_use]
    pub fn new(config: &Config, webrtc: WebRtc) -> Self {
        Self { inner: inner::Transport::new(config, webrtc), outputs: VecDeque::new() }
    }

    /// Takes a command of the session. Those that do not concern the network pass through.
    pub fn carry_out(&mut self, now: Instant, command: Command) {
        self.inner.carry_out(now, command);
    }

    /// Handles an input from the shell. Ticks, and inputs that do not concern the network, pass through to the session.
    pub fn handle_input(&mut self, now: Instant, incoming: Incoming) {
        match incoming {
            Incoming::Frame { socket, bytes } => {
                self.inner.handle_input(now, inner::Incoming::Frame { socket, bytes });
            }
            Incoming::Input(input) => match seesaw_room::Input::try_from(input) {
                Ok(input) => self.inner.handle_input(now, input.into()),
                Err(action) => {
                    self.inner.record_action(now);
                    self.outputs
                        .extend(core::iter::from_fn(|| self.inner.poll_output().map(Output::from)));
                    self.outputs.push_back(Output::Input(action));
                }
            },
        }
    }

    /// The next output. The shell calls it until there is none, after every command and input.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outputs.pop_front().or_else(|| self.inner.poll_output().map(Output::from))
    }

    /// When the transport next wants an [`Input::Tick`].
    #[must_use]
    pub fn next_wake(&self) -> Option<Instant> {
        self.inner.next_wake()
    }

    /// Whether a link has had time for a direct path, and leads through the server's relay.
    #[must_use]
    pub fn is_relayed(&self, now: Instant, link: LinkId) -> bool {
        self.inner.is_relayed(now, link)
    }

    /// The session's links, each with its peer's id once both ends have introduced themselves.
    pub fn links(&self) -> impl Iterator<Item = (LinkId, Option<PlayerId>)> {
        self.inner.links()
    }

    /// The id of the peer connection that a link currently uses.
    #[must_use]
    pub fn connection(&self, link: LinkId) -> Option<LinkId> {
        self.inner.connection(link)
    }

    /// Whether the server has a relay; `None` until it has answered.
    #[must_use]
    pub const fn has_relay(&self) -> Option<bool> {
        self.inner.has_relay()
    }

    /// What is known of the shell's WebRTC.
    #[must_use]
    pub const fn webrtc(&self) -> WebRtc {
        self.inner.webrtc()
    }

    /// Whether the server does not answer, although the session's socket counts as open.
    #[must_use]
    pub fn is_server_silent(&self) -> bool {
        self.inner.is_server_silent()
    }
}

/// The bounds and the intervals of a transport.
pub mod limits {
    pub use seesaw_room::transport::limits::*;

    /// The former name of [`AWAITED_DUPLICATES`].
    #[deprecated(since = "0.1.4", note = "use `AWAITED_DUPLICATES`")]
    pub const AWAITED_ECHOES: usize = AWAITED_DUPLICATES;
}

/// The former name of [`reception`](crate::reception).
#[deprecated(since = "0.1.4", note = "use `transport::reception`")]
pub mod door {
    pub use crate::reception::*;
}
