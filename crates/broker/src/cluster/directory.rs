//! A node's copy of what the other nodes hold.

use std::collections::BTreeMap;

use seesaw_protocol::time::Instant;

use super::NODE_TIMEOUT;
use super::holding::{ClaimStamp, Holding, Summary, TokenDigest};
use super::node_id::NodeId;
use crate::ids::PeerId;

/// The maximum number of ids of other nodes that a node remembers, which bounds its memory to about 200 MB. Clients of
/// this node can't reach ids beyond the limit.
const REMOTE_IDS: usize = 1_000_000;

/// A change of the set of ids that other nodes hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Appeared(PeerId),
    Vanished(PeerId),
}

/// One node's holding of an id. Two nodes may hold the same id for a moment.
#[derive(Clone, Copy, Debug)]
struct Entry {
    node: NodeId,
    token: TokenDigest,
    claimed: ClaimStamp,
}

#[derive(Debug)]
struct Node {
    heard: Instant,
    /// The summary of its entries.
    summary: Summary,
    /// When the node's full list of holdings was last requested.
    asked: Option<Instant>,
    /// The sequence number of the latest local claim that the remote node may not have granted.
    missed: u64,
    /// The parts of its list that have arrived.
    parts: Option<Vec<Holding>>,
}

/// The other nodes, and the ids that they hold.
#[derive(Debug, Default)]
pub(super) struct Directory {
    nodes: BTreeMap<NodeId, Node>,
    ids: BTreeMap<PeerId, Vec<Entry>>,
}

impl Directory {
    /// The nodes that are heard.
    pub(super) fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.nodes.keys().copied()
    }

    /// How many ids other nodes hold.
    pub(super) fn len(&self) -> usize {
        self.ids.len()
    }

    /// The node that holds an id, and the digest of its client's token. If two nodes hold the id, returns the node that
    /// announced it last.
    pub(super) fn holder(&self, id: &str) -> Option<(NodeId, TokenDigest)> {
        self.ids.get(id)?.last().map(|entry| (entry.node, entry.token))
    }

    /// The node that was silent for the longest time, and when it was heard.
    pub(super) fn least_recently_heard(&self) -> Option<(Instant, NodeId)> {
        self.nodes.iter().map(|(id, node)| (node.heard, *id)).min()
    }

    /// Records that a message from `node` has arrived. Returns `false` if the node is unknown.
    pub(super) fn hear(&mut self, now: Instant, node: NodeId) -> bool {
        let Some(known) = self.nodes.get_mut(&node) else { return false };
        known.heard = now;
        true
    }

    /// Adds a node that holds nothing yet, and has missed this node's claims up to the sequence number `missed`.
    pub(super) fn add_node(&mut self, now: Instant, node: NodeId, missed: u64) {
        let summary = Summary::default();
        self.nodes.insert(node, Node { heard: now, summary, asked: None, missed, parts: None });
    }

    /// Notes that a claim of this node has succeeded without a node's answer.
    pub(super) fn note_missed(&mut self, node: NodeId, claimed: ClaimStamp) {
        if let Some(node) = self.nodes.get_mut(&node) {
            node.missed = node.missed.max(claimed.sequence);
        }
    }

    /// Whether `node` is known to have granted the successful local claim with the stamp `claimed`.
    pub(super) fn has_granted(&self, node: NodeId, claimed: ClaimStamp) -> bool {
        self.nodes.get(&node).is_some_and(|node| node.missed < claimed.sequence)
    }

    /// Removes a node and all that it held.
    pub(super) fn remove_node(&mut self, node: NodeId) -> Vec<Change> {
        if self.nodes.remove(&node).is_none() {
            return Vec::new();
        }
        let mut vanished = Vec::new();
        self.ids.retain(|id, entries| {
            entries.retain(|entry| entry.node != node);
            if entries.is_empty() {
                vanished.push(Change::Vanished(id.clone()));
            }
            !entries.is_empty()
        });
        vanished
    }

    /// Whether to request a node's list: its heartbeat's summary differs from the copy's, and no request was sent
    /// within [`NODE_TIMEOUT`]. A node sends each announcement before the heartbeat that includes it, so a difference
    /// means that announcements were lost.
    pub(super) fn wants_list(&mut self, now: Instant, node: NodeId, theirs: Summary) -> bool {
        let Some(node) = self.nodes.get_mut(&node) else {
            return false;
        };
        if node.summary == theirs {
            node.asked = None;
            return false;
        }
        if node.asked.is_some_and(|at| now < at + NODE_TIMEOUT) {
            return false;
        }
        node.asked = Some(now);
        true
    }

    /// Adds a part of a node's list; returns the list when it is complete.
    pub(super) fn collect(
        &mut self,
        node: NodeId,
        first: bool,
        last: bool,
        part: Vec<Holding>,
    ) -> Option<Vec<Holding>> {
        let node = self.nodes.get_mut(&node)?;
        if first {
            node.parts = Some(Vec::new());
        }
        let parts = node.parts.as_mut()?;
        if parts.len() + part.len() > REMOTE_IDS {
            node.parts = None;
            return None;
        }
        parts.extend(part);
        if last { node.parts.take() } else { None }
    }

    /// Replaces all that a node holds.
    pub(super) fn replace(&mut self, node: NodeId, all: &[Holding]) -> Vec<Change> {
        let listed: BTreeMap<_, _> = all.iter().map(|h| (h.id.clone(), h.claimed)).collect();
        let stale: Vec<_> = self
            .ids
            .iter()
            .flat_map(|(id, entries)| entries.iter().map(move |entry| (id, entry)))
            .filter(|(id, entry)| {
                entry.node == node
                    && listed.get(*id).is_none_or(|claimed| *claimed != entry.claimed)
            })
            .map(|(id, entry)| (id.clone(), entry.claimed))
            .collect();
        let mut changes: Vec<_> =
            all.iter().filter_map(|holding| self.insert(node, holding)).collect();
        let removed = stale.iter().filter_map(|(id, claimed)| self.remove(node, id, *claimed));
        changes.extend(removed);
        changes
    }

    /// Notes that a node holds an id.
    pub(super) fn insert(&mut self, node: NodeId, holding: &Holding) -> Option<Change> {
        let is_new = !self.ids.contains_key(&holding.id);
        if is_new && self.ids.len() >= REMOTE_IDS {
            return None;
        }
        let Holding { id, token, claimed } = holding.clone();
        let known = self.nodes.get_mut(&node)?;
        let entries = self.ids.entry(id.clone()).or_default();
        if let Some(old) = entries.iter().position(|entry| entry.node == node) {
            let Entry { token, claimed, .. } = entries.remove(old);
            known.summary.remove(&Holding { id: id.clone(), token, claimed });
        }
        entries.push(Entry { node, token, claimed });
        known.summary.add(holding);
        is_new.then_some(Change::Appeared(id))
    }

    /// Records that a node released an id. Only the holding with the stamp `claimed` is removed.
    pub(super) fn remove(
        &mut self,
        node: NodeId,
        id: &PeerId,
        claimed: ClaimStamp,
    ) -> Option<Change> {
        let entries = self.ids.get_mut(id)?;
        let old = entries.iter().position(|e| e.node == node && e.claimed == claimed)?;
        let Entry { token, .. } = entries.remove(old);
        if let Some(node) = self.nodes.get_mut(&node) {
            node.summary.remove(&Holding { id: id.clone(), token, claimed });
        }
        if !entries.is_empty() {
            return None;
        }
        self.ids.remove(id);
        Some(Change::Vanished(id.clone()))
    }

    /// Removes an id from the copies of all nodes.
    pub(super) fn forget(&mut self, id: &PeerId) -> Option<Change> {
        for Entry { node, token, claimed } in self.ids.remove(id)? {
            if let Some(node) = self.nodes.get_mut(&node) {
                node.summary.remove(&Holding { id: id.clone(), token, claimed });
            }
        }
        Some(Change::Vanished(id.clone()))
    }
}
