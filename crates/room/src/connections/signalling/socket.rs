//! One socket to the signalling server, and the commands that open it, test it and close it.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::Address;
use seesaw_protocol::limits::SIGNAL_HEARTBEAT;
use seesaw_protocol::signalling::{Candidate, Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

use crate::input::SocketId;
use crate::limits;
use crate::output::Command;
use crate::server_traits::ServerTraits;

/// The connection name in a [`sign_of_life`]. No link has this name, so a page that expects none ignores it.
pub(crate) const SIGN_OF_LIFE: &str = "dc_self";

/// A socket that is open, or is being opened.
#[derive(Clone, Debug)]
pub(super) struct Socket {
    pub(super) id: SocketId,
    pub(super) address: Address,
    pub(super) heartbeat_at: Instant,
    /// Whether the server has sent `OPEN` on this socket, or has forwarded a message to it.
    pub(super) is_registered: bool,
    /// When the first heartbeat was sent since the server was last heard.
    silent_since: Option<Instant>,
}

impl Socket {
    pub(super) const fn end_silence(&mut self) {
        self.silent_since = None;
    }

    /// Extends the wait for the server by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.silent_since = self.silent_since.map(|since| since + span);
    }

    /// Records a heartbeat, and schedules the next. Returns whether anything has come back since the previous
    /// heartbeat. If not, the socket may be lost, though the browser may take minutes to say so.
    pub(super) fn record_heartbeat(&mut self, now: Instant) -> bool {
        self.heartbeat_at = now + SIGNAL_HEARTBEAT;
        let silent_since = *self.silent_since.get_or_insert(now);
        now < silent_since + SIGNAL_HEARTBEAT
    }
}

/// What all sockets of a session share: their server, their token, their ids, and the commands for the shell.
#[derive(Clone, Debug)]
pub(super) struct Client {
    pub(super) server: ServerTraits,
    token: String,
    last_socket: u32,
    seed: u64,
    commands: Vec<Command>,
}

impl Client {
    pub(super) fn new(token: String, seed: u64) -> Self {
        Self { server: ServerTraits::default(), token, last_socket: 0, seed, commands: Vec::new() }
    }

    /// Asks the shell to open a socket that registers `address`.
    pub(super) fn open(&mut self, address: Address, now: Instant) -> Socket {
        self.last_socket += 1;
        let id = SocketId(self.last_socket);
        self.commands.push(Command::OpenSocket { socket: id, address, token: self.token.clone() });
        // `PeerServer` sends no `OPEN` if it believes that the client's earlier socket is still open. A message to the
        // socket's own address shows the registration in that case too.
        if self.server.should_probe(false) {
            self.send_sign_of_life(id, address);
        }
        let heartbeat_at = now + SIGNAL_HEARTBEAT;
        Socket { id, address, heartbeat_at, is_registered: false, silent_since: None }
    }

    pub(super) fn close(&mut self, socket: SocketId) {
        self.commands.push(Command::CloseSocket { socket });
    }

    pub(super) fn send_sign_of_life(&mut self, socket: SocketId, to: Address) {
        self.commands.push(Command::Signal { socket, envelope: sign_of_life(to) });
    }

    /// Sends a heartbeat. The server does not answer it, so a probe goes with it.
    pub(super) fn send_heartbeat(&mut self, socket: &Socket) {
        let envelope = Envelope::bare(Kind::Heartbeat);
        self.commands.push(Command::Signal { socket: socket.id, envelope });
        if self.server.should_probe(!socket.is_registered) {
            self.send_sign_of_life(socket.id, socket.address);
        }
    }

    pub(super) fn take_commands(&mut self) -> Vec<Command> {
        core::mem::take(&mut self.commands)
    }

    /// The pause before the next attempt, after this number of failures in a row. It has jitter (a xorshift
    /// step), so that the players of a room do not all connect to a restarted server in the same moment.
    pub(super) fn next_backoff(&mut self, failures: u32) -> Duration {
        self.seed ^= self.seed << 13;
        self.seed ^= self.seed >> 7;
        self.seed ^= self.seed << 17;

        let backoff = self.server.pause(limits::BACKOFF, failures);

        // Wait for half of the backoff, plus a random part of the other half, in 256 steps.
        let jitter = u32::try_from(self.seed % 256).unwrap_or(0);
        backoff / 2 + backoff * jitter / 512
    }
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
