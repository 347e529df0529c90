//! The ephemeral messages that wait for one link.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;

use super::frame::{Ephemeral, Frame};
use super::limits;
use super::pace::{self, Pacer};
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::room::View;

/// An upper bound of the bytes that a frame needs for a message's sender and length.
const OVERHEAD_BYTES: usize = 16;

/// The newest few messages of each sender, oldest first. So a sender can push out only its own messages.
#[derive(Debug, Default)]
pub(super) struct Queue {
    unsent: Vec<(PlayerId, Vec<u8>)>,
    is_congested: bool,
    pacer: Pacer,
}

impl Queue {
    /// Queues a message. If its sender has reached the limit, that sender's oldest message is dropped.
    pub(super) fn push(&mut self, &Ephemeral { sender, bytes }: &Ephemeral<'_>) {
        let has_same_sender = |(other, _): &(PlayerId, Vec<u8>)| *other == sender;
        let queued_from_sender =
            self.unsent.iter().filter(|message| has_same_sender(message)).count();
        if queued_from_sender >= limits::WAITING_MESSAGES
            && let Some(oldest) = self.unsent.iter().position(has_same_sender)
        {
            self.unsent.remove(oldest);
        }
        self.unsent.push((sender, bytes.to_vec()));
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.unsent.is_empty()
    }

    pub(super) const fn set_congested(&mut self, is_congested: bool) {
        self.is_congested = is_congested;
    }

    /// Sends the queued messages in as few frames as possible, until the rate limit is reached. Sends nothing while the
    /// link is congested.
    pub(super) fn flush(&mut self, link: LinkId, view: &View<'_>, out: &mut Outbox) {
        while !self.unsent.is_empty() && !self.is_congested {
            let interval = pace::interval(limits::MESSAGE_INTERVAL, view) + out.queueing_delay();
            if !self.pacer.try_acquire(link, interval, view, out) {
                break;
            }

            let mut size = 0;
            let fitting = self.unsent.iter().take_while(|(_, bytes)| {
                size += bytes.len() + OVERHEAD_BYTES;
                size <= limits::PART_BYTES
            });
            let messages: Vec<_> =
                fitting.map(|(sender, bytes)| Ephemeral { sender: *sender, bytes }).collect();
            let sent = messages.len();
            Frame::Ephemeral(messages).send(link, out);
            self.unsent.drain(..sent);
        }
    }
}
