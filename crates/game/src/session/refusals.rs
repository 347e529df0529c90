//! Refused messages: the session reports each of them, and closes the link for some reasons.

use protocol::limits::{PARTY_VERSION, PROTOCOL_VERSION};
use protocol::peer::{DecodeError, Message, Refusal};
use protocol::time::Instant;

use super::Session;
use super::links::Peer;
use crate::input::LinkId;
use crate::output::{Event, RefusalReason};

impl Session {
    /// Refuses a message of a peer. Some reasons end the link at once, and so do too many refused
    /// messages.
    pub(super) fn refuse(&mut self, now: Instant, id: LinkId, reason: RefusalReason) {
        let Some(link) = self.links.get_mut(id) else { return };
        let are_too_many = link.record_refusal(reason);
        let player = link.peer().map(Peer::player);
        let refusal = refusal_for(reason, are_too_many);
        self.outbox.event(Event::Refused { player, refusal, reason });
        if let Some(refusal) = refusal {
            self.dismiss(now, id, refusal);
        }
    }

    /// Shows that something which a peer said is left out, and does not count it against the peer.
    pub(super) fn report_refusal(&mut self, id: LinkId, reason: RefusalReason) {
        let player = self.links.peer(id).map(Peer::player);
        self.outbox.event(Event::Refused { player, refusal: None, reason });
    }

    /// Tells the peer why the link ends, and closes it.
    pub(super) fn dismiss(&mut self, now: Instant, id: LinkId, refusal: Refusal) {
        self.outbox.send(id, Message::Refused(refusal));
        self.close_link(now, id);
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
