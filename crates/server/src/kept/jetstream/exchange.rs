//! Serves one visit from the stream. If another node changes the room meanwhile, the visit is planned again.

use std::collections::BTreeMap;

use futures_util::future::try_join_all;
use protocol::kept::{Piece, Refusal, Response};
use tracing::debug;
use uuid::Uuid;

use super::Node;
use super::stream::{Fault, Version};
use crate::kept::index::{Entry, now_s};
use crate::kept::rules::{Change, Space, Visit};

/// How often a visit is planned before it is refused as busy. A visit is planned again only because another visit has
/// succeeded, and each node changes a room for one visit at a time.
const ATTEMPTS: usize = 64;

/// How many pieces one visit reads at once. Other visits then get their share of the node's reads.
const READS: usize = 16;

/// A visit, and what its attempts have done so far.
pub(super) struct Exchange<'a> {
    node: &'a Node,
    visit: &'a mut Visit,
    /// The pieces that have been read, by [`Entry::upload`].
    contents: BTreeMap<u64, Vec<u8>>,
    is_uploaded: bool,
    /// The pieces whose content is in the stream, and which no index lists.
    garbage: Vec<Entry>,
}

impl<'a> Exchange<'a> {
    pub(super) fn new(node: &'a Node, visit: &'a mut Visit) -> Self {
        let (high, low) = Uuid::new_v4().as_u64_pair();
        // Each half of a UUID has some fixed bits.
        visit.upload = high ^ low;
        Self { node, visit, contents: BTreeMap::new(), is_uploaded: false, garbage: Vec::new() }
    }

    /// Returns the answer, once its change is in the stream.
    pub(super) async fn run(&mut self) -> Result<Result<Response, Refusal>, Fault> {
        let (node, room) = (self.node, self.visit.room);
        let _turn =
            if self.visit.wants_change() { Some(node.turn(&room).lock().await) } else { None };
        let mut space = Space::Bytes(node.rules.space(node.statistics.bytes.get()));
        let mut incomplete = None;
        for _ in 0..ATTEMPTS {
            let before = node.stream.index(&room).await?;
            if incomplete == Some(before.sequence) {
                return Err(Fault::Missing);
            }
            let plan = match node.rules.plan(self.visit, &before.index, space, now_s()) {
                Ok(plan) => plan,
                Err(refusal) => return Ok(Err(refusal)),
            };
            // Reading comes first, so that nothing can fail after the change.
            if !self.read(&plan.unknown).await? {
                incomplete = Some(before.sequence);
                continue;
            }
            let is_done = match &plan.change {
                Some(change) => self.write(&before, change).await,
                None => Ok(true),
            };
            match is_done {
                Ok(true) => {
                    let pieces = plan.unknown.iter().map(|entry| self.take(entry)).collect();
                    return Ok(Ok(plan.into_response(pieces)));
                }
                Ok(false) => {}
                Err(Fault::Full(error)) => {
                    debug!(%error, "JetStream has no space");
                    space = Space::ReadOnly;
                }
                Err(fault) => return Err(fault),
            }
        }
        Ok(Err(Refusal::Busy))
    }

    /// The pieces whose content can be removed.
    pub(super) fn into_garbage(self) -> Vec<Entry> {
        self.garbage
    }

    /// Reads the pieces that no earlier attempt has read. Returns `false` if one of them has been removed.
    async fn read(&mut self, wanted: &[Entry]) -> Result<bool, Fault> {
        self.contents.retain(|upload, _| wanted.iter().any(|entry| entry.upload == *upload));
        let unread: Vec<_> =
            wanted.iter().filter(|it| !self.contents.contains_key(&it.upload)).collect();
        let (stream, room) = (&self.node.stream, &self.visit.room);
        for entries in unread.chunks(READS) {
            let reads: Vec<_> = entries.iter().map(|entry| stream.piece(room, entry)).collect();
            for (entry, content) in entries.iter().zip(try_join_all(reads).await?) {
                let Some(content) = content else { return Ok(false) };
                self.contents.insert(entry.upload, content);
            }
        }
        Ok(true)
    }

    fn take(&mut self, entry: &Entry) -> Piece {
        let bytes =
            self.contents.remove(&entry.upload).expect("each piece of the plan has been read");
        Piece { id: entry.id, bytes }
    }

    /// Makes a change. Returns `false` if the room is no longer as it was `before`.
    async fn write(&mut self, before: &Version, change: &Change) -> Result<bool, Fault> {
        let Node { stream, statistics, .. } = self.node;
        let Visit { room, request, upload, .. } = &*self.visit;
        if let Some(piece) = request.add.as_ref().filter(|_| change.adds && !self.is_uploaded) {
            let entry = Entry { id: piece.id, bytes: piece.bytes.len(), upload: *upload };
            self.garbage = vec![entry];
            stream.upload(room, &entry, &piece.bytes).await?;
            self.is_uploaded = true;
        }
        // After an error, the index may list the upload, which must then stay.
        let unlisted = std::mem::take(&mut self.garbage);
        let replaced = stream.replace_index(room, before.sequence, &change.index).await;
        let replaced = replaced.map(|sequence| sequence.is_some());
        match replaced {
            Ok(true) => {
                self.garbage.extend(unlisted.into_iter().filter(|_| !change.adds));
                self.garbage.extend(&change.deleted);
                // This estimate holds until the node next asks for the stream's size.
                statistics
                    .bytes
                    .inc_by(change.index.charge().saturating_sub(before.index.charge()));
            }
            Ok(false) => self.garbage = unlisted,
            Err(_) => {}
        }
        replaced
    }
}
