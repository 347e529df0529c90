//! The sockets to the signalling server: one under the player's own address, one under a host address while the player
//! hosts, and two more while it sends beacons. [`Signalling`] opens them, keeps them alive and opens them again. It
//! hands the messages of peers on to the session, which takes its commands after each call.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::{Address, GameId, PlayerId};
use protocol::limits::SIGNAL_HEARTBEAT;
use protocol::signalling::{Candidate, Envelope, Kind, Payload};
use protocol::time::Instant;

use crate::input::SocketId;
use crate::limits;
use crate::output::Command;

/// The connection name in a [`sign_of_life`]. No link has this name, so a page that expects none ignores it.
pub(super) const SIGN_OF_LIFE: &str = "dc_self";

/// The meaning of a server's message for the session.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it lives for one match")]
pub(crate) enum Notice {
    /// The session has nothing to do.
    Nothing,
    /// The server has registered a new socket under the player's own address. If it `replaces` a socket that seemed
    /// open, the messages in flight on the old socket are lost.
    Registered { replaces: bool },
    /// The server says that another client has registered this player's own address. It is asked for
    /// again after [`limits::TAKEN_RETRY`].
    AddressTaken,
    /// Another host is registered at the host address with this index, or was lately. The session
    /// should connect with it.
    HostAddressTaken(u8),
    /// A message from a peer, or the server's report that a peer is absent.
    FromPeer(Envelope<Payload>),
}

#[derive(Clone, Debug)]
struct Socket {
    id: SocketId,
    address: Address,
    /// Whether the server has registered the player's own address. It is not set for a host address.
    is_open: bool,
    heartbeat_at: Instant,
    /// When the first heartbeat was sent since the server was last heard.
    silent_since: Option<Instant>,
}

impl Socket {
    /// The index of the host address that the socket registers, if it is one.
    fn host_index(&self) -> Option<u8> {
        match self.address {
            Address::Host { index, .. } => Some(index),
            Address::Player { .. } => None,
        }
    }
}

/// The sockets of a host under the game's host addresses.
#[derive(Clone, Debug, Default)]
struct HostSockets {
    /// The socket under the address that this host has.
    held: Option<Socket>,
    /// Whether the server last reported that this host holds the first address. Reset when the page sleeps.
    has_first: bool,
    /// An attempt at an address with a lower index.
    wanted: Option<Socket>,
    /// When the next attempt is due.
    retry_at: Option<Instant>,
    /// How many sockets were closed since one last stayed open.
    failures: u32,
    /// The sockets that carry nothing but beacons.
    beacons: [Option<Socket>; limits::BEACON_SOCKETS],
    /// The earliest time at which closed beacon sockets may be reopened.
    beacons_from: Instant,
}

/// The signalling sockets of a session.
#[derive(Clone, Debug)]
pub(crate) struct Signalling {
    game: GameId,
    me: PlayerId,
    token: String,
    last_socket: u32,
    own: Option<Socket>,
    /// When the socket under the player's own address is opened again.
    reopen_at: Option<Instant>,
    failures: u32,
    was_reached: bool,
    /// The sockets of the host, while this player hosts.
    host: Option<HostSockets>,
    commands: Vec<Command>,
    seed: u64,
}

impl Signalling {
    /// Opens the player's own address.
    pub(crate) fn new(game: GameId, me: PlayerId, token: String, seed: u64, now: Instant) -> Self {
        let mut signalling = Self {
            game,
            me,
            token,
            last_socket: 0,
            own: None,
            reopen_at: None,
            failures: 0,
            was_reached: false,
            host: None,
            commands: Vec::new(),
            seed,
        };
        signalling.open_own(now);
        signalling
    }

    /// The socket under the player's own address. It may not be open yet; messages on it then wait in
    /// the shell.
    pub(crate) fn own(&self) -> Option<SocketId> {
        self.own.as_ref().map(|socket| socket.id)
    }

    /// Whether the server has registered the player's own address.
    pub(crate) fn is_open(&self) -> bool {
        self.own.as_ref().is_some_and(|socket| socket.is_open)
    }

    /// Whether this player holds the first host address, or held it when it last reached the server and has not
    /// slept since.
    pub(crate) fn has_first_host_address(&self) -> bool {
        self.host.as_ref().is_some_and(|host| host.has_first)
    }

    /// Whether the server was reached at any time.
    pub(crate) fn was_reached(&self) -> bool {
        self.was_reached
    }

    /// How many sockets in a row could not be opened, or did not stay open.
    pub(crate) fn failures(&self) -> u32 {
        self.failures
    }

    /// Whether this is one of the present sockets.
    pub(crate) fn knows(&self, id: SocketId) -> bool {
        self.sockets().any(|socket| socket.id == id)
    }

    /// The commands since the last call.
    pub(crate) fn take_commands(&mut self) -> Vec<Command> {
        core::mem::take(&mut self.commands)
    }

    /// Begins to register the first host address, or the next one that is free.
    pub(crate) fn start_hosting(&mut self, now: Instant) {
        if self.host.is_none() {
            self.want_host_address(0, now);
        }
    }

    /// Gives up the host address.
    pub(crate) fn stop_hosting(&mut self) {
        if let Some(host) = self.host.take() {
            for socket in [host.held, host.wanted].into_iter().chain(host.beacons).flatten() {
                self.commands.push(Command::CloseSocket { socket: socket.id });
            }
        }
    }

    /// Sends a player a beacon on each socket of this host but the one that carries the relay's frames.
    pub(crate) fn send_beacon(&mut self, now: Instant, player: PlayerId) {
        self.open_beacon_sockets(now);
        let Some(host) = &self.host else { return };
        for socket in host.beacons.iter().chain([&host.held]).flatten() {
            let envelope = sign_of_life(Address::Player { game: self.game, player });
            self.commands.push(Command::Signal { socket: socket.id, envelope });
        }
    }

    /// Opens the sockets for beacons that are not open. Their addresses follow the player's own, and belong to no key.
    fn open_beacon_sockets(&mut self, now: Instant) {
        let Some(mut host) = self.host.take_if(|host| host.beacons_from <= now) else { return };
        for (socket, distance) in host.beacons.iter_mut().zip(1..) {
            let player = PlayerId::from_random(self.me.to_bits().wrapping_add(distance));
            socket
                .get_or_insert_with(|| self.open(Address::Player { game: self.game, player }, now));
        }
        self.host = Some(HostSockets { beacons_from: now + limits::BACKOFF.1, ..host });
    }

    /// Sends a message to this player itself through the server. When it arrives, all earlier messages that the server
    /// had for this player have arrived too.
    pub(crate) fn send_echo(&mut self) {
        if let Some(Socket { id, address, .. }) = self.own {
            self.commands.push(Command::Signal { socket: id, envelope: sign_of_life(address) });
        }
    }

    /// Closes all sockets.
    pub(crate) fn close(&mut self) {
        self.stop_hosting();
        if let Some(socket) = self.own.take() {
            self.commands.push(Command::CloseSocket { socket: socket.id });
        }
        self.reopen_at = None;
    }

    /// Opens closed sockets at once, and tests the others.
    pub(crate) fn retry(&mut self, now: Instant) {
        if self.own.is_none() {
            self.open_own(now);
        }
        self.retry_host_address(now);
        for socket in self.sockets_mut() {
            socket.silent_since = None;
            socket.heartbeat_at = now;
        }
    }

    /// Extends the wait for each heartbeat by a span in which this page was deaf.
    pub(crate) fn excuse(&mut self, span: Duration) {
        for since in self.sockets_mut().filter_map(|it| it.silent_since.as_mut()) {
            *since = *since + span;
        }
    }

    /// After a late wake-up, treats every socket as alive: silence during sleep proves nothing.
    pub(crate) fn forgive_silence(&mut self) {
        self.sockets_mut().for_each(|socket| socket.silent_since = None);
    }

    /// The page has slept, so the server may have given its host address to another. The address counts as held
    /// again when a heartbeat comes back.
    pub(crate) fn doubt_host_address(&mut self, now: Instant) {
        let Some(host) = &mut self.host else { return };
        host.has_first = false;
        if let Some(socket) = &mut host.held {
            socket.heartbeat_at = now;
        }
    }

    /// Moves a pending retry for the host address to now, because the server is reachable again.
    fn retry_host_address(&mut self, now: Instant) {
        if let Some(host) = &mut self.host {
            host.retry_at = host.retry_at.map(|at| at.min(now));
        }
    }

    /// A message of the server arrived on a socket.
    pub(crate) fn handle_message(
        &mut self,
        now: Instant,
        id: SocketId,
        envelope: Envelope<Payload>,
    ) -> Notice {
        for socket in self.sockets_mut().filter(|socket| socket.id == id) {
            socket.silent_since = None;
        }
        match envelope.kind {
            Kind::Open => {
                let replaces = self.is_open();
                self.handle_open(now, id);
                if self.own() == Some(id) {
                    Notice::Registered { replaces }
                } else {
                    Notice::Nothing
                }
            }
            Kind::IdTaken if !self.is_for_beacons(id) => self.handle_taken(now, id),
            Kind::IdTaken | Kind::Error => {
                self.commands.push(Command::CloseSocket { socket: id });
                self.handle_closed(now, id);
                Notice::Nothing
            }
            Kind::Heartbeat | Kind::Unknown => Notice::Nothing,
            Kind::Offer | Kind::Answer | Kind::Candidate | Kind::Leave | Kind::Expire => {
                // A server delivers messages only to the address that a socket has registered.
                self.handle_open(now, id);
                Notice::FromPeer(envelope)
            }
        }
    }

    /// A socket was closed or could not be opened.
    pub(crate) fn handle_closed(&mut self, now: Instant, id: SocketId) {
        if self.own.take_if(|socket| socket.id == id).is_some() {
            self.failures = self.failures.saturating_add(1);
            self.reopen_at = Some(now + next_backoff(&mut self.seed, self.failures));
        } else if let Some(host) = &mut self.host {
            host.beacons.iter_mut().for_each(|it| _ = it.take_if(|socket| socket.id == id));
            let held = host.held.take_if(|socket| socket.id == id);
            let wanted = host.wanted.take_if(|socket| socket.id == id);
            if held.or(wanted).is_some() {
                host.failures = host.failures.saturating_add(1);
                host.retry_at = Some(now + next_backoff(&mut self.seed, host.failures));
            }
        }
    }

    /// Does the work that is due, and returns the next deadline.
    pub(crate) fn advance(&mut self, now: Instant) -> Option<Instant> {
        if self.own.is_none() && self.reopen_at.is_some_and(|at| at <= now) {
            self.open_own(now);
        }
        self.advance_host_addresses(now);
        self.beat(now);
        let heartbeats = self.sockets().map(|socket| socket.heartbeat_at).min();
        let reopening = if self.own.is_none() { self.reopen_at } else { None };
        let retry = self.host.as_ref().and_then(|host| host.retry_at);
        [heartbeats, reopening, retry].into_iter().flatten().min()
    }

    /// Sends the heartbeats that are due, each with a message to oneself. A socket on which that message
    /// has not come back by the next heartbeat is lost, though the browser may take minutes to say so.
    fn beat(&mut self, now: Instant) {
        let (mut beats, mut silent) = (Vec::new(), Vec::new());
        for socket in self.sockets_mut().filter(|socket| socket.heartbeat_at <= now) {
            socket.heartbeat_at = now + SIGNAL_HEARTBEAT;
            if now < *socket.silent_since.get_or_insert(now) + SIGNAL_HEARTBEAT {
                beats.push((socket.id, socket.address));
            } else {
                silent.push(socket.id);
            }
        }
        for (socket, address) in beats {
            self.record_stable(socket);
            let envelope = Envelope::bare(Kind::Heartbeat);
            self.commands.push(Command::Signal { socket, envelope });
            self.commands.push(Command::Signal { socket, envelope: sign_of_life(address) });
        }
        for socket in silent {
            self.commands.push(Command::CloseSocket { socket });
            self.handle_closed(now, socket);
        }
    }

    /// Resets the backoff, because a socket has stayed open until a heartbeat. An `OPEN` alone is not enough: a server
    /// may accept each socket, and close it at its first message.
    fn record_stable(&mut self, id: SocketId) {
        if self.own.as_ref().is_some_and(|socket| socket.id == id && socket.is_open) {
            self.failures = 0;
        } else if let Some(host) = &mut self.host
            && host.held.as_ref().is_some_and(|socket| socket.id == id)
        {
            host.failures = 0;
        }
    }

    /// Tries the first host address again, for a host that has a later one or none.
    fn advance_host_addresses(&mut self, now: Instant) {
        let Some(host) = &mut self.host else { return };
        if host.retry_at.is_some_and(|at| at <= now) {
            host.retry_at = host.wanted.is_some().then_some(now + limits::HOST_ADDRESS_RETRY);
            if host.wanted.is_none() {
                self.want_host_address(0, now);
            }
        }
    }

    /// The server has registered the address of a socket.
    fn handle_open(&mut self, now: Instant, id: SocketId) {
        if let Some(socket) = self.own.as_mut().filter(|socket| socket.id == id) {
            if !core::mem::replace(&mut socket.is_open, true) {
                self.was_reached = true;
                self.retry_host_address(now);
            }
        } else if let Some(host) = &mut self.host {
            if let Some(socket) = host.wanted.take_if(|socket| socket.id == id)
                && let Some(former) = host.held.replace(socket)
            {
                self.commands.push(Command::CloseSocket { socket: former.id });
            }
            if let Some(socket) = host.held.as_ref().filter(|socket| socket.id == id) {
                host.has_first = socket.host_index() == Some(0);
            }
        }
    }

    /// Another client holds the address of a socket.
    fn handle_taken(&mut self, now: Instant, id: SocketId) -> Notice {
        self.commands.push(Command::CloseSocket { socket: id });
        if self.own.take_if(|socket| socket.id == id).is_some() {
            self.reopen_at = Some(now + limits::TAKEN_RETRY);
            return Notice::AddressTaken;
        }
        let Some(host) = &mut self.host else { return Notice::Nothing };
        host.has_first = false;
        if host.held.take_if(|socket| socket.id == id).is_some() {
            // An address that the server had given this host before. It is asked for again.
            host.retry_at = Some(now + limits::HOST_ADDRESS_RETRY);
            return Notice::Nothing;
        }
        let Some(socket) = host.wanted.take_if(|socket| socket.id == id) else {
            return Notice::Nothing;
        };
        let Some(index) = socket.host_index() else { return Notice::Nothing };
        host.retry_at = Some(now + limits::HOST_ADDRESS_RETRY);
        let held = host.held.as_ref().and_then(Socket::host_index);
        let next = index + 1;
        if next < held.unwrap_or(limits::HOST_ADDRESSES) {
            self.want_host_address(next, now);
        }
        Notice::HostAddressTaken(index)
    }

    fn is_for_beacons(&self, id: SocketId) -> bool {
        self.host.iter().flat_map(|host| &host.beacons).flatten().any(|socket| socket.id == id)
    }

    fn sockets(&self) -> impl Iterator<Item = &Socket> {
        let host =
            self.host.iter().flat_map(|it| [&it.held, &it.wanted].into_iter().chain(&it.beacons));
        [&self.own].into_iter().chain(host).flatten()
    }

    fn sockets_mut(&mut self) -> impl Iterator<Item = &mut Socket> {
        let host = self
            .host
            .iter_mut()
            .flat_map(|it| [&mut it.held, &mut it.wanted].into_iter().chain(&mut it.beacons));
        [&mut self.own].into_iter().chain(host).flatten()
    }

    fn open_own(&mut self, now: Instant) {
        let address = Address::Player { game: self.game, player: self.me };
        self.own = Some(self.open(address, now));
        self.reopen_at = None;
    }

    /// Opens a socket under the host address with this index.
    fn want_host_address(&mut self, index: u8, now: Instant) {
        let wanted = self.open(Address::Host { game: self.game, index }, now);
        self.host.get_or_insert_default().wanted = Some(wanted);
    }

    fn open(&mut self, address: Address, now: Instant) -> Socket {
        self.last_socket += 1;
        let id = SocketId(self.last_socket);
        let token = self.token.clone();
        self.commands.push(Command::OpenSocket { socket: id, address, token });
        // `PeerServer` sends no `OPEN` if it believes that the client's earlier socket is still open.
        self.commands.push(Command::Signal { socket: id, envelope: sign_of_life(address) });
        let heartbeat_at = now + SIGNAL_HEARTBEAT;
        Socket { id, address, is_open: false, heartbeat_at, silent_since: None }
    }
}

/// The pause before the next attempt, after this number of failures in a row. It has jitter (a xorshift
/// step), so that the players of a game do not all connect to a restarted server in the same moment.
fn next_backoff(seed: &mut u64, failures: u32) -> Duration {
    *seed ^= *seed << 13;
    *seed ^= *seed >> 7;
    *seed ^= *seed << 17;
    let (first, longest) = limits::BACKOFF;
    let doubled = first.saturating_mul(1 << failures.saturating_sub(1).min(8)).min(longest);
    let jitter = u32::try_from(*seed % 256).unwrap_or(0);
    doubled / 2 + doubled * jitter / 512
}

/// A message that only shows that its sender is connected to the server. Sent to oneself, it comes back once the
/// address is registered. It has every field of a `PeerJS` candidate, or some servers would close the socket.
fn sign_of_life(address: Address) -> Envelope<Payload> {
    let candidate = Candidate {
        candidate: "candidate:0 1 udp 1 0.0.0.0 9 typ host".into(),
        sdp_mid: Some("0".into()),
        sdp_m_line_index: Some(0),
        username_fragment: None,
    };
    let payload = Payload {
        connection_type: Some("data".into()),
        connection_id: Some(SIGN_OF_LIFE.into()),
        candidate: Some(candidate),
        ..Payload::default()
    };
    let dst = Some(address.to_peer_id());
    Envelope { kind: Kind::Candidate, src: None, dst, payload: Some(payload) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: Instant = Instant::from_micros(1_000_000);
    const MICRO: Duration = Duration::from_micros(1);
    const OWN: SocketId = SocketId(1);

    fn signalling(seed: u64) -> Signalling {
        let (game, me) = (GameId::from_random(1), PlayerId::from_random(2));
        Signalling::new(game, me, "a secret".into(), seed, START)
    }

    fn receive(signalling: &mut Signalling, now: Instant, id: SocketId, kind: Kind) -> Notice {
        signalling.handle_message(now, id, Envelope::bare(kind))
    }

    /// The sockets that were opened, the host addresses by their index, and those that were closed, since
    /// the last call.
    fn changes(signalling: &mut Signalling) -> (Vec<(SocketId, Option<u8>)>, Vec<SocketId>) {
        let (mut opened, mut closed) = (Vec::new(), Vec::new());
        for command in signalling.take_commands() {
            match command {
                Command::OpenSocket { socket, address: Address::Host { index, .. }, .. } => {
                    opened.push((socket, Some(index)));
                }
                Command::OpenSocket { socket, .. } => opened.push((socket, None)),
                Command::CloseSocket { socket } => closed.push(socket),
                _ => {}
            }
        }
        (opened, closed)
    }

    #[test]
    fn a_closed_socket_is_opened_again_after_a_pause_that_doubles() {
        let mut signalling = signalling(7);
        assert_eq!(changes(&mut signalling), (Vec::from([(OWN, None)]), Vec::new()));
        assert!(!signalling.is_open() && !signalling.was_reached() && signalling.knows(OWN));
        let (mut now, mut socket) = (START, OWN);
        let (first, longest) = limits::BACKOFF;
        for failures in 1..8 {
            signalling.handle_closed(now, socket);
            assert_eq!((signalling.own(), signalling.failures()), (None, failures));
            let at = signalling.advance(now).expect("it tries again");
            let pause = (first * 2_u32.pow(failures - 1)).min(longest);
            assert!((pause / 2..=pause).contains(&at.saturating_since(now)), "failure {failures}");
            signalling.advance(at - MICRO);
            assert_eq!(changes(&mut signalling), (Vec::new(), Vec::new()));
            signalling.advance(at);
            (now, socket) = (at, signalling.own().expect("it was opened"));
            assert_eq!(changes(&mut signalling), (Vec::from([(socket, None)]), Vec::new()));
        }
        receive(&mut signalling, now, socket, Kind::Open);
        assert!(signalling.is_open() && signalling.was_reached());
        signalling.advance(now + SIGNAL_HEARTBEAT);
        assert_eq!(signalling.failures(), 0);
    }

    #[test]
    fn a_server_that_accepts_each_socket_and_closes_it_is_asked_less_and_less_often() {
        let mut signalling = signalling(7);
        signalling.start_hosting(START);
        let (mut now, mut sockets) = (START, 0);
        while now < START + Duration::from_secs(60) {
            for (socket, _) in changes(&mut signalling).0 {
                receive(&mut signalling, now, socket, Kind::Open);
                signalling.handle_closed(now, socket);
                sockets += 1;
            }
            now = signalling.advance(now).expect("it tries again");
            signalling.advance(now);
        }
        assert!((30..70).contains(&sockets), "{sockets} sockets in a minute");
    }

    #[test]
    fn a_host_whose_addresses_are_refused_asks_less_and_less_often() {
        let mut signalling = signalling(7);
        receive(&mut signalling, START, OWN, Kind::Open);
        signalling.start_hosting(START);
        let (mut now, mut socket) = (START, SocketId(2));
        for failures in 1..8 {
            changes(&mut signalling);
            // The player's own socket is well.
            signalling.forgive_silence();
            receive(&mut signalling, now, socket, Kind::Error);
            let at =
                signalling.host.as_ref().and_then(|host| host.retry_at).expect("it tries again");
            let pause = (limits::BACKOFF.0 * 2_u32.pow(failures - 1)).min(limits::BACKOFF.1);
            assert!((pause / 2..=pause).contains(&at.saturating_since(now)), "failure {failures}");
            changes(&mut signalling);
            signalling.advance(at);
            now = at;
            socket = changes(&mut signalling).0[0].0;
        }
    }

    #[test]
    fn players_do_not_all_come_back_in_the_same_moment() {
        let retry = |seed: u64| {
            let mut signalling = signalling(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
            signalling.handle_closed(START, OWN);
            signalling.advance(START).expect("it tries again")
        };
        let first = (1..20).map(retry).min().expect("they all try again");
        let last = (1..20).map(retry).max().expect("they all try again");
        assert!(last.saturating_since(first) > limits::BACKOFF.0 / 4);
    }

    #[test]
    fn each_socket_says_at_times_that_it_is_alive() {
        let mut signalling = signalling(7);
        signalling.start_hosting(START + MICRO);
        signalling.take_commands();
        let beats = |signalling: &mut Signalling, now| {
            let wake = signalling.advance(now);
            // Each comes with a message to oneself.
            (signalling.take_commands().len() / 2, wake)
        };
        let beat = START + SIGNAL_HEARTBEAT;
        assert_eq!(beats(&mut signalling, beat - MICRO), (0, Some(beat)));
        assert_eq!(beats(&mut signalling, beat), (1, Some(beat + MICRO)));
        assert_eq!(beats(&mut signalling, beat + MICRO), (1, Some(beat + SIGNAL_HEARTBEAT)));
    }

    #[test]
    fn a_socket_on_which_nothing_comes_back_is_opened_again() {
        let mut signalling = signalling(7);
        receive(&mut signalling, START, OWN, Kind::Open);
        let mut now = START;
        for _ in 0..3 {
            now = now + SIGNAL_HEARTBEAT;
            signalling.advance(now);
            receive(&mut signalling, now, OWN, Kind::Candidate);
        }
        assert_eq!(changes(&mut signalling), (Vec::from([(OWN, None)]), Vec::new()));
        signalling.advance(now + SIGNAL_HEARTBEAT);
        signalling.forgive_silence();
        signalling.advance(now + 2 * SIGNAL_HEARTBEAT);
        assert_eq!(changes(&mut signalling), (Vec::new(), Vec::new()), "the machine slept");
        let lost_at = now + 3 * SIGNAL_HEARTBEAT;
        let reopen_at = signalling.advance(lost_at).expect("it tries again");
        assert_eq!(changes(&mut signalling), (Vec::new(), Vec::from([OWN])));
        assert!(reopen_at <= lost_at + limits::BACKOFF.0);
        signalling.advance(reopen_at);
        assert_eq!(changes(&mut signalling).0.len(), 1);
    }

    #[test]
    fn an_address_that_is_taken_or_refused_is_asked_for_again() {
        let mut signalling = signalling(7);
        signalling.take_commands();
        assert_eq!(receive(&mut signalling, START, OWN, Kind::IdTaken), Notice::AddressTaken);
        assert_eq!(changes(&mut signalling), (Vec::new(), Vec::from([OWN])));
        assert_eq!(signalling.advance(START), Some(START + limits::TAKEN_RETRY));
        signalling.retry(START);
        let second = signalling.own().expect("the player did not want to wait");
        changes(&mut signalling);
        assert_eq!(receive(&mut signalling, START, second, Kind::Error), Notice::Nothing);
        assert_eq!(changes(&mut signalling), (Vec::new(), Vec::from([second])));
        assert!(signalling.own().is_none() && signalling.failures() == 1);
        signalling.close();
        assert_eq!(signalling.advance(START + limits::BACKOFF.1), None, "it stays closed");
        assert_eq!(changes(&mut signalling), (Vec::new(), Vec::new()));
    }

    #[test]
    fn a_host_takes_the_first_address_that_is_free_and_goes_on_trying_for_a_lower_one() {
        let mut signalling = signalling(7);
        signalling.start_hosting(START);
        signalling.take_commands();
        // Two addresses are taken, and the third one is free.
        let mut socket = SocketId(2);
        for index in 0..2 {
            let notice = receive(&mut signalling, START, socket, Kind::IdTaken);
            assert_eq!(notice, Notice::HostAddressTaken(index));
            let next = SocketId(socket.0 + 1);
            assert_eq!(
                changes(&mut signalling),
                (Vec::from([(next, Some(index + 1))]), Vec::from([socket]))
            );
            socket = next;
        }
        receive(&mut signalling, START, socket, Kind::Open);
        let retry = START + limits::HOST_ADDRESS_RETRY;
        signalling.advance(retry - MICRO);
        assert_eq!(changes(&mut signalling).0, []);
        signalling.advance(retry);
        assert_eq!(changes(&mut signalling).0, [(SocketId(5), Some(0))]);
        // The first one is still taken. The second one is free now, so the third one is given up.
        receive(&mut signalling, retry, SocketId(5), Kind::IdTaken);
        receive(&mut signalling, retry, SocketId(6), Kind::Open);
        let (opened, closed) = changes(&mut signalling);
        assert_eq!(
            (opened, closed),
            (Vec::from([(SocketId(6), Some(1))]), Vec::from([SocketId(5), socket]))
        );
        // A taken address is the last one that is better than the one that is held.
        signalling.advance(retry + limits::HOST_ADDRESS_RETRY);
        receive(&mut signalling, retry, SocketId(7), Kind::IdTaken);
        assert_eq!(changes(&mut signalling).0, [(SocketId(7), Some(0))]);
        signalling.stop_hosting();
        assert_eq!(changes(&mut signalling), (Vec::new(), Vec::from([SocketId(6)])));
    }

    #[test]
    fn a_host_address_that_was_taken_away_is_asked_for_again_after_a_pause() {
        let mut signalling = signalling(7);
        signalling.start_hosting(START);
        receive(&mut signalling, START, SocketId(2), Kind::Open);
        receive(&mut signalling, START, SocketId(2), Kind::IdTaken);
        signalling.take_commands();
        let retry = START + limits::HOST_ADDRESS_RETRY;
        signalling.advance(retry - MICRO);
        assert_eq!(changes(&mut signalling).0, []);
        signalling.advance(retry);
        assert_eq!(changes(&mut signalling).0, [(SocketId(3), Some(0))]);
    }

    #[test]
    fn a_retry_is_put_off_while_the_server_has_not_answered_for_an_address() {
        let mut signalling = signalling(7);
        signalling.start_hosting(START);
        receive(&mut signalling, START, SocketId(2), Kind::IdTaken);
        signalling.take_commands();
        let retry = START + limits::HOST_ADDRESS_RETRY;
        assert!(signalling.advance(retry) > Some(retry));
        assert_eq!(changes(&mut signalling).0, []);
    }
}
