//! [`Transport`]: routes the commands of a session and the inputs of its shell to the socket and the links.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::config::Config;
use crate::input::{Input, LinkId, SocketId};
use crate::output::Command;
use litemap::LiteMap;
use proof::key::Secret;
use protocol::id::PlayerId;
use protocol::relay::{self, Frame};
use protocol::signalling::{Description, Envelope, Kind, Payload};
use protocol::time::Instant;
use protocol::transport::{Introduction, Record};

use super::cipher::KeyPair;
use super::clock::Clock;
use super::io::{Incoming, Report, WebRtc};
use super::limits;
use super::link::{Context, Link};
use super::opening::Opening;
use super::shell::Shell;
use super::socket::{Change, Socket};

/// The transport of one session. See the [module](super)'s documentation.
#[derive(Debug)]
pub struct Transport {
    me: PlayerId,
    secret: Secret,
    /// Whether the server announced a relay when it last registered a socket; `None` before the first time.
    has_relay: Option<bool>,
    socket: Option<Socket>,
    /// The session bounds their number.
    links: LiteMap<LinkId, Carrier>,
    shell: Shell,
    clock: Clock,
}

/// How a link of the session is carried.
#[derive(Debug)]
enum Carrier {
    /// Only by the peer connection that has the link's id, without the relay.
    Plain {
        /// While the link's description is awaited: the deadline after which WebRTC counts as silent.
        awaited_until: Option<Instant>,
    },
    Opening(Box<Opening>),
    Open(Box<Link>),
}

impl Transport {
    /// The transport of the session with this configuration.
    #[must_use]
    pub fn new(config: &Config, webrtc: WebRtc) -> Self {
        Self {
            me: config.player(),
            secret: config.secret.clone(),
            has_relay: None,
            socket: None,
            links: LiteMap::new(),
            shell: Shell::new(webrtc),
            clock: Clock::default(),
        }
    }

    /// Takes a command of the session. Those that do not concern the network pass through.
    #[doc(alias = "execute")]
    pub fn carry_out(&mut self, now: Instant, command: Command) {
        let now = self.clock.read(now);
        match command {
            // Only the socket under the player's own address carries the relay's frames. Other sockets pass through.
            Command::OpenSocket { socket, address, ref token }
                if address.player() == Some(self.me) =>
            {
                self.socket = Some(Socket::new(now, socket, address, token.clone()));
                self.shell.command(command);
            }
            Command::CloseSocket { socket } => match &self.socket {
                Some(own) if own.name() == socket => {
                    own.close(&mut self.shell);
                    self.socket = None;
                }
                _ => self.shell.command(command),
            },
            Command::Signal { socket, envelope } => match &self.socket {
                Some(own) if own.name() == socket => own.signal(envelope, &mut self.shell),
                _ => self.shell.command(Command::Signal { socket, envelope }),
            },
            Command::MakeOffer { link } | Command::MakeAnswer { link, .. }
                if !self.links.contains_key(&link) =>
            {
                self.begin(now, link, command);
            }
            Command::MakeOffer { link }
            | Command::MakeAnswer { link, .. }
            | Command::TakeAnswer { link, .. }
            | Command::TakeCandidate { link, .. }
            | Command::Send { link, .. } => self.command_link(now, link, command),
            Command::Close { link } => self.close(now, link),
            command => self.shell.command(command),
        }
    }

    /// Handles an input from the shell. Ticks, and inputs that do not concern the network, pass through to the session.
    pub fn handle_input(&mut self, now: Instant, incoming: Incoming) {
        self.clock.record(now, self.next_wake(), incoming.shows_listening());
        let now = self.clock.read(now);
        let input = match incoming {
            Incoming::Input(input) => input,
            Incoming::Frame { socket, bytes } => return self.handle_frame(now, socket, &bytes),
        };
        match input {
            Input::Signalled { socket, envelope } => self.handle_message(now, socket, envelope),
            Input::SocketClosed { socket } => self.handle_closed(now, socket),
            // An empty candidate marks the end of gathering. PeerJS does not send it, and ICE does not need it.
            Input::Gathered { candidate, .. } if candidate.candidate.is_empty() => {}
            Input::Described { link, .. }
            | Input::Gathered { link, .. }
            | Input::LinkUp { link }
            | Input::LinkDown { link }
            | Input::Received { link, .. }
            | Input::Congested { link }
            | Input::Drained { link } => self.handle_connection(now, link, input),
            Input::Tick => {
                self.advance(now);
                self.shell.report(input);
            }
            Input::Resumed => {
                // The socket may have died while the page was hidden, asleep or offline.
                self.doubt_socket(now);
                self.shell.report(input);
            }
            input => self.shell.report(input),
        }
    }

    /// Records that the page's user did something which goes straight to the session. An overloaded page still gets
    /// such calls while its timers wait, and the transport then extends its timeouts.
    pub fn record_action(&mut self, now: Instant) {
        self.clock.record(now, self.next_wake(), false);
    }

    pub(crate) fn poll_report(&mut self) -> Option<Report> {
        self.shell.poll()
    }

    /// When the transport next wants an [`Input::Tick`].
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        let links = self.links.values().filter_map(Carrier::next_wake);
        let socket = self.socket.as_ref().and_then(Socket::next_wake);
        self.clock.next_wake(links.chain(socket).min())
    }

    /// Whether a link has had time for a direct path, and leads through the server's relay.
    #[must_use]
    pub fn is_relayed(&self, now: Instant, link: LinkId) -> bool {
        let now = self.clock.read(now);
        matches!(self.links.get(&link), Some(Carrier::Open(link)) if link.is_relayed(now))
    }

    /// The session's links, each with its peer's id once both ends have introduced themselves.
    pub fn links(&self) -> impl Iterator<Item = (LinkId, Option<PlayerId>)> {
        self.links.iter().map(|(&id, carrier)| match carrier {
            Carrier::Open(link) => (id, Some(link.peer())),
            Carrier::Plain { .. } | Carrier::Opening(_) => (id, None),
        })
    }

    /// The id of the peer connection that a link currently uses.
    #[must_use]
    pub fn connection(&self, link: LinkId) -> Option<LinkId> {
        self.links.get(&link)?.connection(link)
    }

    /// Whether the server has a relay; `None` until it has answered.
    #[must_use]
    pub const fn has_relay(&self) -> Option<bool> {
        self.has_relay
    }

    /// What is known of the shell's WebRTC.
    #[must_use]
    pub const fn webrtc(&self) -> WebRtc {
        self.shell.webrtc
    }

    /// Whether the server does not answer, although the session's socket counts as open.
    #[must_use]
    pub fn is_server_silent(&self) -> bool {
        self.socket.as_ref().is_some_and(Socket::is_silent)
    }
}

/// Links.
impl Transport {
    /// Begins a link for the session's `MakeOffer` or `MakeAnswer`. Without the relay, the link is plain WebRTC, or
    /// fails at once if the shell has no WebRTC either.
    fn begin(&mut self, now: Instant, id: LinkId, command: Command) {
        let has_relay = self.has_relay == Some(true);
        let keys = || KeyPair::new(&self.secret, id);
        let shell = &mut self.shell;
        let opening = match &command {
            _ if !has_relay => None,
            Command::MakeAnswer { offer, .. } => match Introduction::split_from(&offer.sdp) {
                Some((peer, sdp)) => {
                    Some(Opening::answer(now, id, self.me, keys(), peer, sdp, shell))
                }
                // The peer does not support the relay.
                None => None,
            },
            _ => Some(Opening::offer(now, id, self.me, keys(), shell)),
        };

        if let Some(opening) = opening {
            self.links.insert(id, Carrier::Opening(Box::new(opening)));
            self.advance_link(now, id);
        } else if shell.webrtc == WebRtc::Missing {
            shell.report(Input::LinkDown { link: id });
        } else {
            let awaited_until = Some(now + limits::PLAIN_PATIENCE);
            self.links.insert(id, Carrier::Plain { awaited_until });
            shell.command(command);
        }
    }

    /// Carries out a command of the session for an existing link.
    fn command_link(&mut self, now: Instant, id: LinkId, command: Command) {
        let relay = self.socket.as_ref().and_then(Socket::relay);
        let Some(carrier) = self.links.get_mut(&id) else { return };
        let shell = &mut self.shell;
        match (carrier, command) {
            (Carrier::Plain { .. }, command) => return shell.command(command),
            (Carrier::Opening(_), Command::TakeAnswer { answer, .. }) => {
                self.take_answer(now, id, answer);
                return;
            }
            (Carrier::Opening(opening), Command::TakeCandidate { candidate, .. }) => {
                opening.take_candidate(candidate, shell);
            }
            (Carrier::Open(link), Command::TakeCandidate { candidate, .. }) => {
                link.take_candidate(candidate, shell);
            }
            (Carrier::Open(link), Command::Send { channel, bytes, .. }) => {
                link.send(channel, bytes, &mut Context { now, relay, shell });
            }
            // Ignore the session's ICE restarts on a silent link: a link with the relay finds new paths by itself.
            _ => {}
        }
        self.advance_link(now, id);
    }

    /// Handles the peer's answer to this end's offer. An introduction in it shows that the peer supports the relay.
    fn take_answer(&mut self, now: Instant, id: LinkId, answer: Description) {
        let Some(Carrier::Opening(opening)) = self.links.get_mut(&id) else { return };
        if let Some((peer, sdp)) = Introduction::split_from(&answer.sdp) {
            opening.take_introduction(now, peer, sdp, &mut self.shell);
            self.advance_link(now, id);
        } else if opening.can_be_plain() {
            self.links.insert(id, Carrier::Plain { awaited_until: None });
            self.shell.command(Command::TakeAnswer { link: id, answer });
        } else {
            // The peer needs plain WebRTC, but this end has no connection that its offer described.
            self.lose(now, id);
        }
    }

    /// Routes an input about a peer connection to its link. Inputs about abandoned connections are ignored.
    fn handle_connection(&mut self, now: Instant, connection: LinkId, input: Input) {
        if matches!(input, Input::Described { .. }) {
            self.shell.webrtc = WebRtc::Available;
        }
        let Some(id) = self.link_of(connection) else { return };

        let relay = self.socket.as_ref().and_then(Socket::relay);
        let shell = &mut self.shell;
        match self.links.get_mut(&id) {
            Some(Carrier::Opening(opening)) => opening.handle_connection(now, input, shell),
            Some(Carrier::Open(link)) => {
                link.handle_connection(input, &mut Context { now, relay, shell });
            }
            Some(Carrier::Plain { awaited_until }) => {
                match input {
                    Input::Described { .. } => *awaited_until = None,
                    Input::LinkDown { .. } => drop(self.links.remove(&id)),
                    _ => {}
                }
                shell.report(input);
            }
            None => {}
        }
        self.advance_link(now, id);
    }

    /// The link that currently uses a peer connection.
    fn link_of(&self, connection: LinkId) -> Option<LinkId> {
        let uses_connection = |link: &LinkId| self.connection(*link) == Some(connection);
        // A link's first connection has the link's own id, which usually saves the search.
        if uses_connection(&connection) {
            return Some(connection);
        }
        self.links.keys().copied().find(uses_connection)
    }

    /// Routes a record from the relay to its link. A record that belongs to no link is ignored.
    fn handle_record(&mut self, now: Instant, sender: PlayerId, bytes: &[u8]) {
        let Some(record) = Record::decode(bytes) else { return };
        let relay = self.socket.as_ref().and_then(Socket::relay);
        let shell = &mut self.shell;

        let mut receiver = None;
        for (&id, carrier) in self.links.iter_mut() {
            let is_taken = match carrier {
                Carrier::Open(link) if link.peer() == sender && link.route() == record.route => {
                    link.handle_record(&record, &mut Context { now, relay, shell });
                    true
                }
                Carrier::Opening(opening) => opening.buffer_early(record.route, bytes),
                Carrier::Open(_) | Carrier::Plain { .. } => false,
            };
            if is_taken {
                receiver = Some(id);
                break;
            }
        }
        if let Some(id) = receiver {
            self.advance_link(now, id);
        }
    }

    /// Lets a link do what is due after something happened to it.
    fn advance_link(&mut self, now: Instant, id: LinkId) {
        let relay = self.socket.as_ref().and_then(Socket::relay);
        match self.links.get_mut(&id) {
            Some(Carrier::Opening(opening)) => {
                opening.advance(now, &mut self.shell);
                if opening.is_complete() {
                    self.open(now, id);
                }
            }
            Some(Carrier::Open(link)) => {
                link.advance(&mut Context { now, relay, shell: &mut self.shell });
                if link.is_over() {
                    self.lose(now, id);
                } else if link.take_silence(now) {
                    // The peer is silent on every path, so this page's own network may be the cause.
                    self.doubt_socket(now);
                }
            }
            Some(Carrier::Plain { awaited_until }) => {
                let is_overdue = awaited_until.is_some_and(|at| at <= now);
                if is_overdue {
                    *awaited_until = None;
                    self.shell.webrtc = WebRtc::Silent;
                }
            }
            None => {}
        }
    }

    /// Turns an opening into an open link, once both ends have introduced themselves.
    fn open(&mut self, now: Instant, id: LinkId) {
        let Some(Carrier::Opening(opening)) = self.links.remove(&id) else { return };
        let Some((link, early)) = opening.finish(now, &mut self.shell) else {
            self.shell.report(Input::LinkDown { link: id });
            return;
        };
        let peer = link.peer();
        self.links.insert(id, Carrier::Open(Box::new(link)));
        self.shell.report(Input::LinkUp { link: id });
        // The session must learn of the link before it gets the messages that arrived early.
        for record in &early {
            self.handle_record(now, peer, record);
        }
        self.advance_link(now, id);
    }

    /// Closes a link that the session has not asked to close, and tells the session.
    fn lose(&mut self, now: Instant, id: LinkId) {
        self.close(now, id);
        self.shell.report(Input::LinkDown { link: id });
    }

    fn close(&mut self, now: Instant, id: LinkId) {
        let relay = self.socket.as_ref().and_then(Socket::relay);
        let shell = &mut self.shell;
        match self.links.remove(&id) {
            Some(Carrier::Plain { .. }) => shell.command(Command::Close { link: id }),
            Some(Carrier::Opening(mut opening)) => opening.close(shell),
            Some(Carrier::Open(mut link)) => link.close(&mut Context { now, relay, shell }),
            None => {}
        }
    }

    /// Does the work that is due on the links and on the socket.
    fn advance(&mut self, now: Instant) {
        let is_due = |carrier: &Carrier| carrier.next_wake().is_some_and(|at| at <= now);
        let due = self.links.iter().filter(|(_, carrier)| is_due(carrier));
        let due_ids: Vec<_> = due.map(|(&id, _)| id).collect();
        for id in due_ids {
            self.advance_link(now, id);
        }

        if let Some(socket) = &mut self.socket {
            let change = socket.advance(now, &mut self.shell);
            self.handle_socket_change(now, change);
        }
    }
}

/// Sockets.
impl Transport {
    /// Handles a signalling message from any socket. The server's `OPEN` says whether it has a relay.
    fn handle_message(&mut self, now: Instant, socket: SocketId, envelope: Envelope<Payload>) {
        let has_relay = envelope == relay::announcement();
        if envelope.kind == Kind::Open {
            self.has_relay = Some(has_relay);
        }
        if !self.is_own(socket) {
            self.shell.report(Input::Signalled { socket, envelope });
            return;
        }
        let Some(own) = &mut self.socket else { return };
        let change = own.handle_message(now, socket, envelope, has_relay, &mut self.shell);
        self.handle_socket_change(now, change);
    }

    fn handle_closed(&mut self, now: Instant, socket: SocketId) {
        if !self.is_own(socket) {
            self.shell.report(Input::SocketClosed { socket });
            return;
        }
        let Some(own) = &mut self.socket else { return };
        let change = own.handle_closed(socket, &mut self.shell);
        self.handle_socket_change(now, change);
    }

    /// Handles a binary message from the relay. Malformed frames, and those of a replaced socket, are ignored.
    fn handle_frame(&mut self, now: Instant, socket: SocketId, bytes: &[u8]) {
        let Some(own) = &mut self.socket else { return };
        let Some(frame) = Frame::decode(bytes) else { return };
        let is_current_socket = own.handle_frame(now, socket, &frame);
        if is_current_socket && let Frame::Record { peer, record, .. } = frame {
            self.handle_record(now, peer, record);
        }
    }

    /// Whether a socket is or was registered under the player's own address, rather than under a host's.
    fn is_own(&self, socket: SocketId) -> bool {
        Shell::is_own_id(socket.0) || self.socket.as_ref().is_some_and(|own| own.name() == socket)
    }

    fn doubt_socket(&mut self, now: Instant) {
        if let Some(socket) = &mut self.socket {
            socket.doubt(now, &mut self.shell);
        }
    }

    /// Acts on a change of the player's own socket: drops a closed socket, or lets the links recover on a new one.
    fn handle_socket_change(&mut self, now: Instant, change: Change) {
        match change {
            Change::Closed => self.socket = None,
            Change::Opened => {
                let relay = self.socket.as_ref().and_then(Socket::relay);
                let mut cx = Context { now, relay, shell: &mut self.shell };
                for (_, carrier) in self.links.iter_mut() {
                    if let Carrier::Open(link) = carrier {
                        link.handle_new_socket(&mut cx);
                        link.advance(&mut cx);
                    }
                }
            }
            Change::Nothing => {}
        }
    }
}

impl Carrier {
    fn next_wake(&self) -> Option<Instant> {
        match self {
            Self::Plain { awaited_until } => *awaited_until,
            Self::Opening(opening) => opening.next_wake(),
            Self::Open(link) => link.next_wake(),
        }
    }

    fn connection(&self, link: LinkId) -> Option<LinkId> {
        match self {
            Self::Plain { .. } => Some(link),
            Self::Opening(opening) => opening.connection(),
            Self::Open(link) => link.connection(),
        }
    }
}
