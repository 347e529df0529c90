//! The other nodes from which this node has received messages.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;

use crate::ids::Incarnation;
use crate::limits::{NODE_AGE, NODES};
use crate::names::{CounterName, Kind, SoftwareVersion};

/// Another node, as operators see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeStatus {
    /// The node.
    pub incarnation: Incarnation,
    /// The version of its program.
    pub version: SoftwareVersion,
    /// How long ago it was heard.
    pub silent_for: Duration,
    /// The time since this node last knew that it had all counts of the other node. It is about a second while other
    /// nodes count, and grows when messages do not arrive.
    pub lag: Duration,
}

#[derive(Debug)]
struct Peer {
    version: SoftwareVersion,
    heard: Instant,
    /// The last time at which this node had all of the peer's counts of named counters.
    equal: Instant,
    /// When the pulls of `pulled` were sent.
    pulled_at: Instant,
    /// The counters for which the peer has not answered a pull yet.
    pulled: BTreeSet<CounterName>,
    /// The counters that the peer's last heartbeat named. The peer may not understand messages about other counters.
    named: BTreeSet<CounterName>,
    /// For each [`Kind`], the last time at which this node had all of the peer's tree. `None` unless both have a tree.
    tree_equal: [Option<Instant>; 2],
}

#[derive(Debug, Default)]
pub(crate) struct Peers(BTreeMap<Incarnation, Peer>);

impl Peers {
    /// Records a message from `node`. Returns `true` if the node is new.
    pub(crate) fn hear(&mut self, now: Instant, node: Incarnation) -> bool {
        if let Some(peer) = self.0.get_mut(&node) {
            peer.heard = now;
            return false;
        }
        if self.0.len() >= NODES {
            self.forget_least_recently_heard();
        }
        let version = SoftwareVersion::default();
        let peer = Peer {
            version,
            heard: now,
            equal: now,
            pulled_at: now,
            pulled: BTreeSet::new(),
            named: BTreeSet::new(),
            tree_equal: [None; 2],
        };
        self.0.insert(node, peer);
        true
    }

    pub(crate) fn is_known(&self, node: Incarnation) -> bool {
        self.0.contains_key(&node)
    }

    /// Records a node's heartbeat. `different` holds the counters whose digests differ, which are being pulled now.
    pub(crate) fn compare(
        &mut self,
        now: Instant,
        node: Incarnation,
        version: SoftwareVersion,
        named: BTreeSet<CounterName>,
        different: BTreeSet<CounterName>,
    ) {
        if let Some(peer) = self.0.get_mut(&node) {
            peer.version = version;
            peer.named = named;
            peer.pulled_at = now;
            peer.pulled = different;
            peer.note_equality();
        }
    }

    /// Whether the heartbeats of some node name this counter.
    pub(crate) fn is_named(&self, counter: &CounterName) -> bool {
        self.0.values().any(|peer| peer.named.contains(counter))
    }

    /// Records a comparison of trees. `equal` is a time up to which this node has all counts of the other node's tree,
    /// or `None` if the trees still differ.
    pub(crate) fn compare_trees(&mut self, node: Incarnation, kind: Kind, equal: Option<Instant>) {
        if let Some(peer) = self.0.get_mut(&node) {
            let known = &mut peer.tree_equal[kind as usize];
            *known = (*known).max(equal).or(Some(peer.heard));
        }
    }

    /// Records that a node has answered a pull.
    pub(crate) fn answered(&mut self, node: Incarnation, counter: &CounterName) {
        if let Some(peer) = self.0.get_mut(&node)
            && peer.pulled.remove(counter)
        {
            peer.note_equality();
        }
    }

    pub(crate) fn iter(&self, now: Instant) -> impl Iterator<Item = NodeStatus> {
        self.0.iter().map(move |(node, peer)| NodeStatus {
            incarnation: *node,
            version: peer.version.clone(),
            silent_for: now.saturating_since(peer.heard),
            lag: now
                .saturating_since(peer.tree_equal.into_iter().flatten().fold(peer.equal, Ord::min)),
        })
    }

    /// Forgets the nodes that have been silent for [`NODE_AGE`].
    pub(crate) fn forget_silent(&mut self, now: Instant) {
        self.0.retain(|_, peer| now.saturating_since(peer.heard) < NODE_AGE);
    }

    fn forget_least_recently_heard(&mut self) {
        let least_recently_heard =
            self.0.iter().min_by_key(|(_, peer)| peer.heard).map(|(node, _)| *node);
        if let Some(node) = least_recently_heard {
            self.0.remove(&node);
        }
    }
}

impl Peer {
    fn note_equality(&mut self) {
        if self.pulled.is_empty() {
            self.equal = self.pulled_at;
        }
    }
}
