//! The task that owns the counter's node and its store.
//!
//! It works in turns. In a turn it takes everything that waits, lets the node handle it, makes all
//! changes durable with one commit, and answers. So the number of commits does not rise with the
//! number of clients.

use std::collections::{BTreeMap, HashMap};
use std::mem::{self, Discriminant};
use std::pin::pin;
use std::time::Duration;

use ::counter::{
    Config, CounterName, Incarnation, Input, Node, Output, RequestId, SoftwareVersion, Value,
    stored_counters,
};
use counter_store::{LOG_BYTES, StoreError};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::yield_now;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;
use tracing::{error, info, warn};
use uuid::Uuid;

use super::checkpoints::{Checkpoints, Due};
use super::counting::{LARGEST_AMOUNT, value_json};
use super::handle::{Reply, Status, Work, WorldCounter};
use super::live::Update;
use super::store::{self, DiskStore};
use super::{CounterConfig, CounterError};
use crate::clock::Clock;
use crate::health::Readiness;

/// How many inputs wait at most. Handlers wait for room, and so does the connection to NATS.
const INBOX: usize = 4_096;

/// How many messages wait at most until NATS takes them. With one more it is dropped, and the nodes'
/// next comparison repairs what is missing.
const OUTBOX: usize = 1_024;

/// How often the other nodes and the numbers are noted for those who ask.
const STATUS_INTERVAL: Duration = Duration::from_millis(100);

/// The longest silence towards subscribers. Proxies close a connection after a minute.
const SILENCE: Duration = Duration::from_secs(20);

/// The node with all that it needs to run.
pub(crate) struct Worker {
    node: Node,
    clock: Clock,
    store: DiskStore,
    checkpoints: Checkpoints,
    /// Why the last commit failed, if it did, so that the log tells each reason once.
    failure: Option<Discriminant<StoreError>>,
    /// Whether nothing is counted, as far as `/readyz` knows.
    has_failed: bool,
    inbox: mpsc::Receiver<Work>,
    /// Whom to answer.
    waiting: HashMap<u64, oneshot::Sender<Reply>>,
    bus: mpsc::Sender<Vec<u8>>,
    subscribers: BTreeMap<CounterName, Subscribers>,
    counter: WorldCounter,
}

struct Subscribers {
    updates: watch::Sender<Update>,
    updated: Instant,
}

impl Worker {
    /// Opens the store and restores the node. Returns the counter for the handlers too, and the
    /// messages for the other nodes.
    pub(crate) fn open(
        config: &CounterConfig,
    ) -> Result<(Self, WorldCounter, mpsc::Receiver<Vec<u8>>), CounterError> {
        let (store, rows) = store::open(&config.store, LOG_BYTES)?;
        let clock = Clock::start();
        let version = SoftwareVersion::new(env!("CARGO_PKG_VERSION"));
        // The node keeps all counters that it ever had, and the routes show those of the configuration.
        let mut names = config.names.clone();
        names.extend(
            stored_counters(&rows)?.into_iter().filter(|name| !config.names.contains(name)),
        );
        let settings = Config { version, largest_amount: LARGEST_AMOUNT, ..Config::new(names) };
        let node = Node::new(settings, random_incarnation(), rows, clock.now())?;
        let (sender, inbox) = mpsc::channel(INBOX);
        let (bus, messages) = mpsc::channel(OUTBOX);
        let status = status(&node, &config.names);
        let subscribers: BTreeMap<_, _> = status
            .values
            .iter()
            .map(|(name, value)| {
                let updates = watch::Sender::new(update(name, *value));
                (name.clone(), Subscribers { updates, updated: Instant::now() })
            })
            .collect();
        let updates = subscribers.iter().map(|(name, all)| (name.clone(), all.updates.subscribe()));
        let counter = WorldCounter::new(sender, updates.collect(), status);
        let worker = Self {
            node,
            clock,
            store,
            checkpoints: Checkpoints::default(),
            failure: None,
            has_failed: false,
            inbox,
            waiting: HashMap::new(),
            bus,
            subscribers,
            counter: counter.clone(),
        };
        Ok((worker, counter, messages))
    }

    /// Runs the node until `stop` is cancelled, and closes the store.
    pub(crate) async fn run(mut self, readiness: Readiness, stop: CancellationToken) {
        info!(node = %self.node.incarnation(), "the counter runs");
        let mut work = Vec::new();
        // It is kept from turn to turn, because a new timer wakes the thread by a system call.
        let mut timer = pin!(sleep_until(Instant::now()));
        loop {
            let wake = self.clock.tokio_instant(self.node.next_wake());
            if timer.deadline() != wake {
                timer.as_mut().reset(wake);
            }
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                _ = self.inbox.recv_many(&mut work, INBOX) => self.gather(&mut work).await,
                () = &mut timer => self.node.handle_input(self.clock.now(), Input::Tick),
            }
            let now = self.clock.now();
            for Work { input, reply } in work.drain(..) {
                if let Some((RequestId(id), sender)) = reply {
                    self.waiting.insert(id, sender);
                }
                self.node.handle_input(now, input);
            }
            let answers = self.carry_out();
            self.note_status(&readiness);
            // Answers leave after everything is noted, so that a client reads what it has written.
            for (sender, result) in answers {
                // The client may have left.
                let _ = sender.send(result);
            }
            self.checkpoint().await;
        }
    }

    /// Moves the logged counts into the database, if it is time.
    async fn checkpoint(&mut self) {
        let Some(due) = self.checkpoints.take_due(std::time::Instant::now()) else { return };
        // The answers leave first.
        yield_now().await;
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

    /// Takes what arrives while other tasks of this thread run, until nothing does. A commit takes as long
    /// as many requests, so it is worth while to have those in it that have just reached the server.
    async fn gather(&mut self, work: &mut Vec<Work>) {
        let mut known = 0;
        while (known + 1..INBOX).contains(&work.len()) {
            known = work.len();
            yield_now().await;
            while let Ok(more) = self.inbox.try_recv() {
                work.push(more);
            }
        }
    }

    /// Carries out what the node wants, and returns its answers.
    fn carry_out(&mut self) -> Vec<(oneshot::Sender<Reply>, Reply)> {
        let mut answers = Vec::new();
        while let Some(output) = self.node.poll_output() {
            match output {
                Output::Commit { writes } => {
                    let input = match self.store.commit(writes) {
                        Ok(()) => {
                            self.failure = None;
                            self.checkpoints.note_commit(std::time::Instant::now());
                            Input::Committed
                        }
                        Err(error) => {
                            let failure = Some(mem::discriminant(&error));
                            if mem::replace(&mut self.failure, failure) != failure {
                                error!(
                                    error = &error as &dyn std::error::Error,
                                    "nothing is counted"
                                );
                            }
                            Input::CommitFailed
                        }
                    };
                    self.node.handle_input(self.clock.now(), input);
                }
                Output::Answer { request: RequestId(id), result } => {
                    answers.extend(self.waiting.remove(&id).map(|sender| (sender, result)));
                }
                // Without room, the next comparison repairs what is missing.
                Output::Publish { bytes } => drop(self.bus.try_send(bytes)),
                Output::Changed { counter, value } => self.publish(&counter, value),
                Output::StoreIsOld => {
                    warn!("the counter's store is an old copy; this node goes on as a new one");
                    let incarnation = random_incarnation();
                    self.node.handle_input(self.clock.now(), Input::Renew { incarnation });
                }
            }
        }
        let mut status = self.counter.status();
        for (name, value) in &mut status.values {
            *value = self.node.value(name).unwrap_or_default();
        }
        answers
    }

    /// Tells all subscribers of a counter.
    fn publish(&mut self, name: &CounterName, value: Value) {
        if let Some(subscribers) = self.subscribers.get_mut(name) {
            subscribers.updates.send_replace(update(name, value));
            subscribers.updated = Instant::now();
        }
    }

    /// Notes what changes without requests, if it was not noted a moment ago.
    fn note_status(&mut self, readiness: &Readiness) {
        let is_ready = self.node.is_ready();
        if is_ready == self.has_failed {
            self.has_failed = !is_ready;
            readiness.set_counting(is_ready);
            if is_ready {
                info!("the counter counts again");
            }
        }
        let mut status = self.counter.status();
        if status.is_ready == is_ready && status.noted.elapsed() < STATUS_INTERVAL {
            return;
        }
        status.nodes = self.node.nodes().collect();
        status.numbers = self.node.numbers();
        status.incarnation = self.node.incarnation();
        status.is_ready = is_ready;
        status.noted = std::time::Instant::now();
        drop(status);
        for subscribers in self.subscribers.values_mut() {
            if subscribers.updated.elapsed() >= SILENCE {
                subscribers.updates.send_modify(|_| {});
                subscribers.updated = Instant::now();
            }
        }
    }
}

fn status(node: &Node, names: &[CounterName]) -> Status {
    let value = |name: &CounterName| Some((name.clone(), node.value(name)?));
    Status {
        incarnation: node.incarnation(),
        values: names.iter().filter_map(value).collect(),
        nodes: Vec::new(),
        numbers: node.numbers(),
        is_ready: node.is_ready(),
        noted: std::time::Instant::now(),
    }
}

fn update(name: &CounterName, value: Value) -> Update {
    Update::new(&value_json(name, value))
}

/// An id that no node ever had.
pub(crate) fn random_incarnation() -> Incarnation {
    Incarnation(Uuid::new_v4().as_u128())
}
