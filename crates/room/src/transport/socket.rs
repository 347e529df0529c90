//! The WebSocket under the player's own address, which carries the relay's frames.
//!
//! After a change of network, a socket is dead but still looks open. So the transport probes it when a peer falls
//! silent. If the answer is late, the transport opens a spare socket under the same address, and switches to it when
//! the server has registered it. The session uses one id for both sockets and does not notice the switch.

use alloc::string::String;
use core::time::Duration;

use crate::input::{Input, SocketId};
use crate::output::Command;
use protocol::id::Address;
use protocol::peer::Channel;
use protocol::relay::Frame;
use protocol::signalling::{Envelope, Kind, Payload};
use protocol::time::Instant;

use super::limits;
use super::shell::Shell;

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
    name: SocketId,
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
}

/// What the transport has to do about an input of a socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Nothing,
    /// The relay has a new socket of this player.
    Opened,
    /// The socket is closed, and the session is told.
    Closed,
}

impl Socket {
    pub(super) fn new(now: Instant, name: SocketId, address: Address, token: String) -> Self {
        Self {
            name,
            current: Some(name),
            address,
            token,
            has_relay: false,
            probed_at: None,
            round_trip: None,
            heard_at: now,
            spare: None,
            had_spare: false,
        }
    }

    pub(super) const fn name(&self) -> SocketId {
        self.name
    }

    /// The socket for frames, if there is one.
    pub(super) fn relay(&self) -> Option<SocketId> {
        if self.has_relay { self.current } else { None }
    }

    /// Whether a spare is opening because a probe was overdue, and the current socket has closed or stayed silent.
    pub(super) fn is_silent(&self) -> bool {
        self.spare.is_some_and(|spare| self.current.is_none() || self.heard_at < spare.requested_at)
    }

    /// Sends a signalling message of the session. It takes the spare while the current socket is silent.
    pub(super) fn signal(&self, envelope: Envelope<Payload>, shell: &mut Shell) {
        let spare = if self.is_silent() { self.spare.map(|spare| spare.id) } else { None };
        if let Some(socket) = spare.or(self.current) {
            shell.command(Command::Signal { socket, envelope });
        }
    }

    /// Closes the current socket and the spare.
    pub(super) fn close(&self, shell: &mut Shell) {
        let spare = self.spare.map(|spare| spare.id);
        for socket in self.current.into_iter().chain(spare) {
            shell.command(Command::CloseSocket { socket });
        }
    }

    /// Handles a signalling message from a current, spare or former socket. `has_relay` counts only for an `OPEN`.
    pub(super) fn handle_message(
        &mut self,
        now: Instant,
        socket: SocketId,
        envelope: Envelope<Payload>,
        has_relay: bool,
        shell: &mut Shell,
    ) -> Change {
        if self.is_spare(socket) {
            // The spare has reached the server, and takes over. It is cleared first so that only the old socket closes.
            self.spare = None;
            self.close(shell);
            self.current = Some(socket);
            self.had_spare = false;
        } else if self.current != Some(socket) {
            // This is a late message from a former socket.
            return Change::Nothing;
        } else if self.had_spare && envelope.kind == Kind::IdTaken {
            // This page's own spare has taken the id. The session must not conclude that another tab has.
            return self.handle_closed(socket, shell);
        }

        self.heard_at = now;
        let is_opened = envelope.kind == Kind::Open;
        shell.report(Input::Signalled { socket: self.name, envelope });
        if !is_opened {
            return Change::Nothing;
        }

        // The socket is newly registered, so measure its round trip from scratch.
        self.has_relay = has_relay;
        self.probed_at = None;
        self.round_trip = None;
        self.send_probe(now, shell);
        Change::Opened
    }

    /// Handles the closing of a current, spare or former socket.
    pub(super) fn handle_closed(&mut self, socket: SocketId, shell: &mut Shell) -> Change {
        let was_silent = self.is_silent();
        let was_spare = self.is_spare(socket);
        if was_spare {
            self.spare = None;
            shell.command(Command::CloseSocket { socket });
        } else if self.current == Some(socket) {
            self.current = None;
            shell.command(Command::CloseSocket { socket });
        }

        // The session learns of the loss only when no socket is left that may still work.
        let have_both_failed = was_spare && was_silent;
        let is_none_left = self.current.is_none() && self.spare.is_none();
        if have_both_failed || is_none_left {
            return self.fail(shell);
        }
        Change::Nothing
    }

    /// Records a frame as a sign of life, and times a returning probe. Returns whether `socket` is the current one.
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
            // With this cap, one slow probe can't delay the detection of a dead socket for long.
            let max_round_trip = limits::SPARE_TIMEOUT / 4;
            self.round_trip = Some(now.saturating_since(sent_at).min(max_round_trip));
        }
        true
    }

    /// Probes the socket because it may be dead, unless something arrived on it a moment ago.
    pub(super) fn doubt(&mut self, now: Instant, shell: &mut Shell) {
        let is_quiet = self.heard_at + limits::PROBE_AFTER <= now;
        let is_being_checked = self.spare.is_some() || self.awaits_probe();
        // Until one probe has come back, a lost probe proves nothing.
        let do_probes_work = self.round_trip.is_some();
        if is_quiet && do_probes_work && !is_being_checked {
            self.send_probe(now, shell);
        }
    }

    /// Opens a spare if a probe is overdue, or gives up a spare that has timed out.
    pub(super) fn advance(&mut self, now: Instant, shell: &mut Shell) -> Change {
        if self.next_wake().is_none_or(|at| now < at) {
            return Change::Nothing;
        }
        if let Some(spare) = self.spare {
            return self.handle_closed(spare.id, shell);
        }

        let socket = shell.new_socket();
        self.spare = Some(Spare { id: socket, requested_at: now });
        self.had_spare = true;
        shell.command(Command::OpenSocket {
            socket,
            address: self.address,
            token: self.token.clone(),
        });
        Change::Nothing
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

    fn is_spare(&self, socket: SocketId) -> bool {
        self.spare.is_some_and(|spare| spare.id == socket)
    }

    /// Whether nothing was heard since the last probe.
    fn awaits_probe(&self) -> bool {
        self.probed_at.is_some_and(|at| self.heard_at <= at)
    }

    fn send_probe(&mut self, now: Instant, shell: &mut Shell) {
        if let Some(socket) = self.relay() {
            self.probed_at = Some(now);
            shell.frame(socket, Channel::Control, Frame::Probe.encode());
        }
    }

    /// Closes the remaining sockets, and tells the session that its socket is closed.
    fn fail(&self, shell: &mut Shell) -> Change {
        self.close(shell);
        shell.report(Input::SocketClosed { socket: self.name });
        Change::Closed
    }
}
