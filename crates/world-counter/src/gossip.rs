//! Decides when the node sends heartbeats and changed counts to the other nodes, and which nodes count as reachable.

use std::collections::BTreeSet;

use seesaw_protocol::time::Instant;

use crate::bulk::{self, Bulk};
use crate::counter::Counter;
use crate::counters::Counters;
use crate::entries::Entries;
use crate::ids::Incarnation;
use crate::limits::{ANNOUNCEMENT_INTERVAL, COUNTERS, HEARTBEAT_INTERVAL};
use crate::names::{CounterName, Kind, SoftwareVersion};
use crate::peers::{NodeStatus, Peers};
use crate::value::Value;
use crate::wire::Message;

#[derive(Debug)]
pub(crate) struct Gossip {
    version: SoftwareVersion,
    peers: Peers,
    /// Whether there is a bus at all. Without one, nothing is published.
    has_bus: bool,
    last_heartbeat: Instant,
    next_heartbeat: Instant,
    next_announcement: Instant,
}

/// The news of the counters, for nodes and for subscribers.
#[derive(Debug, Default)]
pub(crate) struct Announcement {
    /// Changes of the counters that some node names in its heartbeats.
    pub(crate) deltas: Vec<Message>,
    /// Changes of all other counters.
    pub(crate) bulk: Vec<(Kind, Bulk)>,
    pub(crate) changes: Vec<(CounterName, Value)>,
}

impl Gossip {
    pub(crate) fn new(now: Instant, version: SoftwareVersion) -> Self {
        Self {
            version,
            peers: Peers::default(),
            has_bus: false,
            last_heartbeat: now - HEARTBEAT_INTERVAL,
            next_heartbeat: now,
            next_announcement: now,
        }
    }

    pub(crate) const fn has_bus(&self) -> bool {
        self.has_bus
    }

    /// The bus has connected, and may have lost messages. Sends the next heartbeat early, so that other nodes see from
    /// its digests which counts this node lacks.
    pub(crate) fn connect(&mut self, now: Instant) {
        self.has_bus = true;
        self.hasten_heartbeat(now);
    }

    /// Schedules the next heartbeat for now, but at least a tenth of a second after the previous heartbeat. Otherwise a
    /// bus that keeps dropping messages would be sent even more.
    pub(crate) fn hasten_heartbeat(&mut self, now: Instant) {
        let soon = now.max(self.last_heartbeat + ANNOUNCEMENT_INTERVAL);
        self.next_heartbeat = self.next_heartbeat.min(soon);
    }

    pub(crate) fn next_wake(&self, counters: &Counters) -> Instant {
        if counters.has_news() {
            self.next_heartbeat.min(self.next_announcement)
        } else {
            self.next_heartbeat
        }
    }

    /// Forgets the nodes that have been silent for [`NODE_AGE`](crate::limits::NODE_AGE).
    pub(crate) fn forget_silent(&mut self, now: Instant) {
        self.peers.forget_silent(now);
    }

    /// The heartbeat, if it is due.
    pub(crate) fn take_heartbeat(&mut self, now: Instant, counters: &Counters) -> Option<Message> {
        if self.next_heartbeat > now {
            return None;
        }
        self.last_heartbeat = now;
        self.next_heartbeat = now + HEARTBEAT_INTERVAL;
        let digest = |counter: &Counter| (counter.name().clone(), counter.entries().digest());
        let plain = counters.named().iter().filter(|it| it.name().kind() == Kind::Plain);
        let digests = plain.map(digest).collect();
        Some(Message::Heartbeat { version: self.version.clone(), digests })
    }

    /// Returns the changes, if an announcement is due.
    pub(crate) fn take_announcement(
        &mut self,
        now: Instant,
        counters: &mut Counters,
    ) -> Announcement {
        let mut announcement = Announcement::default();
        if !counters.has_news() || self.next_announcement > now {
            return announcement;
        }
        let mut others = Kind::ALL.map(|_| Vec::new());
        for (news, is_named) in counters.announce() {
            if news.own.is_some() || news.value.is_some() {
                self.next_announcement = now + ANNOUNCEMENT_INTERVAL;
            }
            if self.has_bus
                && let Some(own) = news.own
            {
                let counter = news.name.clone();
                let entries = vec![own];
                if is_named || self.peers.is_named(&counter) {
                    announcement.deltas.push(Message::Delta { counter, entries });
                } else {
                    others[counter.kind() as usize].push((counter, entries));
                }
            }
            announcement.changes.extend(news.value.map(|value| (news.name, value)));
        }
        for (kind, counts) in Kind::ALL.into_iter().zip(others) {
            announcement.bulk.extend(bulk::packed(counts).into_iter().map(|it| (kind, it)));
        }
        announcement
    }

    /// Records a message from `node`. A new node triggers an early heartbeat, so that it soon learns of this node.
    pub(crate) fn hear(&mut self, now: Instant, node: Incarnation) {
        if self.peers.hear(now, node) {
            self.hasten_heartbeat(now);
        }
    }

    pub(crate) fn knows(&self, node: Incarnation) -> bool {
        self.peers.is_known(node)
    }

    /// Compares the digests of another node with the counters. Returns the pulls to send.
    pub(crate) fn compare(
        &mut self,
        now: Instant,
        from: Incarnation,
        version: SoftwareVersion,
        digests: Vec<(CounterName, u64)>,
        counters: &Counters,
    ) -> Vec<Message> {
        let mut named = BTreeSet::new();
        let mut different = BTreeSet::new();
        let mut pulls = Vec::new();
        let none = Entries::default();
        for (name, digest) in digests.into_iter().take(COUNTERS) {
            if !counters.keeps(&name) || !named.insert(name.clone()) {
                continue;
            }
            let entries = counters.find(&name).map_or(&none, Counter::entries);
            if entries.digest() != digest {
                different.insert(name.clone());
                pulls.push(Message::Pull {
                    to: from,
                    counter: name,
                    known: entries.iter().collect(),
                });
            }
        }
        self.peers.compare(now, from, version, named, different);
        pulls
    }

    /// Records a comparison of trees. `equal` is a time up to which this node has all counts of the other node's tree,
    /// or `None` if the trees still differ.
    pub(crate) fn compare_trees(&mut self, from: Incarnation, kind: Kind, equal: Option<Instant>) {
        self.peers.compare_trees(from, kind, equal);
    }

    /// Records that a node has answered a pull.
    pub(crate) fn answered(&mut self, from: Incarnation, counter: &CounterName) {
        self.peers.answered(from, counter);
    }

    pub(crate) fn nodes(&self, now: Instant) -> impl Iterator<Item = NodeStatus> {
        self.peers.iter(now)
    }
}
