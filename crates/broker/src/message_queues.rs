//! The queues of messages to absent peers. A message whose destination is not registered is queued
//! until the destination connects or the message expires.

use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::signalling::Envelope;
use seesaw_protocol::time::Instant;

use crate::config::{Config, charged_bytes};
use crate::ids::{PeerId, Source};
use crate::shares::Shares;

/// One source may use at most half of the free space in the queue of one absent peer. The share is large because a
/// whole class behind one address may be calling a host that is reloading.
const SOURCE_DIVISOR_PER_PEER: usize = 2;

/// One source may use at most an eighth of the free space of all queues.
const SOURCE_DIVISOR: usize = 8;

/// One sender may use at most 1/32 of the free space of all queues. A sender is one client; a source may have many.
const SENDER_DIVISOR: usize = 32;

/// One queue of messages for each absent peer.
///
/// Invariant: `deadlines` holds each sender of each queue exactly once, and no queue and no list
/// of a sender's messages is empty.
#[derive(Debug)]
pub(crate) struct MessageQueues<P> {
    queues: BTreeMap<PeerId, Queue<P>>,
    /// When the messages of a route expire, the earliest first.
    deadlines: BTreeSet<(Instant, Route)>,
    /// Charged bytes in all queues, by source.
    by_source: Shares<Source>,
    /// Charged bytes in all queues, by sender.
    by_sender: Shares<PeerId>,
    /// The number of messages queued so far; orders the messages of different senders.
    sequence: u64,
}

/// The sender and the destination of a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Route {
    pub(crate) src: PeerId,
    pub(crate) dst: PeerId,
}

/// The messages to one absent peer.
#[derive(Debug)]
struct Queue<P> {
    senders: BTreeMap<PeerId, SenderMessages<P>>,
    /// Charged bytes in this queue, by source.
    by_source: Shares<Source>,
}

/// The messages of one sender to one absent peer. They expire together.
#[derive(Debug)]
struct SenderMessages<P> {
    deadline: Instant,
    messages: Vec<QueuedMessage<P>>,
}

#[derive(Debug)]
struct QueuedMessage<P> {
    sequence: u64,
    /// Charged bytes.
    bytes: usize,
    source: Source,
    message: Envelope<P>,
}

/// The error of [`MessageQueues::push`]: a limit was reached, and the message is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct QueueFull;

impl<P> MessageQueues<P> {
    pub(crate) fn new() -> Self {
        Self {
            queues: BTreeMap::new(),
            deadlines: BTreeSet::new(),
            by_source: Shares::default(),
            by_sender: Shares::default(),
            sequence: 0,
        }
    }

    /// Charged bytes in all queues.
    pub(crate) const fn bytes(&self) -> usize {
        self.by_source.total()
    }

    /// When the next messages expire.
    pub(crate) fn next_expiry(&self) -> Option<Instant> {
        self.deadlines.first().map(|(deadline, _)| *deadline)
    }

    /// Queues a message of `wire_bytes` from `source`, unless that would exceed a limit of `config`.
    pub(crate) fn push(
        &mut self,
        now: Instant,
        route: Route,
        source: Source,
        (message, wire_bytes): (Envelope<P>, usize),
        config: &Config,
    ) -> Result<(), QueueFull> {
        let bytes = charged_bytes(wire_bytes);
        let queue = self.queues.get(&route.dst);
        let sender = queue.and_then(|queue| queue.senders.get(&route.src));
        let earlier = sender.map_or(0, |sender| sender.messages.len());
        let per_peer = config.max_queued_bytes_per_peer;
        let admitted = earlier < config.max_queued_per_sender
            && bytes <= per_peer
            && queue.is_none_or(|queue| {
                queue.by_source.admits(&source, bytes, per_peer, SOURCE_DIVISOR_PER_PEER)
            })
            && self.by_source.admits(&source, bytes, config.max_queued_bytes, SOURCE_DIVISOR)
            && self.by_sender.admits(&route.src, bytes, config.max_queued_bytes, SENDER_DIVISOR);
        if !admitted {
            return Err(QueueFull);
        }
        self.sequence += 1;
        let queued = QueuedMessage { sequence: self.sequence, bytes, source, message };
        self.insert(now + config.expire_timeout, route, queued);
        Ok(())
    }

    fn insert(&mut self, deadline: Instant, route: Route, queued: QueuedMessage<P>) {
        self.by_source.add(queued.source, queued.bytes);
        self.by_sender.add(route.src.clone(), queued.bytes);
        let queue = self
            .queues
            .entry(route.dst.clone())
            .or_insert_with(|| Queue { senders: BTreeMap::new(), by_source: Shares::default() });
        queue.by_source.add(queued.source, queued.bytes);
        if let Some(sender) = queue.senders.get_mut(&route.src) {
            sender.messages.push(queued);
        } else {
            let sender = SenderMessages { deadline, messages: vec![queued] };
            queue.senders.insert(route.src.clone(), sender);
            self.deadlines.insert((deadline, route));
        }
    }

    /// Removes and returns all messages to `dst`, in the order in which they were queued, with the
    /// source of each.
    pub(crate) fn take(&mut self, dst: &PeerId) -> Vec<(Source, Envelope<P>)> {
        let Some(queue) = self.queues.remove(dst) else {
            return Vec::new();
        };
        let mut queued = Vec::new();
        for (src, sender) in queue.senders {
            self.give_back(&src, &sender.messages);
            self.deadlines.remove(&(sender.deadline, Route { src, dst: dst.clone() }));
            queued.extend(sender.messages);
        }
        queued.sort_unstable_by_key(|queued| queued.sequence);
        queued.into_iter().map(|queued| (queued.source, queued.message)).collect()
    }

    /// Drops the messages of one route whose deadline has passed and returns the route; `None` if
    /// there is no such route.
    pub(crate) fn pop_expired(&mut self, now: Instant) -> Option<Route> {
        if self.next_expiry()? > now {
            return None;
        }
        let (_, route) = self.deadlines.pop_first()?;
        let queue = self.queues.get_mut(&route.dst)?;
        let sender = queue.senders.remove(&route.src)?;
        for queued in &sender.messages {
            queue.by_source.remove(&queued.source, queued.bytes);
        }
        if queue.senders.is_empty() {
            self.queues.remove(&route.dst);
        }
        self.give_back(&route.src, &sender.messages);
        Some(route)
    }

    /// Releases the bytes of one sender's messages from the totals by source and by sender.
    fn give_back(&mut self, src: &PeerId, messages: &[QueuedMessage<P>]) {
        for queued in messages {
            self.by_source.remove(&queued.source, queued.bytes);
            self.by_sender.remove(src, queued.bytes);
        }
    }
}
