//! The store that the nodes of a realm share: one stream of [NATS JetStream](https://docs.nats.io/nats-concepts/jetstream),
//! which NATS replicates.
//!
//! A node first uploads a new piece under subjects of its own. It then replaces the room's index, on the condition that
//! no other node has replaced the index meanwhile. That one message adds and deletes pieces. The content of deleted
//! pieces is removed afterwards, and [`sweep`] removes what a crash leaves behind.

mod exchange;
mod stream;
mod sweep;

use std::sync::Arc;
use std::time::Duration;

use async_nats::ConnectOptions;
use protocol::kept::Refusal;
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tracing::{debug, error, info, warn};

use self::exchange::Exchange;
use self::stream::{Fault, Stream};
use super::index::RoomKey;
use super::rules::Rules;
use super::statistics::Warning;
use super::{Job, Statistics, WAITING_VISITS};
use crate::nats::client::{NatsConfig, connect};
use crate::nats::login::NatsLogin;

/// How often a node asks for the stream's size, which also shows whether the stream works.
const WATCH_INTERVAL: Duration = Duration::from_secs(2);

/// The same while the stream does not work.
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

/// How long a request may take, including its wait for other requests to the same room.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(20);

/// How to reach the stream.
pub(super) struct Settings {
    pub(super) nats: NatsConfig,
    pub(super) login: NatsLogin,
    pub(super) replicas: Option<usize>,
}

/// Connects to NATS, and serves jobs until `stop` is cancelled.
pub(super) fn start(
    settings: Settings,
    rules: Rules,
    statistics: Arc<Statistics>,
    stop: CancellationToken,
    tasks: &TaskTracker,
) -> mpsc::Sender<Job> {
    let (sender, jobs) = mpsc::channel(WAITING_VISITS);
    let tracker = tasks.clone();
    tasks.spawn(stop.run_until_cancelled_owned(async move {
        let Settings { nats, login, replicas } = settings;
        let options = ConnectOptions::new().name("seesaw kept rooms");
        let Some(client) = connect(&nats, &login, options, |_| {}).await else { return };
        let node = Arc::new(Node::new(Stream::new(client, &nats.realm).await, rules, statistics));
        tokio::join!(node.watch(replicas), node.accept(jobs, &tracker), sweep::repeat(&node));
    }));
    sender
}

/// This node's use of the stream.
struct Node {
    stream: Stream,
    rules: Rules,
    statistics: Arc<Statistics>,
    /// The changes of one room take turns at each node, so only changes at different nodes can conflict. Several rooms
    /// share each lock.
    turns: Vec<Mutex<()>>,
    failures: Warning,
}

impl Node {
    fn new(stream: Stream, rules: Rules, statistics: Arc<Statistics>) -> Self {
        let turns = (0..WAITING_VISITS).map(|_| Mutex::default()).collect();
        Self { stream, rules, statistics, turns, failures: Warning::default() }
    }

    fn turn(&self, room: &RoomKey) -> &Mutex<()> {
        &self.turns[usize::from(u16::from_be_bytes([room[0], room[1]])) % self.turns.len()]
    }

    /// Creates the stream whenever it is missing, and follows its size. Logs each new reason why it can't be used.
    async fn watch(&self, replicas: Option<usize>) {
        let (mut is_first, mut logged) = (true, String::new());
        loop {
            let asked_at = self.statistics.bytes.get();
            match self.stream.prepare(replicas, is_first).await {
                Ok(info) => {
                    if !self.statistics.is_ready() {
                        let (stream, replicas) = (info.config.name, info.config.num_replicas);
                        info!(stream, replicas, "rooms are kept in JetStream");
                    }
                    // The option is applied once, so that nodes with different options do not take turns for ever.
                    is_first = false;
                    logged.clear();
                    // The answer may lack what this node has added since it asked.
                    let (estimate, told) = (self.statistics.bytes.get(), info.state.bytes);
                    let added = estimate.saturating_sub(asked_at);
                    self.statistics.bytes.set(estimate.clamp(told, told.saturating_add(added)));
                    self.statistics.set_ready(true);
                    sleep(WATCH_INTERVAL).await;
                }
                Err(fault) => {
                    self.statistics.set_ready(false);
                    // The client logs why it is not connected.
                    if !matches!(fault, Fault::Disconnected) && logged != fault.to_string() {
                        logged = fault.to_string();
                        error!("rooms can't be kept: {fault}");
                    }
                    sleep(RETRY_INTERVAL).await;
                }
            }
        }
    }

    /// Serves each job in a task of its own, which goes on if the page leaves.
    async fn accept(self: &Arc<Self>, mut jobs: mpsc::Receiver<Job>, tasks: &TaskTracker) {
        let places = Arc::new(Semaphore::new(WAITING_VISITS));
        while let Some(job) = jobs.recv().await {
            if !self.statistics.is_ready() || !self.stream.is_connected() {
                job.finish(Err(Refusal::Failed));
            } else if let Ok(place) = Arc::clone(&places).try_acquire_owned() {
                let node = Arc::clone(self);
                tasks.spawn(async move {
                    node.serve(job).await;
                    drop(place);
                });
            } else {
                job.finish(Err(Refusal::Busy));
            }
        }
    }

    async fn serve(&self, mut job: Job) {
        let room = job.visit.room;
        let mut exchange = Exchange::new(self, &mut job.visit);
        let outcome = timeout(EXCHANGE_TIMEOUT, exchange.run()).await.unwrap_or(Err(Fault::Slow));
        let garbage = exchange.into_garbage();
        job.finish(outcome.unwrap_or_else(|fault| {
            if self.failures.is_due() {
                warn!(error = %fault, "a request for a kept room has failed");
            }
            Err(Refusal::Failed)
        }));
        for entry in garbage {
            if let Err(error) = self.stream.remove_piece(&room, &entry).await {
                return debug!(%error, "a deleted piece stays until the next sweep");
            }
        }
    }
}
