//! The messages with which nodes synchronise more counters than fit into a heartbeat. They are encoded like those of
//! [`wire`], but with version numbers of their own.

use core::mem;

use serde::{Deserialize, Serialize};

use crate::entries::Entry;
use crate::error::DecodeError;
use crate::ids::Incarnation;
use crate::limits::MESSAGE_BYTES;
use crate::names::{CounterName, Kind};
use crate::tree::PARTS;
pub use crate::tree::Range;
use crate::wire;

/// The first byte of these messages, if they are about plain names.
pub const VERSION: u8 = 2;

/// The first byte of the same messages about names that are free text.
const TEXT_VERSION: u8 = 3;

/// The maximum encoded size of an entry: an id and two numbers.
const ENTRY_BYTES: usize = 36;

/// The maximum encoded size of a message, excluding its counters.
const HEAD_BYTES: usize = 32;

/// A counter with some of its entries.
pub type Counts = (CounterName, Vec<Entry>);

/// A message about many counters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Bulk {
    /// Sent with each heartbeat. A node whose own digest differs responds with `Ask`.
    Summary {
        /// The digest of all counters.
        digest: u64,
    },
    /// Counts that have changed, or that a node has asked for.
    Counts(Vec<Counts>),
    /// Requests one node's counts in some ranges.
    Ask {
        /// The node that is asked.
        to: Incarnation,
        /// A number that the answer repeats.
        request: u64,
        /// The ranges, each with the digest that the sender has.
        ranges: Vec<(Range, u64)>,
    },
    /// The response to `Ask`. It follows the `Counts` of the ranges that differ and have few counters.
    Answer {
        /// The node that asked.
        to: Incarnation,
        /// The number of the request.
        request: u64,
        /// One element for each answered range: the digests of its parts if the range differs and has many counters.
        /// The response may cover only the first ranges of the request.
        parts: Vec<Option<[u64; PARTS]>>,
    },
}

/// The bytes of a message.
#[must_use]
pub fn encode(from: Incarnation, message: &Bulk) -> Vec<u8> {
    wire::encode_as(VERSION, &(from, message))
}

/// Reads a message and its sender.
///
/// # Errors
/// The message is too long, has another version, or is malformed.
pub fn decode(bytes: &[u8]) -> Result<(Incarnation, Bulk), DecodeError> {
    wire::decode_as(VERSION, bytes)
}

/// The first byte of the messages about a kind of names.
pub(crate) const fn version(kind: Kind) -> u8 {
    match kind {
        Kind::Plain => VERSION,
        Kind::Text => TEXT_VERSION,
    }
}

/// The maximum number of bytes that a counter takes in a message.
pub(crate) fn size((name, entries): &Counts) -> usize {
    // Four bytes are for the two lengths.
    name.as_str().len() + 4 + ENTRY_BYTES * entries.len()
}

/// Packs the counts into as many messages as they need.
pub(crate) fn packed(all: Vec<Counts>) -> Vec<Bulk> {
    let mut messages = Vec::new();
    let mut last = Vec::new();
    let mut bytes = HEAD_BYTES;
    for counts in all {
        if bytes + size(&counts) > MESSAGE_BYTES {
            messages.push(Bulk::Counts(mem::take(&mut last)));
            bytes = HEAD_BYTES;
        }
        bytes += size(&counts);
        last.push(counts);
    }
    if !last.is_empty() {
        messages.push(Bulk::Counts(last));
    }
    messages
}
