//! The claims of this node that are being decided.

use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;

use super::holding::{ClaimStamp, Holding};
use super::node_id::NodeId;
use crate::ids::{PeerId, SocketId};

/// A claim of this node.
#[derive(Clone, Debug)]
pub(super) struct Claim {
    pub(super) socket: SocketId,
    pub(super) wanted: Holding,
    /// When the claim succeeds even if answers are missing.
    pub(super) deadline: Instant,
    /// The nodes whose answers are missing.
    pub(super) waiting: BTreeSet<NodeId>,
}

/// Claims that are being decided.
///
/// Invariant: `claims`, `sockets` and `ids` hold the same claims.
#[derive(Debug, Default)]
pub(super) struct Claims {
    /// The claims by sequence number. All have the same timeout, so this is also the order of their deadlines.
    claims: BTreeMap<u64, Claim>,
    sockets: BTreeMap<SocketId, u64>,
    ids: BTreeMap<PeerId, u64>,
}

impl Claims {
    /// Adds a claim. There must be none for the same id or socket.
    pub(super) fn insert(&mut self, claim: Claim) {
        let sequence = claim.wanted.claimed.sequence;
        self.sockets.insert(claim.socket, sequence);
        self.ids.insert(claim.wanted.id.clone(), sequence);
        self.claims.insert(sequence, claim);
    }

    /// This node's claim for an id.
    pub(super) fn of_id(&self, id: &PeerId) -> Option<&Claim> {
        self.claims.get(self.ids.get(id)?)
    }

    /// When the next claim is decided without the missing answers.
    pub(super) fn next_deadline(&self) -> Option<Instant> {
        self.claims.first_key_value().map(|(_, claim)| claim.deadline)
    }

    /// Removes and returns a claim whose deadline has passed, if there is one.
    pub(super) fn pop_due(&mut self, now: Instant) -> Option<Claim> {
        let (&sequence, claim) = self.claims.first_key_value()?;
        if claim.deadline > now {
            return None;
        }
        self.remove(sequence)
    }

    /// Removes and returns the claim of a socket.
    pub(super) fn withdraw(&mut self, socket: SocketId) -> Option<Claim> {
        let sequence = *self.sockets.get(&socket)?;
        self.remove(sequence)
    }

    /// Records a node's grant, and returns the claim if all nodes have now granted it. While this node is joining, it
    /// may not know all other nodes, so the claim waits for its deadline.
    pub(super) fn grant(
        &mut self,
        claimed: ClaimStamp,
        node: NodeId,
        is_joining: bool,
    ) -> Option<Claim> {
        let claim = self.claims.get_mut(&claimed.sequence)?;
        if claim.wanted.claimed != claimed {
            return None;
        }
        claim.waiting.remove(&node);
        let is_complete = claim.waiting.is_empty() && !is_joining;
        if is_complete { self.remove(claimed.sequence) } else { None }
    }

    /// Removes and returns a claim that a node denied.
    pub(super) fn deny(&mut self, claimed: ClaimStamp) -> Option<Claim> {
        let claim = self.claims.get(&claimed.sequence)?;
        if claim.wanted.claimed == claimed { self.remove(claimed.sequence) } else { None }
    }

    /// Stops waiting for a lost node. Removes and returns the claims that lacked only that node's answer.
    pub(super) fn give_up_waiting_for(&mut self, node: NodeId, is_joining: bool) -> Vec<Claim> {
        let mut complete = Vec::new();
        for (sequence, claim) in &mut self.claims {
            if claim.waiting.remove(&node) && claim.waiting.is_empty() && !is_joining {
                complete.push(*sequence);
            }
        }
        complete.into_iter().filter_map(|sequence| self.remove(sequence)).collect()
    }

    fn remove(&mut self, sequence: u64) -> Option<Claim> {
        let claim = self.claims.remove(&sequence)?;
        self.sockets.remove(&claim.socket);
        self.ids.remove(&claim.wanted.id);
        Some(claim)
    }
}
