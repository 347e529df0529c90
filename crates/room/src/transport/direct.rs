//! A link's attempts to open a direct path. Each attempt has its own WebRTC peer connection.
//!
//! The session descriptions of the first attempt travel in the link's offer and answer, if WebRTC produces them in
//! time. All other descriptions travel as notes on the link itself. Only the end that offered the link starts an
//! attempt, so the two ends never do so at once.

use alloc::string::String;
use alloc::vec::Vec;

use crate::input::{Input, LinkId};
use crate::limits::CANDIDATES;
use crate::logging::seconds;
use crate::output::Command;
use log::Level;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::signalling::{Candidate, Description};
use seesaw_protocol::time::Instant;
use seesaw_protocol::transport::Note;

use super::candidates::Candidates;
use super::io::WebRtc;
use super::limits;
use super::outbox::Outbox;

/// The number of the first attempt.
pub(super) const FIRST_ATTEMPT: u32 = 1;

/// One end's direct WebRTC path: the current attempt to open it, and the schedule of retries.
#[derive(Debug)]
pub(super) struct Direct {
    link: LinkId,
    side: Side,
    /// The number of the latest attempt; 0 before the first.
    latest_attempt: u32,
    attempt_began_at: Instant,
    connection: Option<Connection>,
    /// The kinds of candidate of the latest attempt.
    candidates: Candidates,
    /// How many attempts in a row have not opened.
    consecutive_failures: usize,
    /// When the offerer begins the next attempt.
    retry_at: Option<Instant>,
    /// Signalling messages for the peer's transport. The link drains this queue and sends them.
    outgoing_notes: Vec<Note>,
}

/// The peer connection of the latest attempt.
#[derive(Debug)]
struct Connection {
    id: LinkId,
    is_open: bool,
    candidate_delivery: CandidateDelivery,
    /// How many candidates the peer has sent; `None` until the peer's description arrives.
    peer_candidate_count: Option<usize>,
}

/// How this end's candidates reach the peer: by the same path as its description.
#[derive(Debug)]
enum CandidateDelivery {
    /// Buffered until the description is sent.
    Buffered(Vec<Candidate>),
    /// Sent through the signalling server.
    Signalled,
    /// Sent on the link itself, as [`Note`]s.
    InBand,
}

/// Why an attempt, or the direct path that it has opened, ends.
#[derive(Clone, Copy, Debug)]
pub(super) enum AttemptEnd {
    TimedOut,
    Failed,
    Unresponsive,
    PeerGaveUp,
}

impl AttemptEnd {
    const fn description(self, was_open: bool) -> &'static str {
        match self {
            Self::TimedOut => "the attempt timed out",
            Self::Failed => "the WebRTC connection failed or was closed",
            Self::Unresponsive => "the other page is heard only through the relay",
            Self::PeerGaveUp if was_open => "the other page has closed that path",
            // Both ends have the same timeout, so it is chance which one gives up first.
            Self::PeerGaveUp => "the attempt was given up",
        }
    }
}

/// Beginning and ending attempts.
impl Direct {
    pub(super) fn new(link: LinkId, side: Side, now: Instant) -> Self {
        Self {
            link,
            side,
            latest_attempt: 0,
            attempt_began_at: now,
            connection: None,
            candidates: Candidates::default(),
            consecutive_failures: 0,
            retry_at: None,
            outgoing_notes: Vec::new(),
        }
    }

    /// As the offerer: begins the next attempt to open a direct path, unless the shell has no WebRTC.
    pub(super) fn offer(&mut self, now: Instant, outbox: &mut Outbox) {
        self.retry_at = None;
        if let Some(link) = self.begin_attempt(now, self.latest_attempt + 1, outbox) {
            outbox.command(Command::MakeOffer { link });
        }
    }

    /// Handles the peer's description of an attempt: an offer if this end is the answerer, and otherwise an answer.
    pub(super) fn receive_description(
        &mut self,
        now: Instant,
        attempt: u32,
        sdp: String,
        outbox: &mut Outbox,
    ) {
        if self.side == Side::Answerer {
            self.answer(now, attempt, sdp, outbox);
            return;
        }
        // Only the first answer to the current attempt counts. The candidate count is `None` until that answer.
        if let Some(connection) = self.connection_of(attempt)
            && connection.peer_candidate_count.is_none()
        {
            connection.peer_candidate_count = Some(0);
            let link = connection.id;
            self.candidates.peer.record(&sdp);
            let answer = Description { kind: "answer".into(), sdp };
            outbox.command(Command::TakeAnswer { link, answer });
        }
    }

    /// As the answerer: begins the attempt that the peer offers. Declines it if it follows the previous attempt too
    /// closely, or if the shell has no WebRTC.
    fn answer(&mut self, now: Instant, attempt: u32, sdp: String, outbox: &mut Outbox) {
        if attempt <= self.latest_attempt {
            // The offer is repeated or outdated.
            return;
        }
        let is_too_soon =
            self.latest_attempt > 0 && now < self.attempt_began_at + limits::ATTEMPT_INTERVAL;
        let new_connection =
            if is_too_soon { None } else { self.begin_attempt(now, attempt, outbox) };
        let Some(link) = new_connection else {
            self.outgoing_notes.push(Note::GivenUp { attempt });
            return;
        };
        self.candidates.peer.record(&sdp);
        outbox.command(Command::MakeAnswer {
            link,
            offer: Description { kind: "offer".into(), sdp },
        });
    }

    /// Replaces any earlier peer connection with a new one, and returns its id, or `None` if the shell has no WebRTC.
    /// The first connection has the link's own id. If the peer turns out not to support the relay, the session's
    /// commands can then go to that connection unchanged.
    fn begin_attempt(&mut self, now: Instant, attempt: u32, outbox: &mut Outbox) -> Option<LinkId> {
        if outbox.webrtc == WebRtc::Missing {
            return None;
        }
        self.close(outbox);
        let id = if self.latest_attempt == 0 { self.link } else { outbox.new_connection_id() };
        self.latest_attempt = attempt;
        self.candidates = Candidates::default();
        self.attempt_began_at = now;
        self.connection = Some(Connection {
            id,
            is_open: false,
            candidate_delivery: CandidateDelivery::Buffered(Vec::new()),
            // An answerer has the peer's description from the start.
            peer_candidate_count: (self.side == Side::Answerer).then_some(0),
        });
        Some(id)
    }

    /// Closes the current peer connection, if any, and tells the peer. The offerer will try again.
    pub(super) fn give_up(&mut self, now: Instant, cause: AttemptEnd, outbox: &mut Outbox) {
        if self.connection.is_some() {
            self.outgoing_notes.push(Note::GivenUp { attempt: self.latest_attempt });
            self.end_attempt(now, self.latest_attempt, cause, outbox);
        }
    }

    /// Closes the peer connection of `attempt` if that is the current attempt, and schedules a retry.
    pub(super) fn end_attempt(
        &mut self,
        now: Instant,
        attempt: u32,
        cause: AttemptEnd,
        outbox: &mut Outbox,
    ) {
        let Some(connection) = self.connection_of(attempt) else { return };
        let was_open = connection.is_open;
        self.log_end(now, was_open, cause, outbox);
        self.close(outbox);
        if was_open {
            // A direct path was possible a moment ago, so there is no reason to back off.
            self.retry_soon(now);
            return;
        }

        let backoff =
            limits::ATTEMPT_PAUSES[self.consecutive_failures.min(limits::ATTEMPT_PAUSES.len() - 1)];
        self.consecutive_failures += 1;
        self.schedule_retry(now + backoff);
    }

    fn log_end(&self, now: Instant, was_open: bool, cause: AttemptEnd, outbox: &mut Outbox) {
        let link = self.link.0;
        let cause = cause.description(was_open);
        if was_open {
            outbox.path_log.warn(
                now,
                format_args!("link {link} lost its WebRTC path, and tries the relay: {cause}"),
            );
        } else {
            let span = seconds(now.saturating_since(self.attempt_began_at));
            let candidates = self.candidates;
            // The link works. A retry that fails again is no news, and neither is a direct path that is forbidden.
            let is_unexpected = self.consecutive_failures == 0 && candidates.are_on_both_ends();
            outbox.path_log.write(
                now,
                if is_unexpected { Level::Warn } else { Level::Info },
                format_args!("link {link} stays on the relay: {cause} after {span}. {candidates}"),
            );
        }
    }

    /// Resets the backoff, and schedules an attempt unless a peer connection exists. The network may have changed, so
    /// earlier failures say nothing about the next attempt.
    pub(super) fn retry_soon(&mut self, now: Instant) {
        self.consecutive_failures = 0;
        if self.connection.is_none() {
            self.schedule_retry(now);
        }
    }

    /// Schedules the next attempt for `at` or later. Only the offerer starts attempts.
    fn schedule_retry(&mut self, at: Instant) {
        // The answerer declines an offer within `ATTEMPT_INTERVAL` of the last one. Wait twice as long, for a margin.
        let earliest = self.attempt_began_at + 2 * limits::ATTEMPT_INTERVAL;
        self.retry_at = match self.side {
            Side::Offerer => Some(at.max(earliest)),
            Side::Answerer => None,
        };
    }

    /// Retries soon, because this end's network may have changed. An answerer has to ask the offerer to do so.
    pub(super) fn handle_network_change(&mut self, now: Instant) {
        match self.side {
            Side::Offerer => self.retry_soon(now),
            Side::Answerer if !self.is_open() => self.outgoing_notes.push(Note::Retry),
            Side::Answerer => {}
        }
    }

    /// Closes the connection, if there is one.
    pub(super) fn close(&mut self, outbox: &mut Outbox) {
        if let Some(connection) = self.connection.take() {
            outbox.command(Command::Close { link: connection.id });
        }
    }

    /// Restarts the attempt's timeout when the link opens, so that the wait for the peer's answer does not count.
    pub(super) const fn restart_timeout(&mut self, now: Instant) {
        self.attempt_began_at = now;
    }

    /// Gives up an attempt that has timed out, or starts the next attempt if it is due.
    pub(super) fn advance(&mut self, now: Instant, outbox: &mut Outbox) {
        if self.next_wake().is_none_or(|at| now < at) {
            return;
        }
        if self.connection.is_some() {
            self.give_up(now, AttemptEnd::TimedOut, outbox);
        } else {
            self.offer(now, outbox);
        }
    }

    /// When the pending attempt times out, or when the next attempt begins.
    pub(super) fn next_wake(&self) -> Option<Instant> {
        match &self.connection {
            Some(connection) if connection.is_open => None,
            Some(_) => Some(self.attempt_began_at + limits::ATTEMPT_TIMEOUT),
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

    pub(super) const fn candidates(&self) -> Candidates {
        self.candidates
    }

    pub(super) fn is_open(&self) -> bool {
        self.open_connection().is_some()
    }

    /// Whether the connection's description is in the link's offer or answer.
    pub(super) fn is_description_signalled(&self) -> bool {
        self.connection.as_ref().is_some_and(|connection| {
            matches!(connection.candidate_delivery, CandidateDelivery::Signalled)
        })
    }

    /// Records that the peer connection's control and live channels are open.
    pub(super) fn mark_open(&mut self) {
        if let Some(connection) = &mut self.connection {
            connection.is_open = true;
        }
    }

    /// Records that this end's description went into the link's offer or answer, and sends the buffered candidates.
    pub(super) fn mark_description_signalled(&mut self, sdp: &str, outbox: &mut Outbox) {
        self.candidates.own.record(sdp);
        self.release_candidates(CandidateDelivery::Signalled, outbox);
    }

    /// Queues WebRTC's description, and then the buffered candidates, to be sent on the link itself. This is for
    /// retries, and for a first description that came too late for the link's offer or answer.
    pub(super) fn send_description_in_band(&mut self, sdp: String, outbox: &mut Outbox) {
        self.candidates.own.record(&sdp);
        self.outgoing_notes.push(Note::Description { attempt: self.latest_attempt, sdp });
        self.release_candidates(CandidateDelivery::InBand, outbox);
    }

    /// Sets how ICE candidates reach the peer from now on, and sends those that were buffered.
    fn release_candidates(&mut self, delivery: CandidateDelivery, outbox: &mut Outbox) {
        let Some(connection) = &mut self.connection else { return };
        let previous = core::mem::replace(&mut connection.candidate_delivery, delivery);
        if let CandidateDelivery::Buffered(buffered) = previous {
            for candidate in buffered {
                self.send_candidate(candidate, outbox);
            }
        }
    }

    /// Sends a candidate of this end to the peer, or buffers it until the description is sent.
    pub(super) fn send_candidate(&mut self, candidate: Candidate, outbox: &mut Outbox) {
        self.candidates.own.record(&candidate.candidate);
        let link = self.link;
        let attempt = self.latest_attempt;
        match self.connection.as_mut().map(|connection| &mut connection.candidate_delivery) {
            Some(CandidateDelivery::Buffered(buffered)) => buffered.push(candidate),
            Some(CandidateDelivery::Signalled) => {
                outbox.notify_session(Input::Gathered { link, candidate });
            }
            Some(CandidateDelivery::InBand) => {
                self.outgoing_notes.push(Note::Candidate { attempt, candidate });
            }
            None => {}
        }
    }

    /// Gives a candidate of the peer to WebRTC. It is ignored if it belongs to another attempt, precedes the peer's
    /// description, or exceeds the limit of [`CANDIDATES`].
    pub(super) fn receive_candidate(
        &mut self,
        attempt: u32,
        candidate: Candidate,
        outbox: &mut Outbox,
    ) {
        if let Some(Connection { id, peer_candidate_count: Some(count), .. }) =
            self.connection_of(attempt)
            && *count < CANDIDATES
        {
            *count += 1;
            let link = *id;
            self.candidates.peer.record(&candidate.candidate);
            outbox.command(Command::TakeCandidate { link, candidate });
        }
    }

    pub(super) fn take_outgoing_notes(&mut self) -> Vec<Note> {
        core::mem::take(&mut self.outgoing_notes)
    }

    /// The connection of `attempt`, if that attempt is still the current one.
    fn connection_of(&mut self, attempt: u32) -> Option<&mut Connection> {
        if attempt == self.latest_attempt { self.connection.as_mut() } else { None }
    }
}
