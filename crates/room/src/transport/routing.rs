//! [`Transport`]: routes the commands of a session and the inputs of its shell to the socket and the links.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::config::Config;
use crate::input::{Input, LinkId, SocketId};
use crate::output::Command;
use litemap::LiteMap;
use seesaw_proof::key::Secret;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::relay::{self, Frame};
use seesaw_protocol::signalling::{Description, Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;
use seesaw_protocol::transport::{Introduction, Record};

use super::candidates::Candidates;
use super::cipher::KeyPair;
use super::clock::Clock;
use super::io::{Incoming, Output, WebRtc};
use super::limits;
use super::link::{Context, Link};
use super::opening::OpeningLink;
use super::outbox::Outbox;
use super::socket::{Socket, SocketChange};
use super::webrtc_only::WebRtcOnlyLink;

/// The transport of one session. See the [module](super)'s documentation.
#[derive(Debug)]
pub struct Transport {
    me: PlayerId,
    secret: Secret,
    /// Whether the server announced a relay when it last registered a socket; `None` before the first time.
    has_relay: Option<bool>,
    socket: Option<Socket>,
    /// The session limits how many links there are.
    links: LiteMap<LinkId, LinkState>,
    outbox: Outbox,
    clock: Clock,
}

/// The transport's state for one link of the session.
#[derive(Debug)]
enum LinkState {
    /// The server or the peer does not support the relay.
    WebRtcOnly(WebRtcOnlyLink),
    /// The two ends are still exchanging their ids and public keys.
    Opening(Box<OpeningLink>),
    /// The link can use the relay, and a direct path whenever one is open.
    Open(Box<Link>),
}

impl Transport {
    /// The transport of the session with this configuration.
    #[must_use]
    pub fn new(config: &Config, webrtc: WebRtc) -> Self {
        if webrtc == WebRtc::Missing {
            log::info!("WebRTC is missing or switched off, so links need the server's relay");
        }
        Self {
            me: config.player(),
            secret: config.secret.clone(),
            has_relay: None,
            socket: None,
            links: LiteMap::new(),
            outbox: Outbox::new(webrtc),
            clock: Clock::default(),
        }
    }

    /// Handles a command of the session. Commands that do not concern the network pass through to the shell.
    #[doc(alias = "execute")]
    pub fn carry_out(&mut self, now: Instant, command: Command) {
        let now = self.clock.read(now);
        match command {
            // Only the socket under the player's own address carries the relay's frames. Other sockets pass through.
            Command::OpenSocket { socket, address, ref token }
                if address.player() == Some(self.me) =>
            {
                self.socket = Some(Socket::new(now, socket, address, token.clone()));
                self.outbox.command(command);
            }
            Command::CloseSocket { socket } => match &self.socket {
                Some(own_socket) if own_socket.id_in_session() == socket => {
                    own_socket.close(&mut self.outbox);
                    self.socket = None;
                }
                _ => self.outbox.command(command),
            },
            Command::Signal { socket, envelope } => match &self.socket {
                Some(own_socket) if own_socket.id_in_session() == socket => {
                    own_socket.signal(envelope, &mut self.outbox);
                }
                _ => self.outbox.command(Command::Signal { socket, envelope }),
            },
            Command::MakeOffer { link } | Command::MakeAnswer { link, .. }
                if !self.links.contains_key(&link) =>
            {
                self.begin_link(now, link, command);
            }
            Command::MakeOffer { link }
            | Command::MakeAnswer { link, .. }
            | Command::TakeAnswer { link, .. }
            | Command::TakeCandidate { link, .. }
            | Command::Send { link, .. } => self.carry_out_for_link(now, link, command),
            Command::Close { link } => self.close_link(now, link),
            command => self.outbox.command(command),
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
            Input::Signalled { socket, envelope } => self.handle_signalling(now, socket, envelope),
            Input::SocketClosed { socket } => self.handle_closed(now, socket),
            // An empty candidate marks the end of gathering. PeerJS does not send it, and ICE does not need it.
            Input::Gathered { candidate, .. } if candidate.candidate.is_empty() => {}
            Input::Described { link, .. }
            | Input::Gathered { link, .. }
            | Input::LinkUp { link }
            | Input::LinkDown { link }
            | Input::Received { link, .. }
            | Input::Congested { link }
            | Input::Drained { link } => self.handle_connection_input(now, link, input),
            Input::Tick => {
                self.advance(now);
                self.outbox.notify_session(input);
            }
            Input::Resumed => {
                // The socket may have died while the page was hidden, asleep or offline.
                self.probe_socket_if_quiet(now);
                self.outbox.notify_session(input);
            }
            input => self.outbox.notify_session(input),
        }
    }

    /// Records that the page's user did something which goes straight to the session. An overloaded page still gets
    /// such calls while its timers wait, and the transport then extends its timeouts.
    pub(crate) fn record_action(&mut self, now: Instant) {
        self.clock.record(now, self.next_wake(), false);
    }

    /// Records whether the session [is behind](crate::Room::is_behind).
    pub(crate) const fn set_behind(&mut self, is_behind: bool) {
        self.outbox.is_behind = is_behind;
    }

    /// The next output. Call this until it returns `None`, after every command and input.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outbox.poll()
    }

    /// When the transport next wants an [`Input::Tick`].
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        let links = self.links.values().filter_map(LinkState::next_wake);
        let socket = self.socket.as_ref().and_then(Socket::next_wake);
        self.clock.next_wake(links.chain(socket).min())
    }

    /// Whether a link depends on the server's relay although it is old enough to have opened a direct path.
    #[must_use]
    pub fn is_relayed(&self, now: Instant, link: LinkId) -> bool {
        let now = self.clock.read(now);
        matches!(self.links.get(&link), Some(LinkState::Open(link)) if link.is_relayed(now))
    }

    /// The session's links, each with its peer's id. The id is `None` while a link opens, or if it can't use the relay.
    pub fn links(&self) -> impl Iterator<Item = (LinkId, Option<PlayerId>)> {
        self.links.iter().map(|(&id, state)| match state {
            LinkState::Open(link) => (id, Some(link.peer())),
            LinkState::WebRtcOnly(_) | LinkState::Opening(_) => (id, None),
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
        self.outbox.webrtc
    }

    /// Whether the server does not answer, although the session's socket counts as open.
    #[must_use]
    pub fn is_server_silent(&self) -> bool {
        self.socket.as_ref().is_some_and(Socket::is_silent)
    }
}

/// Links.
impl Transport {
    /// Begins a link for the session's `MakeOffer` or `MakeAnswer`. If the server or the offering peer does not support
    /// the relay, the link uses only WebRTC, or fails at once if the shell has no WebRTC.
    fn begin_link(&mut self, now: Instant, id: LinkId, command: Command) {
        let has_relay = self.has_relay == Some(true);
        let keys = || KeyPair::new(&self.secret, id);
        let outbox = &mut self.outbox;
        let opening = match &command {
            _ if !has_relay => None,
            Command::MakeAnswer { offer, .. } => match Introduction::split_from(&offer.sdp) {
                Some((peer, sdp)) => {
                    Some(OpeningLink::answer(now, id, self.me, keys(), peer, sdp, outbox))
                }
                // The offer lacks the id and public key that a peer with relay support would have appended.
                None => None,
            },
            _ => Some(OpeningLink::offer(now, id, self.me, keys(), outbox)),
        };

        if let Some(opening) = opening {
            self.links.insert(id, LinkState::Opening(Box::new(opening)));
            self.advance_link(now, id);
        } else if outbox.webrtc == WebRtc::Missing {
            outbox.notify_session(Input::LinkDown { link: id });
        } else {
            let description_deadline = Some(now + limits::PLAIN_TIMEOUT);
            let mut link = WebRtcOnlyLink::new(description_deadline, Candidates::default());
            link.carry_out(command, outbox);
            self.links.insert(id, LinkState::WebRtcOnly(link));
        }
    }

    /// Carries out a command of the session for an existing link.
    fn carry_out_for_link(&mut self, now: Instant, id: LinkId, command: Command) {
        let relay_socket = self.socket.as_ref().and_then(Socket::relay_socket);
        let Some(state) = self.links.get_mut(&id) else { return };
        let outbox = &mut self.outbox;
        match (state, command) {
            (LinkState::WebRtcOnly(link), command) => return link.carry_out(command, outbox),
            (LinkState::Opening(_), Command::TakeAnswer { answer, .. }) => {
                self.receive_answer(now, id, answer);
                return;
            }
            (LinkState::Opening(opening), Command::TakeCandidate { candidate, .. }) => {
                opening.receive_candidate(candidate, outbox);
            }
            (LinkState::Open(link), Command::TakeCandidate { candidate, .. }) => {
                link.receive_candidate(candidate, outbox);
            }
            (LinkState::Open(link), Command::Send { channel, bytes, .. }) => {
                link.send(channel, bytes, &mut Context { now, relay_socket, outbox });
            }
            // When a peer falls silent, the session sends a new offer to restart ICE. Ignore those commands, because a
            // link that can use the relay retries its direct path by itself.
            _ => {}
        }
        self.advance_link(now, id);
    }

    /// Handles the peer's answer to this end's offer. A peer that supports the relay appends an [`Introduction`], its
    /// id and public key, to the answer. With any other peer, the link falls back to WebRTC alone, or fails.
    fn receive_answer(&mut self, now: Instant, id: LinkId, answer: Description) {
        let Some(LinkState::Opening(opening)) = self.links.get_mut(&id) else { return };
        if let Some((peer, sdp)) = Introduction::split_from(&answer.sdp) {
            opening.receive_introduction(now, peer, sdp, &mut self.outbox);
            self.advance_link(now, id);
        } else if opening.can_fall_back_to_webrtc() {
            let mut link = WebRtcOnlyLink::new(None, opening.candidates());
            link.carry_out(Command::TakeAnswer { link: id, answer }, &mut self.outbox);
            self.links.insert(id, LinkState::WebRtcOnly(link));
        } else {
            // The peer can only use WebRTC. But this end sent its offer without a WebRTC description, or the peer
            // connection has failed since, so no path to the peer is possible.
            self.outbox.path_log.warn(
                now,
                format_args!(
                    "link {} is down: the other page needs WebRTC, which fails here",
                    id.0
                ),
            );
            self.fail_link(now, id);
        }
    }

    /// Routes an input about a peer connection to its link. Inputs about abandoned connections are ignored.
    fn handle_connection_input(&mut self, now: Instant, connection: LinkId, input: Input) {
        if matches!(input, Input::Described { .. }) {
            // Even a description for an abandoned connection shows that WebRTC works.
            self.outbox.webrtc = WebRtc::Available;
        }
        let Some(id) = self.link_using_connection(connection) else { return };

        let relay_socket = self.socket.as_ref().and_then(Socket::relay_socket);
        let outbox = &mut self.outbox;
        match self.links.get_mut(&id) {
            Some(LinkState::Opening(opening)) => {
                opening.handle_connection_input(now, input, outbox);
            }
            Some(LinkState::Open(link)) => {
                link.handle_connection_input(input, &mut Context { now, relay_socket, outbox });
            }
            Some(LinkState::WebRtcOnly(link)) => {
                link.record_input(&input);
                if matches!(input, Input::LinkDown { .. }) {
                    link.log_failure(now, id, outbox);
                    self.links.remove(&id);
                }
                outbox.notify_session(input);
            }
            None => {}
        }
        self.advance_link(now, id);
    }

    /// The link that currently uses a peer connection.
    fn link_using_connection(&self, connection: LinkId) -> Option<LinkId> {
        let uses_connection = |link: &LinkId| self.connection(*link) == Some(connection);
        // A link's first connection has the link's own id, which usually saves the search.
        if uses_connection(&connection) {
            return Some(connection);
        }
        self.links.keys().copied().find(uses_connection)
    }

    /// Routes an encrypted packet from the relay to its link, and ignores it if there is none. Two players may have
    /// several links, which the record's `route` tells apart.
    fn handle_record(&mut self, now: Instant, sender: PlayerId, bytes: &[u8]) {
        let Some(record) = Record::decode(bytes) else { return };
        let relay_socket = self.socket.as_ref().and_then(Socket::relay_socket);
        let outbox = &mut self.outbox;

        let mut receiving_link = None;
        for (&id, state) in self.links.iter_mut() {
            let is_for_this_link = match state {
                LinkState::Open(link) if link.peer() == sender && link.route() == record.route => {
                    link.handle_record(&record, &mut Context { now, relay_socket, outbox });
                    true
                }
                LinkState::Opening(opening) => opening.buffer_early_record(record.route, bytes),
                LinkState::Open(_) | LinkState::WebRtcOnly(_) => false,
            };
            if is_for_this_link {
                receiving_link = Some(id);
                break;
            }
        }
        if let Some(id) = receiving_link {
            self.advance_link(now, id);
        }
    }

    /// Runs a link's timeouts and pending work, which may open or close the link. Called after its commands and inputs,
    /// and at its deadlines.
    fn advance_link(&mut self, now: Instant, id: LinkId) {
        let relay_socket = self.socket.as_ref().and_then(Socket::relay_socket);
        match self.links.get_mut(&id) {
            Some(LinkState::Opening(opening)) => {
                opening.advance(now, &mut self.outbox);
                if opening.is_complete() {
                    self.finish_opening(now, id);
                }
            }
            Some(LinkState::Open(link)) => {
                link.advance(&mut Context { now, relay_socket, outbox: &mut self.outbox });
                if link.is_over() {
                    self.fail_link(now, id);
                } else if link.poll_ping_timeout(now) {
                    // The peer is silent on every path, so this page's own network may be the cause.
                    self.probe_socket_if_quiet(now);
                }
            }
            Some(LinkState::WebRtcOnly(link)) => {
                let is_overdue = link.description_deadline.is_some_and(|at| at <= now);
                if is_overdue {
                    link.description_deadline = None;
                    self.outbox.mark_webrtc_silent(now);
                }
            }
            None => {}
        }
    }

    /// Opens a link whose ends have exchanged their public keys, and tells the session. Reports the link as down if the
    /// peer's key is invalid.
    fn finish_opening(&mut self, now: Instant, id: LinkId) {
        let Some(LinkState::Opening(opening)) = self.links.remove(&id) else { return };
        let Some((link, early_records)) = opening.finish(now, &mut self.outbox) else {
            self.outbox.notify_session(Input::LinkDown { link: id });
            return;
        };
        let peer = link.peer();
        self.links.insert(id, LinkState::Open(Box::new(link)));
        self.outbox.notify_session(Input::LinkUp { link: id });
        // The session must learn of the link before it gets the messages that arrived early.
        for record in &early_records {
            self.handle_record(now, peer, record);
        }
        self.advance_link(now, id);
    }

    /// Closes a link that the session has not asked to close, and tells the session.
    fn fail_link(&mut self, now: Instant, id: LinkId) {
        self.close_link(now, id);
        self.outbox.notify_session(Input::LinkDown { link: id });
    }

    fn close_link(&mut self, now: Instant, id: LinkId) {
        let relay_socket = self.socket.as_ref().and_then(Socket::relay_socket);
        let outbox = &mut self.outbox;
        match self.links.remove(&id) {
            Some(LinkState::WebRtcOnly(link)) => {
                link.log_missing_path(now, id, outbox);
                outbox.command(Command::Close { link: id });
            }
            Some(LinkState::Opening(mut opening)) => opening.close(outbox),
            Some(LinkState::Open(mut link)) => {
                link.close(&mut Context { now, relay_socket, outbox });
            }
            None => {}
        }
    }

    /// Does the work that is due on the links and on the socket.
    fn advance(&mut self, now: Instant) {
        let is_due = |state: &LinkState| state.next_wake().is_some_and(|at| at <= now);
        let due = self.links.iter().filter(|(_, state)| is_due(state));
        let due_ids: Vec<_> = due.map(|(&id, _)| id).collect();
        for id in due_ids {
            self.advance_link(now, id);
        }

        if let Some(socket) = &mut self.socket {
            let change = socket.advance(now, &mut self.outbox);
            self.handle_socket_change(now, change);
        }
    }
}

/// Sockets.
impl Transport {
    /// Handles a signalling message from any socket. The server's `OPEN` says whether it has a relay.
    fn handle_signalling(&mut self, now: Instant, socket: SocketId, envelope: Envelope<Payload>) {
        let has_relay = envelope == relay::announcement();
        if envelope.kind == Kind::Open {
            if !has_relay && self.has_relay != Some(false) {
                self.outbox
                    .socket_log
                    .info(now, format_args!("the server has no relay, so links need WebRTC"));
            }
            self.has_relay = Some(has_relay);
        }
        if !self.is_own_socket(socket) {
            self.outbox.notify_session(Input::Signalled { socket, envelope });
            return;
        }
        let Some(own_socket) = &mut self.socket else { return };
        let change =
            own_socket.handle_signalling(now, socket, envelope, has_relay, &mut self.outbox);
        self.handle_socket_change(now, change);
    }

    fn handle_closed(&mut self, now: Instant, socket: SocketId) {
        if !self.is_own_socket(socket) {
            self.outbox.notify_session(Input::SocketClosed { socket });
            return;
        }
        let Some(own_socket) = &mut self.socket else { return };
        let change = own_socket.handle_closed(socket, &mut self.outbox);
        self.handle_socket_change(now, change);
    }

    /// Handles a binary message from the relay. Malformed frames, and those of a replaced socket, are ignored.
    fn handle_frame(&mut self, now: Instant, socket: SocketId, bytes: &[u8]) {
        let Some(own_socket) = &mut self.socket else { return };
        let Some(frame) = Frame::decode(bytes) else { return };
        let is_current_socket = own_socket.handle_frame(now, socket, &frame);
        if is_current_socket && let Frame::Record { peer, record, .. } = frame {
            self.handle_record(now, peer, record);
        }
    }

    /// Whether a socket is for the player's own address, rather than a host's. That includes all spare sockets that the
    /// transport has opened, even closed ones.
    fn is_own_socket(&self, socket: SocketId) -> bool {
        Outbox::is_transport_id(socket.0)
            || self.socket.as_ref().is_some_and(|own_socket| own_socket.id_in_session() == socket)
    }

    fn probe_socket_if_quiet(&mut self, now: Instant) {
        if let Some(socket) = &mut self.socket {
            socket.probe_if_quiet(now, &mut self.outbox);
        }
    }

    /// Acts on a change of the player's own socket: drops a closed socket, or lets the links recover on a new one.
    fn handle_socket_change(&mut self, now: Instant, change: SocketChange) {
        match change {
            SocketChange::Closed => self.socket = None,
            SocketChange::Opened => {
                let relay_socket = self.socket.as_ref().and_then(Socket::relay_socket);
                let mut cx = Context { now, relay_socket, outbox: &mut self.outbox };
                for (_, state) in self.links.iter_mut() {
                    if let LinkState::Open(link) = state {
                        link.handle_new_socket(&mut cx);
                        link.advance(&mut cx);
                    }
                }
            }
            SocketChange::Nothing => {}
        }
    }
}

impl LinkState {
    fn next_wake(&self) -> Option<Instant> {
        match self {
            Self::WebRtcOnly(link) => link.description_deadline,
            Self::Opening(opening) => opening.next_wake(),
            Self::Open(link) => link.next_wake(),
        }
    }

    /// The id of the peer connection in use, if any. `link` is this link's own id.
    fn connection(&self, link: LinkId) -> Option<LinkId> {
        match self {
            Self::WebRtcOnly(_) => Some(link),
            Self::Opening(opening) => opening.connection(),
            Self::Open(link) => link.connection(),
        }
    }
}
