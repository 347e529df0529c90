//! A host and a guest, each a real session with its transport, and a server between them that does what a test says.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use game::{Action, Admission, GameEvent, Session};
use practice::IDEAL;
use seesaw_proof::key::Secret;
use seesaw_protocol::id::{Address, RoomId};
use seesaw_protocol::invitation::{Invitation, InviteCode};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::{self, Frame};
use seesaw_protocol::signalling::{Description, Envelope, Payload};
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Engine, Task, Transfer};
use seesaw_room::transport::{Incoming, Transport, WebRtc};
use seesaw_room::{Command, Config, Connection, Input, LinkId, Opening, SocketId};

pub(crate) const HOST: usize = 0;
pub(crate) const GUEST: usize = 1;
pub(crate) const NAMES: [&str; 2] = ["Anastasia", "Benedetto"];
pub(crate) const CODE: InviteCode = InviteCode::from_random(0x0123_4567_89ab_cdef);

/// The time that anything takes on any path.
const STEP: Duration = Duration::from_millis(10);

/// What the server passes on in place of a record. It gets the sender and the record.
pub(crate) type Tamper = Box<dyn FnMut(usize, Vec<u8>) -> Vec<Vec<u8>>>;

/// Changes a session description on its way. It gets the sender too.
pub(crate) type Rewrite = Box<dyn FnMut(usize, &mut String)>;

/// A session with its transport.
pub(crate) struct Page {
    pub(crate) engine: Engine<Session>,
    config: Config,
    /// The control messages that the session has sent, and those that it has got.
    pub(crate) sent: Vec<Vec<u8>>,
    pub(crate) received: Vec<Vec<u8>>,
    /// How many reactions the session has shown.
    pub(crate) reactions: usize,
    /// How many links the session has had.
    pub(crate) links: usize,
    /// How many peer connections and sockets the shell has made.
    pub(crate) connections: usize,
    pub(crate) sockets: usize,
    /// The latest peer connection.
    connection: Option<LinkId>,
    /// The sockets with an id up to this one are dead.
    dead_sockets: u32,
}

pub(crate) struct World {
    pub(crate) now: Instant,
    pub(crate) pages: [Page; 2],
    /// Whether peer connections open, and carry anything.
    pub(crate) has_direct_path: bool,
    /// Whether new sockets get an answer.
    pub(crate) opens_sockets: bool,
    pub(crate) tamper: Tamper,
    pub(crate) rewrite: Rewrite,
    /// Every byte of the players that the server has seen.
    pub(crate) seen: Vec<u8>,
    /// How many records it has got.
    pub(crate) records: usize,
    registered: BTreeMap<String, (usize, SocketId)>,
    on_their_way: VecDeque<(usize, Incoming)>,
}

pub(crate) fn config(at: usize) -> Config {
    Config {
        invitation: Invitation { room: RoomId::from_random(1), code: CODE },
        key: seesaw_proof::ideal::key(at as u64),
        incarnation: 0,
        token: "a secret".into(),
        profile: seesaw_room::profile(NAMES[at], 0).expect("the name is visible"),
        opening: if at == HOST { Opening::Create } else { Opening::Join },
        saved: None,
        saved_age: Duration::ZERO,
        seed: 1,
        secret: Secret([u8::from(at == HOST); 32]),
    }
}

impl Page {
    fn new(at: usize, now: Instant) -> Self {
        let config = config(at);
        let transport = Transport::new(&config, WebRtc::Available);
        Self {
            engine: Engine::new(Session::new(config.clone(), now), Some(transport)),
            config,
            sent: Vec::new(),
            received: Vec::new(),
            reactions: 0,
            links: 0,
            connections: 0,
            sockets: 0,
            connection: None,
            dead_sockets: 0,
        }
    }

    /// Counts or keeps what passes between the session and its transport.
    fn record(&mut self, transfer: &Transfer<GameEvent>) {
        match transfer {
            Transfer::Command(Command::Send { channel: Channel::Control, bytes, .. }) => {
                self.sent.push(bytes.to_vec());
            }
            Transfer::Input(Input::Received { channel: Channel::Control, bytes, .. }) => {
                self.received.push(bytes.clone());
            }
            Transfer::Input(Input::LinkUp { .. }) => self.links += 1,
            Transfer::Task(Task::Event(GameEvent::Reacted { .. })) => self.reactions += 1,
            _ => {}
        }
    }

    fn address(&self) -> Address {
        Address::Player { room: self.config.invitation.room, player: self.config.player() }
    }
}

impl World {
    pub(crate) fn new(has_direct_path: bool) -> Self {
        let now = Instant::from_micros(1_000_000);
        Self {
            now,
            pages: [HOST, GUEST].map(|at| Page::new(at, now)),
            has_direct_path,
            opens_sockets: true,
            tamper: Box::new(|_, record| vec![record]),
            rewrite: Box::new(|_, _| {}),
            seen: Vec::new(),
            records: 0,
            registered: BTreeMap::new(),
            on_their_way: VecDeque::new(),
        }
    }

    pub(crate) fn pass_ms(&mut self, millis: u64) {
        let end = self.now + Duration::from_millis(millis);
        while self.now < end {
            self.now = self.now + STEP;
            for (to, incoming) in std::mem::take(&mut self.on_their_way) {
                self.feed(to, incoming);
            }
            self.feed(HOST, Input::Tick);
            self.feed(GUEST, Input::Tick);
        }
    }

    /// For this long a page takes presses, while its messages and ticks wait. A tick comes first after that.
    pub(crate) fn stall_ms(&mut self, at: usize, millis: u64) {
        let end = self.now + Duration::from_millis(millis);
        while self.now < end {
            self.now = self.now + STEP;
            for (to, incoming) in std::mem::take(&mut self.on_their_way) {
                if to == at { self.send(to, incoming) } else { self.feed(to, incoming) }
            }
            self.feed(1 - at, Input::Tick);
            self.act(at, Action::Press { direction: game::Direction::Left, at: self.now });
        }
        self.feed(at, Input::Tick);
    }

    pub(crate) fn is_joined(&self) -> bool {
        matches!(
            self.pages[GUEST].engine.session().snapshot(self.now).connection,
            Connection::Connected { .. }
        )
    }

    /// The sockets of a page are dead, and nobody is told.
    pub(crate) fn kill_sockets(&mut self, at: usize) {
        let sockets = self.registered.values().filter(|(page, _)| *page == at);
        self.pages[at].dead_sockets = sockets.map(|(_, socket)| socket.0).max().unwrap_or(0);
    }

    pub(crate) fn feed(&mut self, at: usize, incoming: impl Into<Incoming>) {
        self.pages[at].engine.handle_input(self.now, incoming.into());
        self.settle(at);
    }

    pub(crate) fn act(&mut self, at: usize, action: Action) {
        let now = self.now;
        self.pages[at].engine.act(now, |session| session.act(now, action));
        self.settle(at);
    }

    fn settle(&mut self, at: usize) {
        while let Some(transfer) = self.pages[at].engine.poll_transfer() {
            self.pages[at].record(&transfer);
            match self.pages[at].engine.complete(self.now, transfer) {
                Some(Task::Command(command)) => self.carry_out(at, command),
                Some(Task::Frame { socket, bytes, .. }) => self.relay(at, socket, &bytes),
                Some(Task::Event(_)) | None => {}
            }
        }
    }

    fn send(&mut self, to: usize, incoming: impl Into<Incoming>) {
        self.on_their_way.push_back((to, incoming.into()));
    }

    fn carry_out(&mut self, at: usize, command: Command) {
        let others = if self.has_direct_path { self.pages[1 - at].connection } else { None };
        match command {
            Command::OpenSocket { socket, address, .. } => {
                self.pages[at].sockets += 1;
                if self.opens_sockets {
                    self.registered.insert(address.to_peer_id(), (at, socket));
                    self.send(at, Input::Signalled { socket, envelope: relay::announcement() });
                }
            }
            Command::Signal { socket, envelope } => self.signal(at, socket, envelope),
            Command::MakeOffer { link } | Command::MakeAnswer { link, .. } => {
                self.pages[at].connections += 1;
                self.pages[at].connection = Some(link);
                let description = Description { kind: String::new(), sdp: "v=0\r\n".into() };
                self.send(at, Input::Described { link, description });
            }
            Command::TakeAnswer { link, .. } => {
                if let Some(others) = others {
                    self.send(at, Input::LinkUp { link });
                    self.send(1 - at, Input::LinkUp { link: others });
                }
            }
            Command::Send { channel, bytes, .. } => {
                if let Some(link) = others {
                    self.send(1 - at, Input::Received { link, channel, bytes: bytes.to_vec() });
                }
            }
            command => {
                if let Some(answer) = IDEAL.answer(self.pages[at].config.key, &command) {
                    self.send(at, answer);
                }
            }
        }
    }

    /// The page and the socket at an address, if both ends of the way are alive.
    fn way(&self, from: (usize, SocketId), to: &str) -> Option<(usize, SocketId)> {
        let is_alive = |&(at, socket): &(usize, SocketId)| socket.0 > self.pages[at].dead_sockets;
        self.registered.get(to).copied().filter(|to| is_alive(&from) && is_alive(to))
    }

    fn signal(&mut self, at: usize, socket: SocketId, mut envelope: Envelope<Payload>) {
        self.seen.extend(format!("{envelope:?}").bytes());
        let src = self.registered.iter().find(|(_, way)| **way == (at, socket));
        envelope.src = src.map(|(id, _)| id.clone());
        if let Some(description) = envelope.payload.as_mut().and_then(|it| it.sdp.as_mut()) {
            (self.rewrite)(at, &mut description.sdp);
        }
        if let Some((to, socket)) = self.way((at, socket), envelope.dst.as_deref().unwrap_or("")) {
            self.send(to, Input::Signalled { socket, envelope });
        }
    }

    fn relay(&mut self, at: usize, from: SocketId, bytes: &[u8]) {
        self.seen.extend(bytes);
        let (to, frames) = match Frame::decode(bytes).expect("a transport sends frames") {
            Frame::Probe => (at, vec![bytes.to_vec()]),
            Frame::Record { channel, record, .. } => {
                self.records += 1;
                let peer = self.pages[at].config.player();
                let frame =
                    |record: Vec<u8>| Frame::Record { channel, peer, record: &record }.encode();
                (1 - at, (self.tamper)(at, record.to_vec()).into_iter().map(frame).collect())
            }
        };
        if let Some((to, socket)) = self.way((at, from), &self.pages[to].address().to_peer_id()) {
            frames.into_iter().for_each(|bytes| self.send(to, Incoming::Frame { socket, bytes }));
        }
    }

    /// Lets the host send a control message every 50 ms for this long.
    pub(crate) fn talk_ms(&mut self, millis: u64) {
        for step in 0..millis / 50 {
            let admission = if step % 2 == 0 { Admission::Closed } else { Admission::Ask };
            self.act(HOST, Action::Control(game::Control::Admit(admission)));
            self.pass_ms(50);
        }
    }

    /// Each session has had one link, and has got exactly the control messages of the other, but for the last few.
    pub(crate) fn assert_nothing_lost(&mut self) {
        let before = self.pages.each_ref().map(|page| page.sent.len());
        self.pass_ms(1_500);
        for (from, to) in [(HOST, GUEST), (GUEST, HOST)] {
            let sent = &self.pages[from].sent;
            let received = &self.pages[to].received;
            assert_eq!(self.pages[to].links, 1, "links of {}", NAMES[to]);
            assert!(sent.starts_with(received), "{} got what was not sent next", NAMES[to]);
            assert!(received.len() >= before[from], "{} lacks messages", NAMES[to]);
        }
    }
}
