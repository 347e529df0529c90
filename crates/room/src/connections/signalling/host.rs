//! The further sockets of a host: one under the lowest host address that it can get, and two for beacons.

use core::ops::Range;

use protocol::id::{Address, PlayerId, RoomId};
use protocol::time::Instant;

use super::socket::{Client, Socket};
use crate::input::SocketId;
use crate::limits;

/// The sockets that a player has while it hosts.
#[derive(Clone, Debug)]
pub(super) struct HostSockets {
    room: RoomId,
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

/// The host address.
impl HostSockets {
    /// Begins to register the first host address, or the next one that is free.
    pub(super) fn new(room: RoomId, now: Instant, client: &mut Client) -> Self {
        Self {
            room,
            held: None,
            has_first: false,
            wanted: Some(client.open(Address::Host { game: room, index: 0 }, now)),
            retry_at: None,
            failures: 0,
            beacons: Default::default(),
            beacons_from: Instant::default(),
        }
    }

    pub(super) const fn has_first(&self) -> bool {
        self.has_first
    }

    pub(super) const fn is_registered(&self) -> bool {
        self.held.is_some()
    }

    pub(super) const fn retry_at(&self) -> Option<Instant> {
        self.retry_at
    }

    /// The indices after that of the address which is held, or else after the first.
    pub(super) fn later_addresses(&self) -> Range<u8> {
        self.held.as_ref().and_then(host_index).unwrap_or(0) + 1..limits::HOST_ADDRESSES
    }

    /// The server may have given the address to another. It counts as held again when a heartbeat comes back.
    pub(super) const fn doubt(&mut self, now: Instant) {
        self.has_first = false;
        if let Some(socket) = &mut self.held {
            socket.heartbeat_at = now;
        }
    }

    /// Moves a pending retry to now, because the server is reachable again.
    pub(super) fn hurry(&mut self, now: Instant) {
        self.retry_at = self.retry_at.map(|at| at.min(now));
    }

    /// Tries the first address again, for a host that has a later one or none.
    pub(super) fn advance(&mut self, now: Instant, client: &mut Client) {
        if self.retry_at.is_some_and(|at| at <= now) {
            self.retry_at = self.wanted.is_some().then_some(now + limits::HOST_ADDRESS_RETRY);
            if self.wanted.is_none() {
                self.want(0, now, client);
            }
        }
    }

    /// The server has registered the address of a socket.
    pub(super) fn handle_open(&mut self, id: SocketId, client: &mut Client) {
        if let Some(socket) = self.wanted.take_if(|socket| socket.id == id)
            && let Some(former) = self.held.replace(socket)
        {
            client.close(former.id);
        }
        if let Some(socket) = self.held.as_ref().filter(|socket| socket.id == id) {
            self.has_first = host_index(socket) == Some(0);
        }
    }

    /// Another client holds the address of a socket. Returns its index, unless this host has held it until now.
    pub(super) fn handle_taken(
        &mut self,
        now: Instant,
        id: SocketId,
        client: &mut Client,
    ) -> Option<u8> {
        self.has_first = false;
        self.retry_at = Some(now + limits::HOST_ADDRESS_RETRY);
        self.held.take_if(|socket| socket.id == id);
        let index = host_index(&self.wanted.take_if(|socket| socket.id == id)?)?;
        let next = index + 1;
        if next < self.held.as_ref().and_then(host_index).unwrap_or(limits::HOST_ADDRESSES) {
            self.want(next, now, client);
        }
        Some(index)
    }

    pub(super) fn handle_closed(&mut self, now: Instant, id: SocketId, client: &mut Client) {
        self.beacons.iter_mut().for_each(|it| _ = it.take_if(|socket| socket.id == id));
        let held = self.held.take_if(|socket| socket.id == id);
        let wanted = self.wanted.take_if(|socket| socket.id == id);
        if held.or(wanted).is_some() {
            self.failures = self.failures.saturating_add(1);
            self.retry_at = Some(now + client.next_backoff(self.failures));
        }
    }

    /// A socket has stayed open until a heartbeat.
    pub(super) fn record_stable(&mut self, id: SocketId) {
        if self.held.as_ref().is_some_and(|socket| socket.id == id) {
            self.failures = 0;
        }
    }

    fn want(&mut self, index: u8, now: Instant, client: &mut Client) {
        self.wanted = Some(client.open(Address::Host { game: self.room, index }, now));
    }
}

/// Beacons, and all sockets together.
impl HostSockets {
    /// Opens the sockets for beacons that are not open. Their addresses follow the host's own, and belong to no key.
    pub(super) fn open_beacons(&mut self, now: Instant, me: PlayerId, client: &mut Client) {
        if now < self.beacons_from {
            return;
        }
        self.beacons_from = now + limits::BACKOFF.1;
        for (socket, distance) in self.beacons.iter_mut().zip(1..) {
            let player = PlayerId::from_random(me.to_bits().wrapping_add(distance));
            socket.get_or_insert_with(|| {
                client.open(Address::Player { game: self.room, player }, now)
            });
        }
    }

    pub(super) fn send_beacon(&self, player: PlayerId, client: &mut Client) {
        for socket in self.beacons.iter().chain([&self.held]).flatten() {
            client.send_sign_of_life(socket.id, Address::Player { game: self.room, player });
        }
    }

    pub(super) fn is_for_beacons(&self, id: SocketId) -> bool {
        self.beacons.iter().flatten().any(|socket| socket.id == id)
    }

    pub(super) fn sockets(&self) -> impl Iterator<Item = &Option<Socket>> {
        [&self.held, &self.wanted].into_iter().chain(&self.beacons)
    }

    pub(super) fn sockets_mut(&mut self) -> impl Iterator<Item = &mut Option<Socket>> {
        [&mut self.held, &mut self.wanted].into_iter().chain(&mut self.beacons)
    }
}

/// The index of the host address that a socket registers.
const fn host_index(socket: &Socket) -> Option<u8> {
    match socket.address {
        Address::Host { index, .. } => Some(index),
        Address::Player { .. } => None,
    }
}
