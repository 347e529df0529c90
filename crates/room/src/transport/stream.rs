//! Keeps a link's control messages and notes, together called *items*, in order across both paths.
//!
//! The sender numbers the items and keeps them until the peer has acknowledged them. Whenever it starts to use a path,
//! it sends all kept items on that path. So the receiver accepts only the next number, and needs no buffer.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use seesaw_protocol::transport::Content;

use super::limits;

/// An item that the peer has not acknowledged.
#[derive(Debug)]
pub(super) struct Item {
    /// Its number, from 1.
    pub(super) number: u64,
    pub(super) content: Content,
    pub(super) body: Vec<u8>,
}

/// Both directions of a link's items.
#[derive(Debug, Default)]
pub(super) struct Stream {
    unacknowledged: VecDeque<Item>,
    unacknowledged_bytes: usize,
    sent: u64,
    received: u64,
    /// The bytes received since the last acknowledgement was sent.
    bytes_to_acknowledge: usize,
}

impl Stream {
    /// Gives an outgoing item the next sequence number, and buffers it until the peer acknowledges it.
    pub(super) fn push(&mut self, content: Content, body: &[u8]) {
        self.sent += 1;
        self.unacknowledged_bytes += accounted_bytes(body);
        self.unacknowledged.push_back(Item { number: self.sent, content, body: body.to_vec() });
    }

    /// Drops the first `count` items of the stream, which the peer has acknowledged.
    pub(super) fn acknowledge(&mut self, count: u64) {
        while let Some(item) = self.unacknowledged.pop_front_if(|item| item.number <= count) {
            self.unacknowledged_bytes -= accounted_bytes(&item.body);
        }
    }

    /// Accepts an item from the peer if it is the next in order. Returns whether the caller should handle it.
    pub(super) fn accept(&mut self, number: u64, body: &[u8]) -> bool {
        let is_next = number == self.received + 1;
        if is_next {
            self.received = number;
            self.bytes_to_acknowledge += accounted_bytes(body);
        }
        is_next
    }

    /// Records that an acknowledgement was sent.
    pub(super) const fn record_acknowledgement(&mut self) {
        self.bytes_to_acknowledge = 0;
    }

    /// Whether an acknowledgement must be sent now.
    pub(super) const fn owes_acknowledgement(&self) -> bool {
        self.bytes_to_acknowledge >= limits::ACKNOWLEDGE_BYTES
    }

    pub(super) fn unacknowledged(&self) -> impl Iterator<Item = &Item> {
        self.unacknowledged.iter()
    }

    pub(super) const fn unacknowledged_bytes(&self) -> usize {
        self.unacknowledged_bytes
    }

    pub(super) const fn sent(&self) -> u64 {
        self.sent
    }

    pub(super) const fn received(&self) -> u64 {
        self.received
    }
}

/// The size of an item for the purpose of the byte limits: its length plus a fixed overhead.
const fn accounted_bytes(body: &[u8]) -> usize {
    body.len() + limits::ITEM_OVERHEAD_BYTES
}
