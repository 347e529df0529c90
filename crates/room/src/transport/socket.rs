//! The WebSocket under the player's own address, which carries the relay's frames.
//!
//! After a change of network, a socket is dead but still looks open. So the transport probes it when a peer falls
//! silent. If the answer is late, the transport opens a spare socket under the same address, and switches to it when
//! the server has registered it. The session uses one id for both sockets and does not notice the switch.

use alloc::string::String;
use core::time::Duration;

use crate::input::{Input, SocketId};
use crate::output::Command;
use seesaw_protocol::id::Address;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::Frame;
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

use super::limits;
use super::outbox::Outbox;

/// A socket that is being opened to take over from the current one.
#[derive(Clone, Copy, Debug)]
struct Spare {
    id: SocketId,
    requested_at: Instant,
}

/// The player's own socket.
#[derive(Debug)]
pub(super) struct Socket {
    /// The id by which the session knows the socket.
    id_in_session: SocketId,
    /// The id by which the shell knows the socket; `None` if it closed while a spare is still opening.
    current: Option<SocketId>,
    address: Address,
    token: String,
    /// Whether the server has registered the socket and announced a relay.
    has_relay: bool,
    /// When the unanswered probe was sent, if there is one.
    probed_at: Option<Instant>,
    /// The round trip of the last probe. Until one has come back, silence proves nothing: a proxy may drop
    /// binary messages.
    round_trip: Option<Duration>,
    heard_at: Instant,
    spare: Option<Spare>,
    /// Whether a spare was opened beside the current socket. Even an abandoned spare may have reached the server.
    had_spare: bool,
    has_logged_lost_probe: bool,
}

/// What the transport has to do about an input of a socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SocketChange {
    Nothing,
    /// The server has registered a new socket for this player. Frames in flight on an earlier socket may be lost.
    Opened,
    /// The socket is closed, and the session is told.
    Closed,
}

impl Socket {
    pub(super) fn new(
        now: Instant,
        id_in_session: SocketId,
        address: Address,
        token: String,
    ) -> Self {
        Self {
            id_in_session,
            current: Some(id_in_session),
            address,
            token,
            has_relay: false,
            probed_at: None,
            round_trip: None,
            heard_at: now,
            spare: None,
            had_spare: false,
            has_logged_lost_probe: false,
        }
    }

    pub(super) const fn id_in_session(&self) -> SocketId {
        self.id_in_session
    }

    /// The socket on which to send relayed frames. `None` unless it is registered with a server that has a relay.
    pub(super) fn relay_socket(&self) -> Option<SocketId> {
        if self.has_relay { self.current } else { None }
    }

    /// Whether a spare is opening because a probe was overdue, and the current socket has closed or stayed silent.
    pub(super) fn is_silent(&self) -> bool {
        self.spare.is_some_and(|spare| self.current.is_none() || self.heard_at < spare.requested_at)
    }

    /// Sends a signalling message of the session, on the spare socket if the current one seems dead.
    pub(super) fn signal(&self, envelope: Envelope<Payload>, outbox: &mut Outbox) {
        let spare = if self.is_silent() { self.spare.map(|spare| spare.id) } else { None };
        if let Some(socket) = spare.or(self.current) {
            outbox.command(Command::Signal { socket, envelope });
        }
    }

    /// Closes the current socket and the spare.
    pub(super) fn close(&self, outbox: &mut Outbox) {
        let spare = self.spare.map(|spare| spare.id);
        for socket in self.current.into_iter().chain(spare) {
            outbox.command(Command::CloseSocket { socket });
        }
    }

    /// Passes a signalling message from the current or the spare socket on to the session. The spare's first message
    /// makes it the current socket. `has_relay` is read only for `OPEN`, the server's confirmation of a new socket.
    pub(super) fn handle_signalling(
        &mut self,
        now: Instant,
        socket: SocketId,
        envelope: Envelope<Payload>,
        has_relay: bool,
        outbox: &mut Outbox,
    ) -> SocketChange {
        if self.is_spare(socket) {
            // The spare has reached the server, and takes over. Clear `spare` first, or `close` would close it too.
            self.spare = None;
            self.close(outbox);
            self.current = Some(socket);
            self.had_spare = false;
            outbox
                .socket_log
                .info(now, format_args!("the new signalling socket has replaced the silent one"));
        } else if self.current != Some(socket) {
            // This is a late message from a former socket.
            return SocketChange::Nothing;
        } else if self.had_spare && envelope.kind == Kind::IdTaken {
            // The server has given this socket's address to this page's own spare. Treat that as a closed socket,
            // because `IdTaken` would make the session conclude that another tab has taken over.
            return self.handle_closed(socket, outbox);
        }

        self.heard_at = now;
        let is_opened = envelope.kind == Kind::Open;
        outbox.notify_session(Input::Signalled { socket: self.id_in_session, envelope });
        if !is_opened {
            self.log_lost_probe(now, outbox);
            return SocketChange::Nothing;
        }

        // The socket is newly registered, so measure its round trip from scratch.
        self.has_relay = has_relay;
        self.probed_at = None;
        self.round_trip = None;
        self.send_probe(now, outbox);
        SocketChange::Opened
    }

    /// Handles the closing of a current, spare or former socket.
    pub(super) fn handle_closed(&mut self, socket: SocketId, outbox: &mut Outbox) -> SocketChange {
        let was_silent = self.is_silent();
        let was_spare = self.is_spare(socket);
        if was_spare {
            self.spare = None;
            outbox.command(Command::CloseSocket { socket });
        } else if self.current == Some(socket) {
            self.current = None;
            outbox.command(Command::CloseSocket { socket });
        }

        // The session learns of the loss only when no socket is left that may still work.
        let have_both_failed = was_spare && was_silent;
        let is_none_left = self.current.is_none() && self.spare.is_none();
        if have_both_failed || is_none_left {
            return self.close_and_report(outbox);
        }
        SocketChange::Nothing
    }

    /// Records a frame as a sign of life, and measures the round trip if it is the server's echo of a probe. Returns
    /// `false` if `socket` is not the current one, in which case the caller must ignore the frame.
    pub(super) fn handle_frame(
        &mut self,
        now: Instant,
        socket: SocketId,
        frame: &Frame<'_>,
    ) -> bool {
        if self.current != Some(socket) {
            return false;
        }
        self.heard_at = now;
        if *frame == Frame::Probe
            && let Some(sent_at) = self.probed_at
        {
            self.probed_at = None;
            // The next probe's timeout grows with the round trip. The cap keeps one slow probe from delaying the
            // detection of a dead socket for long.
            let max_round_trip = limits::SPARE_TIMEOUT / 4;
            self.round_trip = Some(now.saturating_since(sent_at).min(max_round_trip));
        }
        true
    }

    /// Checks a socket that may be dead by sending a probe, which the server echoes. Does nothing if a message arrived
    /// a moment ago, or if a check is under way.
    pub(super) fn probe_if_quiet(&mut self, now: Instant, outbox: &mut Outbox) {
        let is_quiet = self.heard_at + limits::PROBE_AFTER <= now;
        let is_being_checked = self.spare.is_some() || self.awaits_probe();
        // A proxy may drop all binary messages, so a lost probe proves nothing until one probe has come back.
        let do_probes_work = self.round_trip.is_some();
        if is_quiet && do_probes_work && !is_being_checked {
            self.send_probe(now, outbox);
        }
    }

    /// Opens a spare socket to replace the current one if a probe is overdue, or closes a spare that has timed out.
    pub(super) fn advance(&mut self, now: Instant, outbox: &mut Outbox) -> SocketChange {
        if self.next_wake().is_none_or(|at| now < at) {
            return SocketChange::Nothing;
        }
        if let Some(spare) = self.spare {
            return self.handle_closed(spare.id, outbox);
        }

        outbox.socket_log.warn(
            now,
            format_args!("the server does not answer on the signalling socket; opening a new one"),
        );
        let socket = outbox.new_socket_id();
        self.spare = Some(Spare { id: socket, requested_at: now });
        self.had_spare = true;
        outbox.command(Command::OpenSocket {
            socket,
            address: self.address,
            token: self.token.clone(),
        });
        SocketChange::Nothing
    }

    /// When the spare times out, or else when the pending probe is overdue.
    pub(super) fn next_wake(&self) -> Option<Instant> {
        if let Some(spare) = self.spare {
            return Some(spare.requested_at + limits::SPARE_TIMEOUT);
        }
        match (self.probed_at, self.round_trip) {
            (Some(probed_at), Some(round_trip)) if self.awaits_probe() => {
                Some(probed_at + 2 * round_trip + limits::PROBE_TIMEOUT)
            }
            // No probe is pending, or it is the socket's first probe, which has no deadline.
            _ => None,
        }
    }

    /// Call this when a text message arrives. Logs, once, that the socket's first probe should have come back by now.
    fn log_lost_probe(&mut self, now: Instant, outbox: &mut Outbox) {
        let is_overdue = self.probed_at.is_some_and(|at| at + limits::SPARE_TIMEOUT <= now);
        if is_overdue && self.round_trip.is_none() && !self.has_logged_lost_probe {
            self.has_logged_lost_probe = true;
            outbox.socket_log.warn(
                now,
                format_args!(
                    "the relay does not answer: the socket carries text, but no binary messages"
                ),
            );
        }
    }

    fn is_spare(&self, socket: SocketId) -> bool {
        self.spare.is_some_and(|spare| spare.id == socket)
    }

    /// Whether nothing was heard since the last probe.
    fn awaits_probe(&self) -> bool {
        self.probed_at.is_some_and(|at| self.heard_at <= at)
    }

    fn send_probe(&mut self, now: Instant, outbox: &mut Outbox) {
        if let Some(socket) = self.relay_socket() {
            self.probed_at = Some(now);
            outbox.send_frame(socket, Channel::Control, Frame::Probe.encode());
        }
    }

    /// Closes the remaining sockets, and tells the session that its socket is closed.
    fn close_and_report(&self, outbox: &mut Outbox) -> SocketChange {
        self.close(outbox);
        outbox.notify_session(Input::SocketClosed { socket: self.id_in_session });
        SocketChange::Closed
    }
}
