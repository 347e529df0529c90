//! The messages between two peers on their data channels, in [postcard]'s wire format.
//!
//! The first two bytes of [`Message::Hello`] and all of [`Refusal::Version`] keep their encoding in
//! every version of the protocol, so that peers of different versions can report the difference.
//!
//! [postcard]: https://postcard.jamesmunns.com/wire-format

use alloc::vec::Vec;

use seesaw_proof::chain::Element;
use seesaw_proof::key::{PublicKey, Signature, SignedBy};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::commitment::SealHash;
use crate::delta::{Checksum, Delta, Digest, LiveCount, Section, StampedProfile};
use crate::encoding::append;
pub use crate::encoding::plain_bytes;
use crate::gesture::Gesture;
use crate::id::{PlayerId, Replica, RoomId};
use crate::invitation::InviteProof;
use crate::limits::{MESSAGE_BYTES, PROTOCOL_VERSION};
use crate::stage::{Claim, RoundId, StageTag, Term};
use crate::time::RoomTime;

/// An encoded message. A message whose [`ProvedCounts`] fit inline also fits inline here, without an allocation.
pub type Bytes = SmallVec<[u8; 160]>;

/// Counts, each with the proofs of both numbers ([`Count::elements`](crate::delta::Count::elements)). Up to seven are
/// stored inline. A host of more than eight players sends a [`Message::Broadcast`] instead.
pub type ProvedCounts = SmallVec<[(LiveCount, [Element; 2]); 7]>;

/// The two data channels of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Channel {
    /// Reliable and ordered: membership, stages, seals, anti-entropy.
    Control,
    /// Unordered, without retransmission: counts of the round that runs, pings.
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

/// A message between two peers.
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
        /// The sender's estimate of the game's time when it answered.
        now: RoomTime,
    },
    /// Entries of the replicated state that changed. On the control channel.
    Delta(Delta),
    /// A summary of the sender's state. It is sent on a new link, when the host changes, and when two states differ in
    /// more than the current round's counts. On the control channel.
    Digest(Digest),
    /// Asks for whole sections. On the control channel.
    Pull {
        /// The sections, at most [`SECTIONS_IN_PULL`](crate::limits::SECTIONS_IN_PULL) of them.
        sections: Vec<Section>,
        /// Whether the answer must also include the entries of players who are connected to the host. Those players
        /// normally send their entries themselves.
        everything: bool,
    },
    /// Answers a pull, in one message or several. On the control channel.
    Push {
        /// One part of the answer.
        delta: Delta,
        /// Whether this is the last part.
        last: bool,
    },
    /// Announces the host's term: the sender's own, when it takes over as host, or another's, when
    /// the sender knows a higher term than the receiver. On the control channel.
    Claim(Claim),
    /// From the host, on the control channel: who is connected, and in a pause who is ready.
    Presence {
        /// The present pause ([`StageRecord::pause_id`](crate::stage::StageRecord::pause_id)); `None` in a
        /// round.
        pause: Option<RoundId>,
        /// The connected players in the order of their seats, and displays after them. The first that is not
        /// the host is its successor.
        players: Vec<Present>,
    },
    /// The second message on every link, from each side, on the control channel, once the other
    /// side's hello has arrived. Both parts cover the sender's statement of the handshake
    /// ([`Transcript::statement`](crate::handshake::Transcript::statement)).
    Proof {
        /// The sender's signature.
        signature: Signature,
        /// Proves that the sender knows the game's invite codes. A member may know older ones.
        invitation: InviteProof,
    },
    /// From a guest: its vote on ending a pause. On the control channel.
    Vote {
        /// The id of the pause ([`StageRecord::pause_id`](crate::stage::StageRecord::pause_id)). A vote that arrives
        /// after that pause has ended is ignored.
        pause: RoundId,
        /// The vote.
        vote: Vote,
    },
    /// From the host: the receiver is to claim the next term. On the control channel.
    HandOver,
    /// From a guest: a gesture of its own. On the live channel.
    Gesture(Gesture),
    /// From the host: gestures of these players. On the live channel.
    Gestures(Vec<(PlayerId, Gesture)>),
    /// Between guests: the sender hears nothing from the host of this term. On the live channel. The host's successor
    /// sends it repeatedly as a question, and each guest that does not hear the host either sends it back.
    Suspect(Term),
    /// Counts that changed in the round that runs. On the live channel.
    Counts {
        /// The stage of the round. The counts name their players by position in this stage's roster.
        stage: StageTag,
        /// The counts.
        counts: ProvedCounts,
    },
    /// From the host of many players, the same to all guests: counts that changed in the round that runs. On
    /// the live channel.
    Broadcast {
        /// As in [`Message::Counts`].
        stage: StageTag,
        /// Some of the counts, with their proofs.
        proved: ProvedCounts,
        /// Counts whose proofs come later. Until then they are only to be shown.
        unproved: Vec<LiveCount>,
    },
    /// Two hashes of the sender's state. On the control channel.
    Checksum(Checksum),
    /// The form in which some [`Notice`](crate::extension::Notice)s travel. Use [`wire`](crate::wire) to read and write
    /// them by their names.
    SealHash {
        /// The round.
        round: RoundId,
        /// The notice's hash, if it has one.
        hash: Option<SealHash>,
    },
}

impl Message {
    /// The claim that the message carries.
    pub const fn claim_mut(&mut self) -> Option<&mut Claim> {
        match self {
            Self::Claim(claim) => Some(claim),
            Self::Hello(Hello { claim, .. })
            | Self::Digest(Digest { claim, .. })
            | Self::Delta(Delta { claim, .. })
            | Self::Push { delta: Delta { claim, .. }, .. } => claim.as_mut(),
            Self::Proof { .. }
            | Self::Refused(_)
            | Self::Bye
            | Self::Ping { .. }
            | Self::Pong { .. }
            | Self::Checksum(_)
            | Self::Pull { .. }
            | Self::HandOver
            | Self::Suspect(_)
            | Self::Presence { .. }
            | Self::Vote { .. }
            | Self::Gesture(_)
            | Self::Gestures(_)
            | Self::Counts { .. }
            | Self::Broadcast { .. }
            | Self::SealHash { .. } => None,
        }
    }
}

/// A player's wish for the end of a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Vote {
    /// The player is ready to go on.
    Ready,
    /// The player is not ready any more.
    NotReady,
    /// The pause must not end by itself.
    Hold,
}

/// A player that is connected to the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Present {
    /// The player.
    pub player: PlayerId,
    /// The last round-trip time between the player and the host, in milliseconds. `None` for the
    /// host itself and before the first measurement.
    pub round_trip_ms: Option<u16>,
    /// Whether the player is ready for the next round, in a pause.
    pub ready: bool,
}

/// The first half of the handshake: the sender's version, game and identity.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    /// [`PROTOCOL_VERSION`] of the sender.
    pub version: u32,
    /// The sender's game.
    pub game: RoomId,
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

/// The additions to protocol 14 that a peer's hello shows. Each revision includes those before it. Later additions are
/// [`Feature`](crate::extension::Feature)s only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Revision {
    /// The classic rules only.
    Classic,
    /// The [Party rules](crate::settings::Settings::party).
    Party,
    /// [Graded shares](crate::settings::Settings::graded), and [final scores](crate::extension::Notice::FinalScores).
    Crowds,
}

impl Hello {
    /// The sender's replica. The receiver can trust it only after verifying the sender's proof.
    #[must_use]
    pub fn replica(&self) -> Replica {
        let player = PlayerId::of(self.game, self.key);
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
    /// The other side is in another game.
    #[error("another game is played here")]
    OtherGame,
    /// The host has removed the player.
    #[error("the host has removed you from this game")]
    Removed,
    /// The game has reached [`PLAYERS`](crate::limits::PLAYERS).
    #[error("this game is full")]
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
    /// The other side is new, and does not know the game's invite code.
    #[error("the link to this game was replaced by a new one")]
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
    /// A truncated message, an unknown kind, or a value out of its bounds.
    #[error("the bytes are not a message")]
    Malformed,
    /// A valid message followed by further bytes.
    #[error("{extra} bytes follow the message")]
    TrailingBytes {
        /// The number of further bytes.
        extra: usize,
    },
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

/// Encodes a message into a buffer, replacing the buffer's contents.
///
/// # Errors
///
/// [`TooLongError`] if the message is longer than [`MESSAGE_BYTES`].
pub fn encode_into(message: &Message, bytes: &mut Vec<u8>) -> Result<(), TooLongError> {
    bytes.clear();
    *bytes = append(core::mem::take(bytes), message);
    if bytes.len() > MESSAGE_BYTES { Err(TooLongError { len: bytes.len() }) } else { Ok(()) }
}

/// Decodes a message. [`wire::decode`](crate::wire::decode) also reads extensions.
///
/// # Errors
///
/// A [`DecodeError`] with the reason if the bytes are not exactly one valid message.
pub fn decode(bytes: &[u8]) -> Result<Message, DecodeError> {
    if bytes.len() > MESSAGE_BYTES {
        return Err(DecodeError::TooLong { len: bytes.len() });
    }
    if let Some(theirs) = hello_version(bytes)
        && theirs != PROTOCOL_VERSION
    {
        return Err(DecodeError::Version { theirs });
    }
    match postcard::take_from_bytes(bytes) {
        Ok((message, [])) => Ok(message),
        Ok((_, rest)) => Err(DecodeError::TrailingBytes { extra: rest.len() }),
        Err(_) => Err(DecodeError::Malformed),
    }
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
