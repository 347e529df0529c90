//! The sockets to the signalling server. [`Signalling`] keeps the one under the player's own address open, and routes
//! what concerns those of a [`host`]. It hands the messages of peers on to the session, which takes its commands after
//! each call.

mod host;
mod socket;
#[cfg(test)]
mod tests;

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;
use core::time::Duration;

use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

use crate::input::SocketId;
use crate::limits;
use crate::logging::{Log, server_text};
use crate::output::Command;
use crate::server_traits::Echoes;
use host::HostSockets;
pub(super) use socket::SIGN_OF_LIFE;
use socket::{Client, Socket};

/// The meaning of a server's message for the session.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it lives for one match")]
pub(crate) enum ServerEvent {
    /// The session has nothing to do.
    Nothing,
    /// The server has registered a new socket under the player's own address. If it `replaces_open_socket` a socket
    /// that seemed open, the messages in flight on the old socket are lost.
    Registered { replaces_open_socket: bool },
    /// The server says that another client has registered this player's own address. It is asked for
    /// again after [`limits::TAKEN_RETRY`] or more.
    AddressTaken,
    /// Another host is registered at the host address with this index, or was lately. The session
    /// should connect with it.
    HostAddressTaken(u8),
    /// A message from a peer, or the server's report that a peer is absent.
    FromPeer(Envelope<Payload>),
}

/// The signalling sockets of a session.
#[derive(Clone, Debug)]
pub(crate) struct Signalling {
    room: RoomId,
    me: PlayerId,
    client: Client,
    own_socket: Option<Socket>,
    /// The last socket under the player's own address that the server has registered.
    registered: Option<SocketId>,
    /// When the socket under the player's own address is opened again; `None` while that socket exists.
    reopen_at: Option<Instant>,
    failures: u32,
    /// The sockets of the host, while this player hosts.
    host: Option<HostSockets>,
    log: Log,
}

impl Signalling {
    /// Opens the player's own address.
    pub(crate) fn new(room: RoomId, me: PlayerId, token: String, seed: u64, now: Instant) -> Self {
        let mut signalling = Self {
            room,
            me,
            client: Client::new(token, seed),
            own_socket: None,
            registered: None,
            reopen_at: None,
            failures: 0,
            host: None,
            log: Log::new("seesaw_room::signalling"),
        };
        signalling.open_own_socket(now);
        signalling
    }

    /// The socket under the player's own address. It may not be open yet; messages on it then wait in
    /// the shell.
    pub(crate) fn own_socket(&self) -> Option<SocketId> {
        self.own_socket.as_ref().map(|socket| socket.id)
    }

    /// Whether the server has registered the player's own address.
    pub(crate) fn is_open(&self) -> bool {
        self.own_socket.as_ref().is_some_and(|socket| self.registered == Some(socket.id))
    }

    /// Whether this player holds the first host address, or held it when it last reached the server and has not
    /// slept since.
    pub(crate) fn has_first_host_address(&self) -> bool {
        self.host.as_ref().is_some_and(HostSockets::has_first_address)
    }

    /// Whether a socket under a host address is open, as far as this player knows.
    pub(crate) fn has_host_socket(&self) -> bool {
        self.host.as_ref().is_some_and(HostSockets::is_registered)
    }

    /// The indices of the host addresses after this host's own, or none if this player does not host. Rivals at earlier
    /// addresses are found anyway, because this host keeps trying to register there.
    pub(crate) fn rival_addresses(&self) -> Range<u8> {
        self.host.as_ref().map_or(0..0, HostSockets::later_addresses)
    }

    /// Whether the server was reached at any time.
    pub(crate) fn has_reached_server(&self) -> bool {
        self.registered.is_some()
    }

    /// How many sockets in a row could not be opened, or did not stay open.
    pub(crate) fn failures(&self) -> u32 {
        self.failures
    }

    pub(crate) const fn echoes(&self) -> Echoes {
        self.client.server.echoes()
    }

    pub(crate) const fn record_foreign_server(&mut self) {
        self.client.server.record_other_site();
    }

    /// Whether the socket is open or being opened.
    pub(crate) fn has_socket(&self, id: SocketId) -> bool {
        self.sockets().any(|socket| socket.id == id)
    }

    /// The commands since the last call.
    pub(crate) fn take_commands(&mut self) -> Vec<Command> {
        self.client.take_commands()
    }

    /// Begins to register the first host address, or the next one that is free.
    pub(crate) fn start_hosting(&mut self, now: Instant) {
        if self.host.is_none() {
            self.host = Some(HostSockets::new(self.room, now, &mut self.client));
        }
    }

    /// Gives up the host address.
    pub(crate) fn stop_hosting(&mut self) {
        if let Some(host) = self.host.take() {
            for socket in host.sockets().flatten() {
                self.client.close(socket.id);
            }
        }
    }

    /// Sends a player a beacon on each socket of this host but the one that carries the relay's frames.
    pub(crate) fn send_beacon(&mut self, now: Instant, player: PlayerId) {
        if let Some(host) = &mut self.host {
            host.open_beacons(now, self.me, &mut self.client);
            host.send_beacon(player, &mut self.client);
        }
    }

    /// Sends a message to this player itself through the server. When it arrives, all earlier messages that the server
    /// had for this player have arrived too.
    pub(crate) fn send_echo(&mut self) {
        if let Some(own_socket) = &self.own_socket {
            self.client.send_sign_of_life(own_socket.id, own_socket.address);
        }
    }

    /// Closes all sockets.
    pub(crate) fn close(&mut self) {
        self.stop_hosting();
        if let Some(socket) = self.own_socket.take() {
            self.client.close(socket.id);
        }
        self.reopen_at = None;
    }

    /// Opens closed sockets at once, and tests the others.
    pub(crate) fn retry(&mut self, now: Instant) {
        if self.own_socket.is_none() {
            self.open_own_socket(now);
        }
        if let Some(host) = &mut self.host {
            host.retry_now(now);
        }
        for socket in self.sockets_mut() {
            socket.end_silence();
            socket.heartbeat_at = now;
        }
    }

    /// Extends the wait for each heartbeat by a span in which this page was stalled.
    pub(crate) fn extend_deadlines(&mut self, span: Duration) {
        for socket in self.sockets_mut() {
            socket.extend_deadlines(span);
        }
    }

    /// Handles a sleep of the page. The server's silence in that time proves nothing, but the sockets may have died, and
    /// the server may have given the host address to another host.
    pub(crate) fn handle_sleep(&mut self, now: Instant, was_brief: bool) {
        for socket in self.sockets_mut() {
            socket.end_silence();
        }
        if was_brief && self.client.server.trusts_open() {
            // Checking would take new sockets, and no server gives a client up so soon.
            return;
        }
        if let Some(host) = &mut self.host {
            host.recheck_address(now);
        }
        let ids: Vec<_> = self.sockets().map(|socket| socket.id).collect();
        for id in ids {
            self.replace_if_untestable(now, id);
        }
    }

    /// Replaces a socket that may be dead, unless an echo or a missing `OPEN` is going to show whether it is.
    pub(crate) fn replace_if_untestable(&mut self, now: Instant, id: SocketId) {
        if !self.is_registered(id) || !self.client.server.trusts_open() {
            return;
        }
        self.client.close(id);
        if self.own_socket() == Some(id) {
            self.open_own_socket(now);
        } else if let Some(host) = &mut self.host {
            host.handle_closed(now, id, &mut self.client);
            host.retry_now(now);
        }
    }

    /// Updates the sockets for a message of the server, and returns what the message means for the session.
    pub(crate) fn handle_message(
        &mut self,
        now: Instant,
        id: SocketId,
        envelope: Envelope<Payload>,
    ) -> ServerEvent {
        self.record_message(id, &envelope);
        match envelope.kind {
            Kind::Open => {
                // When the transport replaces a stalled socket, the session sees only a second `OPEN`.
                let replaces_open_socket = self.is_open();
                self.handle_open(now, id);
                if self.own_socket() == Some(id) {
                    ServerEvent::Registered { replaces_open_socket }
                } else {
                    ServerEvent::Nothing
                }
            }
            Kind::IdTaken if !self.is_for_beacons(id) => self.handle_address_taken(now, id),
            Kind::IdTaken | Kind::Error => {
                let reason = envelope.payload.and_then(|payload| payload.msg).unwrap_or_default();
                self.log.warn(
                    now,
                    format_args!(
                        "the server refused a signalling socket: {}",
                        server_text(&reason)
                    ),
                );
                self.client.close(id);
                self.record_failed_probe(now, id);
                self.forget_socket(now, id);
                ServerEvent::Nothing
            }
            Kind::Heartbeat | Kind::Unknown => ServerEvent::Nothing,
            Kind::Offer | Kind::Answer | Kind::Candidate | Kind::Leave | Kind::Expire => {
                // A forwarded message shows that the socket's address is registered, even if no `OPEN` has arrived.
                self.handle_open(now, id);
                ServerEvent::FromPeer(envelope)
            }
        }
    }

    /// Records what a message shows about its socket and about the server.
    fn record_message(&mut self, id: SocketId, envelope: &Envelope<Payload>) {
        self.client.server.record_message(envelope);
        let sender = envelope.src.as_ref().and_then(|sender| sender.parse().ok());
        let Some(socket) = self.sockets_mut().find(|socket| socket.id == id) else { return };
        socket.end_silence();
        socket.is_registered |= envelope.kind == Kind::Open || envelope.src.is_some();
        if envelope.kind == Kind::Candidate && sender == Some(socket.address) {
            self.client.server.record_echoes(Echoes::Work);
        }
    }

    fn is_registered(&self, id: SocketId) -> bool {
        self.sockets().any(|socket| socket.id == id && socket.is_registered)
    }

    /// Records that a socket has ended or timed out. If it was registered and no echo has ever come, the server is
    /// taken to return none.
    fn record_failed_probe(&mut self, now: Instant, id: SocketId) {
        if self.is_registered(id) && self.echoes() == Echoes::Unknown {
            self.client.server.record_echoes(Echoes::Missing);
            self.log.info(now, format_args!("the server does not return a page's own messages"));
        }
    }

    /// Handles the shell's report that a socket was closed or could not be opened.
    pub(crate) fn handle_closed(&mut self, now: Instant, id: SocketId) {
        // Only the shell knows why an attempt has failed, so the shell logs the attempts.
        if self.own_socket() == Some(id) && self.is_open() {
            self.log.warn(now, format_args!("lost the signalling server; reconnecting"));
        }
        self.record_failed_probe(now, id);
        self.forget_socket(now, id);
    }

    /// Forgets a socket that is gone, and schedules the next attempt.
    fn forget_socket(&mut self, now: Instant, id: SocketId) {
        if self.own_socket() == Some(id) {
            self.own_socket = None;
            self.failures = self.failures.saturating_add(1);
            self.reopen_at = Some(now + self.client.next_backoff(self.failures));
        } else if let Some(host) = &mut self.host {
            host.handle_closed(now, id, &mut self.client);
        }
    }

    /// Does the work that is due, and returns the next deadline.
    pub(crate) fn advance(&mut self, now: Instant) -> Option<Instant> {
        if self.reopen_at.is_some_and(|at| at <= now) {
            self.open_own_socket(now);
        }
        if let Some(host) = &mut self.host {
            host.advance(now, &mut self.client);
        }
        self.send_heartbeats(now);

        let heartbeats = self.sockets().map(|socket| socket.heartbeat_at).min();
        let retry = self.host.as_ref().and_then(HostSockets::retry_at);
        [heartbeats, self.reopen_at, retry].into_iter().flatten().min()
    }

    /// Sends the heartbeats that are due, and closes the sockets that are lost.
    fn send_heartbeats(&mut self, now: Instant) {
        let mut due = Vec::new();
        for socket in self.sockets_mut().filter(|socket| socket.heartbeat_at <= now) {
            let was_heard = socket.record_heartbeat(now);
            due.push((socket.clone(), was_heard));
        }

        for (socket, was_heard) in due {
            if !was_heard {
                self.record_failed_probe(now, socket.id);
            }
            let is_trusted = socket.is_registered && self.client.server.trusts_open();
            if was_heard || is_trusted {
                self.record_stable(socket.id);
                self.client.send_heartbeat(&socket);
            } else {
                self.time_out(now, socket.id);
            }
        }
    }

    /// Closes a socket on which the server has stayed silent.
    fn time_out(&mut self, now: Instant, id: SocketId) {
        if self.own_socket() == Some(id) {
            let cause = if self.is_open() {
                "the server no longer answers heartbeats"
            } else {
                "it got no answer while opening"
            };
            self.log.warn(now, format_args!("signalling socket timed out: {cause}"));
        } else if !self.is_for_beacons(id) {
            self.log
                .warn(now, format_args!("the socket on which newcomers reach this host timed out"));
        }
        self.client.close(id);
        self.forget_socket(now, id);
    }

    /// Resets the backoff, because a socket has stayed open until a heartbeat. An `OPEN` alone is not enough: a server
    /// may accept each socket, and close it at its first message.
    fn record_stable(&mut self, id: SocketId) {
        if self.registered == Some(id) {
            self.failures = 0;
        } else if let Some(host) = &mut self.host {
            host.record_stable(id);
        }
    }

    /// Records that the server has registered the address of a socket. It may be called again for the same socket.
    fn handle_open(&mut self, now: Instant, id: SocketId) {
        let is_new_own_socket = self.own_socket() == Some(id) && self.registered != Some(id);
        if is_new_own_socket {
            self.registered = Some(id);
            self.log.info(now, format_args!("connected to the signalling server"));
        }

        let Some(host) = &mut self.host else { return };
        if is_new_own_socket {
            // The server is reachable again, so the host address need not wait for its backoff.
            host.retry_now(now);
        } else {
            host.handle_open(id, &mut self.client);
        }
    }

    /// Closes a socket whose address another client holds, and schedules the next attempt.
    fn handle_address_taken(&mut self, now: Instant, id: SocketId) -> ServerEvent {
        self.client.close(id);
        if self.own_socket() == Some(id) {
            self.own_socket = None;
            self.failures = self.failures.saturating_add(1);
            let limits = (limits::TAKEN_RETRY, limits::TAKEN_RETRY);
            self.reopen_at = Some(now + self.client.server.pause(limits, self.failures));
            self.log.warn(
                now,
                format_args!("signalling socket refused: another tab is connected as this player"),
            );
            return ServerEvent::AddressTaken;
        }

        let Some(host) = &mut self.host else { return ServerEvent::Nothing };
        let taken_index = host.handle_address_taken(now, id, &mut self.client);
        if taken_index == Some(0) {
            self.log
                .info(now, format_args!("the server still lists another page as this room's host"));
        }
        taken_index.map_or(ServerEvent::Nothing, ServerEvent::HostAddressTaken)
    }

    fn is_for_beacons(&self, id: SocketId) -> bool {
        self.host.as_ref().is_some_and(|host| host.is_for_beacons(id))
    }

    /// All sockets that are open or being opened: the player's own, and then those of the host.
    fn sockets(&self) -> impl Iterator<Item = &Socket> {
        [&self.own_socket]
            .into_iter()
            .chain(self.host.iter().flat_map(HostSockets::sockets))
            .flatten()
    }

    fn sockets_mut(&mut self) -> impl Iterator<Item = &mut Socket> {
        let host = self.host.iter_mut().flat_map(HostSockets::sockets_mut);
        [&mut self.own_socket].into_iter().chain(host).flatten()
    }

    fn open_own_socket(&mut self, now: Instant) {
        let address = Address::Player { room: self.room, player: self.me };
        self.own_socket = Some(self.client.open(address, now));
        self.reopen_at = None;
    }
}
