//! The signalling server, which is the real [`broker`] with its relay, and the sockets between it and the pages. In
//! some runs the server behaves like PeerJS's [`public`] one.

mod public;

use core::net::{IpAddr, Ipv4Addr};
use core::ops::{Index, IndexMut};
use core::time::Duration;
use std::collections::BTreeMap;

use broker::relay::{Disposition, Relay, RelayConfig};
use broker::{Broker, CloseReason};
use seesaw_protocol::id::Address;
use seesaw_protocol::limits;
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_room::transport::Incoming;
use seesaw_room::{Input, SocketId};

use crate::environment::Environment;
use crate::event::{Delivery, Event};
use crate::ids::{SocketNo, TabId};
use crate::paths::Reach;
use crate::pipe::Pipe;
use crate::plan::{OwnMessages, Plan};
use crate::program::Program;
use crate::tab::Tab;
use crate::time::Moment;
use crate::uplink::Carrier;

/// About the size of a signalling message with a description, in bytes.
const PAYLOAD_BYTES: usize = 900;

/// About the size of a signalling message with a candidate, in bytes.
const CANDIDATE_BYTES: usize = 250;

/// About the size of a signalling message without a payload, in bytes.
const BARE_BYTES: usize = 64;

/// The server and all sockets to it.
#[derive(Debug)]
pub(crate) struct Signalling {
    server: Server,
    /// As in the [`Plan`].
    public: Option<OwnMessages>,
    sockets: Sockets,
    /// For each tab, the sockets that its page holds.
    held: Vec<BTreeMap<SocketId, SocketNo>>,
}

#[derive(Debug)]
struct Server {
    broker: Broker<Payload>,
    relay: Option<Relay>,
    is_up: bool,
    /// When the broker is going to be woken, and the ticket of that alarm.
    alarm: Option<(Moment, u64)>,
    tickets: u64,
    /// The sockets that the broker may still name.
    sockets: BTreeMap<broker::SocketId, SocketNo>,
}

/// A socket, as both sides see it.
#[derive(Debug)]
struct Socket {
    tab: TabId,
    id: SocketId,
    address: Address,
    token: String,
    /// Whether the page still holds it.
    is_held: bool,
    wants_relay: bool,
    /// Whether its machine is in another network by now, so that nothing passes.
    is_severed: bool,
    to_server: Pipe<FromPage>,
    to_page: Pipe<FromServer>,
    backlog: public::Backlog,
}

#[derive(Debug)]
enum FromPage {
    Message(Box<Envelope<Payload>>),
    Frame(Vec<u8>),
}

#[derive(Debug)]
enum FromServer {
    Message(Box<Envelope<Payload>>),
    Frame(Vec<u8>),
    Closed,
}

#[derive(Debug, Default)]
struct Sockets(Vec<Socket>);

impl Sockets {
    fn ids(&self) -> impl Iterator<Item = SocketNo> + use<> {
        (0..self.0.len()).map(SocketNo::new)
    }
}

impl Index<SocketNo> for Sockets {
    type Output = Socket;

    fn index(&self, socket: SocketNo) -> &Socket {
        &self.0[socket.index()]
    }
}

impl IndexMut<SocketNo> for Sockets {
    fn index_mut(&mut self, socket: SocketNo) -> &mut Socket {
        &mut self.0[socket.index()]
    }
}

impl Server {
    fn new(config: broker::Config, has_relay: bool) -> Self {
        Self {
            broker: Broker::new(config),
            relay: has_relay.then(|| Relay::new(RelayConfig::default())),
            is_up: true,
            alarm: None,
            tickets: 0,
            sockets: BTreeMap::new(),
        }
    }
}

fn reaches_server(env: &Environment, tab: TabId) -> bool {
    env.network.connects(tab, env.network.server())
}

const fn approximate_bytes(message: &Envelope<Payload>) -> usize {
    if message.payload.is_some() { PAYLOAD_BYTES } else { BARE_BYTES }
}

/// The broker's number of a socket.
const fn broker_id(socket: SocketNo) -> broker::SocketId {
    broker::SocketId(socket.index() as u64)
}

/// Questions, which change nothing.
impl Signalling {
    pub(crate) fn new(plan: &Plan) -> Self {
        Self {
            server: Server::new(plan.broker.clone(), plan.has_relay),
            public: plan.public_server,
            sockets: Sockets::default(),
            held: vec![BTreeMap::new(); plan.players.len()],
        }
    }

    /// Whether the page in a tab could use the relay now.
    pub(crate) fn relays_for(&self, env: &Environment, page: &Tab<impl Program>) -> bool {
        let has_relay = self.server.relay.is_some() && page.reach() != Reach::WithoutRelay;
        has_relay && self.server.is_up && reaches_server(env, page.id())
    }

    /// When the last message that is on its way to or from the server arrives.
    pub(crate) fn last_arrival(&self) -> Moment {
        let last_of = |socket: &Socket| {
            let to_server = (socket.to_server.len() > 0).then(|| socket.to_server.last());
            let to_page = (socket.to_page.len() > 0).then(|| socket.to_page.last());
            to_server.max(to_page).max(socket.backlog.done_at())
        };
        self.sockets.0.iter().filter_map(last_of).max().unwrap_or_default()
    }

    /// How many sockets all pages have opened so far.
    #[cfg(test)]
    pub(crate) const fn opened(&self) -> usize {
        self.sockets.0.len()
    }

    /// How many sockets a tab's page holds.
    pub(crate) fn socket_count(&self, tab: TabId) -> usize {
        self.held[tab.index()].len()
    }

    /// The sockets that a tab's page holds.
    pub(crate) fn sockets(&self, tab: TabId) -> impl Iterator<Item = SocketId> {
        self.held[tab.index()].keys().copied()
    }

    /// The addresses under which a tab's page is, or wants to be, at the server.
    pub(crate) fn addresses(&self, tab: TabId) -> impl Iterator<Item = Address> {
        self.held[tab.index()].values().map(|&socket| self.sockets[socket].address)
    }
}

/// The page's side.
impl Signalling {
    pub(crate) fn open(
        &mut self,
        env: &mut Environment,
        page: &Tab<impl Program>,
        id: SocketId,
        address: Address,
        token: String,
    ) {
        let tab = page.id();
        let wants_relay = page.reach() != Reach::WithoutRelay;
        let socket = SocketNo::new(self.sockets.0.len());
        let new = Socket {
            tab,
            id,
            address,
            token,
            is_held: true,
            wants_relay,
            is_severed: false,
            to_server: Pipe::default(),
            to_page: Pipe::default(),
            backlog: public::Backlog::default(),
        };
        self.sockets.0.push(new);
        self.held[tab.index()].insert(id, socket);
        let mut opening = Duration::ZERO;
        if self.public.is_some() {
            env.queue.after(Duration::ZERO, Event::SocketIsForeign { socket });
            opening = env.rng.millis(public::OPENING_MS.0, public::OPENING_MS.1);
        }
        if self.server.is_up && reaches_server(env, tab) {
            let server = env.network.server();
            let round_trip = env.network.delay(tab, server) + env.network.delay(server, tab);
            let at = env.now() + round_trip * 2 + opening;
            self.sockets[socket].to_server.not_before(at);
            env.queue.at(at, Event::SocketOpens { socket });
        } else {
            fail_soon(env, socket);
        }
    }

    pub(crate) fn send(
        &mut self,
        env: &mut Environment,
        tab: TabId,
        id: SocketId,
        message: Envelope<Payload>,
    ) {
        self.upload(env, tab, id, FromPage::Message(Box::new(message)));
    }

    pub(crate) fn send_frame(
        &mut self,
        env: &mut Environment,
        tab: TabId,
        id: SocketId,
        bytes: Vec<u8>,
    ) {
        self.upload(env, tab, id, FromPage::Frame(bytes));
    }

    fn upload(&mut self, env: &mut Environment, tab: TabId, id: SocketId, message: FromPage) {
        let Some(&socket) = self.held[tab.index()].get(&id) else { return };
        let server = env.network.server();
        let bytes = match &message {
            FromPage::Message(envelope) if envelope.kind == Kind::Candidate => CANDIDATE_BYTES,
            FromPage::Message(envelope) => approximate_bytes(envelope),
            FromPage::Frame(bytes) => bytes.len(),
        };
        let size = Carrier::WebSocket.bytes_on_line(bytes);
        let (arrives, _) = env.network.reliably(env.queue.now(), tab, server, size);
        let at = self.sockets[socket].to_server.send(message, arrives);
        env.queue.at(at, Event::ToServer { socket });
    }

    pub(crate) fn close(&mut self, env: &mut Environment, tab: TabId, id: SocketId) {
        let Some(socket) = self.held[tab.index()].remove(&id) else { return };
        self.sockets[socket].is_held = false;
        if reaches_server(env, tab) && !self.sockets[socket].is_severed {
            let server = env.network.server();
            let size = Carrier::WebSocket.bytes_on_line(0);
            let (arrives, _) = env.network.reliably(env.queue.now(), tab, server, size);
            let at = arrives.max(self.sockets[socket].to_server.last());
            env.queue.at(at, Event::SocketGone { socket });
        }
    }

    /// A page disappears. Its operating system closes its sockets, unless the machine lost `power`.
    pub(crate) fn abandon(&mut self, env: &mut Environment, tab: TabId, power: bool) {
        if !power {
            for id in self.held[tab.index()].keys().copied().collect::<Vec<_>>() {
                self.close(env, tab, id);
            }
            return;
        }
        for socket in core::mem::take(&mut self.held[tab.index()]).into_values() {
            self.sockets[socket].is_held = false;
            self.sockets[socket].to_server.clear();
        }
    }

    /// A machine has changed its network. Neither side learns that its sockets are dead.
    pub(crate) fn sever(&mut self, tab: TabId) {
        for &socket in self.held[tab.index()].values() {
            self.sockets[socket].is_severed = true;
        }
    }

    /// TCP gives up a tab's dead sockets. Only a page that gets no echoes has to wait for that, so only its sockets
    /// end: any other page must notice them by itself. Returns the longest time that this takes.
    pub(crate) fn time_out_unprobed(&self, env: &mut Environment, tab: TabId) -> Duration {
        let mut longest = Duration::ZERO;
        if matches!(self.public, None | Some(OwnMessages::Delivered)) {
            return longest;
        }
        for &socket in self.held[tab.index()].values() {
            let span = env.rng.millis(8_000, 40_000);
            env.queue.after(span, Event::SocketFails { socket });
            longest = longest.max(span);
        }
        longest
    }

    /// The browser tells the page that a socket leads to another site.
    pub(crate) fn report_foreign(&self, socket: SocketNo) -> Option<Delivery> {
        let Socket { tab, is_held, .. } = self.sockets[socket];
        is_held.then(|| Delivery::new(tab, Input::ForeignServer))
    }

    /// The page notices that a socket cannot be opened, or is broken.
    pub(crate) fn fail(&mut self, socket: SocketNo) -> Option<Delivery> {
        let Socket { tab, id, ref mut is_held, .. } = self.sockets[socket];
        if !core::mem::replace(is_held, false) {
            return None;
        }
        self.held[tab.index()].remove(&id);
        Some(Delivery::new(tab, Input::SocketClosed { socket: id }))
    }

    /// Paths to the server were cut: TCP gives up after a while, unless they are healed in time.
    pub(crate) fn watch(&self, env: &mut Environment) {
        for socket in self.sockets.ids() {
            let Socket { tab, is_held, .. } = self.sockets[socket];
            if is_held && !reaches_server(env, tab) {
                let epoch = env.network.epoch(tab, env.network.server());
                let span = env.rng.millis(8_000, 40_000);
                env.queue.after(span, Event::SocketStale { socket, epoch });
            }
        }
    }

    /// The page gives up a socket whose path has been cut ever since `epoch`.
    pub(crate) fn give_up(
        &mut self,
        env: &Environment,
        socket: SocketNo,
        epoch: u32,
    ) -> Option<Delivery> {
        let tab = self.sockets[socket].tab;
        let is_stale =
            !reaches_server(env, tab) && env.network.epoch(tab, env.network.server()) == epoch;
        if is_stale { self.fail(socket) } else { None }
    }

    /// The next message on a socket reaches its page, or waits until its path is healed.
    pub(crate) fn arrives_at_page(
        &mut self,
        env: &Environment,
        socket: SocketNo,
    ) -> Option<Delivery> {
        let Socket { tab, id, is_held, is_severed, ref mut to_page, .. } = self.sockets[socket];
        if !reaches_server(env, tab) {
            to_page.miss();
            return None;
        }
        match to_page.arrive()? {
            _ if is_severed => None,
            FromServer::Message(_) | FromServer::Frame(_) if !is_held => None,
            FromServer::Message(envelope) => {
                Some(Delivery::new(tab, Input::Signalled { socket: id, envelope: *envelope }))
            }
            FromServer::Frame(bytes) => {
                Some(Delivery::new(tab, Incoming::Frame { socket: id, bytes }))
            }
            FromServer::Closed => self.fail(socket),
        }
    }
}

/// The server's side.
impl Signalling {
    /// The request to open a socket reaches the server.
    pub(crate) fn opens(&mut self, env: &mut Environment, socket: SocketNo) {
        let Socket { tab, is_held, wants_relay, is_severed, ref address, ref token, .. } =
            self.sockets[socket];
        if !is_held || is_severed {
            return;
        }
        if !self.server.is_up || !reaches_server(env, tab) {
            fail_soon(env, socket);
            return;
        }
        let mut params = broker::ConnectParams::new(&address.to_peer_id(), token);
        params.lease = Some(limits::SIGNAL_LEASE);
        // All players are at one school.
        let source = broker::Source::from(IpAddr::V4(Ipv4Addr::LOCALHOST));
        self.server.sockets.insert(broker_id(socket), socket);
        if wants_relay && let Some(relay) = &mut self.server.relay {
            relay.connect(broker_id(socket), source);
        }
        self.pass_to_broker(
            env,
            broker::Input::Connected { socket: broker_id(socket), source, params },
        );
    }

    /// The next message on a socket reaches the server, or waits until its path is healed.
    pub(crate) fn arrives_at_server(&mut self, env: &mut Environment, socket: SocketNo) {
        if !reaches_server(env, self.sockets[socket].tab) {
            self.sockets[socket].to_server.miss();
            return;
        }
        let Some(message) = self.sockets[socket].to_server.arrive() else { return };
        let is_severed = self.sockets[socket].is_severed;
        let number = socket;
        let socket = broker_id(number);
        match message {
            _ if is_severed || !self.server.sockets.contains_key(&socket) => {}
            FromPage::Message(message) if self.public.is_some() => {
                self.receive_at_public_server(env, number, *message);
            }
            FromPage::Message(message) => {
                let bytes = approximate_bytes(&message);
                self.pass_to_broker(
                    env,
                    broker::Input::Received { socket, message: *message, bytes },
                );
            }
            FromPage::Frame(bytes) => self.relay(env, socket, bytes),
        }
    }

    fn relay(&mut self, env: &mut Environment, socket: broker::SocketId, bytes: Vec<u8>) {
        let relay = self.server.relay.as_mut().expect("a page sends frames only to a relay");
        let now = env.now().at_server();
        match relay.receive(now, socket, &bytes).0 {
            Disposition::Echo => self.transmit(env, socket, FromServer::Frame(bytes)),
            Disposition::Pass(parcel) => {
                if let Some(to) = relay.deliver(now, &parcel) {
                    self.transmit(env, to, FromServer::Frame(parcel.frame));
                }
            }
            Disposition::Invalid => {
                self.transmit(env, socket, FromServer::Closed);
                env.queue.after(
                    Duration::ZERO,
                    Event::SocketGone { socket: self.server.sockets[&socket] },
                );
            }
            Disposition::OverLimit | Disposition::Unregistered => {}
        }
    }

    /// The server notices that a socket is closed.
    pub(crate) fn gone(&mut self, env: &mut Environment, socket: SocketNo) {
        let socket = broker_id(socket);
        if self.server.sockets.remove(&socket).is_some() {
            self.pass_to_broker(env, broker::Input::Closed { socket });
        }
    }

    /// The server's alarm goes off.
    pub(crate) fn wake(&mut self, env: &mut Environment, ticket: u64) {
        if self.server.alarm.is_some_and(|(_, current)| current == ticket) {
            self.server.alarm = None;
            self.pass_to_broker(env, broker::Input::Tick);
        }
    }

    fn pass_to_broker(&mut self, env: &mut Environment, input: broker::Input<Payload>) {
        self.server.broker.handle_input(env.now().at_server(), input);
        while let Some(output) = self.server.broker.poll_output() {
            let command = match output {
                broker::Output::Command(command) => command,
                broker::Output::Event(event) => {
                    if let Some(relay) = &mut self.server.relay {
                        relay.observe(&event);
                    }
                    continue;
                }
            };
            match command {
                broker::Command::Send { socket, message, .. } => self.reply(env, socket, message),
                broker::Command::Refuse { socket, refusal } => {
                    self.reply(env, socket, Envelope::bare(refusal.kind()));
                    self.hang_up(env, socket);
                }
                // No player sends enough to be paused, and the simulated server has no other node to forward to.
                broker::Command::Pause { .. } | broker::Command::Forward { .. } => {}
                broker::Command::Close { socket, reason } => {
                    if reason == CloseReason::Replaced {
                        // The real server closes it with a code that the client reports as a taken id.
                        self.reply(env, socket, Envelope::bare(Kind::IdTaken));
                    }
                    self.hang_up(env, socket);
                }
            }
        }
        self.set_alarm(env);
    }

    fn reply(
        &mut self,
        env: &mut Environment,
        socket: broker::SocketId,
        message: Envelope<Payload>,
    ) {
        let has_relay = self.server.relay.as_ref().is_some_and(|relay| relay.serves(socket));
        let is_announced = has_relay && message.kind == Kind::Open;
        let message = if is_announced { seesaw_protocol::relay::announcement() } else { message };
        self.transmit(env, socket, FromServer::Message(Box::new(message)));
    }

    fn hang_up(&mut self, env: &mut Environment, socket: broker::SocketId) {
        self.transmit(env, socket, FromServer::Closed);
        self.server.sockets.remove(&socket);
    }

    fn transmit(&mut self, env: &mut Environment, socket: broker::SocketId, what: FromServer) {
        let Some(&socket) = self.server.sockets.get(&socket) else { return };
        let Socket { tab, ref mut to_page, .. } = self.sockets[socket];
        let server = env.network.server();
        // The server's uplink is never narrow, so the size does not matter.
        let (arrives, _) = env.network.reliably(env.queue.now(), server, tab, 0);
        let at = to_page.send(what, arrives);
        env.queue.at(at, Event::ToPage { socket });
    }

    fn set_alarm(&mut self, env: &mut Environment) {
        let server = &mut self.server;
        let Some(due) = server.broker.next_wake().map(Moment::of_server) else { return };
        if server.alarm.is_none_or(|(at, _)| due < at) {
            server.tickets += 1;
            server.alarm = Some((due, server.tickets));
            env.queue.at(due, Event::ServerWake { ticket: server.tickets });
        }
    }

    /// Plans the arrival of messages again that could not arrive while their path was cut.
    pub(crate) fn resend_missed(&mut self, env: &mut Environment) {
        for socket in self.sockets.ids() {
            if !reaches_server(env, self.sockets[socket].tab) {
                continue;
            }
            let span = env.rng.millis(20, 2_000);
            for _ in 0..self.sockets[socket].to_page.take_missed() {
                env.queue.after(span, Event::ToPage { socket });
            }
            for _ in 0..self.sockets[socket].to_server.take_missed() {
                env.queue.after(span, Event::ToServer { socket });
            }
        }
    }

    /// The server stops: it loses its state, and every socket breaks.
    pub(crate) fn stop_server(&mut self, env: &mut Environment, config: broker::Config) {
        let tickets = self.server.tickets;
        self.server =
            Server { is_up: false, tickets, ..Server::new(config, self.server.relay.is_some()) };
        for socket in self.sockets.ids() {
            if self.sockets[socket].is_held {
                let span = env.rng.millis(5, 300);
                env.queue.after(span, Event::SocketFails { socket });
            }
        }
    }

    pub(crate) fn start_server(&mut self) {
        self.server.is_up = true;
    }
}

/// A socket cannot be opened: its page notices at once, or only after some seconds.
fn fail_soon(env: &mut Environment, socket: SocketNo) {
    let span: Duration = env.rng.millis(5, 4_000);
    env.queue.after(span, Event::SocketFails { socket });
}
