//! The messages between nodes on the bus: a byte for the version, and a message in [postcard]'s
//! wire format. Everybody receives every message.
//!
//! Counts are absolute, so that a message may be lost, repeated or late. Whoever can write to the bus
//! can raise every count; it must be closed to strangers.
//!
//! [postcard]: https://postcard.jamesmunns.com/wire-format

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::entries::Entry;
use crate::error::DecodeError;
use crate::exchange::ClientView;
use crate::ids::Incarnation;
use crate::limits::MESSAGE_BYTES;
use crate::names::{CounterName, SoftwareVersion};

/// The version of the protocol. It rises with every change that an older node would misread. A node
/// ignores messages of other versions.
pub const VERSION: u8 = 1;

/// A message and its sender.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// The sender.
    pub from: Incarnation,
    /// The message.
    pub message: Message,
}

/// A message between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// Shows that the sender is alive. Sent once a second, and when the sender discovers a new node.
    Heartbeat {
        /// The version of its program.
        version: SoftwareVersion,
        /// A digest of all entries of each counter. A node whose own digest differs sends a pull.
        digests: Vec<(CounterName, u64)>,
    },
    /// Counts that have changed.
    Delta {
        /// The counter.
        counter: CounterName,
        /// The entries.
        entries: Vec<Entry>,
    },
    /// Asks one node for the entries that the sender lacks.
    Pull {
        /// The node that is asked.
        to: Incarnation,
        /// The counter.
        counter: CounterName,
        /// All entries of the sender. Every node that receives the pull merges them.
        known: Vec<Entry>,
    },
    /// The answer to a pull.
    Push {
        /// The node that asked.
        to: Incarnation,
        /// The counter.
        counter: CounterName,
        /// The entries that the requester lacks. There may be none.
        entries: Vec<Entry>,
    },
    /// A client has reached the sender with a token for another node.
    HandOff {
        /// The node that the token is for.
        to: Incarnation,
        /// The counter.
        counter: CounterName,
        /// The client's message, with that token alone.
        view: ClientView,
    },
}

/// The bytes of a message.
#[must_use]
pub fn encode(from: Incarnation, message: Message) -> Vec<u8> {
    encode_as(VERSION, &Envelope { from, message })
}

pub(crate) fn encode_as(version: u8, message: &impl Serialize) -> Vec<u8> {
    postcard::to_extend(message, vec![version])
        .expect("encoding plain data into a vector can't fail")
}

/// Reads a message.
///
/// # Errors
/// The message is too long, has another version, or is malformed.
pub fn decode(bytes: &[u8]) -> Result<Envelope, DecodeError> {
    decode_as(VERSION, bytes)
}

pub(crate) fn decode_as<T: DeserializeOwned>(expected: u8, bytes: &[u8]) -> Result<T, DecodeError> {
    if bytes.len() > MESSAGE_BYTES {
        return Err(DecodeError::TooLong(bytes.len()));
    }
    let (&version, body) = bytes.split_first().ok_or(DecodeError::Malformed)?;
    if version != expected {
        return Err(DecodeError::Version(version));
    }
    match postcard::take_from_bytes(body) {
        Ok((envelope, [])) => Ok(envelope),
        _ => Err(DecodeError::Malformed),
    }
}
