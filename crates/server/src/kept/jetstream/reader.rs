//! Reads the pieces of a room that other nodes may change meanwhile. A missing piece may have been compacted or lost,
//! and this module distinguishes the two cases.

use std::collections::BTreeMap;

use futures_util::future::try_join_all;
use seesaw_protocol::kept::Piece;
use tracing::warn;

use super::fault::Fault;
use super::stream::{Stream, Version};
use crate::kept::index::{Entry, RoomKey};

/// The maximum number of attempts at one operation on a room. A conflict means that another change has succeeded, and
/// each node makes only one change to a room at a time.
pub(super) const ATTEMPTS: usize = 64;

/// How many pieces of one room are read at once. Other rooms then get their share of the node's reads.
const READS: usize = 16;

/// What has been read of one room.
pub(super) struct Reader<'a> {
    stream: &'a Stream,
    room: RoomKey,
    /// The contents of the pieces read so far, by [`Entry::upload`].
    contents: BTreeMap<u64, Vec<u8>>,
    /// The pieces that the last read did not find.
    missed: Vec<Entry>,
    /// The pieces that two reads in a row did not find, although the index still listed them in between.
    lost: Vec<Entry>,
}

impl<'a> Reader<'a> {
    pub(super) const fn new(stream: &'a Stream, room: RoomKey) -> Self {
        Self { stream, room, contents: BTreeMap::new(), missed: Vec::new(), lost: Vec::new() }
    }

    /// The room's index without the pieces that are known to be lost.
    pub(super) async fn index(&self) -> Result<Version, Fault> {
        let mut version = self.stream.index(&self.room).await?;
        version.is_damaged |= version.index.pieces.iter().any(|entry| self.lost.contains(entry));
        version.index.pieces.retain(|entry| !self.lost.contains(entry));
        Ok(version)
    }

    /// Reads the `wanted` pieces that have not been read yet. Returns `false` if one is missing, in which case the
    /// caller must read the index again.
    pub(super) async fn read(&mut self, wanted: &[Entry]) -> Result<bool, Fault> {
        self.contents.retain(|upload, _| wanted.iter().any(|entry| entry.upload == *upload));
        let unread: Vec<_> =
            wanted.iter().filter(|it| !self.contents.contains_key(&it.upload)).copied().collect();
        let missed_before = std::mem::take(&mut self.missed);
        for entries in unread.chunks(READS) {
            let reads: Vec<_> =
                entries.iter().map(|it| self.stream.piece(&self.room, it)).collect();
            for (entry, content) in entries.iter().zip(try_join_all(reads).await?) {
                match content {
                    Some(content) => _ = self.contents.insert(entry.upload, content),
                    None => self.missed.push(*entry),
                }
            }
        }
        self.lost.extend(self.missed.iter().filter(|entry| missed_before.contains(entry)));
        Ok(self.missed.is_empty())
    }

    /// Reads one version of the room with all its pieces.
    pub(super) async fn read_all(&mut self) -> Result<Version, Fault> {
        for _ in 0..ATTEMPTS {
            let version = self.index().await?;
            if self.read(&version.index.pieces).await? {
                return Ok(version);
            }
        }
        Err(Fault::Restless)
    }

    /// Takes pieces of the last successful read.
    pub(super) fn take(&mut self, entries: &[Entry]) -> Vec<Piece> {
        let take = |entry: &Entry| {
            let bytes = self.contents.remove(&entry.upload).expect("each piece has been read");
            Piece { id: entry.id, bytes }
        };
        entries.iter().map(take).collect()
    }

    /// Replaces the index of a damaged room with `left`, which lists only the surviving pieces. Pages then learn which
    /// pieces are gone. Does nothing if the room has changed meanwhile.
    pub(super) async fn repair(&self, left: &Version) -> Result<(), Fault> {
        if self.stream.replace_index(&self.room, left.sequence, &left.index).await?.is_some() {
            warn!(
                room = hex::encode(&self.room[..4]),
                "a part of a room is missing from the stream; it counts as gone, and the next page that has it fills \
                 it in"
            );
        }
        Ok(())
    }
}
