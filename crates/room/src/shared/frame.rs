//! What two pages with a shared state send each other as [data](seesaw_protocol::peer::Message::Data), in postcard's
//! format.

// A state with `#[derive(Shared)]` has other bytes in these frames, so its application id is that of its name
// followed by a zero byte and the text `edited in place`.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::{Channel, DecodeError};
use seesaw_protocol::time::{Instant, RoomTime};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::measurement::{Basis, Interval};
use super::{Error, limits};
use crate::input::LinkId;
use crate::outbox::Outbox;

/// One message. The order of the variants and of their fields is the wire format.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Frame<'a> {
    /// Asks for the receiver's state and all later changes. `hash` is that of the sender's state, so that an equal
    /// state need not be sent.
    Subscribe {
        hash: u64,
    },
    /// The next bytes of an encoded delta, of which more follow. A whole state is a delta too.
    Part {
        #[serde(with = "serde_bytes")]
        bytes: &'a [u8],
    },
    /// The sender has got another [`PART_BYTES`](super::limits::PART_BYTES). Each part counts as at least
    /// [`MIN_PART_BYTES`](super::limits::MIN_PART_BYTES).
    Acknowledge,
    Ephemeral(Vec<Ephemeral<'a>>),
    /// The last bytes of a delta, with the sender's highest [stamp](super::stamps).
    LastPart {
        stamp: RoomTime,
        #[serde(with = "serde_bytes")]
        bytes: &'a [u8],
    },
    /// Members with their persons.
    People(Vec<(PlayerId, PlayerId)>),
    /// Asks for all entries of the room's own state.
    PullRoster,
    /// Changes of the members' presence values that the sender offers.
    Presence(Vec<Update<'a>>),
    /// The sender has got so many more bytes of presence values.
    AcknowledgePresence {
        bytes: usize,
    },
    /// A host's time.
    Time(Announcement),
    /// A guest can't follow its host's time.
    Objection(Objection),
    /// A kind of frame that a later version has added. It is never sent.
    #[serde(other)]
    Unknown,
}

/// An encoded ephemeral message.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Ephemeral<'a> {
    pub(super) sender: PlayerId,
    #[serde(with = "serde_bytes")]
    pub(super) bytes: &'a [u8],
}

/// A member's new presence value, or the end of its value.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Update<'a> {
    pub(super) member: PlayerId,
    #[serde(borrow, with = "serde_bytes")]
    pub(super) value: Option<&'a [u8]>,
}

/// A host's three clocks at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Announcement {
    pub(super) local: Instant,
    pub(super) room_time: RoomTime,
    pub(super) time: RoomTime,
    pub(super) basis: Basis,
}

impl Announcement {
    /// The host's time when the room's clock shows `room_time`.
    pub(super) fn time_at(self, room_time: RoomTime) -> RoomTime {
        self.time + room_time.saturating_since(self.room_time)
            - self.room_time.saturating_since(room_time)
    }
}

/// What a guest knows of the time, if that contradicts its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Objection {
    /// The host's local time in the announcement that this answers.
    pub(super) announced_at: Instant,
    /// At least so much time has passed between that announcement and this objection.
    pub(super) waited: Duration,
    pub(super) interval: Interval,
    pub(super) basis: Basis,
}

impl<'a> Frame<'a> {
    /// Decodes a frame, and skips any fields that a later version has appended.
    pub(super) fn decode(bytes: &'a [u8]) -> Result<Self, DecodeError> {
        postcard::from_bytes(bytes).map_err(|_| DecodeError::Malformed)
    }

    pub(super) const fn channel(&self) -> Channel {
        if matches!(self, Self::Ephemeral(_)) { Channel::Live } else { Channel::Control }
    }

    pub(super) fn send(&self, link: LinkId, out: &mut Outbox) {
        out.send_data(link, self.channel(), self);
    }
}

/// Decodes a value that takes up all of these bytes.
pub(super) fn decode<'a, V: Deserialize<'a>>(bytes: &'a [u8]) -> Result<V, DecodeError> {
    match postcard::take_from_bytes(bytes) {
        Ok((value, [])) => Ok(value),
        _ => Err(DecodeError::Malformed),
    }
}

/// Encodes a value of the application. Returns an empty vector if its `Serialize` fails.
pub(super) fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_allocvec(value).unwrap_or_default()
}

/// Encodes a value. Returns `None` if the bytes don't decode again, because a peer that got them would close the link.
pub(super) fn encode_checked<V: Serialize + DeserializeOwned>(value: &V) -> Option<Vec<u8>> {
    let bytes = encode(value);
    decode::<V>(&bytes).is_ok().then_some(bytes)
}

/// Encodes an ephemeral message or a presence value.
pub(super) fn encode_message<M: Serialize + DeserializeOwned>(value: &M) -> Result<Vec<u8>, Error> {
    let bytes = encode_checked(value).ok_or(Error::Encoding)?;
    if bytes.len() > limits::MESSAGE_BYTES {
        return Err(Error::MessageTooLarge);
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_frames_keep_their_bytes() {
        let ephemeral = Ephemeral { sender: PlayerId::from_random(1), bytes: &[9] };
        let sender = encode(&ephemeral.sender);
        let stamp = RoomTime::from_micros(5);

        for (frame, bytes) in [
            (Frame::Subscribe { hash: 300 }, &[0, 0xac, 2][..]),
            (Frame::Part { bytes: &[7, 8] }, &[1, 2, 7, 8]),
            (Frame::Acknowledge, &[2]),
            (Frame::PullRoster, &[6]),
            (
                Frame::Presence([Update { member: ephemeral.sender, value: Some(&[9]) }].into()),
                &[&[7, 1], &sender[..], &[1, 1, 9]].concat(),
            ),
            (Frame::AcknowledgePresence { bytes: 5 }, &[8, 5]),
            (Frame::LastPart { stamp, bytes: &[7] }, &[4, 5, 1, 7]),
            (
                Frame::People([(ephemeral.sender, ephemeral.sender)].into()),
                &[&[5, 1], &sender[..], &sender].concat(),
            ),
            (Frame::Ephemeral([ephemeral].into()), &[&[3, 1], &sender[..], &[1, 9]].concat()),
        ] {
            assert_eq!(encode(&frame), bytes);
            assert_eq!(Frame::decode(&[bytes, &[0]].concat()).as_ref(), Ok(&frame));
            assert_eq!(Frame::decode(bytes), Ok(frame));
        }
    }
}
