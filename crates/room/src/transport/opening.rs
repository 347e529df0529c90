//! A link that may use the relay, until both ends have exchanged their [`Introduction`]s: the player ids and public
//! keys that the relayed path needs. They travel in the link's offer and answer.

use alloc::vec::Vec;

use crate::input::{Input, LinkId};
use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::signalling::{Candidate, Description};
use seesaw_protocol::time::Instant;
use seesaw_protocol::transport::{Introduction, Route};

use super::candidates::Candidates;
use super::cipher::KeyPair;
use super::direct::{self, AttemptEnd, Direct};
use super::io::WebRtc;
use super::limits;
use super::link::Link;
use super::outbox::Outbox;

/// A link that is being opened.
#[derive(Debug)]
pub(super) struct OpeningLink {
    id: LinkId,
    side: Side,
    me: PlayerId,
    keys: KeyPair,
    peer_introduction: Option<Introduction>,
    /// When to send this end's offer or answer even if WebRTC has produced no description. `None` once it is sent.
    description_deadline: Option<Instant>,
    direct: Direct,
    /// Relayed records that arrived before the peer's answer, which has the key that is needed to decrypt them.
    early_records: Vec<Vec<u8>>,
}

impl OpeningLink {
    /// Starts a link as its offerer. The offer waits for WebRTC's description, if one can be expected.
    pub(super) fn offer(
        now: Instant,
        id: LinkId,
        me: PlayerId,
        keys: KeyPair,
        outbox: &mut Outbox,
    ) -> Self {
        let mut opening = Self::new(now, id, Side::Offerer, me, keys);
        opening.direct.offer(now, outbox);
        opening.description_deadline = Some(now + limits::OFFER_TIMEOUT);
        opening.introduce_unless_expecting_sdp(outbox);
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
        outbox: &mut Outbox,
    ) -> Self {
        let mut opening = Self::new(now, id, Side::Answerer, me, keys);
        opening.receive_introduction(now, peer, sdp, outbox);
        opening.description_deadline = Some(now + limits::ANSWER_TIMEOUT);
        opening.introduce_unless_expecting_sdp(outbox);
        opening
    }

    fn new(now: Instant, id: LinkId, side: Side, me: PlayerId, keys: KeyPair) -> Self {
        let direct = Direct::new(id, side, now);
        Self {
            id,
            side,
            me,
            keys,
            peer_introduction: None,
            description_deadline: None,
            direct,
            early_records: Vec::new(),
        }
    }

    /// Records the peer's id and public key from its offer or answer. `sdp` is the WebRTC description that came with
    /// them, and is empty if the peer had none yet.
    pub(super) fn receive_introduction(
        &mut self,
        now: Instant,
        peer: Introduction,
        sdp: &str,
        outbox: &mut Outbox,
    ) {
        self.peer_introduction = Some(peer);
        if !sdp.is_empty() {
            self.direct.receive_description(now, direct::FIRST_ATTEMPT, sdp.into(), outbox);
        } else if self.side == Side::Answerer {
            // Only the offerer starts attempts, so this end would otherwise never say why the link stays on the relay.
            outbox.path_log.info(
                now,
                format_args!("link {}: the other page offers no WebRTC so far", self.id.0),
            );
        }
    }

    pub(super) fn receive_candidate(&mut self, candidate: Candidate, outbox: &mut Outbox) {
        self.direct.receive_candidate(direct::FIRST_ATTEMPT, candidate, outbox);
    }

    /// Handles the shell's input about the peer connection.
    pub(super) fn handle_connection_input(
        &mut self,
        now: Instant,
        input: Input,
        outbox: &mut Outbox,
    ) {
        match input {
            // This end's offer or answer has not been sent yet, so it can include WebRTC's description.
            Input::Described { description, .. } if self.description_deadline.is_some() => {
                self.introduce(&description.sdp, outbox);
                self.direct.mark_description_signalled(&description.sdp, outbox);
            }
            // The offer or answer was sent without the description, so queue that until the link is open.
            Input::Described { description, .. } => {
                self.direct.send_description_in_band(description.sdp, outbox);
            }
            Input::Gathered { candidate, .. } => self.direct.send_candidate(candidate, outbox),
            Input::LinkDown { .. } => {
                self.direct.give_up(now, AttemptEnd::Failed, outbox);
                self.introduce_unless_expecting_sdp(outbox);
            }
            _ => {}
        }
    }

    /// Buffers a relayed record that can't be decrypted until the peer's answer brings its key. Returns whether the
    /// record's `route` identifies this link, even if the buffer was full and the record was dropped.
    pub(super) fn buffer_early_record(&mut self, route: Route, record: &[u8]) -> bool {
        let is_for_this_link = self.side == Side::Offerer && route == self.keys.route();
        if is_for_this_link && self.early_records.len() < limits::EARLY_RECORDS {
            self.early_records.push(record.to_vec());
        }
        is_for_this_link
    }

    /// Sends this end's offer or answer without WebRTC's description, if that description is overdue.
    pub(super) fn advance(&mut self, now: Instant, outbox: &mut Outbox) {
        if self.description_deadline.is_some_and(|at| at <= now) {
            // Only an offerer's timeout is long enough to suggest that WebRTC does not work in this browser.
            if self.side == Side::Offerer {
                outbox.mark_webrtc_silent(now);
            }
            self.introduce("", outbox);
        }
    }

    pub(super) const fn next_wake(&self) -> Option<Instant> {
        self.description_deadline
    }

    pub(super) fn connection(&self) -> Option<LinkId> {
        self.direct.connection()
    }

    /// Whether the offer included WebRTC's description, and that peer connection still exists. Only then can the link
    /// continue with a peer that does not support the relay.
    pub(super) fn can_fall_back_to_webrtc(&self) -> bool {
        self.direct.is_description_signalled()
    }

    pub(super) const fn candidates(&self) -> Candidates {
        self.direct.candidates()
    }

    pub(super) fn close(&mut self, outbox: &mut Outbox) {
        self.direct.close(outbox);
    }

    /// Whether this end has sent its id and public key, and has received the peer's.
    pub(super) const fn is_complete(&self) -> bool {
        self.peer_introduction.is_some() && self.description_deadline.is_none()
    }

    /// Derives the link's cipher, and returns the open link with the buffered records. The caller must check
    /// [`Self::is_complete`] first. If the peer's key is invalid, closes the peer connection and returns `None`.
    pub(super) fn finish(
        mut self,
        now: Instant,
        outbox: &mut Outbox,
    ) -> Option<(Link, Vec<Vec<u8>>)> {
        let peer = self.peer_introduction?;
        let Some(cipher) = self.keys.agree(self.side, peer.key) else {
            self.close(outbox);
            return None;
        };
        self.direct.restart_timeout(now);
        Some((Link::new(now, self.id, peer.player, cipher, self.direct), self.early_records))
    }

    /// Sends this end's pending offer or answer at once if there is no point in waiting for WebRTC's description.
    fn introduce_unless_expecting_sdp(&mut self, outbox: &mut Outbox) {
        let expects_sdp = self.direct.connection().is_some() && outbox.webrtc == WebRtc::Available;
        if self.description_deadline.is_some() && !expects_sdp {
            self.introduce("", outbox);
        }
    }

    /// Gives the session the offer or answer to send through the signalling server. It consists of WebRTC's `sdp`,
    /// which may be empty, and a line with this end's id and public key.
    fn introduce(&mut self, sdp: &str, outbox: &mut Outbox) {
        self.description_deadline = None;
        let sdp = Introduction { player: self.me, key: self.keys.public() }.append_to(sdp);
        let kind = if self.side == Side::Offerer { "offer" } else { "answer" };
        let description = Description { kind: kind.into(), sdp };
        outbox.notify_session(Input::Described { link: self.id, description });
    }
}
