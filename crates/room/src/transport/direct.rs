//! A link's attempts to open a direct path. Each attempt has its own WebRTC peer connection.
//!
//! The session descriptions of the first attempt travel in the link's offer and answer, if WebRTC produces them in
//! time. All other descriptions travel as notes on the link itself. Only the end that offered the link starts an
//! attempt, so the two ends never do so at once.

use alloc::string::String;
use alloc::vec::Vec;

use crate::input::{Input, LinkId};
use crate::limits::CANDIDATES;
use crate::output::Command;
use protocol::handshake::Side;
use protocol::signalling::{Candidate, Description};
use protocol::time::Instant;
use protocol::transport::Note;

use super::io::WebRtc;
use super::limits;
use super::shell::Shell;

/// The number of the first attempt.
pub(super) const FIRST: u32 = 1;

/// The attempts of one end.
#[derive(Debug)]
pub(super) struct Direct {
    link: LinkId,
    side: Side,
    /// The number of the latest attempt; 0 before the first.
    attempt: u32,
    began_at: Instant,
    connection: Option<Connection>,
    /// How many attempts in a row have not opened.
    failures: usize,
    /// When the offerer begins the next attempt.
    retry_at: Option<Instant>,
    /// The notes for the peer, which the link takes after each call.
    notes: Vec<Note>,
}

/// The peer connection of the latest attempt.
#[derive(Debug)]
struct Connection {
    id: LinkId,
    is_open: bool,
    candidates: Candidates,
    /// How many candidates the peer has sent; `None` until the peer's description arrives.
    peers_candidates: Option<usize>,
}

/// How this end's candidates reach the peer: by the same path as its description.
#[derive(Debug)]
enum Candidates {
    /// Buffered until the description is sent.
    Held(Vec<Candidate>),
    /// Sent through the signalling server.
    Signalled,
    /// Sent as notes on the link.
    Noted,
}

/// Beginning and ending attempts.
impl Direct {
    pub(super) fn new(link: LinkId, side: Side, now: Instant) -> Self {
        Self {
            link,
            side,
            attempt: 0,
            began_at: now,
            connection: None,
            failures: 0,
            retry_at: None,
            notes: Vec::new(),
        }
    }

    /// As the offerer: begins the next attempt.
    pub(super) fn offer(&mut self, now: Instant, shell: &mut Shell) {
        self.retry_at = None;
        if let Some(link) = self.begin(now, self.attempt + 1, shell) {
            shell.command(Command::MakeOffer { link });
        }
    }

    /// Handles the peer's description of an attempt: an offer if this end is the answerer, and otherwise an answer.
    pub(super) fn take_description(
        &mut self,
        now: Instant,
        attempt: u32,
        sdp: String,
        shell: &mut Shell,
    ) {
        if self.side == Side::Answerer {
            self.answer(now, attempt, sdp, shell);
            return;
        }
        // Only the first answer to the current attempt counts.
        if let Some(connection) = self.connection_of(attempt)
            && connection.peers_candidates.is_none()
        {
            connection.peers_candidates = Some(0);
            let answer = Description { kind: "answer".into(), sdp };
            shell.command(Command::TakeAnswer { link: connection.id, answer });
        }
    }

    /// As the answerer: begins the attempt that the peer offers. Declines it if it follows the previous attempt too
    /// closely, or if the shell has no WebRTC.
    fn answer(&mut self, now: Instant, attempt: u32, sdp: String, shell: &mut Shell) {
        if attempt <= self.attempt {
            // The offer is repeated or outdated.
            return;
        }
        let is_too_soon = self.attempt > 0 && now < self.began_at + limits::ATTEMPT_INTERVAL;
        let begun = if is_too_soon { None } else { self.begin(now, attempt, shell) };
        let Some(link) = begun else {
            self.notes.push(Note::GivenUp { attempt });
            return;
        };
        shell.command(Command::MakeAnswer {
            link,
            offer: Description { kind: "offer".into(), sdp },
        });
    }

    /// Starts an attempt and returns its connection id, or `None` if the shell has no WebRTC. The first attempt reuses
    /// the link's id, so that the link can fall back to plain WebRTC if the peer does not support the relay.
    fn begin(&mut self, now: Instant, attempt: u32, shell: &mut Shell) -> Option<LinkId> {
        if shell.webrtc == WebRtc::Missing {
            return None;
        }
        self.close(shell);
        let id = if self.attempt == 0 { self.link } else { shell.new_connection() };
        self.attempt = attempt;
        self.began_at = now;
        self.connection = Some(Connection {
            id,
            is_open: false,
            candidates: Candidates::Held(Vec::new()),
            // An answerer has the peer's description from the start.
            peers_candidates: (self.side == Side::Answerer).then_some(0),
        });
        Some(id)
    }

    /// Ends the attempt, and tells the peer.
    pub(super) fn give_up(&mut self, now: Instant, shell: &mut Shell) {
        if self.connection.is_some() {
            self.notes.push(Note::GivenUp { attempt: self.attempt });
            self.end(now, self.attempt, shell);
        }
    }

    /// Ends `attempt` if it is the current one, and schedules the next.
    pub(super) fn end(&mut self, now: Instant, attempt: u32, shell: &mut Shell) {
        let Some(connection) = self.connection_of(attempt) else { return };
        let was_open = connection.is_open;
        self.close(shell);
        if was_open {
            // A direct path was possible a moment ago, so there is no reason to back off.
            self.retry_soon(now);
            return;
        }

        let pause = limits::ATTEMPT_PAUSES[self.failures.min(limits::ATTEMPT_PAUSES.len() - 1)];
        self.failures += 1;
        self.schedule_retry(now + pause);
    }

    /// Resets the backoff. The network may have changed, so earlier failures prove nothing.
    pub(super) fn retry_soon(&mut self, now: Instant) {
        self.failures = 0;
        if self.connection.is_none() {
            self.schedule_retry(now);
        }
    }

    /// Schedules the next attempt for `at` or later. Only the offerer starts attempts.
    fn schedule_retry(&mut self, at: Instant) {
        // Stay well clear of the interval within which the answerer declines offers.
        let earliest = self.began_at + 2 * limits::ATTEMPT_INTERVAL;
        self.retry_at = match self.side {
            Side::Offerer => Some(at.max(earliest)),
            Side::Answerer => None,
        };
    }

    /// Retries soon, because this end's network may have changed. An answerer has to ask the offerer to do so.
    pub(super) fn change_network(&mut self, now: Instant) {
        match self.side {
            Side::Offerer => self.retry_soon(now),
            Side::Answerer if !self.is_open() => self.notes.push(Note::Retry),
            Side::Answerer => {}
        }
    }

    /// Closes the connection, if there is one.
    pub(super) fn close(&mut self, shell: &mut Shell) {
        if let Some(connection) = self.connection.take() {
            shell.command(Command::Close { link: connection.id });
        }
    }

    /// Restarts the attempt's timeout, because the peer may have answered late.
    pub(super) const fn restart_timeout(&mut self, now: Instant) {
        self.began_at = now;
    }

    /// Gives up an attempt that has timed out, or starts the next attempt if it is due.
    pub(super) fn advance(&mut self, now: Instant, shell: &mut Shell) {
        if self.next_wake().is_none_or(|at| now < at) {
            return;
        }
        if self.connection.is_some() { self.give_up(now, shell) } else { self.offer(now, shell) }
    }

    /// When the pending attempt times out, or when the next attempt begins.
    pub(super) fn next_wake(&self) -> Option<Instant> {
        match &self.connection {
            Some(connection) if connection.is_open => None,
            Some(_) => Some(self.began_at + limits::ATTEMPT_TIMEOUT),
            None => self.retry_at,
        }
    }
}

/// The connection of the present attempt.
impl Direct {
    pub(super) fn connection(&self) -> Option<LinkId> {
        self.connection.as_ref().map(|connection| connection.id)
    }

    pub(super) fn open_connection(&self) -> Option<LinkId> {
        self.connection
            .as_ref()
            .filter(|connection| connection.is_open)
            .map(|connection| connection.id)
    }

    pub(super) fn is_open(&self) -> bool {
        self.open_connection().is_some()
    }

    /// Whether the connection's description is in the link's offer or answer.
    pub(super) fn is_signalled(&self) -> bool {
        self.connection
            .as_ref()
            .is_some_and(|connection| matches!(connection.candidates, Candidates::Signalled))
    }

    /// Records that both channels are open.
    pub(super) fn open(&mut self) {
        if let Some(connection) = &mut self.connection {
            connection.is_open = true;
        }
    }

    /// Records that this end's description went into the link's offer or answer, and sends the buffered candidates.
    pub(super) fn signal_description(&mut self, shell: &mut Shell) {
        self.release_candidates(Candidates::Signalled, shell);
    }

    /// Sends this end's description as a note, because it came too late for the link's offer or answer.
    pub(super) fn note_description(&mut self, sdp: String, shell: &mut Shell) {
        self.notes.push(Note::Description { attempt: self.attempt, sdp });
        self.release_candidates(Candidates::Noted, shell);
    }

    /// Sets the `way` by which candidates reach the peer from now on, and sends those that were buffered.
    fn release_candidates(&mut self, way: Candidates, shell: &mut Shell) {
        let Some(connection) = &mut self.connection else { return };
        let previous = core::mem::replace(&mut connection.candidates, way);
        if let Candidates::Held(held) = previous {
            for candidate in held {
                self.pass_candidate(candidate, shell);
            }
        }
    }

    /// Sends a candidate of this end to the peer, or buffers it until the description is sent.
    pub(super) fn pass_candidate(&mut self, candidate: Candidate, shell: &mut Shell) {
        let link = self.link;
        let attempt = self.attempt;
        match self.connection.as_mut().map(|connection| &mut connection.candidates) {
            Some(Candidates::Held(held)) => held.push(candidate),
            Some(Candidates::Signalled) => shell.report(Input::Gathered { link, candidate }),
            Some(Candidates::Noted) => self.notes.push(Note::Candidate { attempt, candidate }),
            None => {}
        }
    }

    /// Gives a candidate of the peer to WebRTC. It is ignored if it belongs to another attempt, precedes the peer's
    /// description, or exceeds the limit of [`CANDIDATES`].
    pub(super) fn take_candidate(&mut self, attempt: u32, candidate: Candidate, shell: &mut Shell) {
        if let Some(Connection { id, peers_candidates: Some(count), .. }) =
            self.connection_of(attempt)
            && *count < CANDIDATES
        {
            *count += 1;
            shell.command(Command::TakeCandidate { link: *id, candidate });
        }
    }

    pub(super) fn take_notes(&mut self) -> Vec<Note> {
        core::mem::take(&mut self.notes)
    }

    /// The connection of `attempt`, if that attempt is still the current one.
    fn connection_of(&mut self, attempt: u32) -> Option<&mut Connection> {
        if attempt == self.attempt { self.connection.as_mut() } else { None }
    }
}
