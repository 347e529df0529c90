//! Fetches the counts that a node lacks when there are many counters. The node *walks* down another node's tree of
//! digests, into the ranges that differ from its own. It walks one other node at a time, so that nothing is fetched
//! twice, and sends the next request only when the previous one is answered.

use std::collections::VecDeque;

use seesaw_protocol::time::Instant;

use crate::bulk::{self, Bulk};
use crate::counters::Counters;
use crate::ids::Incarnation;
use crate::limits::{ANSWER_BYTES, ANSWER_TIMEOUT, ASKED_RANGES, NODES};
use crate::tree::{PARTS, Range, Tree};

/// A range with at most this many counters is sent whole. That takes about as many bytes as the digests of its parts.
const FEW: usize = 2;

/// The same threshold for a range in which the requester has no counters, so that every counter differs.
const FEW_IF_ALL_DIFFER: usize = 128;

#[derive(Debug, Default)]
pub(crate) struct Walks {
    /// The queue of nodes to walk, because their summaries differed.
    wanted: VecDeque<Incarnation>,
    walk: Option<Walk>,
    /// The number of the last request.
    request: u64,
}

#[derive(Debug)]
struct Walk {
    node: Incarnation,
    began: Instant,
    asked_at: Instant,
    /// The ranges that wait for an answer.
    asked: Vec<Range>,
    /// The ranges still to request. The deepest go first, which keeps this list short.
    pending: Vec<Range>,
}

impl Walks {
    /// Queues a walk of `node`, whose summary differs.
    pub(crate) fn want(&mut self, node: Incarnation) {
        if !self.wanted.contains(&node) && self.wanted.len() < NODES {
            self.wanted.push_back(node);
        }
    }

    /// Whether more ranges differ than fit into one request, so that many counts are still to come.
    pub(crate) fn has_far_to_go(&self) -> bool {
        self.walk.as_ref().is_some_and(|walk| !walk.pending.is_empty())
    }

    /// The next request, unless a response is outstanding.
    pub(crate) fn ask(&mut self, now: Instant, tree: &Tree) -> Option<Bulk> {
        let has_timed_out =
            self.walk.as_ref().is_some_and(|walk| now >= walk.asked_at + ANSWER_TIMEOUT);
        if has_timed_out {
            self.walk = None;
        }
        if self.walk.is_none() {
            let node = self.wanted.pop_front()?;
            self.walk = Some(Walk {
                node,
                began: now,
                asked_at: now,
                asked: Vec::new(),
                pending: vec![Range::default()],
            });
        }

        let walk = self.walk.as_mut()?;
        if !walk.asked.is_empty() {
            // The previous request has not been answered yet.
            return None;
        }
        walk.asked = walk.pending.split_off(walk.pending.len().saturating_sub(ASKED_RANGES));
        walk.asked_at = now;
        self.request += 1;
        let ranges = walk.asked.iter().map(|range| (*range, tree.digest(*range))).collect();
        Some(Bulk::Ask { to: walk.node, request: self.request, ranges })
    }

    /// Handles a response. If it completes the walk, returns the time at which the walk began. This node now has all
    /// counts that the other node had at that time.
    pub(crate) fn take_answer(
        &mut self,
        (from, request): (Incarnation, u64),
        parts: Vec<Option<[u64; PARTS]>>,
        tree: &Tree,
    ) -> Option<Instant> {
        let walk = self.walk.as_mut()?;
        let is_awaited = request == self.request && walk.node == from;
        if !is_awaited || parts.is_empty() {
            return None;
        }

        // A response may cover only the first ranges. The others are requested again.
        let unanswered = walk.asked.split_off(parts.len().min(walk.asked.len()));
        walk.pending.extend(unanswered);
        for (range, digests) in walk.asked.drain(..).zip(parts) {
            let parts = range.parts().into_iter().flatten().zip(digests.into_iter().flatten());
            // A digest of zero means that the other node has nothing to fetch in that part.
            let different =
                parts.filter(|(part, theirs)| ![0, tree.digest(*part)].contains(theirs));
            walk.pending.extend(different.map(|(part, _)| part));
        }

        if !walk.pending.is_empty() {
            return None;
        }
        let began = walk.began;
        self.walk = None;
        Some(began)
    }
}

/// The messages that answer a request from the node `to`.
pub(crate) fn answer(
    (to, request): (Incarnation, u64),
    ranges: &[(Range, u64)],
    counters: &Counters,
    tree: &Tree,
) -> Vec<Bulk> {
    let mut counts = Vec::new();
    let mut parts = Vec::new();
    let mut bytes = 0;
    for &(range, theirs) in ranges.iter().take(ASKED_RANGES) {
        if bytes >= ANSWER_BYTES {
            break;
        }
        if tree.digest(range) == theirs {
            parts.push(None);
            continue;
        }
        let few = if theirs == 0 { FEW_IF_ALL_DIFFER } else { FEW };
        let divided = if tree.within(range).nth(few).is_some() { range.parts() } else { None };
        parts.push(divided.map(|parts| parts.map(|part| tree.digest(part))));
        if divided.is_some() {
            continue;
        }
        for (id, _) in tree.within(range) {
            let counter = counters.at(id);
            let its = (counter.name().clone(), counter.entries().iter().collect());
            bytes += bulk::size(&its);
            counts.push(its);
        }
    }
    let mut messages = bulk::packed(counts);
    messages.push(Bulk::Answer { to, request, parts });
    messages
}
