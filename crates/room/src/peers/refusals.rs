//! Refused messages: each is reported, and some end their link.

use alloc::vec::Vec;

use seesaw_protocol::peer::{Message, Refusal};
use seesaw_protocol::time::Instant;

use super::{Peer, Peers};
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::{Event, RefusalReason};

impl Peers {
    /// Counts and reports a refused message. Returns the refusal to send if the caller must close the link, and `None`
    /// if the link stays open. Some reasons close the link at once, and the others after [`limits::REFUSALS`] messages.
    /// Messages that an honest peer sends when it lags behind have a rate limit instead.
    pub(crate) fn refuse(
        &mut self,
        now: Instant,
        id: LinkId,
        reason: RefusalReason,
        out: &mut Outbox,
    ) -> Option<Refusal> {
        let contact = self.contacts.get_mut(&id)?;
        let is_tolerated = if reason.may_be_late() {
            contact.rate_limits.charge_late_message(now)
        } else {
            contact.refusals += 1;
            contact.refusals <= limits::REFUSALS
        };
        let refusal = match reason.refusal() {
            Some(refusal) => Some(refusal),
            None if is_tolerated => None,
            None => Some(Refusal::Misconduct),
        };
        out.event(Event::Refused { player: contact.peer().map(Peer::player), refusal, reason });
        refusal
    }

    /// Reports that part of a peer's message was dropped, without counting that against the peer.
    pub fn report(&self, id: LinkId, reason: RefusalReason, out: &mut Outbox) {
        out.event(Event::Refused { player: self.get(id).map(Peer::player), refusal: None, reason });
    }

    /// Whether this player has refused a message on a link. Messages that an honest peer sends when it lags behind
    /// don't count, so the election treats `true` as evidence that the peer has lied.
    pub(crate) fn has_refused_messages_from(&self, id: LinkId) -> bool {
        self.contacts.get(&id).is_some_and(|contact| contact.refusals > 0)
    }

    /// Charges a peer for a delta with false proofs. Fails if that exceeds the peer's rate limit.
    pub(crate) fn charge_false_proofs(
        &mut self,
        now: Instant,
        id: LinkId,
    ) -> Result<(), RefusalReason> {
        let Some(player) = self.get(id).map(Peer::player) else { return Ok(()) };
        if self.limits_of(now, player).charge_false_proofs(now) {
            Ok(())
        } else {
            Err(RefusalReason::Flood)
        }
    }

    /// Sends the answer to a pull, unless that exceeds the peer's rate limit on bytes.
    pub(crate) fn send_answer(
        &mut self,
        now: Instant,
        id: LinkId,
        parts: Vec<Message>,
        out: &mut Outbox,
    ) -> Result<(), RefusalReason> {
        let Some(player) = self.get(id).map(Peer::player) else { return Ok(()) };
        let bytes =
            parts.iter().filter_map(|part| out.encode(part)).map(|encoded| encoded.len()).sum();
        if !self.limits_of(now, player).charge_answer(now, bytes) {
            return Err(RefusalReason::Flood);
        }
        for part in parts {
            out.send(id, part);
        }
        Ok(())
    }
}
