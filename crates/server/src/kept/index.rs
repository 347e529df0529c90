//! The list of a room's pieces, as both stores keep it. A store changes a room by replacing its index in one step, so a
//! reader sees either a compacted piece or the piece that replaced it.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use protocol::kept::PieceId;
use serde::{Deserialize, Serialize};

/// The version of both stores' format. It covers the index, the file's tables and the subjects in JetStream.
pub(super) const FORMAT: u8 = 1;

/// What a piece or a room counts towards the store's limit beside its content, in bytes. It is about what a store
/// needs for the keys, so empty pieces can't fill a disk either.
const OVERHEAD_BYTES: u64 = 160;

/// The SHA-256 of a room's access token.
pub(super) type RoomKey = [u8; 32];

/// A room without its pieces' content. A room without pieces does not exist.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Index {
    /// When the room was last changed or renewed, since the Unix epoch.
    pub(super) renewed_s: u64,
    pub(super) pieces: Vec<Entry>,
}

/// A piece without its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) id: PieceId,
    pub(super) bytes: usize,
    /// In JetStream, the random number in the subjects of the content. In a file it is zero.
    pub(super) upload: u64,
}

/// An index is damaged, or has another format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a room's list of pieces is damaged, or does not have format {FORMAT}")]
pub(super) struct UnreadableIndex;

impl Index {
    pub(super) fn encode(&self) -> Vec<u8> {
        postcard::to_extend(self, vec![FORMAT]).expect("plain data is always encodable")
    }

    pub(super) fn decode(bytes: &[u8]) -> Result<Self, UnreadableIndex> {
        let rest = bytes.strip_prefix(&[FORMAT]).ok_or(UnreadableIndex)?;
        postcard::from_bytes(rest).map_err(|_| UnreadableIndex)
    }

    pub(super) fn exists(&self) -> bool {
        !self.pieces.is_empty()
    }

    /// The length of all pieces.
    pub(super) fn bytes(&self) -> u64 {
        self.pieces.iter().map(|entry| entry.bytes as u64).sum()
    }

    /// What the room counts towards the store's limit, in bytes.
    pub(super) fn charge(&self) -> u64 {
        self.bytes() + OVERHEAD_BYTES * (self.pieces.len() as u64 + u64::from(self.exists()))
    }

    /// The time since the room was changed or renewed. It is zero if the clock has been set back.
    pub(super) fn age(&self, now_s: u64) -> Duration {
        Duration::from_secs(now_s.saturating_sub(self.renewed_s))
    }
}

/// The system's time since the Unix epoch.
pub(super) fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |time| time.as_secs())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_keeps_its_bytes() {
        let index =
            Index { renewed_s: 300, pieces: vec![Entry { id: [7; 16], bytes: 5, upload: 9 }] };
        let bytes = [&[1, 0xac, 2, 1][..], &[7; 16], &[5, 9]].concat();
        assert_eq!(index.encode(), bytes);
        assert_eq!(Index::decode(&bytes), Ok(index));
        assert_eq!(Index::decode(&bytes[..9]), Err(UnreadableIndex));
        assert_eq!(Index::decode(&[2, 0, 0]), Err(UnreadableIndex));
    }
}
