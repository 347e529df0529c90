//! The task that owns the counter's node and its store.
//!
//! The worker runs in turns. In each turn it takes all queued jobs, passes them to the node, makes all changes durable
//! with one commit, and answers. So the number of commits does not grow with the number of clients.

use std::collections::HashMap;
use std::mem::{self, Discriminant};
use std::path::PathBuf;
use std::pin::pin;
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;
use tracing::{error, info, warn};
use uuid::Uuid;
use world_counter::store::{LOG_BYTES, StoreError};
use world_counter::{
    Config, Incarnation, Input, Node, OnDemand, Output, RequestId, Row, SoftwareVersion,
};

use super::batching::Batching;
use super::checkpoints::{Checkpoints, Due};
use super::counting::LARGEST_AMOUNT;
use super::handle::{Job, Reply, Status, Work, WorldCounter};
use super::retries::Pause;
use super::store::{self, DiskStore, LARGE_LOG_BYTES};
use super::{CounterConfig, CounterError};
use crate::http::health::Readiness;
use crate::system::clock::Clock;

/// The capacity of the input queue. When it is full, request handlers and the NATS connection wait.
const INBOX: usize = 4_096;

/// The capacity of the queue to NATS. When it is full, new messages are dropped, and the nodes' next comparison repairs
/// the loss.
const OUTBOX: usize = 1_024;

/// How often the `Status` snapshot is refreshed.
const STATUS_INTERVAL: Duration = Duration::from_millis(100);

/// How often a busy worker checks that the store's files still have their names. An idle one checks once a second.
const FILES_INTERVAL: Duration = Duration::from_millis(100);

/// How often `Followers::sweep` runs.
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);

/// The node with all that it needs to run.
pub(crate) struct Worker {
    clock: Clock,
    store: DiskStore,
    checkpoints: Checkpoints,
    /// The file of the store.
    path: PathBuf,
    /// If the last commit failed: the kind of error, kept to avoid logging it repeatedly, and the retry pause.
    failure: Option<(Discriminant<StoreError>, Pause)>,
    /// Whether a file of the store has lost its name. Nothing is counted from then on.
    is_displaced: bool,
    files_checked: Instant,
    /// Whether `/readyz` was last told that the counter can't count.
    has_failed: bool,
    inbox: mpsc::Receiver<Work>,
    /// The reply channels of pending requests, by request id.
    waiting: HashMap<u64, oneshot::Sender<Reply>>,
    bus: mpsc::Sender<Vec<u8>>,
    swept: Instant,
    counter: WorldCounter,
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.counter.followers().close();
    }
}

impl Worker {
    /// Opens the store and restores the node. Also returns the handle for request handlers, and the receiver of
    /// messages to publish to other nodes.
    pub(crate) fn open(
        config: &CounterConfig,
        on_demand: &OnDemand,
    ) -> Result<(Self, WorldCounter, mpsc::Receiver<Vec<u8>>), CounterError> {
        let log_bytes = if on_demand.patterns.is_empty() { LOG_BYTES } else { LARGE_LOG_BYTES };
        let (store, rows) = store::open(&config.store, log_bytes)?;
        let clock = Clock::start();
        let version = SoftwareVersion::new(env!("CARGO_PKG_VERSION"));
        let settings =
            Config { counters: config.names.clone(), largest_amount: LARGEST_AMOUNT, version };
        let node =
            Node::on_demand(settings, on_demand.clone(), random_incarnation(), rows, clock.now())?;
        let (sender, inbox) = mpsc::channel(INBOX);
        let (bus, messages) = mpsc::channel(OUTBOX);
        let counter = WorldCounter::new(sender, node, config.names.clone());
        let worker = Self {
            clock,
            store,
            checkpoints: Checkpoints::default(),
            path: config.store.clone(),
            failure: None,
            is_displaced: false,
            files_checked: Instant::now(),
            has_failed: false,
            inbox,
            waiting: HashMap::new(),
            bus,
            swept: Instant::now(),
            counter: counter.clone(),
        };
        Ok((worker, counter, messages))
    }

    /// Runs the node until `stop` is cancelled, and closes the store.
    pub(crate) async fn run(mut self, readiness: Readiness, stop: CancellationToken) {
        info!(node = %self.counter.status().incarnation, "the counter runs");
        let mut work = Vec::new();
        let mut batching = Batching::default();
        // The timer is reused across turns, because a new timer wakes the thread with a system call.
        let mut timer = pin!(sleep_until(Instant::now()));
        loop {
            let wake = self.clock.tokio_instant(self.counter.node().next_wake());
            if timer.deadline() != wake {
                timer.as_mut().reset(wake);
            }
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                _ = self.inbox.recv_many(&mut work, INBOX) => {}
                () = &mut timer => self.tell(self.clock.now(), Input::Tick),
            }
            batching.fill(&mut work, &mut self.inbox, INBOX);
            let now = self.clock.now();
            for Work { job, reply } in work.drain(..) {
                if let Some((RequestId(id), sender)) = reply {
                    self.waiting.insert(id, sender);
                }
                match job {
                    Job::Input(input) => self.tell(now, input),
                    Job::Correct(request, all) => self.counter.node().correct(now, request, all),
                }
            }
            self.check_files();
            let answers = self.carry_out();
            self.note_status(&readiness);
            // Send the answers after updating the status, so that a client reads its own writes.
            for (sender, result) in answers {
                // The client may have left.
                let _ = sender.send(result);
            }
            self.sweep();
            self.checkpoint();
        }
    }

    fn check_files(&mut self) {
        if self.is_displaced || self.files_checked.elapsed() < FILES_INTERVAL {
            return;
        }
        self.files_checked = Instant::now();
        if let Err(error) = self.store.files().check_names() {
            error!(%error, "nothing is counted");
            self.is_displaced = true;
        }
    }

    /// Moves the logged counts into the database, if it is time.
    fn checkpoint(&mut self) {
        let Some(due) = self.checkpoints.take_due(std::time::Instant::now()) else { return };
        let moved = match due {
            Due::Checkpoint => self.store.checkpoint(),
            Due::Rest => self.store.rest(),
        };
        if let Err(error) = moved {
            warn!(
                error = &error as &dyn std::error::Error,
                "the last counts stay in the store's log"
            );
        }
    }

    /// Executes the node's outputs, and returns the answers to send.
    fn carry_out(&mut self) -> Vec<(oneshot::Sender<Reply>, Reply)> {
        let mut answers = Vec::new();
        while let Some(output) = self.next_output() {
            match output {
                Output::Commit { writes } => {
                    let input = self.commit(writes);
                    self.tell(self.clock.now(), input);
                }
                Output::Answer { request: RequestId(id), result } => {
                    answers.extend(self.waiting.remove(&id).map(|sender| (sender, result)));
                }
                // If the queue is full, the message is dropped, and the next comparison repairs the loss.
                Output::Publish { bytes } => drop(self.bus.try_send(bytes)),
                // Publish the current value, which a new subscriber may have seen already.
                Output::Changed { counter, .. } => {
                    self.counter.followers().publish(&counter, || self.counter.value(&counter));
                }
                Output::StoreIsOld => {
                    warn!("the counter's store is an old copy; this node goes on as a new one");
                    let incarnation = random_incarnation();
                    self.tell(self.clock.now(), Input::Renew { incarnation });
                }
            }
        }
        answers
    }

    /// Commits `writes`, or fails at once during the pause after a failure. Returns the outcome for the node.
    fn commit(&mut self, writes: Vec<Row>) -> Input {
        if self.is_displaced {
            return Input::CommitFailed;
        }
        let now = std::time::Instant::now;
        if self
            .failure
            .is_some_and(|(_, pause)| !pause.is_over(now(), store::free_space(&self.path)))
        {
            return Input::CommitFailed;
        }
        let Err(error) = self.store.commit(writes) else {
            self.failure = None;
            self.checkpoints.note_commit(now());
            return Input::Committed;
        };
        let counters = self.counter.node().counter_count();
        let pause = Pause::begin(now(), counters, store::free_space(&self.path));
        let reason = mem::discriminant(&error);
        if self.failure.replace((reason, pause)).is_none_or(|(former, _)| former != reason) {
            error!(error = &error as &dyn std::error::Error, "nothing is counted");
        }
        Input::CommitFailed
    }

    fn tell(&self, now: seesaw_protocol::time::Instant, input: Input) {
        self.counter.node().handle_input(now, input);
    }

    fn next_output(&self) -> Option<Output> {
        self.counter.node().poll_output()
    }

    /// Reports changes of readiness, and refreshes the `Status` snapshot if it is stale.
    fn note_status(&mut self, readiness: &Readiness) {
        let is_ready = !self.is_displaced && self.counter.node().is_ready();
        if is_ready == self.has_failed {
            self.has_failed = !is_ready;
            readiness.set_counting(is_ready);
            if is_ready {
                info!("the counter counts again");
            }
        }
        let mut status = self.counter.status();
        if status.is_ready != is_ready || status.noted.elapsed() >= STATUS_INTERVAL {
            *status = Status { is_ready, ..Status::of(&self.counter.node()) };
        }
    }

    fn sweep(&mut self) {
        if self.swept.elapsed() >= SWEEP_INTERVAL {
            self.counter.followers().sweep();
            self.swept = Instant::now();
        }
    }
}

/// An id that no node ever had.
pub(crate) fn random_incarnation() -> Incarnation {
    Incarnation(Uuid::new_v4().as_u128())
}
