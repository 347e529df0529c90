//! Serves one request from the stream. If another node changes the room meanwhile, the request is planned again.

use seesaw_protocol::kept::{Refusal, Response};
use tracing::{debug, warn};

use super::Node;
use super::fault::Fault;
use super::reader::{ATTEMPTS, Reader};
use super::stream::{Version, new_upload};
use crate::kept::index::Entry;
use crate::kept::rules::{RoomRequest, RoomUpdate, Space};

type Answer = Result<Response, Refusal>;

/// A request, and what its attempts have done so far.
pub(super) struct Exchange<'a> {
    node: &'a Node,
    request: &'a mut RoomRequest,
    reader: Reader<'a>,
    is_uploaded: bool,
    /// The pieces whose content is in the stream, and which no index lists.
    garbage: Vec<Entry>,
}

impl<'a> Exchange<'a> {
    pub(super) fn new(node: &'a Node, request: &'a mut RoomRequest) -> Self {
        request.upload = new_upload();
        let reader = Reader::new(&node.stream, request.room);
        Self { node, request, reader, is_uploaded: false, garbage: Vec::new() }
    }

    /// Serves the request, and retries after conflicts. Returns the response once the change is in the stream.
    pub(super) async fn run(&mut self) -> Result<Answer, Fault> {
        let node = self.node;
        let room = self.request.room;
        let _turn =
            if self.request.wants_change() { Some(node.turn(&room).lock().await) } else { None };
        let mut space = Space::Bytes(node.space(node.statistics.bytes.get()));
        for _ in 0..ATTEMPTS {
            match self.attempt(space).await {
                Ok(Some(answer)) => return Ok(answer),
                Ok(None) => {}
                Err(Fault::AtLimit) => space = Space::ReadOnly,
                Err(Fault::Full(error)) => {
                    debug!(%error, "JetStream has no space");
                    node.statistics.set_full(true);
                    space = Space::ReadOnly;
                }
                // Newer versions of NATS don't respond to writes while their disk is full.
                Err(Fault::Unconfirmed) => {
                    node.statistics.set_full(true);
                    if self.request.wants_change() {
                        return Err(Fault::Unconfirmed);
                    }
                    // Only the room's renewal has failed, and the room can still be read.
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

    /// Makes one attempt to serve the request. Returns `None` if the request must be planned again.
    async fn attempt(&mut self, space: Space) -> Result<Option<Answer>, Fault> {
        let node = self.node;
        let before = self.reader.index().await?;
        if before.is_damaged && space != Space::ReadOnly {
            return self.reader.repair(&before).await.map(|()| None);
        }
        if before.sequence == 0 && !self.request.body.known.is_empty() && node.absences.is_due() {
            warn!(
                "a room that a page has read is missing from the stream; it counts as gone, and the page fills it in"
            );
        }
        let plan = match node.rules.plan(self.request, &before.index, space, node.now()) {
            Ok(plan) => plan,
            Err(refusal) => return Ok(Some(Err(refusal))),
        };
        // Read before writing, so that nothing can fail after the change. If the request adds a piece that the index
        // already lists, read that piece too, because the response confirms that it is stored.
        let added = self.request.body.add.as_ref().map(|piece| (piece.id, piece.bytes.len()));
        let repeated = before.index.pieces.iter().filter(|it| Some((it.id, it.bytes)) == added);
        let wanted: Vec<_> = plan.unknown.iter().chain(repeated).copied().collect();
        if !self.reader.read(&wanted).await? {
            return Ok(None);
        }
        if let Some(update) = &plan.update
            && !self.write(&before, update).await?
        {
            return Ok(None);
        }
        let pieces = self.reader.take(&plan.unknown);
        Ok(Some(Ok(plan.into_response(pieces))))
    }

    /// Uploads the new piece, if any, and replaces the room's index. Returns `false` if the room has changed since
    /// `before` was read.
    async fn write(&mut self, before: &Version, update: &RoomUpdate) -> Result<bool, Fault> {
        let Node { stream, statistics, .. } = self.node;
        let RoomRequest { room, body, upload, .. } = &*self.request;
        if update.adds
            && !self.is_uploaded
            && let Some(piece) = &body.add
        {
            let entry = Entry { id: piece.id, bytes: piece.bytes.len(), upload: *upload };
            self.garbage = vec![entry];
            stream.upload(room, &entry, &piece.bytes).await?;
            self.is_uploaded = true;
        }
        // Stop treating the upload as garbage: if the next call fails, the index may list the upload all the same.
        let unlisted = std::mem::take(&mut self.garbage);
        let replaced = stream.replace_index(room, before.sequence, &update.index).await;
        let replaced = replaced.map(|sequence| sequence.is_some());
        match replaced {
            Ok(true) => {
                if !update.adds {
                    // An earlier attempt may have uploaded a piece that this change does not add.
                    self.garbage.extend(unlisted);
                }
                self.garbage.extend(&update.deleted);
                statistics.set_full(false);
                // This estimate holds until the node next asks for the stream's size.
                statistics
                    .bytes
                    .inc_by(update.index.charge().saturating_sub(before.index.charge()));
            }
            Ok(false) => self.garbage = unlisted,
            Err(_) => {}
        }
        replaced
    }
}
