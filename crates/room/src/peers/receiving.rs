//! From bytes to a message that can be believed. In this order:
//!
//! 1. It is charged to the link's allowance for messages of all kinds.
//! 2. If it comes too early, a control message is kept for later ([`Contact::keep`]), and a live one is dropped.
//! 3. It is decoded, and charged to the link's allowance for messages of its kind.
//! 4. It is refused if it may not come at this point ([`is_in_place`]).
//! 5. The shell verifies its signatures ([`verification`]).

use alloc::vec::Vec;

use protocol::application;
use protocol::extension::Notice;
use protocol::peer::{Channel, Message};
use protocol::time::Instant;
use protocol::wire::{self, Decoded};

use super::contact::Contact;
use super::unverified::Unverified;
use super::verification::{self, Context};
use super::{Peer, Peers};
use crate::connections::Connections;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::{Command, RefusalReason};

/// What a peer has sent.
#[derive(Debug, PartialEq, Eq)]
#[allow(clippy::large_enum_variant, reason = "nearly all are messages, which must not allocate")]
pub(crate) enum Read<'a> {
    Message(Message),
    Notices(Vec<Notice>),
    /// Bytes that only the application understands.
    Data(&'a [u8]),
}

impl Peers {
    /// Charges a received message to its link's allowance. A message on a closed link passes, and `read` drops it.
    pub(crate) fn admit(
        &mut self,
        now: Instant,
        id: LinkId,
        connections: &Connections,
    ) -> Result<(), RefusalReason> {
        if connections.get(id).is_none() {
            return Ok(());
        }
        let contact = self.contacts.entry(id).or_insert_with(|| Contact::new(now));
        if contact.allowance.admit_any(now) { Ok(()) } else { Err(RefusalReason::Flood) }
    }

    pub(crate) fn set_relayed(&mut self, id: LinkId, is_relayed: bool) {
        if let Some(contact) = self.contacts.get_mut(&id) {
            contact.set_relayed(is_relayed);
        }
    }

    /// Reads bytes that have just arrived, or that had to wait. Returns the message, unless it has to wait.
    pub(crate) fn read<'a>(
        &mut self,
        id: LinkId,
        channel: Channel,
        bytes: &'a [u8],
        context: &Context,
        out: &mut Outbox,
    ) -> Result<Option<Read<'a>>, RefusalReason> {
        let now = context.now;
        let Some(contact) = self.contacts.get_mut(&id) else { return Ok(None) };
        let player = contact.peer_mut().map(|peer| {
            peer.liveness.record_message(now);
            peer.player()
        });
        match channel {
            // There is no order between the channels: the message overtook the hello.
            Channel::Live if player.is_none() => return Ok(None),
            // The live channel has no order, so its messages never wait.
            Channel::Live => {}
            Channel::Control => match contact.keep(bytes) {
                Some(true) => return Ok(None),
                Some(false) => return Err(RefusalReason::OutOfPlace),
                None => {}
            },
        }
        if let Some(data) = application::data(bytes).filter(|_| player.is_some()) {
            return Ok(Some(Read::Data(data)));
        }
        let mut message = match wire::decode(bytes, context.host_link == Some(id))? {
            Decoded::Message(message) => message,
            // An extension of a later version may use either channel.
            Decoded::Notices(known)
                if player.is_some() && (channel == Channel::Control || known.is_empty()) =>
            {
                let is_from_host = context.host_link == Some(id)
                    || contact.peer().is_some_and(Peer::claims_to_host);
                if !is_from_host && !known.is_empty() && !contact.allowance.admit_notice(now) {
                    return Err(RefusalReason::Flood);
                }
                return Ok(Some(Read::Notices(known)));
            }
            Decoded::Notices(_) => return Err(RefusalReason::OutOfPlace),
        };
        if let Message::Presence { players, .. } = &mut message {
            players.truncate(limits::LINKS);
        }
        if !contact.allowance.admit(now, &message) {
            return Err(RefusalReason::Flood);
        } else if !is_in_place(&message, channel, player.is_some()) {
            return Err(RefusalReason::OutOfPlace);
        }
        let (checks, cost) = verification::checks(context, contact.greeting(), &message)?;
        // A host forwards a guest's proofs, so it accepts only half as many as the other guests accept from the host.
        let cost = if context.guests > 1 { 2 * cost } else { cost };
        // Before a peer has proved who it is, it sends one message with signatures.
        if player.is_some_and(|player| !self.account(now, player).admit_signatures(now, cost)) {
            return Err(RefusalReason::Flood);
        }
        if checks.is_empty() {
            return Ok(Some(Read::Message(message)));
        }
        let Some(contact) = self.contacts.get_mut(&id) else { return Ok(None) };
        contact.unverified = Some(Unverified::new(message));
        out.command(Command::Verify { link: id, checks });
        Ok(None)
    }

    /// The shell has verified signatures. Returns the messages that waited for it.
    pub(crate) fn end_verification(
        &mut self,
        id: LinkId,
        are_valid: bool,
    ) -> Result<Option<Unverified>, RefusalReason> {
        match self.contacts.get_mut(&id).and_then(|contact| contact.unverified.take()) {
            Some(_) if !are_valid => Err(RefusalReason::FalseSignature),
            unverified => Ok(unverified),
        }
    }

    /// Defers the loss of a link whose messages are still being verified, and returns whether it did. Those messages
    /// are handled first, because they may hold the last changes of a player that leaves.
    pub(crate) fn defer_loss(&mut self, id: LinkId) -> bool {
        let unverified = self.contacts.get_mut(&id).and_then(|it| it.unverified.as_mut());
        unverified.map(Unverified::record_link_down).is_some()
    }

    /// Whether a link is down, and only a verification still goes on.
    pub(crate) fn is_down(&self, id: LinkId) -> bool {
        self.contacts
            .get(&id)
            .and_then(|it| it.unverified.as_ref())
            .is_some_and(Unverified::is_link_down)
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
        Message::Bye
        | Message::Delta(_)
        | Message::Digest(_)
        | Message::Checksum(_)
        | Message::Pull { .. }
        | Message::Push { .. }
        | Message::Claim(_)
        | Message::HandOver
        | Message::Presence { .. }
        | Message::Vote { .. }
        | Message::SealHash { .. } => channel == Channel::Control && is_established,
    }
}
