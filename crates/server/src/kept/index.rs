//! The list of a room's pieces, as both stores keep it. A store changes a room by replacing its index in one step, so a
//! reader sees either a compacted piece or the piece that replaced it.

use seesaw_protocol::kept::{PIECE_BYTES, PIECES, Piece, PieceId, ROOM_BYTES};
use serde::{Deserialize, Serialize};

use super::time::Time;

/// The version of both stores' format. It covers the index, the file's tables and the subjects in JetStream.
pub(super) const FORMAT: u8 = 1;

/// The fixed charge for each piece and each room towards the store's limit, in bytes. It is about the space that their
/// keys take, so that even empty pieces can't fill a disk.
const OVERHEAD_BYTES: u64 = 160;

/// The SHA-256 of a room's access token.
pub(super) type RoomKey = [u8; 32];

/// A room with its pieces' content, on its way into or out of a backup.
pub(super) struct Room {
    pub(super) key: RoomKey,
    /// The [`Time::system_s`] of the room's last renewal.
    pub(super) used_s: u64,
    pub(super) pieces: Vec<Piece>,
}

/// What has happened to a room that the operator wants to remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Removal {
    /// The room is gone, and had this [`Index::charge`].
    Freed(u64),
    Missing,
    /// The room stays, because it has changed since the command began.
    Changed,
}

/// A room without its pieces' content. A room without pieces does not exist.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Index {
    /// When the room was last changed or renewed.
    pub(super) renewed: Time,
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
    /// Encodes the index. The served time comes last, and stored indexes may lack it.
    pub(super) fn encode(&self) -> Vec<u8> {
        let fields = (self.renewed.system_s, &self.pieces, self.renewed.served_s);
        postcard::to_extend(&fields, vec![FORMAT]).expect("plain data is always encodable")
    }

    pub(super) fn decode(bytes: &[u8]) -> Result<Self, UnreadableIndex> {
        let rest = bytes.strip_prefix(&[FORMAT]).ok_or(UnreadableIndex)?;
        let ((system_s, pieces), rest): ((_, Vec<Entry>), _) =
            postcard::take_from_bytes(rest).map_err(|_| UnreadableIndex)?;
        let served_s = match rest {
            [] => 0,
            _ => postcard::from_bytes(rest).map_err(|_| UnreadableIndex)?,
        };
        if pieces.iter().any(|entry| entry.bytes > PIECE_BYTES) {
            return Err(UnreadableIndex);
        }
        Ok(Self { renewed: Time { system_s, served_s }, pieces })
    }

    pub(super) fn exists(&self) -> bool {
        !self.pieces.is_empty()
    }

    /// Returns those of `pieces` that the room lacks, or `None` if adding them would make the room too large for a page
    /// to read.
    pub(super) fn lacking<'a>(&self, pieces: &'a [Piece]) -> Option<Vec<&'a Piece>> {
        let is_new = |piece: &&Piece| self.pieces.iter().all(|entry| entry.id != piece.id);
        let new: Vec<_> = pieces.iter().filter(is_new).collect();
        let bytes = self.bytes() + new.iter().map(|piece| piece.bytes.len() as u64).sum::<u64>();
        let fits = self.pieces.len() + new.len() <= PIECES && bytes <= ROOM_BYTES as u64;
        fits.then_some(new)
    }

    /// The length of all pieces.
    pub(super) fn bytes(&self) -> u64 {
        self.pieces.iter().map(|entry| entry.bytes as u64).sum()
    }

    /// The room's size as it counts towards the store's limit, in bytes.
    pub(super) fn charge(&self) -> u64 {
        self.bytes() + OVERHEAD_BYTES * (self.pieces.len() as u64 + u64::from(self.exists()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_keeps_its_bytes() {
        let index = Index {
            renewed: Time { system_s: 300, served_s: 4 },
            pieces: vec![Entry { id: [7; 16], bytes: 5, upload: 9 }],
        };
        let bytes = [&[1, 0xac, 2, 1][..], &[7; 16], &[5, 9, 4]].concat();
        assert_eq!(index.encode(), bytes);
        assert_eq!(Index::decode(&bytes), Ok(index.clone()));
        let released = Index { renewed: Time { served_s: 0, ..index.renewed }, ..index };
        assert_eq!(Index::decode(&bytes[..bytes.len() - 1]), Ok(released));
        assert_eq!(Index::decode(&bytes[..9]), Err(UnreadableIndex));
        assert_eq!(Index::decode(&[2, 0, 0]), Err(UnreadableIndex));
    }
}
