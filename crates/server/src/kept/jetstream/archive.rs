//! Access to the stream for the commands of `seesaw-server rooms`. Nodes may change the stream meanwhile.

use std::iter;
use std::time::Duration;

use futures_util::future::try_join_all;
use futures_util::{StreamExt, TryStreamExt, stream};
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;
use tracing::warn;

use super::fault::Fault;
use super::reader::{ATTEMPTS, Reader};
use super::stream::{Stream, Version, new_upload};
use super::{Settings, history, receipts, setup};
use crate::kept::error::RoomsError;
use crate::kept::history::{History, RunId};
use crate::kept::index::{Entry, Removal, Room, RoomKey};
use crate::kept::listing::Listed;
use crate::kept::receipts::Receipts;
use crate::kept::time::{Time, system_s};

/// How long a command waits for its connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// How many rooms are read or written at once. They take 100 MB at most.
const ROOMS: usize = 8;

/// A connection whose methods block.
pub(in crate::kept) struct Archive {
    stream: Stream,
    runtime: Runtime,
    /// The stream's size when it was opened.
    pub(in crate::kept) bytes: u64,
    /// What the stream had seen when it was opened.
    pub(in crate::kept) history: History,
    /// The receipts that the stream had when it was opened.
    pub(in crate::kept) receipts: Receipts,
    /// The stream's last sequence number when it was opened.
    sequence: u64,
}

impl Archive {
    /// Connects to NATS and opens the stream. If `creates` is set, a missing stream is created.
    pub(in crate::kept) fn open(settings: &Settings, creates: bool) -> Result<Self, RoomsError> {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.map_err(unusable)?;
        let opened = runtime.block_on(async {
            let stream = settings.connect().await.ok_or(Fault::Disconnected)?;
            if !matches!(timeout(CONNECT_TIMEOUT, stream.client.flush()).await, Ok(Ok(()))) {
                return Err(Fault::Disconnected);
            }
            let info = if creates {
                let info = setup::open_or_create(&stream, settings.shape).await?;
                let info = setup::set_replicas(&stream, info, settings.shape.replicas).await?;
                setup::check_durability(&stream, &info)?;
                info
            } else {
                setup::open(&stream).await?
            };
            let history = history::read(&stream, info.state.last_sequence).await?;
            let (receipts, _) = receipts::read(&stream).await?;
            Ok((stream, info.state, history, receipts))
        });
        let (stream, state, history, receipts) = opened.map_err(unusable)?;
        Ok(Self {
            stream,
            runtime,
            bytes: state.bytes,
            history,
            receipts,
            sequence: state.last_sequence,
        })
    }

    pub(in crate::kept) fn name(&self) -> &str {
        &self.stream.name
    }

    /// The run under which the stream counts its own changes, if it has one yet.
    pub(in crate::kept) fn run(&self) -> Result<Option<RunId>, RoomsError> {
        self.runtime.block_on(history::run(&self.stream)).map_err(unusable)
    }

    /// All rooms, in the order of their keys.
    pub(in crate::kept) fn list(&self) -> Result<Vec<Listed>, RoomsError> {
        let read = async |key| {
            let index = self.stream.index(&key).await?.index;
            Ok(index.exists().then(|| Listed::new(key, &index)))
        };
        let rooms = self.keys().map_ok(read).try_buffered(ROOMS);
        let listing = rooms.try_filter_map(async |room| Ok(room)).try_collect();
        self.runtime.block_on(listing).map_err(unusable)
    }

    /// Removes those of `rooms` that have not changed since the stream was opened.
    pub(in crate::kept) fn remove(&self, rooms: &[RoomKey]) -> Result<Vec<Removal>, RoomsError> {
        let removals = stream::iter(rooms).map(|room| self.remove_room(room)).buffered(ROOMS);
        self.runtime.block_on(removals.try_collect()).map_err(unusable)
    }

    /// Iterates over all rooms. Each room is read in a consistent state, but different rooms are read at different
    /// times.
    pub(in crate::kept) fn rooms(&self) -> impl Iterator<Item = Result<Room, RoomsError>> {
        let mut groups = Box::pin(
            self.keys()
                .try_chunks(ROOMS)
                .map_err(|it| it.1)
                .and_then(|keys| try_join_all(keys.into_iter().map(|key| self.read(key)))),
        );
        // Each group is read completely before it is yielded, so that no read times out while the backup waits for a
        // slow disk.
        iter::from_fn(move || self.runtime.block_on(groups.next())).flat_map(|group| match group {
            Ok(rooms) => rooms.into_iter().filter(|room| !room.pieces.is_empty()).map(Ok).collect(),
            Err(fault) => vec![Err(unusable(fault))],
        })
    }

    /// Adds the rooms of a backup. Returns how many are omitted as too large.
    pub(in crate::kept) fn add(&self, rooms: &[Room]) -> Result<u64, RoomsError> {
        let adding = async {
            let now = Time { system_s: system_s(), served_s: self.stream.served().await?.seconds };
            let added = stream::iter(rooms).map(|room| self.add_room(room, now));
            let count = async |sum, fits: bool| Ok(sum + u64::from(!fits));
            added.buffer_unordered(ROOMS).try_fold(0, count).await
        };
        self.runtime.block_on(adding).map_err(unusable)
    }

    /// Records that all rooms of a backup with this history and these receipts have been added.
    pub(in crate::kept) fn join(
        &self,
        other: &History,
        receipts: &Receipts,
    ) -> Result<(), RoomsError> {
        let joining = async {
            history::join(&self.stream, other, self.sequence).await?;
            receipts::join(&self.stream, receipts).await
        };
        self.runtime.block_on(joining).map_err(unusable)
    }

    /// Leaves a receipt for a backup that has copied all rooms, and returns the receipts of that backup. They exclude
    /// those that other backups have left meanwhile, which may vouch for changes that this copy has missed.
    pub(in crate::kept) fn leave_receipt(&self) -> Result<Receipts, RoomsError> {
        let leaving = receipts::leave(&self.stream, &self.history, &self.receipts);
        let receipt = match self.runtime.block_on(leaving) {
            Ok(receipt) => receipt,
            Err(Fault::RolledBack) => return Err(unusable(Fault::RolledBack)),
            Err(error) => {
                warn!(
                    %error,
                    "this backup can't write its receipt to the stream, so the next backup will keep its rooms aside; \
                     the stream needs space, and the login must be allowed to publish"
                );
                self.receipts.issue().unwritten()
            }
        };
        let mut receipts = self.receipts.clone();
        receipts.insert(receipt);
        Ok(receipts)
    }

    fn keys(&self) -> impl futures_util::Stream<Item = Result<RoomKey, Fault>> {
        let listed = stream::iter(0..=u8::MAX).then(|shard| self.stream.list(shard));
        listed.map_ok(|rooms| stream::iter(rooms.into_keys().map(Ok))).try_flatten()
    }

    async fn remove_room(&self, room: &RoomKey) -> Result<Removal, Fault> {
        let version = self.stream.index(room).await?;
        if !version.index.exists() {
            return Ok(Removal::Missing);
        }
        if version.sequence > self.sequence || !self.stream.delete_room(room, &version).await? {
            return Ok(Removal::Changed);
        }
        Ok(Removal::Freed(version.index.charge()))
    }

    async fn read(&self, key: RoomKey) -> Result<Room, Fault> {
        let mut reader = Reader::new(&self.stream, key);
        let version = reader.read_all().await?;
        if version.is_damaged {
            return Err(Fault::Damaged);
        }
        if version.sequence == 0 {
            let room = hex::encode(&key[..4]);
            warn!(
                room,
                "a room has no list of pieces: either its first change is not confirmed, or the list is lost"
            );
        }
        let used_s = version.index.renewed.system_s;
        Ok(Room { key, used_s, pieces: reader.take(&version.index.pieces) })
    }

    /// Adds the pieces that a room lacks or has lost, and renews the room. Returns `false` if it would be too large.
    async fn add_room(&self, room: &Room, now: Time) -> Result<bool, Fault> {
        let mut reader = Reader::new(&self.stream, room.key);
        let mut uploaded = Vec::<Entry>::new();
        for _ in 0..ATTEMPTS {
            let Version { mut index, sequence, .. } = reader.read_all().await?;
            let Some(new) = index.lacking(&room.pieces) else { return Ok(false) };
            for piece in new {
                if uploaded.iter().all(|entry| entry.id != piece.id) {
                    let entry =
                        Entry { id: piece.id, bytes: piece.bytes.len(), upload: new_upload() };
                    self.stream.upload(&room.key, &entry, &piece.bytes).await?;
                    uploaded.push(entry);
                }
                index.pieces.extend(uploaded.iter().find(|entry| entry.id == piece.id));
            }
            index.renewed = now;
            if self.stream.replace_index(&room.key, sequence, &index).await?.is_some() {
                return Ok(true);
            }
        }
        Err(Fault::Restless)
    }
}

fn unusable(cause: impl std::error::Error + Send + Sync + 'static) -> RoomsError {
    RoomsError::unusable("in JetStream", cause)
}
