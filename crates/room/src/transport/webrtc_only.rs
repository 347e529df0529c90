//! A link whose server or peer does not support the relay. Its commands and inputs pass through the transport
//! unchanged, to and from the peer connection that has the link's id. This module only watches them.

use seesaw_protocol::time::Instant;

use super::candidates::Candidates;
use super::outbox::Outbox;
use crate::input::{Input, LinkId};
use crate::output::Command;

/// What the transport has seen of such a link.
#[derive(Debug, Default)]
pub(super) struct WebRtcOnlyLink {
    /// While the link's description is awaited: the deadline after which WebRTC counts as silent.
    pub(super) description_deadline: Option<Instant>,
    candidates: Candidates,
    has_peer_description: bool,
    has_opened: bool,
}

impl WebRtcOnlyLink {
    /// A link that has these candidates so far.
    pub(super) fn new(description_deadline: Option<Instant>, candidates: Candidates) -> Self {
        Self { description_deadline, candidates, ..Self::default() }
    }

    /// Passes a command of the session on to the shell.
    pub(super) fn carry_out(&mut self, command: Command, outbox: &mut Outbox) {
        match &command {
            Command::MakeAnswer { offer: description, .. }
            | Command::TakeAnswer { answer: description, .. } => {
                self.has_peer_description = true;
                self.candidates.peer.record(&description.sdp);
            }
            Command::TakeCandidate { candidate, .. } => {
                self.candidates.peer.record(&candidate.candidate);
            }
            _ => {}
        }
        outbox.command(command);
    }

    pub(super) fn record_input(&mut self, input: &Input) {
        match input {
            Input::Described { description, .. } => {
                self.description_deadline = None;
                self.candidates.own.record(&description.sdp);
            }
            Input::Gathered { candidate, .. } => self.candidates.own.record(&candidate.candidate),
            Input::LinkUp { .. } => self.has_opened = true,
            _ => {}
        }
    }

    /// Call this when the shell reports the peer connection as down.
    pub(super) fn log_failure(&self, now: Instant, id: LinkId, outbox: &mut Outbox) {
        if self.has_opened {
            let cause = "its WebRTC connection failed or was closed, and it has no relay";
            outbox.path_log.info(now, format_args!("link {} is down: {cause}", id.0));
        } else {
            self.log_missing_path(now, id, outbox);
        }
    }

    /// Call this when the link ends. Logs the candidates if a peer was there, but no path to it has opened.
    pub(super) fn log_missing_path(&self, now: Instant, id: LinkId, outbox: &mut Outbox) {
        if self.has_peer_description && !self.has_opened {
            let candidates = self.candidates;
            outbox.path_log.warn(
                now,
                format_args!("link {} found no WebRTC path, and has no relay. {candidates}", id.0),
            );
        }
    }
}
