//! The messages of the stream `REALM-kept-rooms`, which keeps the last message of each subject:
//!
//! | subject | payload |
//! | --- | --- |
//! | `REALM.kept.SHARD.ROOM.index` | the room's [`Index`] |
//! | `REALM.kept.SHARD.ROOM.UPLOAD.N` | the Nth chunk of a piece |
//!
//! `SHARD` is the first byte of the room's key and `ROOM` the rest, both in hexadecimal. The stream's leader answers
//! all reads, so a node never reads an outdated index.

use std::collections::BTreeMap;
use std::error::Error;
use std::time::Duration;

use async_nats::Client;
use async_nats::connection::State;
use async_nats::jetstream::context::{
    CreateStreamError, CreateStreamErrorKind, PublishError, RequestError, RequestErrorKind,
};
use async_nats::jetstream::message::{PublishMessage, StreamMessage};
use async_nats::jetstream::response::Response;
use async_nats::jetstream::stream::{Config, Info, RawMessageError, RawMessageErrorKind};
use async_nats::jetstream::{self, Context, ErrorCode};
use futures_util::TryStreamExt;
use serde::de::IgnoredAny;
use serde_json::json;
use tokio::sync::Semaphore;

use crate::kept::index::{Entry, FORMAT, Index, RoomKey, UnreadableIndex};

/// The length of a chunk. By default, NATS takes messages of up to a megabyte.
const CHUNK_BYTES: usize = 256 * 1024;

/// How long JetStream may take to answer.
const TIMEOUT: Duration = Duration::from_secs(5);

/// How many messages a node reads at once. NATS disconnects a client that has 64 MB waiting for it.
const READS: usize = 32;

/// How many servers of a cluster hold the stream by default. With three, one may fail.
const REPLICAS: usize = 3;

/// Why the stream can't be used.
#[derive(Debug, thiserror::Error)]
pub(super) enum Fault {
    #[error("NATS is not connected")]
    Disconnected,
    #[error(
        "NATS has no JetStream for this account; start nats-server with `--jetstream --store_dir FOLDER`, or \
         start this server without `--keep-rooms`"
    )]
    NoJetStream,
    #[error(
        "the stream {0} is not a store of rooms in format {FORMAT}; a newer version may have made it"
    )]
    Foreign(String),
    #[error("the stream can't be set up for {0} NATS servers (see `--keep-replicas`): {1}")]
    Setup(usize, CreateStreamError),
    #[error("JetStream has no space: {0}")]
    Full(PublishError),
    #[error("a piece that a room lists is missing from the stream")]
    Missing,
    #[error("JetStream is too slow")]
    Slow,
    #[error(transparent)]
    Index(#[from] UnreadableIndex),
    #[error("JetStream: {0}")]
    Refused(#[from] jetstream::Error),
    #[error("JetStream: {0}")]
    Request(#[from] RequestError),
    #[error("JetStream: {0}")]
    Read(#[from] RawMessageError),
    #[error("JetStream: {0}")]
    Write(PublishError),
}

impl From<PublishError> for Fault {
    fn from(error: PublishError) -> Self {
        match code(&error) {
            Some(
                ErrorCode::ACCOUNT_RESOURCES_EXCEEDED
                | ErrorCode::INSUFFICIENT_RESOURCES
                | ErrorCode::STORAGE_RESOURCES_EXCEEDED
                | ErrorCode::STREAM_STORE_FAILED,
            ) => Self::Full(error),
            _ => Self::Write(error),
        }
    }
}

/// A room's index as it was read.
#[derive(Debug, Default)]
pub(super) struct Version {
    pub(super) index: Index,
    /// The index's number in the stream; zero if there is no index.
    pub(super) sequence: u64,
}

/// The stream, and the connection to it.
pub(super) struct Stream {
    client: Client,
    context: Context,
    messages: jetstream::stream::Stream<()>,
    name: String,
    prefix: String,
    reads: Semaphore,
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
        Self { client, context, messages, name, prefix, reads: Semaphore::new(READS) }
    }

    pub(super) fn is_connected(&self) -> bool {
        self.client.connection_state() == State::Connected
    }

    /// Describes the stream, which is created if there is none. With `updates`, an existing stream gets `replicas` too.
    pub(super) async fn prepare(
        &self,
        replicas: Option<usize>,
        updates: bool,
    ) -> Result<Info, Fault> {
        let Some(info) = self.info().await? else { return self.create(replicas).await };
        if info.config.description != Some(description()) {
            return Err(Fault::Foreign(self.name.clone()));
        }
        match replicas.filter(|wanted| updates && *wanted != info.config.num_replicas) {
            Some(num_replicas) => {
                let updated = self.context.update_stream(Config { num_replicas, ..info.config });
                updated.await.map_err(|error| Fault::Setup(num_replicas, error))
            }
            None => Ok(info),
        }
    }

    /// `None` if there is no stream.
    async fn info(&self) -> Result<Option<Info>, Fault> {
        if !self.is_connected() {
            return Err(Fault::Disconnected);
        }
        match self.context.request(format!("STREAM.INFO.{}", self.name), &json!({})).await {
            Ok(Response::Ok(info)) => Ok(Some(info)),
            Ok(Response::Err { error }) => match error.error_code() {
                ErrorCode::STREAM_NOT_FOUND => Ok(None),
                ErrorCode::JETSTREAM_NOT_ENABLED | ErrorCode::JETSTREAM_NOT_ENABLED_FOR_ACCOUNT => {
                    Err(Fault::NoJetStream)
                }
                _ => Err(error.into()),
            },
            Err(error) if error.kind() == RequestErrorKind::NoResponders => Err(Fault::NoJetStream),
            Err(error) => Err(error.into()),
        }
    }

    async fn create(&self, replicas: Option<usize>) -> Result<Info, Fault> {
        let create = async |num_replicas| {
            let config = Config {
                name: self.name.clone(),
                description: Some(description()),
                subjects: vec![format!("{}.>", self.prefix)],
                max_messages_per_subject: 1,
                num_replicas,
                ..Config::default()
            };
            let created = self.context.create_stream(config).await;
            created.map(|it| it.cached_info().clone()).map_err(|it| Fault::Setup(num_replicas, it))
        };
        match create(replicas.unwrap_or(REPLICAS)).await {
            Err(Fault::Setup(_, error)) if replicas.is_none() && is_no_cluster(&error) => {
                create(1).await
            }
            created => created,
        }
    }

    pub(super) async fn index(&self, room: &RoomKey) -> Result<Version, Fault> {
        let Some(message) = self.message(&self.index_subject(room)).await? else {
            return Ok(Version::default());
        };
        Ok(Version { index: Index::decode(&message.payload)?, sequence: message.sequence })
    }

    /// Replaces the index with the number `sequence`, and returns the new number. Returns `None` if the room has another
    /// index by now. After an error, the index may have been replaced.
    pub(super) async fn replace_index(
        &self,
        room: &RoomKey,
        sequence: u64,
        index: &Index,
    ) -> Result<Option<u64>, Fault> {
        let mut message = PublishMessage::build().payload(index.encode().into());
        message = message.expected_last_subject_sequence(sequence);
        // A cluster of NATS 2.9 checks a condition above zero only before it replicates a message, so it would take two
        // concurrent successors of one index. Their common id makes it drop the second as a duplicate.
        if sequence > 0 {
            message = message.message_id(format!("{}-{sequence}", hex::encode(room)));
        }
        match self.context.send_publish(self.index_subject(room), message).await?.await {
            Ok(stored) => Ok((!stored.duplicate).then_some(stored.sequence)),
            Err(error) if is_conflict(&error) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// The content of a piece; `None` if it has been removed.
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
        Ok(Some(bytes))
    }

    pub(super) async fn upload(
        &self,
        room: &RoomKey,
        entry: &Entry,
        bytes: &[u8],
    ) -> Result<(), Fault> {
        for (subject, chunk) in
            self.chunk_subjects(room, entry).into_iter().zip(bytes.chunks(CHUNK_BYTES))
        {
            self.context.publish(subject, chunk.to_vec().into()).await?.await?;
        }
        Ok(())
    }

    pub(super) async fn remove_piece(&self, room: &RoomKey, entry: &Entry) -> Result<(), Fault> {
        for subject in self.chunk_subjects(room, entry) {
            self.remove_older(&subject, u64::MAX).await?;
        }
        Ok(())
    }

    /// Removes a subject's message, if NATS has stored it before this Unix time. Purging the subject would
    /// need no read, but takes time in proportion to the whole stream.
    pub(super) async fn remove_older(&self, subject: &str, time_s: u64) -> Result<(), Fault> {
        let is_older = |it: &StreamMessage| it.time.unix_timestamp().unsigned_abs() < time_s;
        if let Some(message) = self.message(subject).await?.filter(is_older) {
            self.remove(message.sequence).await?;
        }
        Ok(())
    }

    /// Removes a message. It may have been removed or replaced already.
    pub(super) async fn remove(&self, sequence: u64) -> Result<(), Fault> {
        // The content is encrypted, so NATS need not overwrite it.
        let request = json!({ "seq": sequence, "no_erase": true });
        match self.context.request(format!("STREAM.MSG.DELETE.{}", self.name), &request).await? {
            Response::Ok(IgnoredAny) => Ok(()),
            Response::Err { error } => match error.error_code() {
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
        let mut rooms = BTreeMap::<_, Vec<_>>::new();
        while let Some((subject, _)) = subjects.try_next().await? {
            let mut room = [shard; 32];
            let parts = subject.strip_prefix(&start).and_then(|rest| rest.split_once('.'));
            if let Some((key, kind)) = parts
                && hex::decode_to_slice(key, &mut room[1..]).is_ok()
            {
                let is_chunk = kind != "index";
                rooms.entry(room).or_default().extend(is_chunk.then_some(subject));
            }
        }
        Ok(rooms)
    }

    pub(super) fn chunk_subjects(&self, room: &RoomKey, entry: &Entry) -> Vec<String> {
        let room = self.room_subject(room);
        let subject = |chunk| format!("{room}.{:016x}.{chunk}", entry.upload);
        (0..entry.bytes.div_ceil(CHUNK_BYTES)).map(subject).collect()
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

/// The stream's description, which names its format.
fn description() -> String {
    format!("Seesaw's kept rooms, format {FORMAT}")
}

fn is_no_cluster(error: &CreateStreamError) -> bool {
    matches!(error.kind(), CreateStreamErrorKind::JetStream(cause)
        if cause.error_code() == ErrorCode::STREAM_REPLICAS_NOT_SUPPORTED)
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

/// JetStream's reason for refusing a message.
fn code(error: &PublishError) -> Option<ErrorCode> {
    error.source()?.downcast_ref().map(jetstream::Error::error_code)
}
