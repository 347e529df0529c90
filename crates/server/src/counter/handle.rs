//! The handle through which request handlers read the counter's values and send jobs to the [`Worker`](super::Worker).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use tokio::sync::{mpsc, oneshot, watch};
use world_counter::{
    Answer, Correction, CounterName, Incarnation, Input, Node, NodeStatus, Numbers, Refusal,
    RequestId, Value,
};

use super::followers::Followers;
use super::live::Update;

/// The answer to a request, or why it was refused.
pub(crate) type Reply = Result<Answer, Refusal>;

/// What the node is to do.
#[derive(Debug)]
pub(crate) enum Job {
    Input(Input),
    Correct(RequestId, BTreeMap<CounterName, Correction>),
}

/// A job for the node, with a reply channel if the job is a request.
#[derive(Debug)]
pub(crate) struct Work {
    pub(crate) job: Job,
    pub(crate) reply: Option<(RequestId, oneshot::Sender<Reply>)>,
}

/// The counter, for the handlers of requests. Clones share it.
#[derive(Clone, Debug)]
pub(crate) struct WorldCounter(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    inbox: mpsc::Sender<Work>,
    next_request: AtomicU64,
    names: Vec<CounterName>,
    node: Mutex<Node>,
    followers: Mutex<Followers>,
    status: Mutex<Status>,
}

/// The latest status that the node announced.
#[derive(Clone, Debug)]
pub(crate) struct Status {
    pub(crate) incarnation: Incarnation,
    /// How many counters the node keeps, excluding retired ones.
    pub(crate) counters: usize,
    /// The other nodes, as of `noted`.
    pub(crate) nodes: Vec<NodeStatus>,
    pub(crate) numbers: Numbers,
    pub(crate) is_ready: bool,
    /// When this snapshot was taken.
    pub(crate) noted: Instant,
}

impl WorldCounter {
    /// `names` are the counters that the configuration lists by name.
    pub(crate) fn new(inbox: mpsc::Sender<Work>, node: Node, names: Vec<CounterName>) -> Self {
        let status = Mutex::new(Status::of(&node));
        let node = Mutex::new(node);
        Self(Arc::new(Shared {
            inbox,
            next_request: AtomicU64::new(0),
            names,
            node,
            followers: Mutex::default(),
            status,
        }))
    }

    /// Sends a request to the node, and waits until the answer is durable. `None` if the server stops first.
    pub(crate) async fn request(&self, input: impl FnOnce(RequestId) -> Input) -> Option<Reply> {
        self.submit(|id| Job::Input(input(id))).await
    }

    /// As [`WorldCounter::request`], for the owner's corrections.
    pub(super) async fn correct(&self, all: BTreeMap<CounterName, Correction>) -> Option<Reply> {
        self.submit(|id| Job::Correct(id, all)).await
    }

    async fn submit(&self, job: impl FnOnce(RequestId) -> Job) -> Option<Reply> {
        let id = RequestId(self.0.next_request.fetch_add(1, Ordering::Relaxed));
        let (sender, answer) = oneshot::channel();
        let work = Work { job: job(id), reply: Some((id, sender)) };
        self.0.inbox.send(work).await.ok()?;
        answer.await.ok()
    }

    /// Passes an input from the bus to the node. Returns `false` if the counter has stopped.
    pub(crate) async fn tell(&self, input: Input) -> bool {
        self.0.inbox.send(Work { job: Job::Input(input), reply: None }).await.is_ok()
    }

    /// The counters that the configuration lists by name. Counters that only match a pattern are not included.
    pub(crate) fn names(&self) -> &[CounterName] {
        &self.0.names
    }

    /// The value of a counter; zero if there is none of this name.
    pub(crate) fn value(&self, name: &CounterName) -> Value {
        self.node().value(name).unwrap_or_default()
    }

    /// The updates of a counter; `None` if the server stops.
    pub(super) fn subscribe(&self, name: &CounterName) -> Option<watch::Receiver<Update>> {
        // Read the value under the followers' lock, so that no update is missed between reading and subscribing.
        let mut followers = self.followers();
        followers.follow(name, self.value(name))
    }

    /// Locks the node, which only the worker changes. The node exposes only durable values, and is not locked during a
    /// commit. Do not take another lock while holding this guard.
    pub(super) fn node(&self) -> MutexGuard<'_, Node> {
        locked(&self.0.node)
    }

    pub(super) fn followers(&self) -> MutexGuard<'_, Followers> {
        locked(&self.0.followers)
    }

    /// The latest status that the node announced.
    pub(crate) fn status(&self) -> MutexGuard<'_, Status> {
        locked(&self.0.status)
    }
}

impl Status {
    pub(super) fn of(node: &Node) -> Self {
        Self {
            incarnation: node.incarnation(),
            counters: node.counter_count(),
            nodes: node.nodes().collect(),
            numbers: node.numbers(),
            is_ready: node.is_ready(),
            noted: Instant::now(),
        }
    }
}

/// Ignores poisoning, so that the last values stay readable after the worker panics.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
