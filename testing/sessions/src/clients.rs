//! Any number of sessions on one [`Loopback`], in virtual time: for tests, fuzz targets and examples.
//!
//! The network is perfect: every message arrives at the instant it is sent. Time stands still until [`Clients::pass`]
//! advances it. A test injects the faults that it needs: a client that vanishes, a forged message, a server that is
//! down. For random faults of a whole network, see the `simulation` crate.
//!
//! ```
//! use core::time::Duration;
//! use game::{Control, Direction, Phase};
//! use sessions::Clients;
//! use sessions::clients::player;
//!
//! let mut clients = Clients::connected(2);
//! clients.control(0, Control::Start);
//! clients.pass(Duration::from_secs(4));
//! clients.press(1, Direction::Left, 3);
//! clients.press(1, Direction::Right, 2);
//! clients.pass(Duration::from_secs(16));
//! let winners = vec![player(1)];
//! assert_eq!(clients.snapshot(0).phase, Phase::Result { winners, last: false });
//! ```

use core::time::Duration;
use std::collections::BTreeSet;

use game::message::Message;
use game::{Action, Control, Direction, GameEvent, Session, Snapshot};
use practice::{IDEAL, Loopback, Signatures};
use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::ideal;
use seesaw_proof::key::{PublicKey, Secret};
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Driven, Queued};
use seesaw_room::transport::Incoming;
use seesaw_room::{Config, Input, LinkId, Opening};

mod faults;
mod shell;

/// The game that all clients play.
pub const GAME: RoomId = RoomId::from_random(77);

/// The most outputs that one input may cause in one session. More are taken as a sign of an endless loop.
const OUTPUTS: usize = 4_096;

/// The most inputs that may be delivered at one instant, for the same reason.
const DELIVERIES: usize = 1_000_000;

/// The id of the player with this number. By convention, the number is the index of the player's first client.
#[must_use]
pub fn player(index: usize) -> PlayerId {
    PlayerId::of(GAME, key(index))
}

/// The public key of the player with this number.
#[must_use]
pub fn key(index: usize) -> PublicKey {
    ideal::key(index as u64)
}

/// The configuration of the first page of the player with this number.
#[must_use]
#[allow(clippy::missing_panics_doc, reason = "a letter and digits are always a name")]
pub fn config(index: usize, opening: Opening) -> Config {
    Config {
        invitation: Invitation::public(GAME),
        key: key(index),
        incarnation: 0,
        token: format!("token {index}"),
        profile: seesaw_room::profile(&format!("P{index}"), 0)
            .expect("a letter and digits are a name"),
        opening,
        saved: None,
        saved_age: Duration::ZERO,
        seed: 1,
        secret: Secret(hash(Purpose::Ideal, &[b"client", &index.to_be_bytes()])),
    }
}

/// A message that a session handed to its network.
#[derive(Clone, Debug)]
pub struct Sent {
    /// The link that it was sent on.
    pub link: LinkId,
    /// The link's channel that it was sent on.
    pub channel: Channel,
    /// The message, decoded.
    pub message: Message,
}

/// The treatment of messages on live channels, which may lose and repeat them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LiveDelivery {
    /// Delivers each once.
    Once,
    /// Loses all of them.
    Never,
    /// Delivers each twice.
    Twice,
}

#[derive(Clone, Debug)]
struct Client {
    config: Config,
    session: Session,
    events: Vec<GameEvent>,
    saved: Option<Vec<u8>>,
    sent: Vec<Sent>,
    /// Links that the session asked for and that neither side has closed.
    open_links: BTreeSet<LinkId>,
    /// The key with which its shell signs.
    signer: PublicKey,
    /// How far this client's clock is ahead of [`Clients::now`].
    clock_offset: Duration,
    vanished: bool,
    /// The inputs and actions that wait while its page sleeps; `None` while it is awake.
    asleep: Option<Vec<Queued<Action>>>,
    mute: bool,
    /// The protocol version that a test makes this client's hellos claim.
    version: Option<u32>,
    /// The links on which a message was delivered.
    heard: BTreeSet<LinkId>,
}

/// The clients. Each is named by its index, in the order in which they joined.
#[derive(Clone, Debug)]
pub struct Clients {
    clients: Vec<Client>,
    loopback: Loopback,
    now: Instant,
    server_down: bool,
    server_swaps: bool,
    signatures: Signatures,
    live: LiveDelivery,
    /// Two clients whose path is cut.
    cut_path: Option<(usize, usize)>,
    paths_blocked: bool,
    /// The clients without a network.
    offline: BTreeSet<usize>,
    /// The clients that are partitioned from all others.
    partitioned: BTreeSet<usize>,
    /// The player whose channels open after the peer's first message.
    opens_late: Option<PlayerId>,
}

impl Default for Clients {
    fn default() -> Self {
        Self::new()
    }
}

/// Making clients.
impl Clients {
    /// No clients yet, one second after the clock's zero.
    #[must_use]
    pub fn new() -> Self {
        Self {
            clients: Vec::new(),
            loopback: Loopback::default(),
            now: Instant::from_micros(1_000_000),
            server_down: false,
            server_swaps: false,
            signatures: IDEAL,
            live: LiveDelivery::Once,
            cut_path: None,
            paths_blocked: false,
            offline: BTreeSet::new(),
            partitioned: BTreeSet::new(),
            opens_late: None,
        }
    }

    /// A host and its guests, `players` in all, each connected for at least a second. Their clocks are
    /// hours apart.
    #[must_use]
    pub fn connected(players: usize) -> Self {
        let mut clients = Self::new();
        for index in 0..players {
            let opening = if index == 0 { Opening::Create } else { Opening::Join };
            let hours = Duration::from_secs(3_600 * index as u64);
            clients.join(config(index, opening), hours);
        }
        clients.pass(Duration::from_secs(1));
        clients
    }

    /// Opens a page whose clock is ahead of [`Self::now`] by `clock_offset`. Returns the client's index.
    pub fn join(&mut self, config: Config, clock_offset: Duration) -> usize {
        let client = self.open(config, clock_offset);
        self.settle();
        client
    }

    /// Opens a page like [`Self::join`], but leaves the page's messages queued until [`Self::deliver`].
    pub fn open(&mut self, config: Config, clock_offset: Duration) -> usize {
        let client = self.add(config, clock_offset);
        self.carry_out_all(client);
        client
    }

    /// Opens a page whose messages to its peers are lost, so that a test can speak in its place.
    pub fn join_mute(&mut self, config: Config) -> usize {
        let client = self.add(config, Duration::ZERO);
        self.clients[client].mute = true;
        self.carry_out_all(client);
        self.settle();
        client
    }

    /// Opens a page that claims the key of `config`, but signs with that of `signer`.
    pub fn join_with_key_of(&mut self, config: Config, signer: PublicKey) -> usize {
        let client = self.add(config, Duration::ZERO);
        self.clients[client].signer = signer;
        self.carry_out_all(client);
        self.settle();
        client
    }

    /// Loads a client's page again: the old page vanishes, and the same player joins in its next
    /// incarnation with what the old page has saved. Returns the new client's index.
    pub fn reload(&mut self, client: usize, opening: Opening, clock_offset: Duration) -> usize {
        let mut config = self.clients[client].config.clone();
        config.incarnation += 1;
        config.opening = opening;
        config.saved = self.clients[client].saved.clone();
        self.vanish(client);
        self.join(config, clock_offset)
    }

    fn add(&mut self, config: Config, clock_offset: Duration) -> usize {
        self.clients.push(Client {
            session: Session::new(config.clone(), self.now + clock_offset),
            signer: config.key,
            config,
            events: Vec::new(),
            saved: None,
            sent: Vec::new(),
            open_links: BTreeSet::new(),
            clock_offset,
            vanished: false,
            asleep: None,
            mute: false,
            version: None,
            heard: BTreeSet::new(),
        });
        self.clients.len() - 1
    }
}

/// Looking at a client.
impl Clients {
    /// How many clients there are, with those that have vanished.
    #[must_use]
    pub fn count(&self) -> usize {
        self.clients.len()
    }

    /// The session of a client.
    #[must_use]
    pub fn session(&self, client: usize) -> &Session {
        &self.clients[client].session
    }

    /// The snapshot of a client's session.
    #[must_use]
    pub fn snapshot(&self, client: usize) -> Snapshot {
        self.session(client).snapshot(self.local(client))
    }

    /// The events of a client since the last [`Self::forget`].
    #[must_use]
    pub fn events(&self, client: usize) -> &[GameEvent] {
        &self.clients[client].events
    }

    /// The messages that a client has sent since the last [`Self::forget`].
    #[must_use]
    pub fn sent(&self, client: usize) -> &[Sent] {
        &self.clients[client].sent
    }

    /// Forgets the events and the sent messages of a client.
    pub fn forget(&mut self, client: usize) {
        self.clients[client].events.clear();
        self.clients[client].sent.clear();
    }

    /// The bytes that a client last saved.
    #[must_use]
    pub fn saved(&self, client: usize) -> Option<&[u8]> {
        self.clients[client].saved.as_deref()
    }

    /// The latest link of a client to another one.
    #[must_use]
    pub fn link(&self, client: usize, other: usize) -> Option<LinkId> {
        self.loopback.link(client, other)
    }

    /// How many connections a client keeps open or tries to open.
    #[must_use]
    pub fn open_links(&self, client: usize) -> usize {
        self.clients[client].open_links.len()
    }
}

/// Inputs of clients.
impl Clients {
    /// Delivers an input, and then all inputs that follow from it.
    pub fn input(&mut self, client: usize, input: Input) {
        self.handle(client, input);
        self.settle();
    }

    /// Lets a client's player act, and then delivers all inputs that follow from it.
    pub fn act(&mut self, client: usize, action: Action) {
        self.handle(client, Queued::Action(action));
        self.settle();
    }

    /// Delivers only this input or action. The inputs that follow from it stay queued until [`Self::deliver`].
    ///
    /// # Panics
    /// If the session sends an invalid message, or produces outputs without end.
    pub fn handle(&mut self, client: usize, queued: impl Into<Queued<Action>>) {
        let now = self.local(client);
        let record = &mut self.clients[client];
        if record.vanished {
            return;
        }
        if let Some(waiting) = &mut record.asleep {
            return waiting.push(queued.into());
        }

        match queued.into() {
            Queued::Action(action) => record.session.act(now, action),
            Queued::Incoming(Incoming::Input(input)) => {
                if let Input::LinkDown { link } = input {
                    record.open_links.remove(&link);
                }
                record.session.handle_input(now, input);
            }
            // This network has no relay.
            Queued::Incoming(Incoming::Frame { .. }) => {}
        }
        self.carry_out_all(client);
    }

    /// Delivers at most `max_inputs` of the inputs that are on their way. Returns false once none is left.
    pub fn deliver(&mut self, max_inputs: usize) -> bool {
        for _ in 0..max_inputs {
            let Some((client, input)) = self.loopback.poll_input() else { return false };
            if self.offline.contains(&client) && matches!(input, Input::Received { .. }) {
                continue;
            }
            if let Input::Received { link, .. } = &input {
                self.clients[client].heard.insert(*link);
            }
            if self.is_too_early(client, &input) {
                self.loopback.post(client, input);
            } else {
                self.handle(client, input);
            }
        }
        true
    }

    /// Delivers a player's `Control` to its session.
    pub fn control(&mut self, client: usize, control: Control) {
        self.act(client, Action::Control(control));
    }

    /// Presses a key `times` times, now.
    pub fn press(&mut self, client: usize, direction: Direction, times: usize) {
        for _ in 0..times {
            let at = self.local(client);
            self.act(client, Action::Press { direction, at });
        }
    }
}

/// Time.
impl Clients {
    /// The time on the clock of a client that joined without a clock offset.
    #[must_use]
    pub fn now(&self) -> Instant {
        self.now
    }

    /// The time on a client's clock.
    #[must_use]
    pub fn local(&self, client: usize) -> Instant {
        self.now + self.clients[client].clock_offset
    }

    /// Lets time pass. Each client gets the ticks that it asks for.
    ///
    /// # Panics
    /// A session asks for another tick at the instant of the last one.
    pub fn pass(&mut self, span: Duration) {
        let end = self.now + span;
        while let Some((at, client)) = self.next_wake().filter(|&(at, _)| at <= end) {
            // A client that slept may have a wake time in the past.
            self.now = self.now.max(at);
            self.input(client, Input::Tick);
            let again = self.session(client).next_wake();
            let is_ahead = again.is_none_or(|at| at > self.local(client));
            assert!(is_ahead, "client {client} asks to be woken now or in the past");
        }
        self.now = end;
    }

    /// Lets time pass until `done`.
    ///
    /// # Panics
    /// It is not done within `limit`.
    pub fn pass_until(&mut self, what: &str, limit: Duration, done: impl Fn(&Self) -> bool) {
        let end = self.now + limit;
        while !done(self) {
            assert!(self.now < end, "not within {limit:?}: {what}");
            self.pass(Duration::from_millis(10));
        }
    }

    /// Lets time pass without a tick for anybody, as while all machines sleep.
    pub fn sleep(&mut self, span: Duration) {
        self.now = self.now + span;
    }

    fn next_wake(&self) -> Option<(Instant, usize)> {
        let is_awake = |client: &Client| !client.vanished && client.asleep.is_none();
        let awake = self.clients.iter().enumerate().filter(|(_, client)| is_awake(client));
        let wakes = awake
            .filter_map(|(i, client)| Some((client.session.next_wake()? - client.clock_offset, i)));
        wakes.min()
    }
}
