//! Group commit: holds back the answer to each request until its change is durable. One commit runs at a time, and
//! requests that arrive meanwhile go into the next one.

use core::mem;

use crate::exchange::NodeView;
use crate::ids::{Id, RequestId};

/// A request that was accepted.
#[derive(Debug)]
pub(crate) struct Accepted {
    pub(crate) request: RequestId,
    pub(crate) reply: Reply,
}

/// The answer to give when the change is durable.
#[derive(Debug)]
pub(crate) enum Reply {
    /// The value of this counter.
    Value(Id),
    /// The node's side of a hand-off.
    HandOff(NodeView),
    /// The owner's corrections are made.
    Corrected,
}

#[derive(Debug, Default)]
pub(crate) struct Commits {
    /// The requests of the commit that is under way.
    in_flight: Option<Vec<Accepted>>,
    /// The requests for the next commit.
    waiting: Vec<Accepted>,
    has_failed: bool,
}

impl Commits {
    /// Queues a request, to be answered after the next commit.
    pub(crate) fn accept(&mut self, request: RequestId, reply: Reply) {
        self.waiting.push(Accepted { request, reply });
    }

    /// Whether requests wait for a commit that can begin now.
    pub(crate) fn is_wanted(&self) -> bool {
        !self.waiting.is_empty() && self.in_flight.is_none()
    }

    pub(crate) const fn is_idle(&self) -> bool {
        self.in_flight.is_none()
    }

    /// Begins a commit with the requests that wait.
    pub(crate) fn begin(&mut self) {
        self.in_flight = Some(mem::take(&mut self.waiting));
    }

    /// Takes the waiting requests without a commit, for example because they changed nothing.
    pub(crate) fn take_waiting(&mut self) -> Vec<Accepted> {
        mem::take(&mut self.waiting)
    }

    /// Ends the current commit as durable, and returns its requests. Returns `None` if no commit is in progress.
    pub(crate) fn succeed(&mut self) -> Option<Vec<Accepted>> {
        let answered = self.in_flight.take()?;
        self.has_failed = false;
        Some(answered)
    }

    /// Ends the current commit as failed, and returns its requests and all later ones. Returns `None` if no commit is
    /// in progress.
    pub(crate) fn fail(&mut self) -> Option<Vec<Accepted>> {
        let mut refused = self.in_flight.take()?;
        refused.append(&mut self.waiting);
        self.has_failed = true;
        Some(refused)
    }

    /// Whether the last commit failed.
    pub(crate) const fn has_failed(&self) -> bool {
        self.has_failed
    }
}
