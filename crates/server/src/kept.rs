//! Keeps the encrypted pieces of rooms, so that a page finds its room while nobody else is online. The messages are in
//! [`seesaw_protocol::kept`].
//!
//! [`route`] turns an HTTP request into a [`RoomRequest`]. A store reads the room's [`index`], asks the [`rules`] for a
//! plan, and carries the plan out in one atomic step. A single server has its store in a [`file`](mod@file), and the
//! nodes of a realm share a store in [`jetstream`]. [`transfer`] copies rooms between a store and a backup, and
//! [`migration`] moves them from a file to the stream. The [`history`] and the [`receipts`] say whether a store may
//! replace a backup, and whether a file is a [`fork`] of the stream. [`clearing`] lists and removes rooms.

mod clearing;
mod copy;
mod error;
mod eviction;
mod file;
mod fork;
mod growth;
mod history;
mod index;
mod jetstream;
mod listing;
mod memory;
mod migration;
mod pipe;
mod progress;
mod receipts;
mod route;
mod rules;
mod statistics;
mod time;
mod transfer;

use std::path::PathBuf;
use std::sync::Arc;

use seesaw_protocol::kept::{Refusal, Response};
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

pub(crate) use self::clearing::{list, remove};
pub use self::error::RoomsError;
pub(crate) use self::file::moved::renamed_files;
use self::jetstream::Moved;
pub(crate) use self::jetstream::{Settings, Shape};
use self::memory::{Memory, Reservation};
pub(crate) use self::route::routes;
pub(crate) use self::rules::Limits;
use self::rules::{RoomRequest, Rules};
pub(crate) use self::statistics::Statistics;
pub(crate) use self::transfer::{back_up, restore};
use crate::http::health::Readiness;
use crate::nats::client::NatsConfig;
use crate::nats::login::NatsLogin;

/// How many requests may wait for the store. Further requests are refused as busy. A store serves this many in well
/// under a second.
const WAITING_REQUESTS: usize = 1_024;

/// Where a server keeps rooms, and within which limits.
#[derive(Clone, Debug)]
pub struct KeptRooms {
    /// The store of a server without NATS.
    pub(crate) file: PathBuf,
    /// How many NATS servers hold the rooms; `None` for three in a cluster, and otherwise one.
    pub(crate) replicas: Option<usize>,
    pub(crate) limits: Limits,
}

/// A store that does not serve yet.
pub(crate) struct Opened {
    place: Place,
    limits: Limits,
}

enum Place {
    File(file::FileStore),
    JetStream(Box<Settings>, Option<Moved>),
}

impl Opened {
    /// Opens the file. A node with `nats` moves the rooms of the file to the stream instead.
    pub(crate) fn new(
        KeptRooms { file, replicas, limits }: KeptRooms,
        nats: Option<NatsConfig>,
        login: NatsLogin,
    ) -> Result<Self, RoomsError> {
        let Some(nats) = nats else {
            migration::rename_outdated(&file);
            file::moved::check_for_server(&file)?;
            return Ok(Self { place: Place::File(file::FileStore::open(file)?), limits });
        };
        let shape = Shape { replicas, bytes: limits.store_bytes };
        let settings = Settings { nats, login, shape };
        let moved = migration::move_to_stream(&file, &settings)?;
        Ok(Self { place: Place::JetStream(Box::new(settings), moved), limits })
    }

    /// Starts the store's work, which ends when the server stops.
    pub(crate) fn start(
        self,
        readiness: Readiness,
        stop: CancellationToken,
        tasks: &TaskTracker,
    ) -> StoreHandle {
        let rules = Rules::new(self.limits);
        let has_file = matches!(self.place, Place::File(_));
        let statistics = Arc::new(Statistics::new(self.limits.store_bytes, has_file, readiness));
        let shared = Arc::clone(&statistics);
        let queue = match self.place {
            Place::File(store) => Queue::File(file::start(store, rules, shared, tasks)),
            Place::JetStream(settings, moved) => {
                Queue::JetStream(jetstream::start(*settings, moved, rules, shared, stop, tasks))
            }
        };
        StoreHandle { queue, memory: Arc::default(), statistics }
    }
}

/// The handlers' access to a running store.
#[derive(Clone)]
pub(crate) struct StoreHandle {
    queue: Queue,
    memory: Arc<Memory>,
    statistics: Arc<Statistics>,
}

/// The sender of a store's job queue. The file store uses the channel of `std`, because its thread needs a blocking
/// receive with a timeout.
#[derive(Clone)]
enum Queue {
    File(std::sync::mpsc::SyncSender<Job>),
    JetStream(tokio::sync::mpsc::Sender<Job>),
}

impl StoreHandle {
    pub(crate) fn statistics(&self) -> Arc<Statistics> {
        Arc::clone(&self.statistics)
    }

    /// Sends a request to the store, and waits for the response. The returned reservation covers the response's memory.
    async fn exchange(&self, request: RoomRequest) -> Result<(Response, Reservation), Refusal> {
        let (reply, answer) = oneshot::channel();
        let job = Job { request, reply };
        let is_queued = match &self.queue {
            Queue::File(jobs) => jobs.try_send(job).is_ok(),
            Queue::JetStream(jobs) => jobs.try_send(job).is_ok(),
        };
        if !is_queued {
            return Err(Refusal::Busy);
        }
        answer.await.unwrap_or(Err(Refusal::Failed))
    }
}

/// A request that waits for its answer.
struct Job {
    request: RoomRequest,
    reply: oneshot::Sender<Result<(Response, Reservation), Refusal>>,
}

impl Job {
    /// Settles the request's quota, and sends the outcome to the waiting handler. `Ok` has valid lists of pieces, even
    /// if it refuses the change. `Err` is a refusal without any lists.
    fn finish(self, rules: &Rules, outcome: Result<Response, Refusal>) {
        rules.settle(&self.request, outcome.as_ref().is_ok_and(|it| it.refusal.is_none()));
        let memory = self.request.into_memory();
        // A page that has left needs no answer.
        drop(self.reply.send(outcome.map(|response| (response, memory))));
    }
}
