//! The outputs of the session, in order: commands that the shell must carry out, and events that it
//! may show. It also keeps when the session wants to be woken and saved, and how much it holds its
//! messages back. The owners and the application write to it.
//!
//! A message with this player's claim or request to join waits here until the shell has signed it. Later control
//! messages on the same link wait behind it. The peer sees only a network delay, so the rest of the session can act as
//! if signing took no time.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::membership::Member;
use seesaw_protocol::peer::{self, Bytes, Channel, Hello, Message};
use seesaw_protocol::time::Instant;
use serde::Serialize;

use crate::input::LinkId;
use crate::limits;
use crate::output::{Command, Event, Output};
use crate::persistence::SaveTimer;
use crate::throttle::Throttle;

/// The outputs that wait for [`Session::poll_output`](crate::Session::poll_output).
#[derive(Clone, Debug, Default)]
pub struct Outbox {
    outputs: VecDeque<Output>,
    /// How many of the outputs are events.
    event_count: usize,
    /// The control messages that wait for a signature, in order.
    blocked_messages: Vec<(LinkId, Blocked)>,
    /// The encoding buffer, which is reused for each message.
    encoded: Vec<u8>,
    /// The earliest of the times at which something is due.
    wake: Option<Instant>,
    pub(crate) saving: SaveTimer,
    pub(crate) throttle: Throttle,
}

/// A control message that has not left yet.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "a few wait for a few milliseconds")]
enum Blocked {
    Unsigned(Message),
    /// A complete message that is queued behind an unsigned one on the same link.
    Behind(Bytes),
}

impl Outbox {
    /// Asks to be woken at this time, or earlier.
    #[inline]
    pub fn wake_at(&mut self, at: Instant) {
        self.wake = Some(self.wake.map_or(at, |earlier| earlier.min(at)));
    }

    /// The earliest time that was asked for.
    #[must_use]
    #[inline]
    pub const fn next_wake(&self) -> Option<Instant> {
        self.wake
    }

    pub(crate) const fn clear_wake(&mut self) {
        self.wake = None;
    }

    /// The queueing delay, which the sender of a repeated message adds to its interval. It is zero while the
    /// messages between the host and its guests are on time.
    #[must_use]
    #[inline]
    pub const fn queueing_delay(&self) -> Duration {
        self.throttle.delay()
    }

    /// Returns whether a control message that can wait may be sent now. Otherwise asks to be woken when it may.
    pub fn poll_capacity(&mut self) -> bool {
        let Some(at) = self.throttle.busy_until() else { return true };
        self.wake_at(at);
        false
    }

    /// Takes the oldest output.
    #[inline]
    pub fn poll(&mut self) -> Option<Output> {
        let output = self.outputs.pop_front();
        if matches!(output, Some(Output::Event(_))) {
            self.event_count -= 1;
        }
        output
    }

    /// Gives the shell a command.
    #[inline]
    pub fn command(&mut self, command: Command) {
        self.outputs.push_back(Output::Command(command));
    }

    /// Reports an event, unless [`limits::EVENTS`] of them wait already.
    pub(crate) fn event(&mut self, event: Event) {
        if self.event_count < limits::EVENTS {
            self.event_count += 1;
            self.outputs.push_back(Output::Event(event));
        }
    }

    /// Sends a message on the control channel.
    pub fn send(&mut self, link: LinkId, mut message: Message) {
        if lacks_signature(&mut message) {
            self.blocked_messages.push((link, Blocked::Unsigned(message)));
        } else if let Some(bytes) = self.encode(&message) {
            self.send_encoded(link, bytes);
        }
    }

    /// As [`send`](Self::send), for a message that is encoded already.
    fn send_encoded(&mut self, link: LinkId, bytes: Bytes) {
        // The control channel is ordered, so a message must not overtake one that waits for its signature.
        let must_wait = self.blocked_messages.iter().any(|(other, _)| *other == link);
        if must_wait {
            self.blocked_messages.push((link, Blocked::Behind(bytes)));
        } else {
            self.throttle.record_control_message(bytes.len());
            self.command(Command::Send { link, channel: Channel::Control, bytes });
        }
    }

    /// Sends a message on the live channel.
    pub(crate) fn send_live(&mut self, link: LinkId, message: &Message) {
        if let Some(bytes) = self.encode(message) {
            self.command(Command::Send { link, channel: Channel::Live, bytes });
        }
    }

    /// Sends a value of the application as a [`Message::Data`].
    #[inline]
    pub fn send_data(&mut self, link: LinkId, channel: Channel, data: &impl Serialize) {
        let Some(bytes) = self.encode_data(data) else { return };
        match channel {
            Channel::Control => self.send_encoded(link, bytes),
            Channel::Live => self.command(Command::Send { link, channel, bytes }),
        }
    }

    /// Encodes a value of the application as a [`Message::Data`], for sending it to many peers. A short one needs no
    /// allocation. Returns `None` if it exceeds the size limit, which is a bug.
    #[inline]
    pub fn encode_data(&mut self, data: &impl Serialize) -> Option<Bytes> {
        let fits = peer::encode_data_into(data, &mut self.encoded).is_ok();
        debug_assert!(fits, "a message of our own is over the bound");
        fits.then(|| Bytes::from_slice(&self.encoded))
    }

    /// Schedules a save, because something has changed that must survive a reload.
    #[inline]
    pub fn mark_unsaved(&mut self) {
        self.saving.mark_unsaved();
    }

    /// Adds a signature to the messages that wait for it, and sends those that need no other.
    pub(crate) fn apply_signature(&mut self, statement: Statement, signed_by: SignedBy) {
        // Every message is sent again, in order. Those that must still wait return to the queue.
        for (link, blocked) in core::mem::take(&mut self.blocked_messages) {
            let mut message = match blocked {
                Blocked::Unsigned(message) => message,
                Blocked::Behind(bytes) => {
                    self.send_encoded(link, bytes);
                    continue;
                }
            };
            if let Some(claim) = message.claim_mut()
                && claim.term.statement() == statement
            {
                claim.signed_by = Some(signed_by);
            }
            if let Message::Hello(hello) = &mut message
                && Member::statement(hello.replica().player) == statement
            {
                hello.request = Some(signed_by);
            }
            self.send(link, message);
        }
    }

    /// Closes a link. First sends those of its waiting messages that need no signature themselves, such as the last
    /// changes and a goodbye.
    pub(crate) fn close(&mut self, link: LinkId) {
        for (other, message) in core::mem::take(&mut self.blocked_messages) {
            if other != link {
                self.blocked_messages.push((other, message));
            } else if let Blocked::Behind(bytes) = message {
                self.command(Command::Send { link, channel: Channel::Control, bytes });
            }
        }
        self.command(Command::Close { link });
    }

    /// Encodes a message. Returns `None` if it exceeds the size limit, which is a bug: deltas are split to
    /// fit, and every other message is small.
    pub(crate) fn encode(&mut self, message: &Message) -> Option<Bytes> {
        let fits = peer::encode_into(message, &mut self.encoded).is_ok();
        debug_assert!(fits, "a message of our own is over the bound");
        fits.then(|| Bytes::from_slice(&self.encoded))
    }
}

/// Whether a message has a request to join or a claim that is not signed yet. It does not change the message.
fn lacks_signature(message: &mut Message) -> bool {
    matches!(message, Message::Hello(Hello { request: None, .. }))
        || message.claim_mut().is_some_and(|claim| claim.signed_by.is_none())
}

#[cfg(test)]
mod tests {
    use seesaw_proof::ideal;
    use seesaw_protocol::id::{PlayerId, Replica, RoomId};
    use seesaw_protocol::limits::PROTOCOL_VERSION;
    use seesaw_protocol::profile::StampedProfile;
    use seesaw_protocol::term::{Claim, Term};

    use super::*;

    const LINK: LinkId = LinkId(1);
    const OTHER: LinkId = LinkId(2);

    fn term(number: u32) -> Term {
        Term { number, host: Replica { player: PlayerId::from_random(1), incarnation: 0 } }
    }

    fn signed_by(number: u32) -> SignedBy {
        let key = ideal::key(1);
        SignedBy { key, signature: ideal::sign(key, term(number).statement()) }
    }

    fn claim(number: u32, is_signed: bool) -> Message {
        let signed_by = is_signed.then(|| signed_by(number));
        Message::Claim(Claim { term: term(number), signed_by })
    }

    #[test]
    fn messages_keep_their_order_on_a_link_in_whatever_order_signatures_arrive() {
        let mut outbox = Outbox::default();
        for message in [claim(1, false), Message::HandOver, claim(2, false)] {
            outbox.send(LINK, message);
        }
        outbox.send(OTHER, Message::Bye);
        assert_eq!(outbox.take_messages(), [(OTHER, Message::Bye)]);

        outbox.apply_signature(term(2).statement(), signed_by(2));
        assert_eq!(outbox.take_messages(), []);

        outbox.apply_signature(term(1).statement(), signed_by(1));
        let expected = [claim(1, true), Message::HandOver, claim(2, true)];
        assert_eq!(outbox.take_messages(), expected.map(|message| (LINK, message)));
    }

    #[test]
    fn a_hello_waits_for_the_request_to_join() {
        let profile = crate::profile("Ana", 0).unwrap();
        let hello = Hello {
            version: PROTOCOL_VERSION,
            room: RoomId::from_random(1),
            application: crate::testing::application(),
            key: ideal::key(1),
            nonce: Default::default(),
            incarnation: 0,
            request: None,
            profile: StampedProfile { stamp: 0, profile, signed_by: None },
            claim: None,
            has_guests: false,
        };
        let mut outbox = Outbox::default();
        outbox.send(LINK, Message::Hello(hello.clone()));

        outbox.apply_signature(term(1).statement(), signed_by(1));
        assert_eq!(outbox.take_messages(), []);

        outbox.apply_signature(Member::statement(hello.replica().player), signed_by(2));
        let hello = Hello { request: Some(signed_by(2)), ..hello };
        assert_eq!(outbox.take_messages(), [(LINK, Message::Hello(hello))]);
    }

    #[test]
    fn a_goodbye_does_not_wait_for_a_signature() {
        let mut outbox = Outbox::default();
        for link in [LINK, OTHER] {
            outbox.send(link, claim(1, false));
        }
        outbox.send(LINK, Message::Bye);
        outbox.close(LINK);
        assert_eq!(outbox.take_messages(), [(LINK, Message::Bye)]);
        outbox.apply_signature(term(1).statement(), signed_by(1));
        assert_eq!(outbox.take_messages(), [(OTHER, claim(1, true))]);
    }

    #[test]
    fn the_events_that_wait_are_bounded() {
        let mut outbox = Outbox::default();
        for _ in 0..2 {
            for _ in 0..=limits::EVENTS {
                outbox.event(Event::HostChanged { host: term(1).host.player });
            }
            assert_eq!(core::iter::from_fn(|| outbox.poll()).count(), limits::EVENTS);
        }
    }
}
