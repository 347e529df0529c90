//! Periodic cleanup of the stream: removes expired rooms and chunks that no index lists, and repairs rooms that have
//! lost a message. Every node runs this cleanup, without a lock.

use std::collections::BTreeSet;
use std::time::Duration;
use std::{iter, mem};

use tokio::time::sleep;
use tracing::{info, warn};

use super::fault::Fault;
use super::reader::Reader;
use super::stream::Version;
use super::{Node, RETRY_INTERVAL};
use crate::kept::index::RoomKey;
use crate::kept::time::Time;

/// The time between two sweeps. A sweep lists the whole stream.
const INTERVAL: Duration = Duration::from_hours(12);

/// The time before the second sweep, which is the first that removes chunks. An upload takes seconds.
const FIRST_INTERVAL: Duration = Duration::from_hours(1);

/// How many unlisted chunks a sweep remembers, in about 15 MB. Further chunks wait for a later sweep.
const UNLISTED: usize = 100_000;

/// Sweeps at the start and then regularly, for ever.
pub(super) async fn repeat(node: &Node) {
    let mut sweeper = Sweeper::new(node);
    for pause in iter::once(FIRST_INTERVAL).chain(iter::repeat(INTERVAL)) {
        while !node.statistics.is_ready() {
            sleep(RETRY_INTERVAL).await;
        }
        if let Err(error) = sweeper.sweep(node.now()).await {
            warn!(%error, "the search for expired rooms has failed");
        }
        sleep(pause).await;
    }
}

pub(super) struct Sweeper<'a> {
    node: &'a Node,
    /// The chunks that no index listed at the last sweep. Such a chunk may belong to an upload that is under way, so
    /// only the next sweep removes it.
    unlisted: BTreeSet<String>,
}

impl<'a> Sweeper<'a> {
    pub(super) const fn new(node: &'a Node) -> Self {
        Self { node, unlisted: BTreeSet::new() }
    }

    pub(super) async fn sweep(&mut self, now: Time) -> Result<(), Fault> {
        let stream = &self.node.stream;
        let earlier = mem::take(&mut self.unlisted);
        let mut removed = 0_u64;
        for shard in 0..=u8::MAX {
            for (room, chunks) in stream.list(shard).await? {
                for chunk in self.sweep_room(room, chunks.into_iter().collect(), now).await? {
                    if earlier.contains(&chunk) {
                        stream.remove_chunk(&chunk).await?;
                        removed += 1;
                    } else if self.unlisted.len() < UNLISTED {
                        self.unlisted.insert(chunk);
                    }
                }
            }
        }
        if removed > 0 {
            info!(messages = removed, "messages that belong to no room are deleted");
        }
        Ok(())
    }

    /// Repairs the room if it is damaged, or deletes it if it has expired. `chunks` are the room's chunk subjects, as
    /// listed before this call. Returns the chunks that the room's index does not refer to.
    async fn sweep_room(
        &self,
        room: RoomKey,
        chunks: BTreeSet<String>,
        now: Time,
    ) -> Result<BTreeSet<String>, Fault> {
        let stream = &self.node.stream;
        let version = stream.index(&room).await?;
        let pieces = version.index.pieces.iter();
        let listed: BTreeSet<_> = pieces.flat_map(|it| stream.chunk_subjects(&room, it)).collect();
        if version.is_damaged || !listed.is_subset(&chunks) {
            let mut reader = Reader::new(stream, room);
            let left = reader.read_all().await?;
            if left.is_damaged {
                reader.repair(&left).await?;
            }
        } else if version.sequence > 0 && self.node.rules.is_expired(&version.index, now) {
            delete(self.node, &room, version).await?;
        }
        Ok(&chunks - &listed)
    }
}

/// Deletes a room, unless it has changed since `version` was read.
pub(super) async fn delete(node: &Node, room: &RoomKey, version: Version) -> Result<(), Fault> {
    if node.stream.delete_room(room, &version).await? {
        node.statistics.count_expired(version.index.exists().into());
    }
    Ok(())
}
