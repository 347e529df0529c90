//! The part of the counter that the handlers of requests use: its values, and a way to reach
//! the [`Worker`](super::Worker).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use ::counter::{
    Answer, Correction, CounterName, Incarnation, Input, Node, NodeStatus, Numbers, Refusal,
    RequestId, Value,
};
use tokio::sync::{mpsc, oneshot, watch};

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

/// A job for the node, and whom to answer if it is a request.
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
    /// How many counters the node keeps, besides retired ones.
    pub(crate) counters: usize,
    /// The other nodes, as of `noted`.
    pub(crate) nodes: Vec<NodeStatus>,
    pub(crate) numbers: Numbers,
    pub(crate) is_ready: bool,
    /// When all this was noted.
    pub(crate) noted: Instant,
}

impl WorldCounter {
    /// `names` are those of the configuration.
    pub(crate) fn new(inbox: mpsc::Sender<Work>, node: Node, names: Vec<CounterName>) -> Self {
        let (status, node) = (Mutex::new(Status::of(&node)), Mutex::new(node));
        let (next_request, followers) = (AtomicU64::new(0), Mutex::default());
        Self(Arc::new(Shared { inbox, next_request, names, node, followers, status }))
    }

    /// Sends the node a request, and waits until the answer is durable. `None` if the server stops
    /// before.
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

    /// Tells the node what came from the bus. False if the counter has stopped.
    pub(crate) async fn tell(&self, input: Input) -> bool {
        self.0.inbox.send(Work { job: Job::Input(input), reply: None }).await.is_ok()
    }

    /// The names of the configuration, without those that only a pattern allows.
    pub(crate) fn names(&self) -> &[CounterName] {
        &self.0.names
    }

    /// The value of a counter; zero if there is none of this name.
    pub(crate) fn value(&self, name: &CounterName) -> Value {
        self.node().value(name).unwrap_or_default()
    }

    /// The updates of a counter; `None` if the server stops.
    pub(super) fn subscribe(&self, name: &CounterName) -> Option<watch::Receiver<Update>> {
        // The value is read within the lock, so that no change is published between the two.
        let mut followers = self.followers();
        followers.follow(name, self.value(name))
    }

    /// The node, which only the worker changes. It shows only what is durable, and is not locked during a
    /// commit. Whoever has it must not lock anything else.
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

/// After a panic of the worker the last values can still be read.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
