//! A message of a peer, until the part of the session that it is for handles it. In this order:
//!
//! 1. It is charged to the link's allowance for messages of all kinds.
//! 2. If it comes too early, a control message is kept for later ([`Link::keep`]), and a live one is dropped.
//! 3. It is decoded.
//! 4. It is charged to the link's allowance for messages of its kind.
//! 5. It is refused if it may not come at this point ([`is_in_place`]).
//! 6. Its signatures are verified ([`verification`](super::verification)).
//! 7. It is handed on by its kind.

use protocol::peer::{self, Channel, DecodeError, Message};
use protocol::time::Instant;

use super::Session;
use super::discovery::DialEnd;
use super::links::{Link, Peer};
use super::role::Relation;
use super::verification::Verified;
use crate::guard::Delivery;
use crate::input::LinkId;
use crate::output::RefusalReason;
use crate::snapshot::Ending;

impl Session {
    /// Bytes arrived on a channel of a link.
    pub(super) fn handle_received(
        &mut self,
        now: Instant,
        id: LinkId,
        channel: Channel,
        bytes: &[u8],
    ) {
        let Some(link) = self.links.get_mut(id) else { return };
        if link.allowance.admit_any(now) {
            self.take_message(now, id, channel, bytes);
        } else {
            self.refuse(now, id, RefusalReason::Flood);
        }
    }

    /// Handles a message that has just arrived, or that had to wait.
    pub(super) fn take_message(
        &mut self,
        now: Instant,
        id: LinkId,
        channel: Channel,
        bytes: &[u8],
    ) {
        let Some(link) = self.links.get_mut(id) else { return };
        let is_established = match link.peer_mut() {
            Some(peer) => {
                peer.liveness.record_message(now);
                true
            }
            None => false,
        };
        if !is_established && channel == Channel::Live {
            // There is no order between the channels: the message overtook the hello.
            return;
        }
        // The live channel has no order, so its messages never wait.
        if channel == Channel::Control
            && let Some(is_kept) = link.keep(bytes)
        {
            if !is_kept {
                self.refuse(now, id, RefusalReason::OutOfPlace);
            }
            return;
        }
        let message = match peer::decode(bytes) {
            Ok(message) => message,
            Err(error) => return self.refuse_undecodable(now, id, error),
        };
        let link = self.links.get_mut(id);
        if !link.is_some_and(|link| link.allowance.admit(now, &message)) {
            self.refuse(now, id, RefusalReason::Flood);
        } else if !is_in_place(&message, channel, is_established) {
            self.refuse(now, id, RefusalReason::OutOfPlace);
        } else if let Some(verified) = self.verify(now, id, message) {
            self.dispatch(now, id, verified);
        }
    }

    /// The signatures of the message that a link waits for were verified.
    pub(super) fn handle_verified(&mut self, now: Instant, id: LinkId, are_valid: bool) {
        let Some(unverified) = self.links.get_mut(id).and_then(Link::end_verification) else {
            return;
        };
        let is_link_down = unverified.is_link_down();
        let (message, behind) = unverified.into_messages();
        if !are_valid {
            return self.refuse(now, id, RefusalReason::FalseSignature);
        }
        self.dispatch(now, id, Verified::by_shell(message));
        for bytes in behind {
            self.take_message(now, id, Channel::Control, &bytes);
        }
        if is_link_down {
            self.handle_link_down(now, id);
        }
    }

    fn refuse_undecodable(&mut self, now: Instant, id: LinkId, error: DecodeError) {
        if let DecodeError::Version { theirs } = error {
            self.end_dial(id, DialEnd::Refused(Ending::Version { theirs }));
        }
        self.refuse(now, id, RefusalReason::Undecodable(error));
    }

    /// The peer has sent something on an established link, and so has accepted this side's hello. If there are
    /// several links to it, that may decide which one stays.
    fn confirm_link(&mut self, now: Instant, id: LinkId) {
        if self.links.peer_mut(id).is_some_and(Peer::confirm) {
            self.keep_one_link(now, id);
        }
    }

    fn dispatch(&mut self, now: Instant, id: LinkId, message: Verified) {
        let message = message.into_message();
        if self.receive_own_removal(id, &message) {
            return;
        }
        let relation = self.role.relation_to(id);
        if !matches!(message, Message::Refused(_)) {
            self.confirm_link(now, id);
        }
        match message {
            Message::Hello(hello) => self.receive_hello(now, id, &hello),
            Message::Proof { invitation, .. } => self.receive_proof(now, id, invitation),
            Message::Refused(refusal) => self.receive_refusal(now, id, refusal),
            Message::Bye => {
                if let Some(peer) = self.links.peer_mut(id) {
                    peer.said_goodbye = true;
                }
                self.close_link(now, id);
            }
            Message::Ping { nonce, round_trip_ms } => {
                self.receive_ping(now, id, nonce, round_trip_ms);
            }
            Message::Pong { nonce, now: game } => self.receive_pong(now, id, nonce, game),
            Message::Claim(claim) => self.receive_claim(now, id, claim),
            Message::Suspect(term) => self.receive_suspicion(now, id, term),
            Message::Delta(mut delta) => {
                self.receive_delta(now, id, relation, &mut delta, Delivery::Control);
            }
            Message::Counts { stage, counts } => {
                self.receive_counts(now, id, relation, stage, &counts, &[]);
            }
            Message::Broadcast { stage, proved, unproved } if relation == Relation::Host => {
                self.receive_counts(now, id, relation, stage, &proved, &unproved);
            }
            Message::Push { delta, last } => self.receive_push(now, id, relation, delta, last),
            Message::Checksum(checksum) => self.receive_checksum(now, id, checksum),
            Message::SealHash { round, hash } => self.receive_seal_hash(id, round, hash),
            Message::Digest(digest) => self.receive_digest(now, id, &digest),
            Message::Pull { sections, everything } => {
                self.receive_pull(now, id, &sections, everything);
            }
            Message::Presence { pause, players } if relation == Relation::Host => {
                self.receive_presence(now, pause, players);
            }
            Message::Gestures(gestures) if relation == Relation::Host => {
                self.receive_gestures(&gestures);
            }
            Message::HandOver if relation == Relation::Host => self.accept_hand_over(now),
            Message::Vote { pause, vote } if relation == Relation::Guest => {
                self.receive_vote(id, pause, vote);
            }
            Message::Gesture(gesture) if relation == Relation::Guest => {
                self.receive_gesture(id, gesture);
            }
            // It is from a player that hosted a moment ago, or that takes this one for a guest or
            // for its host.
            Message::Presence { .. }
            | Message::Broadcast { .. }
            | Message::Gestures(_)
            | Message::HandOver
            | Message::Vote { .. }
            | Message::Gesture(_) => {}
        }
    }
}

/// Whether a message may come on this channel, before or after the handshake.
fn is_in_place(message: &Message, channel: Channel, is_established: bool) -> bool {
    match message {
        Message::Refused(_) => channel == Channel::Control,
        Message::Hello(_) | Message::Proof { .. } => channel == Channel::Control && !is_established,
        Message::Ping { .. }
        | Message::Pong { .. }
        | Message::Suspect(_)
        | Message::Gesture(_)
        | Message::Gestures(_)
        | Message::Counts { .. }
        | Message::Broadcast { .. } => channel == Channel::Live && is_established,
        _ => channel == Channel::Control && is_established,
    }
}
