//! The socket of one side of the reception: opens it, keeps it alive, counts its failures, and wraps texts in messages
//! that have the shape of PeerJS's.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use core::time::Duration;

use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::key::Secret;
use seesaw_protocol::join_code::to_hex;
use seesaw_protocol::limits::SIGNAL_HEARTBEAT;
use seesaw_protocol::signalling::{Description, Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;
use seesaw_room::ServerTraits;

use super::{Action, Heard};

/// The description beside each text. PeerJS's public server closes a socket whose offer has no description that begins
/// like SDP.
const EMPTY_SDP: &str = "v=0\r\n";

/// One socket at a time, and the actions that wait for the shell.
#[derive(Debug, Default)]
pub(super) struct Connection {
    pub(super) server: ServerTraits,
    actions: VecDeque<Action>,
    /// `None` without a socket.
    heartbeat: Option<Instant>,
    opened_at: Instant,
    /// Whether the server has sent `OPEN` on this socket, or has forwarded a message to it.
    is_registered: bool,
    /// How many sockets were lost since one last stayed open until a heartbeat.
    failures: u32,
}

impl Connection {
    pub(super) fn open(&mut self, now: Instant, id: String, token: String) {
        self.actions.push_back(Action::Open { id, token });
        self.heartbeat = Some(now + SIGNAL_HEARTBEAT);
        self.opened_at = now;
        self.is_registered = false;
    }

    /// Opens the socket under an id that nobody can guess, and returns the id.
    pub(super) fn open_as_caller(&mut self, now: Instant, secret: &Secret) -> String {
        let random = hash(Purpose::JoinCode, &[b"call", &secret.0]);
        let id = format!("seesaw-call-{}", to_hex(&random[..12]));
        self.open(now, id.clone(), to_hex(&random[16..]));
        id
    }

    pub(super) fn close(&mut self) {
        self.is_registered = false;
        if self.heartbeat.take().is_some() {
            self.actions.push_back(Action::Close);
        }
    }

    /// Closes a socket that has failed. Returns the pause before the next one, for these
    /// [limits](ServerTraits::pause).
    pub(super) fn lose(&mut self, limits: (Duration, Duration)) -> Duration {
        self.close();
        self.failures = self.failures.saturating_add(1);
        self.server.pause(limits, self.failures)
    }

    /// Closes the failed socket of a side that calls at this interval, and returns the earliest time for the next call.
    /// The pause counts from the socket's opening, so a socket that has served for a while is replaced at once.
    pub(super) fn lose_as_caller(&mut self, interval: Duration) -> Instant {
        self.opened_at + self.lose((interval, interval))
    }

    pub(super) const fn is_open(&self) -> bool {
        self.heartbeat.is_some()
    }

    pub(super) const fn is_registered(&self) -> bool {
        self.is_registered
    }

    /// Records what an input shows about the socket and about the server.
    pub(super) fn record(&mut self, heard: &Heard) {
        match heard {
            Heard::Signal(envelope) => {
                self.server.record_message(envelope);
                self.is_registered |= envelope.kind == Kind::Open || envelope.src.is_some();
            }
            Heard::ForeignServer => self.server.record_other_site(),
            Heard::Closed | Heard::NetworkChanged | Heard::Tick => {}
        }
    }

    /// Sends a text in an offer or in an answer.
    pub(super) fn send(&mut self, kind: Kind, to: String, text: String) {
        let name = if kind == Kind::Offer { "offer" } else { "answer" };
        let payload = Payload {
            connection_type: Some("data".into()),
            connection_id: Some("dc_door".into()),
            sdp: Some(Description { kind: name.into(), sdp: EMPTY_SDP.into() }),
            metadata: Some(text),
            ..Payload::default()
        };
        let envelope = Envelope { dst: Some(to), payload: Some(payload), ..Envelope::bare(kind) };
        self.actions.push_back(Action::Send(envelope));
    }

    /// Sends a heartbeat if one is due.
    pub(super) fn advance(&mut self, now: Instant) {
        if self.heartbeat.is_none_or(|due| now < due) {
            return;
        }
        self.actions.push_back(Action::Send(Envelope::bare(Kind::Heartbeat)));
        self.heartbeat = Some(now + SIGNAL_HEARTBEAT);
        if self.is_registered {
            self.failures = 0;
        }
    }

    pub(super) fn poll_output(&mut self) -> Option<Action> {
        self.actions.pop_front()
    }

    /// The earlier of the next heartbeat and `owners`, the owner's own wake time.
    pub(super) fn next_wake(&self, owners: Option<Instant>) -> Option<Instant> {
        self.heartbeat.into_iter().chain(owners).min()
    }
}

/// The text in an offer or in an answer; empty if there is none.
pub(super) fn text_of(envelope: &Envelope<Payload>) -> &str {
    let payload = envelope.payload.as_ref();
    payload.and_then(|payload| payload.metadata.as_deref()).unwrap_or_default()
}
