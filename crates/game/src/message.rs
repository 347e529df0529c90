//! The messages between the players of a game, in postcard's wire format. The room carries them as bytes.
//!
//! A message is one byte for its kind, followed by its fields. A reader skips a kind that it does not know, and bytes
//! after the fields that it knows.

// To add a message between players:
//
// 1. Add a variant to `Message`, just before `Room`, and its expected bytes to `crates/game/tests/game/wire.rs`.
// 2. Name its channel in `Message::channel`, its senders in `Message::may_come_from`, and its rate limit in
//    `session/rate_limits.rs`. Set a limit on anything that the message makes its receiver store or send.
// 3. Send it with `Message::send`, and handle it in `Game::route_message` (`session/messages.rs`).
// 4. Pages of the last release skip the message. If they could then come to another result, raise `PROTOCOL_VERSION`.
// 5. Add it to `testing/simulation/src/checkers/messages.rs` and `testing/fuzz/tests/targets/session.rs`.
// 6. Test what happens when a player sends it without the right to do so. Then run `cargo xtask sim`.

use alloc::vec::Vec;
use core::mem::take;

use seesaw_proof::chain::Element;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::{self, Bytes, Channel, DecodeError, Present, TooLongError};
use seesaw_room::{LinkId, Outbox, Relation};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::commitment::SealHash;
use crate::delta::{Checksum, Delta, Digest, LiveCount, Section};
use crate::gesture::Gesture;
use crate::stage::{RoundId, StageTag};

/// Counts, each with the proofs of both numbers ([`Count::elements`](crate::delta::Count::elements)). Up to seven are
/// stored inline. A host of more than eight players sends a [`Message::Broadcast`] instead.
pub type ProvedCounts = SmallVec<[(LiveCount, [Element; 2]); 7]>;

/// A message between two players. The order of the variants and of their fields is the wire format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// Entries of the replicated state that changed.
    Delta(Delta),
    /// Two hashes of the sender's state.
    Checksum(Checksum),
    /// A summary of the sender's state. It is sent on a new link, when the host changes, and when two states differ in
    /// more than the current round's counts.
    Digest(Digest),
    /// Asks for whole sections.
    Pull {
        /// The sections, at most [`SECTIONS_IN_PULL`](crate::limits::SECTIONS_IN_PULL) of them.
        sections: Vec<Section>,
        /// Whether the answer must also include the entries of players who are connected to the host. Those players
        /// normally send their entries themselves.
        everything: bool,
    },
    /// Answers a pull, in one message or several.
    Push {
        /// One part of the answer.
        delta: Delta,
        /// Whether this is the last part.
        last: bool,
    },
    /// Counts that changed in the round that runs.
    Counts {
        /// The stage of the round. The counts name their players by position in this stage's roster.
        stage: StageTag,
        /// The counts.
        counts: ProvedCounts,
    },
    /// From the host of many players, the same to all guests: counts that changed in the round that runs.
    Broadcast {
        /// As in [`Message::Counts`].
        stage: StageTag,
        /// Some of the counts, with their proofs.
        proved: ProvedCounts,
        /// Counts whose proofs come later. Until then they are only to be shown.
        unproved: Vec<LiveCount>,
    },
    /// From the host: who is connected, ready and away.
    Presence(Report),
    /// From a guest: its vote on ending a pause.
    Vote {
        /// The id of the pause ([`StageRecord::pause_id`](crate::stage::StageRecord::pause_id)). A vote that arrives
        /// after that pause has ended is ignored.
        pause: RoundId,
        /// The vote.
        vote: Vote,
    },
    /// From a guest: a gesture of its own.
    Gesture(Gesture),
    /// From the host: gestures of these players.
    Gestures(Vec<(PlayerId, Gesture)>),
    /// From a guest, after a round: its count is closed.
    CountClosed {
        /// The round.
        round: RoundId,
        /// The hash of the guest's final count.
        hash: Option<SealHash>,
    },
    /// From the host: it has every player's hash, so all reveal their last presses and their seals.
    Reveal {
        /// The round.
        round: RoundId,
        /// The hash of the host's final count; `None` if it has not played.
        hash: Option<SealHash>,
    },
    /// From the host, at a result and on the podium: the scores with [this hash](SealHash::of_scores) are final.
    FinalScores(SealHash),
    /// From the host, with its final scores: these counts have no seal, and lack no presses all the same. Their players
    /// have left with a goodbye, or have since told the host all that they know.
    CompleteCounts(Vec<(RoundId, PlayerId)>),
    /// From any player, just before its goodbye: the page is only closed or reloaded, so the player may come back.
    GoingAway,
    /// A message of the room that has no bytes of the game. A session leaves these to its room.
    #[serde(skip)]
    Room(peer::Message),
    /// A kind of message that a later version has added. It is never sent.
    #[serde(other)]
    Unknown,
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

/// A host's report of who is there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The connected players. The room encodes these, beside the game's bytes.
    #[serde(skip)]
    pub players: Vec<Present>,
    /// The present pause ([`StageRecord::pause_id`](crate::stage::StageRecord::pause_id)); `None` in a round.
    pub pause: Option<RoundId>,
    /// For each of the `players`, whether it is ready for the next round.
    pub ready: Vec<bool>,
    /// The lobby of the next match, and the players who have lost their connection without
    /// choosing to leave. `None` if nobody is away.
    pub away: Option<(RoundId, Vec<PlayerId>)>,
    /// Whether the pause waits for a decision of the host, who has the menu or a question open.
    pub awaits_host: bool,
}

impl From<peer::Message> for Message {
    fn from(message: peer::Message) -> Self {
        Self::Room(message)
    }
}

impl Message {
    /// The channel on which the message travels.
    #[must_use]
    pub fn channel(&self) -> Channel {
        match self {
            Self::Counts { .. } | Self::Broadcast { .. } | Self::Gesture(_) | Self::Gestures(_) => {
                Channel::Live
            }
            Self::Room(message) => message.channel().unwrap_or(Channel::Control),
            Self::Delta(_)
            | Self::Checksum(_)
            | Self::Digest(_)
            | Self::Pull { .. }
            | Self::Push { .. }
            | Self::Presence(_)
            | Self::Vote { .. }
            | Self::CountClosed { .. }
            | Self::Reveal { .. }
            | Self::FinalScores(_)
            | Self::CompleteCounts(_)
            | Self::GoingAway
            | Self::Unknown => Channel::Control,
        }
    }

    /// Whether to handle this message from a peer in this relation. An ignored message comes from a player that hosted
    /// a moment ago, or that mistakes this player for its guest or its host.
    pub(crate) fn may_come_from(&self, sender: Relation) -> bool {
        match self {
            Self::Broadcast { .. }
            | Self::Presence(_)
            | Self::Gestures(_)
            | Self::Reveal { .. }
            | Self::FinalScores(_)
            | Self::CompleteCounts(_) => sender == Relation::Host,
            Self::Vote { .. } | Self::Gesture(_) | Self::CountClosed { .. } => {
                sender == Relation::Guest
            }
            Self::Delta(_)
            | Self::Checksum(_)
            | Self::Digest(_)
            | Self::Pull { .. }
            | Self::Push { .. }
            | Self::Counts { .. }
            | Self::GoingAway
            | Self::Room(_)
            | Self::Unknown => true,
        }
    }

    /// Sends the message on its channel.
    #[inline]
    pub(crate) fn send(self, link: LinkId, out: &mut Outbox) {
        let channel = self.channel();
        let message = self.wrap(&mut |message| out.encode_data(message));
        out.send_on(link, channel, message);
    }

    /// Puts the message into the room's message that carries it. `encode` makes the game's bytes.
    #[inline]
    pub(crate) fn wrap(self, encode: &mut dyn FnMut(&Self) -> Bytes) -> peer::Message {
        if let Self::Room(message) = self {
            return message;
        }
        let data = encode(&self);
        match self {
            Self::Delta(delta) | Self::Push { delta, .. } => peer::Message::Delta(delta.room, data),
            Self::Digest(digest) => peer::Message::Digest(digest.claim, data),
            Self::Presence(report) => peer::Message::Presence(report.players, data),
            _ => peer::Message::Data(data),
        }
    }

    /// Takes the game's message out of the room's. Fails if it is in another kind than [`wrap`](Self::wrap) chooses,
    /// because the room verifies only the signatures in a [`peer::Message::Delta`].
    pub(crate) fn unwrap(carrier: &mut peer::Message) -> Result<Self, DecodeError> {
        match carrier {
            // The room sends a removed host its removal by itself.
            peer::Message::Delta(room, data) if data.is_empty() => {
                Ok(Self::Delta(Delta::from(take(room))))
            }
            peer::Message::Delta(room, data) => {
                let mut message = Self::from_data(data)?;
                match &mut message {
                    Self::Delta(delta) | Self::Push { delta, .. } => delta.room = take(room),
                    _ => return Err(DecodeError::Malformed),
                }
                Ok(message)
            }
            peer::Message::Digest(claim, data) => match Self::from_data(data)? {
                Self::Digest(digest) => Ok(Self::Digest(Digest { claim: *claim, ..digest })),
                _ => Err(DecodeError::Malformed),
            },
            peer::Message::Presence(players, data) => match Self::from_data(data)? {
                Self::Presence(report) => {
                    Ok(Self::Presence(Report { players: take(players), ..report }))
                }
                _ => Err(DecodeError::Malformed),
            },
            peer::Message::Data(data) => match Self::from_data(data)? {
                Self::Delta(_) | Self::Push { .. } | Self::Digest(_) | Self::Presence(_) => {
                    Err(DecodeError::Malformed)
                }
                message => Ok(message),
            },
            other => Ok(Self::Room(other.clone())),
        }
    }

    /// Decodes the game's bytes in a message of the room. The fields that the room encodes are left empty.
    pub(crate) fn from_data(data: &[u8]) -> Result<Self, DecodeError> {
        postcard::from_bytes(data).map_err(|_| DecodeError::Malformed)
    }
}

/// Encodes a message as it travels on a link, for a program that plays a peer.
///
/// # Errors
///
/// [`TooLongError`] if the message is longer than [`MESSAGE_BYTES`](seesaw_protocol::limits::MESSAGE_BYTES).
pub fn encode(message: &Message) -> Result<Vec<u8>, TooLongError> {
    peer::encode(&message.clone().wrap(&mut |message| peer::plain_bytes(message).into()))
}

/// Decodes the bytes on a link, for a program that watches it.
///
/// # Errors
///
/// A [`DecodeError`] with the reason if the bytes do not begin with a valid message.
pub fn decode(bytes: &[u8]) -> Result<Message, DecodeError> {
    Message::unwrap(&mut peer::decode(bytes)?)
}
