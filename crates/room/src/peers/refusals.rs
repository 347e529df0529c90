//! Refused messages: each is reported, and some end their link.

use alloc::vec::Vec;

use protocol::peer::{Message, Refusal};
use protocol::time::Instant;

use super::{Peer, Peers};
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::{Event, RefusalReason};
use crate::role::Role;

impl Peers {
    /// Refuses a message. Returns the refusal to send if the link must close: at once for some reasons, and otherwise
    /// after too many refusals. Messages that may only be late have a rate limit instead.
    pub(crate) fn refuse(
        &mut self,
        now: Instant,
        id: LinkId,
        reason: RefusalReason,
        out: &mut Outbox,
    ) -> Option<Refusal> {
        let contact = self.contacts.get_mut(&id)?;
        let is_tolerated = if reason.may_be_late() {
            contact.rate_limits.admit_late(now)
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

    /// Whether a message on a link was refused, other than one that may only have been late.
    pub(crate) fn has_refusals(&self, id: LinkId) -> bool {
        self.contacts.get(&id).is_some_and(|contact| contact.refusals > 0)
    }

    /// Handles false proofs from a peer. A host is always to blame for them. A guest is not if it `was_asked`, because
    /// its answer also forwards the entries of others.
    pub(crate) fn charge_false_proofs(
        &mut self,
        now: Instant,
        id: LinkId,
        was_asked: bool,
        role: Role,
    ) -> Result<(), RefusalReason> {
        if !role.is_host() {
            return Err(RefusalReason::FalseProof);
        }
        let Some(player) = self.get(id).map(Peer::player) else { return Ok(()) };
        if !self.account(now, player).admit_false_proofs(now) {
            return Err(RefusalReason::Flood);
        }
        if was_asked { Ok(()) } else { Err(RefusalReason::FalseProof) }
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
        if !self.account(now, player).admit_answer(now, bytes) {
            return Err(RefusalReason::Flood);
        }
        for part in parts {
            out.send(id, part);
        }
        Ok(())
    }
}
