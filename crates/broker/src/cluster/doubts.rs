//! Tracks *doubts*: this node holds an id, but another node has announced that an earlier client holds the same id.
//!
//! That announcement may have been delayed by a partition, and the earlier client may have left long ago. So this node
//! sends a new claim as a question, and gives the id up only if the other node denies that claim. The denial repeats
//! the claim's stamp, which proves that the denial is fresh.

use std::collections::BTreeMap;

use seesaw_protocol::time::Instant;

use super::NODE_TIMEOUT;
use super::holding::{ClaimStamp, TokenDigest};
use super::node_id::NodeId;
use crate::ids::PeerId;

/// A question to another node, whether it still holds an id.
#[derive(Clone, Copy, Debug)]
pub(super) struct Doubt {
    /// The token of that node's client.
    pub(super) token: TokenDigest,
    /// The stamp of the claim that was sent as the question.
    pub(super) claimed: ClaimStamp,
    pub(super) asked: Instant,
}

/// The open questions: at most one for each id of this node and each other node.
#[derive(Debug, Default)]
pub(super) struct Doubts {
    by_id: BTreeMap<(PeerId, NodeId), Doubt>,
    by_stamp: BTreeMap<ClaimStamp, (PeerId, NodeId)>,
}

impl Doubts {
    pub(super) fn find(&self, id: &PeerId, node: NodeId) -> Option<&Doubt> {
        self.by_id.get(&(id.clone(), node))
    }

    pub(super) fn insert(&mut self, id: PeerId, node: NodeId, doubt: Doubt) {
        if let Some(old) = self.by_id.insert((id.clone(), node), doubt) {
            self.by_stamp.remove(&old.claimed);
        }
        self.by_stamp.insert(doubt.claimed, (id, node));
    }

    /// Closes the question with this stamp, and returns the peer id that it was about. Returns `None` if the stamp is
    /// unknown or the answer is overdue, because a late answer may be out of date.
    pub(super) fn answer(&mut self, now: Instant, claimed: ClaimStamp) -> Option<PeerId> {
        let doubt = self.by_id.get(self.by_stamp.get(&claimed)?)?;
        if doubt.is_overdue(now) { None } else { self.remove(claimed) }
    }

    /// The questions to a node that must be asked again, each with the token of that node's client.
    pub(super) fn overdue(&self, now: Instant, node: NodeId) -> Vec<(PeerId, TokenDigest)> {
        let overdue = self.by_id.iter().filter(|((_, of), it)| *of == node && it.is_overdue(now));
        overdue.map(|((id, _), doubt)| (id.clone(), doubt.token)).collect()
    }

    /// Drops the questions about an id that this node has given up.
    pub(super) fn forget_id(&mut self, id: &PeerId) {
        let all = (id.clone(), NodeId(0))..=(id.clone(), NodeId(u64::MAX));
        while let Some((_, doubt)) = self.by_id.range(all.clone()).next() {
            self.remove(doubt.claimed);
        }
    }

    /// Drops the questions to a node that is lost.
    pub(super) fn forget_node(&mut self, node: NodeId) {
        self.by_id.retain(|(_, of), _| *of != node);
        self.by_stamp.retain(|_, (_, of)| *of != node);
    }

    fn remove(&mut self, claimed: ClaimStamp) -> Option<PeerId> {
        let key = self.by_stamp.remove(&claimed)?;
        self.by_id.remove(&key);
        Some(key.0)
    }
}

impl Doubt {
    fn is_overdue(&self, now: Instant) -> bool {
        self.asked + NODE_TIMEOUT <= now
    }
}
