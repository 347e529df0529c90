//! A link that may use the relay, from the session's first command until both ends have introduced themselves.

use alloc::vec::Vec;

use crate::input::{Input, LinkId};
use protocol::handshake::Side;
use protocol::id::PlayerId;
use protocol::signalling::{Candidate, Description};
use protocol::time::Instant;
use protocol::transport::{Introduction, Route};

use super::cipher::KeyPair;
use super::direct::{self, Direct};
use super::io::WebRtc;
use super::limits;
use super::link::Link;
use super::shell::Shell;

/// A link that is being opened.
#[derive(Debug)]
pub(super) struct Opening {
    id: LinkId,
    side: Side,
    me: PlayerId,
    keys: KeyPair,
    peer: Option<Introduction>,
    /// The deadline for introducing this end even without WebRTC's description. `None` once it is introduced.
    describe_at: Option<Instant>,
    direct: Direct,
    /// Records that have overtaken the answer.
    early: Vec<Vec<u8>>,
}

impl Opening {
    /// This end offers a link.
    pub(super) fn offer(
        now: Instant,
        id: LinkId,
        me: PlayerId,
        keys: KeyPair,
        shell: &mut Shell,
    ) -> Self {
        let mut opening = Self::new(now, id, Side::Offerer, me, keys);
        opening.direct.offer(now, shell);
        opening.describe_at = Some(now + limits::OFFER_PATIENCE);
        opening.describe_unless_awaited(shell);
        opening
    }

    /// Answers an offer. `sdp` is the WebRTC description in that offer.
    pub(super) fn answer(
        now: Instant,
        id: LinkId,
        me: PlayerId,
        keys: KeyPair,
        peer: Introduction,
        sdp: &str,
        shell: &mut Shell,
    ) -> Self {
        let mut opening = Self::new(now, id, Side::Answerer, me, keys);
        opening.take_introduction(now, peer, sdp, shell);
        opening.describe_at = Some(now + limits::ANSWER_PATIENCE);
        opening.describe_unless_awaited(shell);
        opening
    }

    fn new(now: Instant, id: LinkId, side: Side, me: PlayerId, keys: KeyPair) -> Self {
        let direct = Direct::new(id, side, now);
        Self { id, side, me, keys, peer: None, describe_at: None, direct, early: Vec::new() }
    }

    /// The peer has introduced itself, with WebRTC's description unless `sdp` is empty.
    pub(super) fn take_introduction(
        &mut self,
        now: Instant,
        peer: Introduction,
        sdp: &str,
        shell: &mut Shell,
    ) {
        self.peer = Some(peer);
        if !sdp.is_empty() {
            self.direct.take_description(now, direct::FIRST, sdp.into(), shell);
        }
    }

    pub(super) fn take_candidate(&mut self, candidate: Candidate, shell: &mut Shell) {
        self.direct.take_candidate(direct::FIRST, candidate, shell);
    }

    /// Handles the shell's input about the peer connection.
    pub(super) fn handle_connection(&mut self, now: Instant, input: Input, shell: &mut Shell) {
        match input {
            // The description is in time to travel with this end's introduction.
            Input::Described { description, .. } if self.describe_at.is_some() => {
                self.describe(&description.sdp, shell);
                self.direct.signal_description(shell);
            }
            // The introduction has left without the description, which follows once the link is open.
            Input::Described { description, .. } => {
                self.direct.note_description(description.sdp, shell);
            }
            Input::Gathered { candidate, .. } => self.direct.pass_candidate(candidate, shell),
            Input::LinkDown { .. } => {
                self.direct.give_up(now, shell);
                self.describe_unless_awaited(shell);
            }
            _ => {}
        }
    }

    /// Buffers a record that has overtaken the peer's answer, if there is space. Returns whether the record belongs to
    /// this link.
    pub(super) fn buffer_early(&mut self, route: Route, record: &[u8]) -> bool {
        let is_ours = self.side == Side::Offerer && route == self.keys.route();
        if is_ours && self.early.len() < limits::EARLY_RECORDS {
            self.early.push(record.to_vec());
        }
        is_ours
    }

    /// Introduces this end without WebRTC's description, once that is overdue.
    pub(super) fn advance(&mut self, now: Instant, shell: &mut Shell) {
        if self.describe_at.is_some_and(|at| at <= now) {
            // An answerer waits too briefly to conclude anything about WebRTC.
            if self.side == Side::Offerer {
                shell.webrtc = WebRtc::Silent;
            }
            self.describe("", shell);
        }
    }

    pub(super) const fn next_wake(&self) -> Option<Instant> {
        self.describe_at
    }

    pub(super) fn connection(&self) -> Option<LinkId> {
        self.direct.connection()
    }

    /// Whether the offer included WebRTC's description, so that a peer without relay support can answer.
    pub(super) fn can_be_plain(&self) -> bool {
        self.direct.is_signalled()
    }

    pub(super) fn close(&mut self, shell: &mut Shell) {
        self.direct.close(shell);
    }

    /// Whether both ends have introduced themselves.
    pub(super) const fn is_complete(&self) -> bool {
        self.peer.is_some() && self.describe_at.is_none()
    }

    /// Turns a complete opening into its link and the buffered records. `None` if the peer's key is invalid.
    pub(super) fn finish(
        mut self,
        now: Instant,
        shell: &mut Shell,
    ) -> Option<(Link, Vec<Vec<u8>>)> {
        let peer = self.peer?;
        let Some(cipher) = self.keys.agree(self.side, peer.key) else {
            self.close(shell);
            return None;
        };
        self.direct.restart_timeout(now);
        Some((Link::new(now, self.id, peer.player, cipher, self.direct), self.early))
    }

    /// Introduces this end at once if no description can be expected from WebRTC.
    fn describe_unless_awaited(&mut self, shell: &mut Shell) {
        let is_awaited = self.direct.connection().is_some() && shell.webrtc == WebRtc::Available;
        if self.describe_at.is_some() && !is_awaited {
            self.describe("", shell);
        }
    }

    /// Gives the session the offer or answer to signal: WebRTC's `sdp`, which may be empty, plus the introduction.
    fn describe(&mut self, sdp: &str, shell: &mut Shell) {
        self.describe_at = None;
        let sdp = Introduction { player: self.me, key: self.keys.public() }.append_to(sdp);
        let kind = if self.side == Side::Offerer { "offer" } else { "answer" };
        let description = Description { kind: kind.into(), sdp };
        shell.report(Input::Described { link: self.id, description });
    }
}
