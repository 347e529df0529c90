//! The socket of one side of the reception: opens it, keeps it alive, and wraps strings as `PeerJS` wraps descriptions.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;

use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::key::Secret;
use seesaw_protocol::join_code::to_hex;
use seesaw_protocol::limits::SIGNAL_HEARTBEAT;
use seesaw_protocol::signalling::{Description, Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

use super::Action;

/// The actions that wait for the shell, and the time of the next heartbeat.
#[derive(Debug, Default)]
pub(super) struct Connection {
    actions: VecDeque<Action>,
    /// `None` without a socket.
    heartbeat: Option<Instant>,
}

impl Connection {
    pub(super) fn open(&mut self, now: Instant, id: String, token: String) {
        self.actions.push_back(Action::Open { id, token });
        self.heartbeat = Some(now + SIGNAL_HEARTBEAT);
    }

    /// Opens the socket under an id that nobody can guess, and returns the id.
    pub(super) fn open_as_caller(&mut self, now: Instant, secret: &Secret) -> String {
        let random = hash(Purpose::JoinCode, &[b"call", &secret.0]);
        let id = format!("seesaw-call-{}", to_hex(&random[..12]));
        self.open(now, id.clone(), to_hex(&random[16..]));
        id
    }

    pub(super) fn close(&mut self) {
        if self.heartbeat.take().is_some() {
            self.actions.push_back(Action::Close);
        }
    }

    pub(super) const fn is_open(&self) -> bool {
        self.heartbeat.is_some()
    }

    /// Sends a text in an offer or in an answer.
    pub(super) fn send(&mut self, kind: Kind, to: String, text: String) {
        let name = if kind == Kind::Offer { "offer" } else { "answer" };
        let payload = Payload {
            connection_type: Some("data".into()),
            connection_id: Some("dc_door".into()),
            sdp: Some(Description { kind: name.into(), sdp: text }),
            ..Payload::default()
        };
        let envelope = Envelope { dst: Some(to), payload: Some(payload), ..Envelope::bare(kind) };
        self.actions.push_back(Action::Send(envelope));
    }

    /// Sends a heartbeat if one is due.
    pub(super) fn advance(&mut self, now: Instant) {
        if self.heartbeat.is_some_and(|due| due <= now) {
            self.actions.push_back(Action::Send(Envelope::bare(Kind::Heartbeat)));
            self.heartbeat = Some(now + SIGNAL_HEARTBEAT);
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
    let description = envelope.payload.as_ref().and_then(|payload| payload.sdp.as_ref());
    description.map_or("", |description| &description.sdp)
}
