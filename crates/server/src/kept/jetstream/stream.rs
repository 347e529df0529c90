//! The messages of the stream `REALM-kept-rooms`, which keeps the last message of each subject:
//!
//! | subject | payload |
//! | --- | --- |
//! | `REALM.kept.SHARD.ROOM.index` | the room's [`Index`] |
//! | `REALM.kept.SHARD.ROOM.UPLOAD.N` | the Nth chunk of a piece |
//! | `REALM.kept.served` | for how many seconds the stream has been served, in decimal digits |
//! | `REALM.kept.history` | the stream's id, and [what it has seen](super::history) |
//! | `REALM.kept.receipts` | the [receipts](super::receipts) of its backups |
//!
//! `SHARD` is the first byte of the room's key and `ROOM` the rest, both in hexadecimal. The stream's leader answers
//! all reads.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use async_nats::Client;
use async_nats::connection::State;
use async_nats::jetstream::context::{PublishError, RequestErrorKind};
use async_nats::jetstream::message::{PublishMessage, StreamMessage};
use async_nats::jetstream::response::Response;
use async_nats::jetstream::stream::{Info, RawMessageErrorKind};
use async_nats::jetstream::{self, Context, ErrorCode};
use futures_util::TryStreamExt;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::{Value, json};
use tokio::sync::{Semaphore, SemaphorePermit};
use uuid::Uuid;

use super::fault::{Fault, code};
use crate::kept::index::{Entry, Index, RoomKey};

/// The length of a chunk. By default, NATS takes messages of up to a megabyte.
const CHUNK_BYTES: usize = 256 * 1024;

/// How long JetStream may take to answer.
const TIMEOUT: Duration = Duration::from_secs(5);

/// How many messages a node reads at once. NATS disconnects a client that has 64 MB waiting for it.
const READS: usize = 32;

/// The stream's overhead for each chunk of a piece: a subject, and a part of the room's index.
const CHUNK_OVERHEAD_BYTES: usize = 512;

/// A room's index as it was read.
#[derive(Debug, Default)]
pub(super) struct Version {
    pub(super) index: Index,
    /// The index's number in the stream; zero if there is no index.
    pub(super) sequence: u64,
    /// Whether a part of the room is lost, so that `index` has only what is left.
    pub(super) is_damaged: bool,
}

/// The stream's own clock as it was read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Served {
    pub(super) seconds: u64,
    sequence: u64,
}

/// The stream, and the connection to it.
pub(super) struct Stream {
    pub(super) client: Client,
    context: Context,
    messages: jetstream::stream::Stream<()>,
    pub(super) name: String,
    pub(super) prefix: String,
    reads: Semaphore,
    /// The stream's size limit, as NATS last reported it.
    max_bytes: AtomicU64,
    /// Counts the bytes that are being uploaded: each upload holds one permit per byte.
    uploads: Semaphore,
}

impl Stream {
    pub(super) async fn new(client: Client, realm: &str) -> Self {
        let mut context = jetstream::new(client.clone());
        context.set_timeout(TIMEOUT);
        let name = format!("{realm}-kept-rooms");
        let messages = context.get_stream_no_info(&name).await;
        let messages =
            messages.expect("a realm's name has only characters that a stream's may have");
        let prefix = format!("{realm}.kept");
        Self {
            client,
            context,
            messages,
            name,
            prefix,
            reads: Semaphore::new(READS),
            max_bytes: u64::MAX.into(),
            uploads: Semaphore::new(Semaphore::MAX_PERMITS),
        }
    }

    pub(super) fn is_connected(&self) -> bool {
        self.client.connection_state() == State::Connected
    }

    /// Calls an operation of JetStream's API for this stream.
    pub(super) async fn call<T: DeserializeOwned>(
        &self,
        operation: &str,
        request: &Value,
    ) -> Result<Result<T, jetstream::Error>, Fault> {
        if !self.is_connected() {
            return Err(Fault::Disconnected);
        }
        match self.context.request(format!("STREAM.{operation}.{}", self.name), request).await {
            Ok(Response::Ok(answer)) => Ok(Ok(answer)),
            Ok(Response::Err { error }) => match error.error_code() {
                ErrorCode::JETSTREAM_NOT_ENABLED | ErrorCode::JETSTREAM_NOT_ENABLED_FOR_ACCOUNT => {
                    Err(Fault::NoJetStream)
                }
                _ => Ok(Err(error)),
            },
            Err(error) if error.kind() == RequestErrorKind::NoResponders => Err(Fault::NoJetStream),
            Err(error) => Err(error.into()),
        }
    }

    pub(super) async fn info(&self) -> Result<Info, Fault> {
        let info: Info = match self.call("INFO", &json!({})).await? {
            Err(error) if error.error_code() == ErrorCode::STREAM_NOT_FOUND => {
                return Err(Fault::NoStream(self.name.clone()));
            }
            info => info?,
        };
        let max_bytes = u64::try_from(info.config.max_bytes).ok().filter(|bytes| *bytes > 0);
        self.max_bytes.store(max_bytes.unwrap_or(u64::MAX), Ordering::Relaxed);
        Ok(info)
    }

    /// The size up to which the stream's own limit lets rooms grow. The rest is for compactions.
    pub(super) fn capacity(&self) -> u64 {
        self.max_bytes.load(Ordering::Relaxed) / 8 * 7
    }

    /// Reads the stream's clock. A missing or damaged clock restarts at zero, which only delays the expiry of rooms.
    pub(super) async fn served(&self) -> Result<Served, Fault> {
        let message = self.message(&self.served_subject()).await?;
        Ok(message.map_or_else(Served::default, |it| {
            let seconds = String::from_utf8_lossy(&it.payload).parse().unwrap_or(0);
            Served { seconds, sequence: it.sequence }
        }))
    }

    /// Advances the clock, unless another node has done so since it was read.
    pub(super) async fn advance(&self, from: Served, by: Duration) -> Result<(), Fault> {
        let digits = from.seconds.saturating_add(by.as_secs()).to_string();
        let message = PublishMessage::build().payload(digits.into());
        self.replace(self.served_subject(), from.sequence, message).await.map(drop)
    }

    /// The payload and the sequence number of the history's message.
    pub(super) async fn history(&self) -> Result<Option<(Vec<u8>, u64)>, Fault> {
        let message = self.message(&self.history_subject()).await?;
        Ok(message.map(|it| (it.payload.into(), it.sequence)))
    }

    /// Replaces the history's message. Returns `false` unless the current message has the number `sequence`.
    pub(super) async fn replace_history(
        &self,
        sequence: u64,
        payload: Vec<u8>,
    ) -> Result<bool, Fault> {
        let message = PublishMessage::build().payload(payload.into());
        Ok(self.replace(self.history_subject(), sequence, message).await?.is_some())
    }

    /// The payload and the sequence number of the receipts' message.
    pub(super) async fn receipts(&self) -> Result<Option<(Vec<u8>, u64)>, Fault> {
        let message = self.message(&self.receipts_subject()).await?;
        Ok(message.map(|it| (it.payload.into(), it.sequence)))
    }

    /// Replaces the receipts' message. Returns `false` unless the current message has the number `sequence`.
    pub(super) async fn replace_receipts(
        &self,
        sequence: u64,
        payload: Vec<u8>,
    ) -> Result<bool, Fault> {
        let _reserved = self.reserve(payload.len()).await?;
        let message = PublishMessage::build().payload(payload.into());
        Ok(self.replace(self.receipts_subject(), sequence, message).await?.is_some())
    }

    pub(super) async fn index(&self, room: &RoomKey) -> Result<Version, Fault> {
        let Some(message) = self.message(&self.index_subject(room)).await? else {
            return Ok(Version::default());
        };
        let index = Index::decode(&message.payload);
        Ok(Version {
            is_damaged: index.is_err(),
            index: index.unwrap_or_default(),
            sequence: message.sequence,
        })
    }

    /// Replaces a room's index, on the condition that the current index has the number `sequence`. Returns the new
    /// sequence number, or `None` if the condition fails. After an error, the index may or may not have been replaced.
    pub(super) async fn replace_index(
        &self,
        room: &RoomKey,
        sequence: u64,
        index: &Index,
    ) -> Result<Option<u64>, Fault> {
        let mut message = PublishMessage::build().payload(index.encode().into());
        // A NATS 2.9 cluster checks a nonzero expected sequence only before it replicates a message, so it could accept
        // two concurrent replacements of one index. Giving both the same id makes it drop the second as a duplicate.
        // A node can't see the version of a cluster behind a leaf node.
        if sequence > 0 {
            message = message.message_id(format!("{}-{sequence}", hex::encode(room)));
        }
        self.replace(self.index_subject(room), sequence, message).await
    }

    async fn replace(
        &self,
        subject: String,
        sequence: u64,
        message: PublishMessage,
    ) -> Result<Option<u64>, Fault> {
        let message = message.expected_last_subject_sequence(sequence);
        match self.context.send_publish(subject, message).await?.await {
            Ok(stored) if stored.duplicate => Ok(None),
            Ok(stored) => Ok(Some(stored.sequence)),
            Err(error) if is_conflict(&error) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// The content of a piece; `None` if the stream lacks a part of it.
    pub(super) async fn piece(
        &self,
        room: &RoomKey,
        entry: &Entry,
    ) -> Result<Option<Vec<u8>>, Fault> {
        let mut bytes = Vec::with_capacity(entry.bytes);
        for subject in self.chunk_subjects(room, entry) {
            let Some(chunk) = self.message(&subject).await? else { return Ok(None) };
            bytes.extend_from_slice(&chunk.payload);
        }
        Ok((bytes.len() == entry.bytes).then_some(bytes))
    }

    /// Stores a piece's content.
    pub(super) async fn upload(
        &self,
        room: &RoomKey,
        entry: &Entry,
        bytes: &[u8],
    ) -> Result<(), Fault> {
        let _reserved = self.reserve(bytes.len()).await?;
        for (subject, chunk) in
            self.chunk_subjects(room, entry).into_iter().zip(bytes.chunks(CHUNK_BYTES))
        {
            self.context.publish(subject, chunk.to_vec().into()).await?.await?;
        }
        Ok(())
    }

    /// Reserves space for `bytes` while they are written, and stays clear of the stream's own limit. Whatever the
    /// stream's policy is, some versions of NATS discard the oldest messages for a message that only just fits.
    async fn reserve(&self, bytes: usize) -> Result<SemaphorePermit<'_>, Fault> {
        let needed = bytes + CHUNK_OVERHEAD_BYTES * (1 + bytes / CHUNK_BYTES);
        let needed = u32::try_from(needed).expect("a piece has some megabytes at most");
        let reserved = self.uploads.acquire_many(needed).await.expect("it is never closed");
        let under_way = (Semaphore::MAX_PERMITS - self.uploads.available_permits()) as u64;
        let max_bytes = self.max_bytes.load(Ordering::Relaxed);
        if max_bytes < u64::MAX && self.info().await?.state.bytes + under_way > max_bytes / 16 * 15
        {
            return Err(Fault::AtLimit);
        }
        Ok(reserved)
    }

    /// Deletes a room. Returns `false` if the room stays, because it has changed since `version` was read.
    pub(super) async fn delete_room(
        &self,
        room: &RoomKey,
        version: &Version,
    ) -> Result<bool, Fault> {
        // Emptying the room is a change like any other, so it fails if a page opens the room meanwhile.
        let emptied = match self.replace_index(room, version.sequence, &Index::default()).await {
            Ok(Some(emptied)) => Some(emptied),
            Ok(None) => return Ok(false),
            // A full JetStream takes no message, but still removes one. A newer index has another number, and stays.
            Err(full @ Fault::Full(_)) => {
                self.remove(version.sequence).await?;
                match self.index(room).await?.sequence {
                    0 => None,
                    same if same == version.sequence => return Err(full),
                    _ => return Ok(false),
                }
            }
            Err(fault) => return Err(fault),
        };
        for entry in &version.index.pieces {
            self.remove_piece(room, entry).await?;
        }
        if let Some(emptied) = emptied {
            self.remove(emptied).await?;
        }
        Ok(true)
    }

    pub(super) async fn remove_piece(&self, room: &RoomKey, entry: &Entry) -> Result<(), Fault> {
        for subject in self.chunk_subjects(room, entry) {
            self.remove_chunk(&subject).await?;
        }
        Ok(())
    }

    /// Removes a chunk by looking up its sequence number. Purging its subject would save that lookup, but takes time in
    /// proportion to the whole stream.
    pub(super) async fn remove_chunk(&self, subject: &str) -> Result<(), Fault> {
        if let Some(message) = self.message(subject).await? {
            self.remove(message.sequence).await?;
        }
        Ok(())
    }

    /// Removes a message. It may have been removed or replaced already.
    pub(super) async fn remove(&self, sequence: u64) -> Result<(), Fault> {
        // The content is encrypted, so NATS need not overwrite it.
        let request = json!({ "seq": sequence, "no_erase": true });
        match self.call("MSG.DELETE", &request).await? {
            Ok(IgnoredAny) => Ok(()),
            Err(error) => match error.error_code() {
                ErrorCode::SEQUENCE_NOT_FOUND
                | ErrorCode::NO_MESSAGE_FOUND
                | ErrorCode::STREAM_MESSAGE_DELETE_FAILED => Ok(()),
                _ => Err(error.into()),
            },
        }
    }

    /// The rooms whose keys begin with `shard`, each with the subjects of its chunks.
    pub(super) async fn list(&self, shard: u8) -> Result<BTreeMap<RoomKey, Vec<String>>, Fault> {
        let start = format!("{}.{shard:02x}.", self.prefix);
        let mut subjects = self.messages.info_with_subjects(format!("{start}>")).await?;
        // Without a leader, the response comes from a server that may lack the newest rooms.
        if subjects.info.cluster.as_ref().is_some_and(|cluster| cluster.leader.is_none()) {
            return Err(Fault::NoLeader);
        }
        let mut rooms = BTreeMap::<_, Vec<_>>::new();
        while let Some((subject, _)) = subjects.try_next().await? {
            let mut room = [shard; 32];
            let parts = subject.strip_prefix(&start).and_then(|rest| rest.split_once('.'));
            if let Some((key, kind)) = parts
                && hex::decode_to_slice(key, &mut room[1..]).is_ok()
            {
                // A room is listed even if it has only an index.
                let chunks = rooms.entry(room).or_default();
                if kind != "index" {
                    chunks.push(subject);
                }
            }
        }
        Ok(rooms)
    }

    pub(super) fn chunk_subjects(&self, room: &RoomKey, entry: &Entry) -> Vec<String> {
        let room = self.room_subject(room);
        let subject = |chunk| format!("{room}.{:016x}.{chunk}", entry.upload);
        (0..entry.bytes.div_ceil(CHUNK_BYTES)).map(subject).collect()
    }

    fn served_subject(&self) -> String {
        format!("{}.served", self.prefix)
    }

    fn history_subject(&self) -> String {
        format!("{}.history", self.prefix)
    }

    fn receipts_subject(&self) -> String {
        format!("{}.receipts", self.prefix)
    }

    fn index_subject(&self, room: &RoomKey) -> String {
        self.room_subject(room) + ".index"
    }

    fn room_subject(&self, [shard, rest @ ..]: &RoomKey) -> String {
        format!("{}.{shard:02x}.{}", self.prefix, hex::encode(rest))
    }

    async fn message(&self, subject: &str) -> Result<Option<StreamMessage>, Fault> {
        let _reading = self.reads.acquire().await.expect("the semaphore is never closed");
        match self.messages.get_last_raw_message_by_subject(subject).await {
            Err(error) if error.kind() == RawMessageErrorKind::NoMessageFound => Ok(None),
            message => Ok(Some(message?)),
        }
    }
}

/// A new [`Entry::upload`].
pub(super) fn new_upload() -> u64 {
    let (high, low) = Uuid::new_v4().as_u64_pair();
    // Each half of a UUID has some fixed bits.
    high ^ low
}

/// Whether a conditional message was refused. Newer clusters have codes of their own for a concurrent message.
fn is_conflict(error: &PublishError) -> bool {
    matches!(
        code(error),
        Some(
            ErrorCode::STREAM_WRONG_LAST_SEQUENCE
                | ErrorCode::STREAM_WRONG_LAST_SEQUENCE_CONSTANT
                | ErrorCode::STREAM_DUPLICATE_MESSAGE_CONFLICT
        )
    )
}
