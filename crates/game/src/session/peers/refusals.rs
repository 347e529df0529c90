//! Refused messages: each is reported, and some end their link.

use alloc::vec::Vec;

use protocol::limits::{PARTY_VERSION, PROTOCOL_VERSION};
use protocol::peer::{DecodeError, Message, Refusal};
use protocol::time::Instant;

use super::{Peer, Peers};
use crate::input::LinkId;
use crate::limits;
use crate::output::{Event, RefusalReason};
use crate::session::outbox::Outbox;
use crate::session::part::Part;

impl Peers {
    /// Refuses a message. Returns the refusal to send if the link must close: at once for some reasons, and otherwise
    /// after too many refusals. Late and too fast counts have a higher limit. An honest player may send counts of a
    /// closed round for a while, and its counts seem too fast if it has played the round with another group.
    pub(crate) fn refuse(
        &mut self,
        id: LinkId,
        reason: RefusalReason,
        out: &mut Outbox,
    ) -> Option<Refusal> {
        let contact = self.contacts.get_mut(&id)?;
        let (count, most) = match reason {
            RefusalReason::ClosedRound | RefusalReason::TooFast => {
                (&mut contact.late_counts, limits::LATE_COUNTS)
            }
            _ => (&mut contact.refusals, limits::REFUSALS),
        };
        *count += 1;
        let refusal = refusal_for(reason, *count > most);
        out.event(Event::Refused { player: contact.peer().map(Peer::player), refusal, reason });
        refusal
    }

    /// Reports that part of a peer's message was dropped, without counting that against the peer.
    pub(crate) fn report(&self, id: LinkId, reason: RefusalReason, out: &mut Outbox) {
        out.event(Event::Refused { player: self.get(id).map(Peer::player), refusal: None, reason });
    }

    /// Whether a message on a link was refused, other than a late count.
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
        part: Part,
    ) -> Result<(), RefusalReason> {
        if !part.is_host() {
            return Err(RefusalReason::FalseProof);
        }
        let Some(player) = self.get(id).map(Peer::player) else { return Ok(()) };
        if !self.account(now, player).admit_false_proofs(now) {
            return Err(RefusalReason::Flood);
        }
        if was_asked { Ok(()) } else { Err(RefusalReason::FalseProof) }
    }

    /// Sends the answer to a pull, unless that exceeds the peer's allowance of bytes.
    pub(crate) fn send_answer(
        &mut self,
        now: Instant,
        id: LinkId,
        parts: Vec<Message>,
        out: &mut Outbox,
    ) -> Result<(), RefusalReason> {
        let Some(player) = self.get(id).map(Peer::player) else { return Ok(()) };
        let bytes = parts.iter().filter_map(|part| out.encode(part)).map(|it| it.len()).sum();
        if !self.account(now, player).admit_answer(now, bytes) {
            return Err(RefusalReason::Flood);
        }
        parts.into_iter().for_each(|part| out.send(id, part));
        Ok(())
    }
}

/// The reason that a peer is given when its link is closed, or `None` if the link stays.
fn refusal_for(reason: RefusalReason, are_too_many: bool) -> Option<Refusal> {
    match reason {
        RefusalReason::Undecodable(DecodeError::Version { .. }) => {
            Some(Refusal::Version { ours: PROTOCOL_VERSION })
        }
        RefusalReason::Undecodable(_) | RefusalReason::OutOfPlace => Some(Refusal::Malformed),
        RefusalReason::Outdated => Some(Refusal::Version { ours: PARTY_VERSION }),
        RefusalReason::OtherGame => Some(Refusal::OtherGame),
        RefusalReason::Removed => Some(Refusal::Removed),
        RefusalReason::Full => Some(Refusal::Full),
        RefusalReason::Closed => Some(Refusal::Closed),
        RefusalReason::Uninvited => Some(Refusal::Uninvited),
        RefusalReason::Flood => Some(Refusal::Flood),
        RefusalReason::Impersonation
        | RefusalReason::FalseSignature
        | RefusalReason::Impossible => Some(Refusal::Misconduct),
        _ if are_too_many => Some(Refusal::Misconduct),
        _ => None,
    }
}
