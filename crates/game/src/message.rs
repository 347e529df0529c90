//! The messages between the players of a game, in postcard's wire format. The room carries them as bytes.
//!
//! Entries of the state travel in the room's [delta](peer::Message::Delta), whose signatures the room verifies. All other
//! messages are its [data](peer::Message::Data): one byte for the kind, followed by the fields. A reader skips a kind that
//! it does not know, and bytes after the fields that it knows.

// To add a message between players, add a variant to `Message`, just before `Delta`. The compiler and the tests then ask
// for its channel, its senders, its rate limit, its handler, its golden bytes, and its place in the fuzzer. Also:
//
// 1. Set a limit on anything that the message makes its receiver store or send.
// 2. Pages of the last release skip the message. If they could then come to another result, raise `PROTOCOL_VERSION`.
// 3. Test what happens when a player sends it without the right to do so. Then run `cargo xtask sim`.

use alloc::vec::Vec;

use seesaw_proof::chain::Element;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::peer::{self, Channel, DecodeError, Present, TooLongError};
use seesaw_room::limits::ENTRIES_PER_MESSAGE;
use seesaw_room::{LinkId, Outbox, Relation};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::commitment::SealHash;
use crate::delta::{Checksum, Delta, Digest, LiveCount, RoundDelta, Section};
use crate::gesture::Gesture;
use crate::stage::{RoundId, StageRecord, StageTag};

/// Counts, each with the proofs of both numbers ([`Count::elements`](crate::delta::Count::elements)). Up to seven are
/// stored inline. A host of more than eight players sends a [`Message::Broadcast`] instead.
pub type ProvedCounts = SmallVec<[(LiveCount, [Element; 2]); 7]>;

/// A message between two players. The order of the variants and of their fields is the wire format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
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
    /// From the host: who is connected, ready and away, and which join code it holds.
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
    /// From the host, at a result and on the podium: the scores are final.
    Verdict(Verdict),
    /// From any player, just before its goodbye: the page is only closed or reloaded, so the player may come back.
    GoingAway,
    /// Entries of the replicated state that changed. Plain data never decodes to this variant or the next, because
    /// nobody verifies signatures in it.
    #[serde(skip)]
    Delta(Delta),
    /// Answers a pull, in one message or several.
    #[serde(skip)]
    Push {
        /// One part of the answer.
        delta: Delta,
        /// Whether this is the last part.
        last: bool,
    },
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

/// A host's word that the scores of a match are final. It only labels them: each page computes the scores itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Verdict {
    /// The [hash](SealHash::of_scores) of the scores.
    pub scores: SealHash,
    /// The counts that have no seal, and may lack presses.
    pub missing: Vec<(RoundId, PlayerId)>,
    /// The counts that have no seal, and lack no presses all the same. A later host can't find that out again.
    pub complete: Vec<(RoundId, PlayerId)>,
}

/// A host's report of who is there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The connected players.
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
    /// The join code that the host holds. It is the code and not its number, so that a guest can tell whether it
    /// belongs to the present invitation.
    pub join_code: Option<JoinCode>,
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
            | Self::Verdict(_)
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
            | Self::Verdict(_) => sender == Relation::Host,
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
        match self {
            Self::Delta(_) | Self::Push { .. } | Self::Room(_) => out.send(link, self.wrap()),
            _ => out.send_data(link, self.channel(), &self),
        }
    }

    /// The room's message that carries this one.
    pub(crate) fn wrap(self) -> peer::Message {
        match self {
            Self::Delta(delta) => Entries::wrap(delta, Occasion::Change),
            Self::Push { delta, last } => Entries::wrap(delta, Occasion::Answer { last }),
            Self::Room(message) => message,
            _ => peer::Message::Data(peer::plain_bytes(&self).into()),
        }
    }

    /// The game's message in the room's.
    pub(crate) fn unwrap(carrier: peer::Message) -> Result<Self, DecodeError> {
        match carrier {
            peer::Message::Delta(room, data) => Ok(Entries::decode(&data)?.into_message(room)),
            peer::Message::Data(data) => Self::from_data(&data),
            other => Ok(Self::Room(other)),
        }
    }

    /// Decodes the bytes of the room's [data](peer::Message::Data).
    pub(crate) fn from_data(data: &[u8]) -> Result<Self, DecodeError> {
        postcard::from_bytes(data).map_err(|_| DecodeError::Malformed)
    }
}

/// Sends a delta, unless it is empty, in as many messages as it needs.
pub(crate) fn send_delta(delta: Delta, link: LinkId, out: &mut Outbox) {
    if delta.is_empty() {
        return;
    }
    for part in delta.into_parts(ENTRIES_PER_MESSAGE) {
        Message::Delta(part).send(link, out);
    }
}

/// The game's part of the room's [delta](peer::Message::Delta).
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Entries {
    occasion: Occasion,
    stage: Option<StageRecord>,
    pub(crate) rounds: Vec<RoundDelta>,
}

/// Why entries are sent.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
enum Occasion {
    #[default]
    Change,
    Answer {
        last: bool,
    },
}

impl Entries {
    fn wrap(Delta { room, stage, rounds }: Delta, occasion: Occasion) -> peer::Message {
        peer::Message::Delta(room, peer::plain_bytes(&Self { occasion, stage, rounds }).into())
    }

    pub(crate) fn decode(data: &[u8]) -> Result<Self, DecodeError> {
        if data.is_empty() {
            // The room sends a removed host its removal by itself.
            return Ok(Self::default());
        }
        postcard::from_bytes(data).map_err(|_| DecodeError::Malformed)
    }

    /// The message that these entries make together with the room's.
    pub(crate) fn into_message(self, room: RoomDelta) -> Message {
        let delta = Delta { room, stage: self.stage, rounds: self.rounds };
        match self.occasion {
            Occasion::Change => Message::Delta(delta),
            Occasion::Answer { last } => Message::Push { delta, last },
        }
    }
}

/// Encodes a message as it travels on a link, for a program that plays a peer.
///
/// # Errors
///
/// [`TooLongError`] if the message is longer than [`MESSAGE_BYTES`](seesaw_protocol::limits::MESSAGE_BYTES).
pub fn encode(message: &Message) -> Result<Vec<u8>, TooLongError> {
    peer::encode(&message.clone().wrap())
}

/// Decodes the bytes on a link, for a program that watches it.
///
/// # Errors
///
/// A [`DecodeError`] with the reason if the bytes do not begin with a valid message.
pub fn decode(bytes: &[u8]) -> Result<Message, DecodeError> {
    Message::unwrap(peer::decode(bytes)?)
}
