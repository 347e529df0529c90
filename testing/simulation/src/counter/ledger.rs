//! Records what the clients know: for each node, the amounts that its count must contain because they were
//! acknowledged, and those that it may contain.

use std::collections::BTreeMap;

use world_counter::{Incarnation, Value};

/// Names an amount: who counted it, and for hand-offs the number of the slot.
pub(crate) type ClaimId = (u128, Incarnation, u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Claim {
    /// A node may have counted it.
    Possible(Value),
    /// A node has said that it counted it.
    Certain(Value),
}

/// The least and the most that a node can have counted.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Bounds {
    pub(crate) certain: Value,
    pub(crate) max: Value,
    /// Whether the node has lost its disk. What it acknowledged is certain no more.
    is_lost: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Ledger {
    claims: BTreeMap<ClaimId, Claim>,
    nodes: BTreeMap<Incarnation, Bounds>,
}

impl Ledger {
    /// The amount was sent to the node. It may be offered again, and still counts once.
    pub(crate) fn offer(&mut self, id: ClaimId, amount: Value) {
        self.claims.entry(id).or_insert_with(|| {
            let bounds = self.nodes.entry(id.1).or_default();
            bounds.max = plus(bounds.max, amount);
            Claim::Possible(amount)
        });
    }

    /// The node has acknowledged the amount.
    pub(crate) fn confirm(&mut self, id: ClaimId) {
        if let Some(claim) = self.claims.get_mut(&id)
            && let Claim::Possible(amount) = *claim
        {
            *claim = Claim::Certain(amount);
            let bounds = self.nodes.entry(id.1).or_default();
            if !bounds.is_lost {
                bounds.certain = plus(bounds.certain, amount);
            }
        }
    }

    /// The node has refused the amount, and can't have counted it.
    pub(crate) fn withdraw(&mut self, id: ClaimId) {
        if let Some(Claim::Possible(amount)) = self.claims.get(&id).copied() {
            self.claims.remove(&id);
            let bounds = self.nodes.entry(id.1).or_default();
            bounds.max = Value { p: bounds.max.p - amount.p, n: bounds.max.n - amount.n };
        }
    }

    /// The node has lost its disk. What others know of it is certain, and no more.
    pub(crate) fn lose(&mut self, node: Incarnation, known: Value) {
        let bounds = self.nodes.entry(node).or_default();
        *bounds = Bounds { certain: known, is_lost: true, ..*bounds };
    }

    pub(crate) fn bounds(&self, node: Incarnation) -> Bounds {
        self.nodes.get(&node).copied().unwrap_or_default()
    }

    /// The most that all nodes together can have counted.
    pub(crate) fn max(&self) -> Value {
        self.nodes.values().fold(Value::default(), |sum, bounds| plus(sum, bounds.max))
    }

    /// The sum of all amounts that were sent, and neither acknowledged nor refused.
    pub(crate) fn unknown(&self) -> u128 {
        let possible = self.claims.values().filter_map(|claim| match claim {
            Claim::Possible(amount) => Some(amount.total()),
            Claim::Certain(_) => None,
        });
        possible.sum()
    }

    /// Every node that anything was sent to.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = (Incarnation, Bounds)> {
        self.nodes.iter().map(|(node, bounds)| (*node, *bounds))
    }
}

pub(crate) fn plus(a: Value, b: Value) -> Value {
    a.checked_add(b).expect("simulated clients count little")
}
