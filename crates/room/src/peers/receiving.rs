//! Turns received bytes into a checked message. Each message takes these steps:
//!
//! 1. It is charged to the link's rate limit for messages of all kinds.
//! 2. If it comes too early, a control message is [buffered](Contact::buffer_if_blocked), and a live one is dropped.
//! 3. It is decoded, and charged to the link's rate limit for messages of its kind.
//! 4. It is refused if it may not come at this point ([`is_expected`]).
//! 5. The shell verifies its signatures ([`verification`]).

use seesaw_protocol::id::RoomId;
use seesaw_protocol::peer::{self, Channel, Message};
use seesaw_protocol::time::Instant;

use super::contact::{Buffering, Contact};
use super::unverified::Unverified;
use super::verification::{self, Checks};
use super::{Peer, Peers};
use crate::connections::Connections;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::{Command, RefusalReason};
use crate::state::RoomState;

impl Peers {
    /// Charges a received message to its link's rate limit. A message on a closed link passes, and `read` drops it.
    pub(crate) fn charge_message(
        &mut self,
        now: Instant,
        id: LinkId,
        connections: &Connections,
    ) -> Result<(), RefusalReason> {
        if connections.get(id).is_none() {
            return Ok(());
        }
        let contact = self.contacts.entry(id).or_insert_with(|| Contact::new(now));
        if contact.rate_limits.charge_message(now) { Ok(()) } else { Err(RefusalReason::Flood) }
    }

    pub(crate) fn set_relayed(&mut self, now: Instant, id: LinkId, is_relayed: bool) {
        if let Some(contact) = self.contacts.get_mut(&id) {
            contact.set_relayed(now, is_relayed);
        }
    }

    /// Decodes and checks bytes that have just arrived, or that were buffered. Returns `Ok(None)` if the message was
    /// buffered or dropped. The signatures in the message are [yet to be verified](Self::verify).
    pub(crate) fn read(
        &mut self,
        now: Instant,
        id: LinkId,
        channel: Channel,
        bytes: &[u8],
    ) -> Result<Option<Message>, RefusalReason> {
        let Some(contact) = self.contacts.get_mut(&id) else { return Ok(None) };
        if let Some(peer) = contact.peer_mut() {
            peer.liveness.record_message(now);
        }
        let is_established = contact.peer().is_some();

        match channel {
            // A live message can overtake the end of the handshake on the control channel, so drop it without blame.
            Channel::Live if !is_established => return Ok(None),
            // The live channel has no order, so its messages never wait.
            Channel::Live => {}
            Channel::Control => match contact.buffer_if_blocked(bytes) {
                Buffering::Buffered => return Ok(None),
                Buffering::Full => return Err(RefusalReason::OutOfPlace),
                Buffering::NotNeeded => {}
            },
        }

        let message = peer::decode(bytes)?;
        if !contact.rate_limits.charge_by_kind(now, &message) {
            return Err(RefusalReason::Flood);
        }
        if !is_expected(&message, channel, is_established) {
            return Err(RefusalReason::OutOfPlace);
        }
        Ok(Some(message))
    }

    /// The signatures of the room in a message that was [read](Self::read), except those that `state` holds.
    pub(crate) fn checks(
        &self,
        id: LinkId,
        message: &Message,
        room: RoomId,
        state: &RoomState,
    ) -> Result<Checks, RefusalReason> {
        let handshake = self.contacts.get(&id).and_then(Contact::handshake);
        verification::checks(room, state, handshake, message)
    }

    /// Asks the shell to verify the signatures of a message. Returns the message at once if it has none. `guests` is the
    /// number of this player's guests.
    pub(crate) fn verify(
        &mut self,
        now: Instant,
        id: LinkId,
        message: Message,
        checks: Checks,
        guests: usize,
        out: &mut Outbox,
    ) -> Result<Option<Message>, RefusalReason> {
        let (checks, cost) = checks.finish();
        // A host with several guests forwards signed entries, and the receivers charge those to the host. Charging
        // double here keeps one guest from pushing the host over the other guests' rate limits.
        let cost = if guests > 1 { 2 * cost } else { cost };
        // A peer is not charged during its handshake, in which only one message is verified.
        if let Some(player) = self.get(id).map(Peer::player) {
            let is_within_rate = self.limits_of(now, player).charge_signatures(now, cost);
            if !is_within_rate {
                return Err(RefusalReason::Flood);
            }
        }
        if checks.is_empty() {
            return Ok(Some(message));
        }

        // The message waits until `end_verification` returns it.
        let Some(contact) = self.contacts.get_mut(&id) else { return Ok(None) };
        contact.unverified = Some(Unverified::new(message));
        out.command(Command::Verify { link: id, checks });
        Ok(None)
    }

    /// Takes the messages that waited for the shell's verification, if there are any. Drops them and returns an error
    /// if a signature was invalid.
    pub(crate) fn end_verification(
        &mut self,
        id: LinkId,
        are_valid: bool,
    ) -> Result<Option<Unverified>, RefusalReason> {
        let Some(contact) = self.contacts.get_mut(&id) else { return Ok(None) };
        let Some(messages) = contact.unverified.take() else { return Ok(None) };
        if are_valid { Ok(Some(messages)) } else { Err(RefusalReason::FalseSignature) }
    }

    /// Defers the loss of a link whose messages are still being verified, and returns whether it did. Those messages
    /// are handled first, because they may hold the last changes of a player that leaves.
    pub(crate) fn defer_loss(&mut self, id: LinkId) -> bool {
        let Some(contact) = self.contacts.get_mut(&id) else { return false };
        let Some(unverified) = &mut contact.unverified else { return false };
        unverified.record_link_down();
        true
    }

    /// Whether a link is down, and its loss is [deferred](Self::defer_loss).
    pub(crate) fn is_down(&self, id: LinkId) -> bool {
        self.contacts
            .get(&id)
            .and_then(|contact| contact.unverified.as_ref())
            .is_some_and(Unverified::is_link_down)
    }
}

/// Whether a message may come on this channel, before or after the handshake.
fn is_expected(message: &Message, channel: Channel, is_established: bool) -> bool {
    let is_in_turn = match message {
        Message::Refused(_) => true,
        Message::Hello(_) | Message::Proof { .. } => !is_established,
        _ => is_established,
    };
    is_in_turn && message.channel().is_none_or(|proper| proper == channel)
}
