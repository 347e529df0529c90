//! The store that the nodes of a realm share: one stream of
//! [NATS JetStream](https://docs.nats.io/nats-concepts/jetstream), which NATS replicates.
//!
//! A node first uploads a new piece under subjects of its own. It then replaces the room's index, on the condition that
//! no other node has replaced the index meanwhile. That one message adds and deletes pieces. The content of deleted
//! pieces is removed afterwards, and [`sweep`] removes what a crash leaves behind.

mod archive;
mod evict;
mod exchange;
mod fault;
mod history;
mod reader;
mod receipts;
mod setup;
mod stream;
mod sweep;
#[cfg(test)]
mod tests;
mod watch;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use async_nats::ConnectOptions;
use seesaw_protocol::kept::Refusal;
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tracing::{debug, warn};

pub(super) use self::archive::Archive;
use self::exchange::Exchange;
use self::fault::Fault;
pub(crate) use self::setup::Shape;
use self::stream::Stream;
use self::watch::Watch;
use super::history::History;
use super::index::RoomKey;
use super::rules::Rules;
use super::statistics::Warning;
use super::time::{Time, system_s};
use super::{Job, Statistics, WAITING_REQUESTS};
use crate::nats::client::{NatsConfig, connect};
use crate::nats::login::NatsLogin;

/// How often a node checks the stream again while the stream is unusable.
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

/// How long a request may take, including its wait for other requests to the same room.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(20);

/// How to reach the stream.
pub(crate) struct Settings {
    pub(crate) nats: NatsConfig,
    pub(crate) login: NatsLogin,
    pub(crate) shape: Shape,
}

impl Settings {
    /// Begins to connect; `None` if the settings are unusable.
    async fn connect(&self) -> Option<Stream> {
        let options = ConnectOptions::new().name("seesaw kept rooms");
        let client = connect(&self.nats, &self.login, options, |_| {}).await?;
        Some(Stream::new(client, &self.nats.realm).await)
    }
}

/// The rooms that have moved from a node's file to a stream. The node serves no stream that has not seen them.
pub(super) struct Moved {
    pub(super) file: PathBuf,
    /// Where that file is now, unless the operator has deleted it.
    pub(super) outdated: Option<PathBuf>,
    pub(super) history: History,
}

/// Connects to NATS, and serves jobs until `stop` is cancelled.
pub(super) fn start(
    settings: Settings,
    moved: Option<Moved>,
    rules: Rules,
    statistics: Arc<Statistics>,
    stop: CancellationToken,
    tasks: &TaskTracker,
) -> mpsc::Sender<Job> {
    let (sender, jobs) = mpsc::channel(WAITING_REQUESTS);
    let tracker = tasks.clone();
    tasks.spawn(stop.run_until_cancelled_owned(async move {
        let Some(stream) = settings.connect().await else { return };
        let node = Arc::new(Node::new(stream, rules, statistics));
        let watch = Watch::new(&node, settings.shape, moved);
        tokio::join!(
            watch.run(),
            node.accept(jobs, &tracker),
            sweep::repeat(&node),
            evict::repeat(&node)
        );
    }));
    sender
}

/// The state that this node's requests and background tasks share.
struct Node {
    stream: Stream,
    rules: Rules,
    statistics: Arc<Statistics>,
    /// Locks that serialize the changes to a room within this node, so that only changes at different nodes can
    /// conflict. Several rooms share each lock.
    turns: Vec<Mutex<()>>,
    /// The stream's clock, as it was last read.
    served_s: AtomicU64,
    failures: Warning,
    absences: Warning,
}

impl Node {
    fn new(stream: Stream, rules: Rules, statistics: Arc<Statistics>) -> Self {
        let turns = (0..WAITING_REQUESTS).map(|_| Mutex::default()).collect();
        Self {
            stream,
            rules,
            statistics,
            turns,
            served_s: AtomicU64::new(0),
            failures: Warning::default(),
            absences: Warning::default(),
        }
    }

    fn turn(&self, room: &RoomKey) -> &Mutex<()> {
        &self.turns[usize::from(u16::from_be_bytes([room[0], room[1]])) % self.turns.len()]
    }

    /// By how many bytes the rooms may grow if the stream holds `bytes`.
    fn space(&self, bytes: u64) -> u64 {
        self.rules.space(bytes).min(self.stream.capacity().saturating_sub(bytes))
    }

    fn now(&self) -> Time {
        Time { system_s: system_s(), served_s: self.served_s.load(Ordering::Relaxed) }
    }

    /// Serves each job in its own task, which finishes even if the page disconnects.
    async fn accept(self: &Arc<Self>, mut jobs: mpsc::Receiver<Job>, tasks: &TaskTracker) {
        let places = Arc::new(Semaphore::new(WAITING_REQUESTS));
        while let Some(job) = jobs.recv().await {
            if !self.statistics.is_ready() || !self.stream.is_connected() {
                job.finish(&self.rules, Err(Refusal::Failed));
            } else if let Ok(place) = Arc::clone(&places).try_acquire_owned() {
                let node = Arc::clone(self);
                tasks.spawn(async move {
                    node.serve(job).await;
                    drop(place);
                });
            } else {
                job.finish(&self.rules, Err(Refusal::Busy));
            }
        }
    }

    async fn serve(&self, mut job: Job) {
        let room = job.request.room;
        let mut exchange = Exchange::new(self, &mut job.request);
        let outcome = timeout(EXCHANGE_TIMEOUT, exchange.run()).await.unwrap_or(Err(Fault::Slow));
        let garbage = exchange.into_garbage();
        job.finish(
            &self.rules,
            outcome.unwrap_or_else(|fault| {
                if self.failures.is_due() {
                    warn!(error = %fault, "a request for a kept room has failed");
                }
                Err(Refusal::Failed)
            }),
        );
        for entry in garbage {
            if let Err(error) = self.stream.remove_piece(&room, &entry).await {
                return debug!(%error, "a deleted piece stays until the next sweep");
            }
        }
    }
}
