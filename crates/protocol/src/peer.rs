//! The messages between two peers on their data channels, in [postcard]'s wire format.
//!
//! A message is one byte for its kind, followed by its fields. The kinds from 128 on are the application's, so that its
//! most frequent messages need no header of the room. A reader skips a kind that it does not know, and bytes after the
//! fields that it knows.
//!
//! The first two bytes of [`Message::Hello`] and all of [`Refusal::Version`] keep their
//! encoding in every version of the protocol, so that peers of different versions can report the difference.
//!
//! [postcard]: https://postcard.jamesmunns.com/wire-format

use alloc::vec::Vec;

use seesaw_proof::key::{PublicKey, Signature, SignedBy};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::application::ApplicationId;
use crate::delta::RoomDelta;
pub use crate::encoding::{plain_bytes, plain_bytes_into};
use crate::id::{PlayerId, Replica, RoomId};
use crate::invitation::InviteProof;
use crate::limits::{MESSAGE_BYTES, PROTOCOL_VERSION};
use crate::profile::StampedProfile;
use crate::term::{Claim, Term};
use crate::time::RoomTime;

/// An encoded message, or an application's bytes in one. Short ones are stored inline, without an allocation.
pub type Bytes = SmallVec<[u8; 160]>;

/// The bit that marks a kind as one of the application.
const APPLICATION_KIND: u8 = 0x80;

/// The two data channels of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Channel {
    /// Reliable and ordered: the handshake, the election and the replicated state.
    Control,
    /// Unordered, without retransmission: pings, and data that is soon replaced.
    Live,
}

impl Channel {
    /// Both channels, in the order of their ids.
    pub const ALL: [Self; 2] = [Self::Control, Self::Live];

    /// The channel's stream id. Both sides know it in advance (`negotiated: true`), so the channels
    /// open without the messages of RFC 8832.
    #[must_use]
    pub const fn id(self) -> u16 {
        match self {
            Self::Control => 0,
            Self::Live => 1,
        }
    }

    /// The channel's label.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Control => "control",
            Self::Live => "live",
        }
    }
}

/// A message between two peers. The room does not read the [`Bytes`] in it, which belong to the application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// The first message on every link, from each side, on the control channel. It proves nothing
    /// yet; the [`Message::Proof`] after it does.
    Hello(Hello),
    /// The sender closes the link, for this reason.
    Refused(Refusal),
    /// The sender leaves on purpose.
    Bye,
    /// Asks for a [`Message::Pong`], to measure the round trip and to detect a dead link. On the
    /// live channel.
    Ping {
        /// Any number; the pong repeats it.
        nonce: u32,
        /// The last round-trip time that the sender has measured on this link, in milliseconds.
        round_trip_ms: Option<u16>,
    },
    /// The answer to a ping.
    Pong {
        /// The nonce of the ping.
        nonce: u32,
        /// The sender's estimate of the room's time when it answered.
        now: RoomTime,
    },
    /// Entries of the room's replicated state, and those of the application that must be merged with them. On the
    /// control channel.
    Delta(RoomDelta, #[serde(with = "as_bytes")] Bytes),
    /// The highest term that the sender knows. A host and its guest send it when they compare their states. On the
    /// control channel.
    Digest(Option<Claim>),
    /// Announces the host's term: the sender's own, when it takes over as host, or another's, when
    /// the sender knows a higher term than the receiver. On the control channel.
    Claim(Claim),
    /// From the host, on the control channel: the connected players. They are in the order of their seats, with
    /// displays last. The first that is not the host is its successor.
    Presence(Vec<Present>),
    /// The second message on every link, from each side, on the control channel, once the other
    /// side's hello has arrived. Both parts cover the sender's statement of the handshake
    /// ([`Transcript::statement`](crate::handshake::Transcript::statement)).
    Proof {
        /// The sender's signature.
        signature: Signature,
        /// Proves that the sender knows the room's invite codes. A member may know older ones.
        invitation: InviteProof,
    },
    /// From the host: the receiver is to claim the next term. On the control channel.
    HandOver,
    /// Between guests: the sender hears nothing from the host of this term. On the live channel. The host's successor
    /// sends it repeatedly as a question, and each guest that does not hear the host either sends it back.
    Suspect(Term),
    /// Any other message of the application, on either channel. Its first byte is its kind, which must be below 128.
    #[serde(skip)]
    Data(Bytes),
    /// A kind of message that a later version has added. It is never sent.
    #[serde(other)]
    Unknown,
}

impl Message {
    /// The claim that the message carries.
    pub const fn claim_mut(&mut self) -> Option<&mut Claim> {
        match self {
            Self::Claim(claim) => Some(claim),
            Self::Hello(Hello { claim, .. })
            | Self::Digest(claim)
            | Self::Delta(RoomDelta { claim, .. }, _) => claim.as_mut(),
            Self::Proof { .. }
            | Self::Refused(_)
            | Self::Bye
            | Self::Ping { .. }
            | Self::Pong { .. }
            | Self::Data(_)
            | Self::HandOver
            | Self::Suspect(_)
            | Self::Presence(..)
            | Self::Unknown => None,
        }
    }

    /// The channel on which the message must travel, or `None` if either will do.
    #[must_use]
    pub const fn channel(&self) -> Option<Channel> {
        match self {
            Self::Ping { .. } | Self::Pong { .. } | Self::Suspect(_) => Some(Channel::Live),
            Self::Hello(_)
            | Self::Proof { .. }
            | Self::Refused(_)
            | Self::Bye
            | Self::Delta(..)
            | Self::Digest(..)
            | Self::Claim(_)
            | Self::HandOver
            | Self::Presence(..) => Some(Channel::Control),
            Self::Data(_) | Self::Unknown => None,
        }
    }
}

/// A delta without entries of the application.
impl From<RoomDelta> for Message {
    fn from(delta: RoomDelta) -> Self {
        Self::Delta(delta, Bytes::new())
    }
}

/// A player that is connected to the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Present {
    /// The player.
    pub player: PlayerId,
    /// The last round-trip time between the player and the host, in milliseconds. `None` for the
    /// host itself and before the first measurement.
    pub round_trip_ms: Option<u16>,
}

/// The first half of the handshake: the sender's version, room and identity.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    /// [`PROTOCOL_VERSION`] of the sender.
    pub version: u32,
    /// The sender's room.
    pub room: RoomId,
    /// The sender's application.
    pub application: ApplicationId,
    /// The sender's public key, from which its id is derived.
    pub key: PublicKey,
    /// Fresh bytes that the other side's proof must cover, so that an old proof can't be replayed.
    pub nonce: Nonce,
    /// The incarnation of the sender.
    pub incarnation: u16,
    /// The sender's request to join ([`Member::request`](crate::membership::Member::request)).
    pub request: Option<SignedBy>,
    /// The sender's profile.
    pub profile: StampedProfile,
    /// The highest term that the sender knows.
    pub claim: Option<Claim>,
    /// Whether the sender hosts, and other players are connected with it.
    pub has_guests: bool,
}

/// Bytes that are used once.
pub type Nonce = serde_bytes::ByteArray<16>;

impl Hello {
    /// The sender's replica. The receiver can trust it only after verifying the sender's proof.
    #[must_use]
    pub fn replica(&self) -> Replica {
        let player = PlayerId::of(self.room, self.key);
        Replica { player, incarnation: self.incarnation }
    }

    /// The highest term that the sender knows.
    #[must_use]
    pub fn host_term(&self) -> Option<Term> {
        self.claim.map(|claim| claim.term)
    }
}

/// Why a peer closes a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum Refusal {
    /// The other side speaks another version of this protocol.
    #[error("this side speaks version {ours} of the protocol")]
    Version {
        /// [`PROTOCOL_VERSION`] of the side that refuses.
        ours: u32,
    },
    /// The other side is in another room.
    #[error("this is another room")]
    OtherRoom,
    /// The host has removed the player.
    #[error("the host has removed you from this room")]
    Removed,
    /// The room has reached [`PLAYERS`](crate::limits::PLAYERS).
    #[error("this room is full")]
    Full,
    /// This side is not the host and has no use for the link.
    #[error("this player is not the host")]
    NotHost,
    /// Bytes that do not decode, or a message that is not allowed at this point.
    #[error("a message could not be read")]
    Malformed,
    /// The other side sent more forbidden writes than an honest player sends by mistake.
    #[error("too many writes that are not allowed")]
    Misconduct,
    /// More messages than an honest player sends.
    #[error("too many messages")]
    Flood,
    /// The host lets nobody new in.
    #[error("the host lets nobody new in")]
    Closed,
    /// The other side is new, and does not know the room's invite code.
    #[error("the link to this room was replaced by a new one")]
    Uninvited,
}

/// Why bytes do not decode to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DecodeError {
    /// More bytes than [`MESSAGE_BYTES`].
    #[error("a message of {len} bytes is over the bound of {MESSAGE_BYTES}")]
    TooLong {
        /// The number of bytes.
        len: usize,
    },
    /// A handshake in another version of the protocol.
    #[error("the peer speaks version {theirs} of the protocol, this side {PROTOCOL_VERSION}")]
    Version {
        /// The version of the peer.
        theirs: u32,
    },
    /// A truncated message, or a value out of its bounds.
    #[error("the bytes are not a message")]
    Malformed,
}

/// A message is longer than [`MESSAGE_BYTES`] and cannot be sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a message of {len} bytes is over the bound of {MESSAGE_BYTES}")]
pub struct TooLongError {
    /// The length of the encoded message, in bytes.
    pub len: usize,
}

/// Encodes a message.
///
/// # Errors
///
/// [`TooLongError`] if the message is longer than [`MESSAGE_BYTES`].
pub fn encode(message: &Message) -> Result<Vec<u8>, TooLongError> {
    let mut bytes = Vec::new();
    encode_into(message, &mut bytes).map(|()| bytes)
}

/// Encodes a value of the application as a [`Message::Data`] into a buffer, replacing the buffer's contents.
///
/// # Errors
///
/// [`TooLongError`] if the message is longer than [`MESSAGE_BYTES`].
pub fn encode_data_into(data: &impl Serialize, bytes: &mut Vec<u8>) -> Result<(), TooLongError> {
    plain_bytes_into(data, bytes);
    mark_as_data(bytes);
    check_length(bytes)
}

/// Encodes a message into a buffer, replacing the buffer's contents.
///
/// # Errors
///
/// [`TooLongError`] if the message is longer than [`MESSAGE_BYTES`].
pub fn encode_into(message: &Message, bytes: &mut Vec<u8>) -> Result<(), TooLongError> {
    if let Message::Data(data) = message {
        bytes.clear();
        bytes.extend_from_slice(data);
        mark_as_data(bytes);
    } else {
        plain_bytes_into(message, bytes);
    }
    check_length(bytes)
}

#[inline]
fn mark_as_data(bytes: &mut [u8]) {
    if let Some(kind) = bytes.first_mut() {
        debug_assert!(*kind < APPLICATION_KIND, "an application has 128 kinds");
        *kind |= APPLICATION_KIND;
    }
}

#[inline]
const fn check_length(bytes: &[u8]) -> Result<(), TooLongError> {
    if bytes.len() > MESSAGE_BYTES { Err(TooLongError { len: bytes.len() }) } else { Ok(()) }
}

/// Decodes a message.
///
/// # Errors
///
/// A [`DecodeError`] with the reason if the bytes do not begin with a valid message.
pub fn decode(bytes: &[u8]) -> Result<Message, DecodeError> {
    if bytes.len() > MESSAGE_BYTES {
        return Err(DecodeError::TooLong { len: bytes.len() });
    }
    if bytes.first().is_some_and(|kind| kind & APPLICATION_KIND != 0) {
        let mut data = Bytes::from_slice(bytes);
        data[0] &= !APPLICATION_KIND;
        return Ok(Message::Data(data));
    }
    if let Some(theirs) = hello_version(bytes)
        && theirs != PROTOCOL_VERSION
    {
        return Err(DecodeError::Version { theirs });
    }
    postcard::from_bytes(bytes).map_err(|_| DecodeError::Malformed)
}

/// The protocol version of an encoded [`Message::Hello`] of any version; `None` if the bytes are
/// another message.
fn hello_version(bytes: &[u8]) -> Option<u32> {
    let (&tag, rest) = bytes.split_first()?;
    if tag != 0 {
        return None;
    }
    postcard::take_from_bytes(rest).ok().map(|(version, _)| version)
}

/// Encodes [`Bytes`] in one piece, where their own implementation goes byte by byte.
mod as_bytes {
    use serde::{Deserialize, Deserializer, Serializer};

    use super::Bytes;

    pub(super) fn serialize<S: Serializer>(bytes: &Bytes, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_bytes(bytes)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Bytes, D::Error> {
        <&[u8]>::deserialize(from).map(Bytes::from_slice)
    }
}
