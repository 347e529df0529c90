//! Reads all that a peer may send, and writes [`Notice`]s.
//!
//! A new notice travels in an *extension frame*: the byte [`EXTENSION`], its kind as a varint, and its fields in
//! postcard's wire format. A reader skips a kind that it does not know, and bytes after the fields that it knows.

use alloc::vec::Vec;

use crate::compatibility;
use crate::extension::Notice;
use crate::limits::MESSAGE_BYTES;
use crate::peer::{self, DecodeError, Message};

/// The first byte of an extension frame. No [`Message`] begins with it.
pub const EXTENSION: u8 = 0x40;

/// The kinds of extension frames. A number is never used again.
const COMPLETE_COUNTS: u16 = 0;
const GOING_AWAY: u16 = 1;
const AWAY: u16 = 2;

/// What a peer has sent.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(clippy::large_enum_variant, reason = "nearly all are messages, which must not allocate")]
pub enum Decoded {
    /// Any message but [`Message::SealHash`].
    Message(Message),
    /// The notices in the bytes. There is none if they are an extension that this version does not know.
    Notices(Vec<Notice>),
}

/// Decodes the bytes of a peer, which may be the receiver's host.
///
/// # Errors
///
/// A [`DecodeError`] with the reason if the bytes are neither a message nor an extension frame.
#[inline]
pub fn decode(bytes: &[u8], is_from_host: bool) -> Result<Decoded, DecodeError> {
    if let [EXTENSION, frame @ ..] = bytes
        && bytes.len() <= MESSAGE_BYTES
    {
        let notice = decode_extension(frame).map_err(|_| DecodeError::Malformed)?;
        return Ok(Decoded::Notices(Vec::from_iter(notice)));
    }
    match peer::decode(bytes) {
        Ok(Message::SealHash { round, hash }) => {
            Ok(Decoded::Notices(compatibility::notices(round, hash, is_from_host)))
        }
        other => other.map(Decoded::Message),
    }
}

/// Encodes a notice. Its sender must keep it within [`MESSAGE_BYTES`].
#[must_use]
pub fn encode(notice: &Notice) -> Vec<u8> {
    match *notice {
        Notice::Understands(feature) => compatibility::announcement(feature),
        Notice::CountClosed { round, hash } | Notice::Reveal { round, hash } => {
            compatibility::carrier(round, hash)
        }
        Notice::FinalScores { round, hash } => compatibility::carrier(round, Some(hash)),
        Notice::CompleteCounts(ref counts) => {
            peer::plain_bytes(&(EXTENSION, COMPLETE_COUNTS, counts))
        }
        Notice::GoingAway => peer::plain_bytes(&(EXTENSION, GOING_AWAY)),
        Notice::Away { lobby, ref players } => {
            peer::plain_bytes(&(EXTENSION, AWAY, lobby, players))
        }
    }
}

fn decode_extension(frame: &[u8]) -> postcard::Result<Option<Notice>> {
    let (kind, fields) = postcard::take_from_bytes(frame)?;
    Ok(match kind {
        COMPLETE_COUNTS => Some(Notice::CompleteCounts(postcard::from_bytes(fields)?)),
        GOING_AWAY => Some(Notice::GoingAway),
        AWAY => {
            let (lobby, players) = postcard::from_bytes(fields)?;
            Some(Notice::Away { lobby, players })
        }
        _ => None,
    })
}
