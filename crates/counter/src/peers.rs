//! The other nodes from which this node has received messages.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use protocol::time::Instant;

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
    /// For how long this node can't say that it knows all that the other one does. That is about a
    /// second while others count, and grows when messages do not arrive.
    pub lag: Duration,
}

#[derive(Debug)]
struct Peer {
    version: SoftwareVersion,
    heard: Instant,
    /// When this node knew all that the other did.
    equal: Instant,
    /// When the pulls of `pulled` were sent.
    pulled_at: Instant,
    /// The counters that the other was asked for, and has not answered.
    pulled: BTreeSet<CounterName>,
    /// The counters that its last heartbeat named. It may understand nothing about others.
    named: BTreeSet<CounterName>,
    /// When this node knew all of the other's tree for each [`Kind`], if both have one.
    tree_equal: [Option<Instant>; 2],
}

#[derive(Debug, Default)]
pub(crate) struct Peers(BTreeMap<Incarnation, Peer>);

impl Peers {
    /// Notes that a node is there. Returns whether it was not heard before.
    pub(crate) fn hear(&mut self, now: Instant, node: Incarnation) -> bool {
        if let Some(peer) = self.0.get_mut(&node) {
            peer.heard = now;
            return false;
        }
        if self.0.len() >= NODES {
            self.forget_most_silent();
        }
        let version = SoftwareVersion::default();
        let (pulled, named, tree_equal) = (BTreeSet::new(), BTreeSet::new(), [None; 2]);
        let peer =
            Peer { version, heard: now, equal: now, pulled_at: now, pulled, named, tree_equal };
        self.0.insert(node, peer);
        true
    }

    pub(crate) fn is_known(&self, node: Incarnation) -> bool {
        self.0.contains_key(&node)
    }

    /// A node has told its digests. `different` are the counters of which it has other entries, and which
    /// it is asked for now.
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

    /// This node has all that the tree of another had at the time `equal`, or it has found that they
    /// differ.
    pub(crate) fn compare_trees(&mut self, node: Incarnation, kind: Kind, equal: Option<Instant>) {
        if let Some(peer) = self.0.get_mut(&node) {
            let known = &mut peer.tree_equal[kind as usize];
            *known = (*known).max(equal).or(Some(peer.heard));
        }
    }

    /// A node has answered a pull.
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

    fn forget_most_silent(&mut self) {
        let most_silent = self.0.iter().min_by_key(|(_, peer)| peer.heard).map(|(node, _)| *node);
        if let Some(node) = most_silent {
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
