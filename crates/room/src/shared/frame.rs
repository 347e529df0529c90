//! What two pages with a shared state send each other as [data](seesaw_protocol::application::DATA), in postcard's
//! format.

// A state with `#[derive(Shared)]` has other bytes in these frames, so its tag is that of the application's name
// followed by a zero byte and the text `edited in place`.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::{self, Channel, DecodeError};
use seesaw_protocol::time::RoomTime;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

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
    /// The next bytes of an encoded delta. A whole state is a delta too.
    Part {
        is_last: bool,
        #[serde(with = "serde_bytes")]
        bytes: &'a [u8],
    },
    /// The sender has got another [`PART_BYTES`](super::limits::PART_BYTES).
    Acknowledge,
    Ephemeral(Vec<Ephemeral<'a>>),
    /// The last [`Part`](Self::Part) of a delta, for a peer that has
    /// [announced](seesaw_protocol::extension::Feature::Readings) that it can decode this. No reading of the
    /// application's clock that went into the delta is above `reading`.
    TimedPart {
        reading: RoomTime,
        #[serde(with = "serde_bytes")]
        bytes: &'a [u8],
    },
    /// Members with their persons, for a peer that has [announced](seesaw_protocol::extension::Feature::People) that it
    /// can decode this.
    People(Vec<(PlayerId, PlayerId)>),
}

/// An encoded ephemeral message.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Ephemeral<'a> {
    pub(super) sender: PlayerId,
    #[serde(with = "serde_bytes")]
    pub(super) bytes: &'a [u8],
}

impl Frame<'_> {
    pub(super) const fn channel(&self) -> Channel {
        if matches!(self, Self::Ephemeral(_)) { Channel::Live } else { Channel::Control }
    }

    pub(super) fn send(&self, link: LinkId, out: &mut Outbox) {
        out.send_data(link, self.channel(), &peer::plain_bytes(self));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_frames_keep_their_bytes() {
        let ephemeral = Ephemeral { sender: PlayerId::from_random(1), bytes: &[9] };
        let sender = encode(&ephemeral.sender);

        for (frame, bytes) in [
            (Frame::Subscribe { hash: 300 }, &[0, 0xac, 2][..]),
            (Frame::Part { is_last: true, bytes: &[7, 8] }, &[1, 1, 2, 7, 8]),
            (Frame::Acknowledge, &[2]),
            (Frame::TimedPart { reading: RoomTime::from_micros(5), bytes: &[7] }, &[4, 5, 1, 7]),
            (
                Frame::People([(ephemeral.sender, ephemeral.sender)].into()),
                &[&[5, 1], &sender[..], &sender].concat(),
            ),
            (Frame::Ephemeral([ephemeral].into()), &[&[3, 1], &sender[..], &[1, 9]].concat()),
        ] {
            assert_eq!(encode(&frame), bytes);
            assert_eq!(decode(bytes), Ok(frame));
            assert!(decode::<Frame<'_>>(&[bytes, &[0]].concat()).is_err());
        }
    }
}
