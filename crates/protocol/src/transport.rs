//! The messages that let one link switch between the server's relay and a direct WebRTC path.
//!
//! - An [`Introduction`] is an extra line in the first offer and in its answer. If either lacks it, the link is plain
//!   WebRTC and uses nothing of this module.
//! - A [`Packet`] travels on the control channel of a direct path, or inside a [`Record`] through the relay. The live
//!   channel of a direct path carries [messages](crate::peer) without a packet around them.
//! - A [`Note`] goes from one end's transport to the other's. The session never sees it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::base32;
use crate::id::PlayerId;
use crate::limits::MESSAGE_BYTES;
use crate::signalling::Candidate;

/// The longest packet, in bytes: a message and the longest header.
pub const PACKET_BYTES: usize = MESSAGE_BYTES + 23;

/// The longest record, in bytes: a route, a number, a packet and the tag of Poly1305.
pub const RECORD_BYTES: usize = 4 + 4 + PACKET_BYTES + 16;

/// The attribute (RFC 8866 section 5.13) of an introduction. Browsers ignore attributes that they do not know.
const ATTRIBUTE: &str = "a=seesaw-relay:";

/// Base-32 digits of eight bytes.
const WORD_DIGITS: u32 = 13;

/// Identifies one end of a link that can use the relay. An introduction is part of a session description, so the
/// [handshake](crate::handshake::Transcript) authenticates it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Introduction {
    /// The player to whom frames are addressed.
    pub player: PlayerId,
    /// A public key of X25519 (RFC 7748) for this link alone.
    pub key: [u8; 32],
}

impl Introduction {
    /// Appends this introduction to `sdp` as its last line. `sdp` is empty if WebRTC has produced no description.
    #[must_use]
    pub fn append_to(&self, sdp: &str) -> String {
        let word = |bytes: &[u8; 8]| base32::encode(u64::from_be_bytes(*bytes), WORD_DIGITS);
        let key: Vec<String> = self.key.as_chunks().0.iter().map(word).collect();
        format!("{sdp}{ATTRIBUTE}{} {}\r\n", self.player, key.join(" "))
    }

    /// The introduction in a session description, and the description before it.
    #[must_use]
    pub fn split_from(description: &str) -> Option<(Self, &str)> {
        let (sdp, line) = description.rsplit_once(ATTRIBUTE)?;
        let mut words = line.strip_suffix("\r\n")?.split(' ');
        let player = words.next()?.parse().ok()?;
        let mut key = [0; 32];
        for bytes in key.as_chunks_mut().0 {
            *bytes = base32::decode(words.next()?, WORD_DIGITS as usize)?.to_be_bytes();
        }
        Some((Self { player, key }, sdp))
    }
}

/// Distinguishes the links between the same two players: the first bytes of the offerer's public key.
pub type Route = [u8; 4];

/// A packet as the relay sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Record<'a> {
    /// The link.
    pub route: Route,
    /// The nonce. It rises with each record of one direction.
    pub number: u32,
    /// The packet, encrypted with ChaCha20-Poly1305 (RFC 8439).
    pub sealed: &'a [u8],
}

impl<'a> Record<'a> {
    /// The record's bytes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        [&self.route[..], &self.number.to_be_bytes(), self.sealed].concat()
    }

    /// Reads a record; `None` if the bytes are too few.
    #[must_use]
    pub fn decode(bytes: &'a [u8]) -> Option<Self> {
        let (&route, rest) = bytes.split_first_chunk()?;
        let (&number, sealed) = rest.split_first_chunk()?;
        Some(Self { route, number: u32::from_be_bytes(number), sealed })
    }
}

/// The kind of a packet's body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// There is only the header.
    Nothing,
    /// A message of the live channel.
    Live,
    /// A message of the control channel. It is an item: it arrives once and in order.
    Control,
    /// A [`Note`]. It is an item too.
    Note,
}

/// What each packet says about its link, in postcard's wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// The kind of the body.
    pub content: Content,
    /// How many items were sent, up to the one in this packet.
    pub sent: u64,
    /// How many items the sender has received in order.
    pub received: u64,
    /// The sender hears nothing on the direct path, and wants its packets through the relay too.
    pub needs_relay: bool,
    /// The sender has missed an item, and wants all after `received` again.
    pub wants_resend: bool,
}

/// A header and the bytes after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Packet<'a> {
    /// The header.
    pub header: Header,
    /// The body.
    pub body: &'a [u8],
}

impl<'a> Packet<'a> {
    /// The packet's bytes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = crate::encoding::plain_bytes(&self.header);
        bytes.extend_from_slice(self.body);
        bytes
    }

    /// Decodes a packet; `None` if the bytes do not start with a valid header.
    #[must_use]
    pub fn decode(bytes: &'a [u8]) -> Option<Self> {
        postcard::take_from_bytes(bytes).ok().map(|(header, body)| Self { header, body })
    }
}

/// A message between the transports of a link. The offerer numbers its attempts at a direct path from 1.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Note {
    /// The sender closes the link.
    Close,
    /// The offer or the answer of an attempt, if it was not in the link's first descriptions.
    Description {
        /// The attempt.
        attempt: u32,
        /// The SDP text.
        sdp: String,
    },
    /// An ICE candidate that follows such a description.
    Candidate {
        /// The attempt.
        attempt: u32,
        /// The candidate.
        candidate: Candidate,
    },
    /// The sender has closed the connection of an attempt, or could make none.
    GivenUp {
        /// The attempt.
        attempt: u32,
    },
    /// The answerer may be in another network now, so that another attempt is worth it.
    Retry,
}

impl Note {
    /// The note's bytes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        crate::encoding::plain_bytes(self)
    }

    /// Decodes a note; `None` if it is malformed or unknown to this version.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(bytes).ok()
    }
}
