//! The further sockets of a host: one under the lowest host address that it can get, and two for beacons.

use core::ops::Range;

use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::time::Instant;

use super::socket::{Client, Socket};
use crate::input::SocketId;
use crate::limits;

/// The sockets that a player has while it hosts.
#[derive(Clone, Debug)]
pub(super) struct HostSockets {
    room: RoomId,
    /// The socket under the address that this host has.
    registered: Option<Socket>,
    /// Whether the server last reported that this host holds the first address. Reset when the page sleeps.
    has_first_address: bool,
    /// The socket that is trying to register a host address, with a lower index than the current one if there is one.
    pending: Option<Socket>,
    /// When the next attempt is due.
    retry_at: Option<Instant>,
    /// How many sockets were closed since one last stayed open.
    failures: u32,
    /// How many attempts at a better address have failed since this host last held the first one.
    refusals: u32,
    /// The sockets that carry nothing but beacons.
    beacons: [Option<Socket>; limits::BEACON_SOCKETS],
    /// The earliest time at which closed beacon sockets may be reopened.
    reopen_beacons_at: Instant,
}

/// The host address.
impl HostSockets {
    /// Begins to register the first host address, or the next one that is free.
    pub(super) fn new(room: RoomId, now: Instant, client: &mut Client) -> Self {
        Self {
            room,
            registered: None,
            has_first_address: false,
            pending: Some(client.open(Address::Host { room, index: 0 }, now)),
            retry_at: None,
            failures: 0,
            refusals: 0,
            beacons: Default::default(),
            reopen_beacons_at: Instant::default(),
        }
    }

    pub(super) const fn has_first_address(&self) -> bool {
        self.has_first_address
    }

    pub(super) const fn is_registered(&self) -> bool {
        self.registered.is_some()
    }

    pub(super) const fn retry_at(&self) -> Option<Instant> {
        self.retry_at
    }

    /// The indices of the host addresses after the one that this host holds, or after the first if it holds none.
    pub(super) fn later_addresses(&self) -> Range<u8> {
        let own_index = self.registered_index().unwrap_or(0);
        own_index + 1..limits::HOST_ADDRESSES
    }

    /// Stops assuming that this host holds the first address, and makes a heartbeat due. The address counts as held
    /// again when the heartbeat comes back.
    pub(super) const fn recheck_address(&mut self, now: Instant) {
        self.has_first_address = false;
        if let Some(socket) = &mut self.registered {
            socket.heartbeat_at = now;
        }
    }

    /// Moves a pending retry to now, because the server is reachable again.
    pub(super) fn retry_now(&mut self, now: Instant) {
        self.retry_at = self.retry_at.map(|at| at.min(now));
    }

    /// Tries the first address again, for a host that has a later one or none.
    pub(super) fn advance(&mut self, now: Instant, client: &mut Client) {
        let is_retry_due = self.retry_at.is_some_and(|at| at <= now);
        if !is_retry_due {
            return;
        }
        if self.pending.is_some() {
            // The previous attempt is still under way.
            self.retry_at = Some(now + limits::HOST_ADDRESS_RETRY);
        } else {
            self.retry_at = None;
            self.try_address(0, now, client);
        }
    }

    /// Records that the server has registered the address of a socket. If that is the pending socket, it replaces the
    /// socket of this host's previous address.
    pub(super) fn handle_open(&mut self, id: SocketId, client: &mut Client) {
        if has_id(&self.pending, id) {
            if let Some(former) = &self.registered {
                client.close(former.id);
            }
            self.registered = self.pending.take();
        }
        if has_id(&self.registered, id) {
            self.has_first_address = self.registered_index() == Some(0);
        }
    }

    /// Forgets a socket whose address another client holds, and schedules a retry of the first address. If the socket
    /// was still trying to register, moves on to the next address, and returns the index of the taken one.
    pub(super) fn handle_address_taken(
        &mut self,
        now: Instant,
        id: SocketId,
        client: &mut Client,
    ) -> Option<u8> {
        self.has_first_address = false;
        self.refusals = self.refusals.saturating_add(1);
        let limits = (limits::HOST_ADDRESS_RETRY, limits::HOST_ADDRESS_RETRY);
        self.retry_at = Some(now + client.server.pause(limits, self.refusals));
        if has_id(&self.registered, id) {
            self.registered = None;
        }
        if !has_id(&self.pending, id) {
            return None;
        }
        let refused = self.pending.take()?;
        let index = host_index(&refused)?;

        // Try the next address, if there is one that is better than what this host already holds.
        let next = index + 1;
        if next < self.registered_index().unwrap_or(limits::HOST_ADDRESSES) {
            self.try_address(next, now, client);
        }
        Some(index)
    }

    /// Forgets a closed socket. If it was for a host address, schedules a retry. A socket for beacons is reopened on
    /// demand.
    pub(super) fn handle_closed(&mut self, now: Instant, id: SocketId, client: &mut Client) {
        let was_for_host_address = has_id(&self.registered, id) || has_id(&self.pending, id);
        for socket in self.sockets_mut() {
            if has_id(socket, id) {
                *socket = None;
            }
        }
        if !was_for_host_address {
            return;
        }
        // A later address that stays open resets `failures`, so the attempts beside it are counted apart.
        let failures = if self.is_registered() { &mut self.refusals } else { &mut self.failures };
        *failures = failures.saturating_add(1);
        self.retry_at = Some(now + client.next_backoff(*failures));
    }

    /// Resets the backoff if `id`, which has stayed open until a heartbeat, is the socket of the held address.
    pub(super) fn record_stable(&mut self, id: SocketId) {
        if !has_id(&self.registered, id) {
            return;
        }
        self.failures = 0;
        if self.has_first_address {
            self.refusals = 0;
        }
    }

    fn registered_index(&self) -> Option<u8> {
        self.registered.as_ref().and_then(host_index)
    }

    /// Opens a socket that tries to register the host address with this index.
    fn try_address(&mut self, index: u8, now: Instant, client: &mut Client) {
        self.pending = Some(client.open(Address::Host { room: self.room, index }, now));
    }
}

/// Beacons, and all sockets together.
impl HostSockets {
    /// Opens the missing sockets for beacons, at most once within the maximum backoff.
    pub(super) fn open_beacons(&mut self, now: Instant, me: PlayerId, client: &mut Client) {
        if now < self.reopen_beacons_at {
            return;
        }
        let (_, max_backoff) = limits::BACKOFF;
        self.reopen_beacons_at = now + max_backoff;

        for (socket, offset) in self.beacons.iter_mut().zip(1..) {
            if socket.is_none() {
                // Each socket needs an address of its own. The ids right after the host's belong to no player's key.
                let player = PlayerId::from_random(me.to_bits().wrapping_add(offset));
                *socket = Some(client.open(Address::Player { room: self.room, player }, now));
            }
        }
    }

    /// Sends `player` a beacon on each socket for beacons, and on the socket of the host address.
    pub(super) fn send_beacon(&self, player: PlayerId, client: &mut Client) {
        for socket in self.beacons.iter().chain([&self.registered]).flatten() {
            client.send_sign_of_life(socket.id, Address::Player { room: self.room, player });
        }
    }

    pub(super) fn is_for_beacons(&self, id: SocketId) -> bool {
        self.beacons.iter().flatten().any(|socket| socket.id == id)
    }

    pub(super) fn sockets(&self) -> impl Iterator<Item = &Option<Socket>> {
        [&self.registered, &self.pending].into_iter().chain(&self.beacons)
    }

    pub(super) fn sockets_mut(&mut self) -> impl Iterator<Item = &mut Option<Socket>> {
        [&mut self.registered, &mut self.pending].into_iter().chain(&mut self.beacons)
    }
}

fn has_id(socket: &Option<Socket>, id: SocketId) -> bool {
    socket.as_ref().is_some_and(|socket| socket.id == id)
}

/// The index of the host address that a socket registers.
const fn host_index(socket: &Socket) -> Option<u8> {
    match socket.address {
        Address::Host { index, .. } => Some(index),
        Address::Player { .. } => None,
    }
}
