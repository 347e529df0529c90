//! Detects nodes that have fallen silent without announcing a shutdown, for the log and for `/readyz`. This reveals a
//! partition between two NATS servers, during which this node's own connection to NATS still works.

use std::collections::BTreeMap;
use std::time::Duration;

use broker::cluster::{NODE_TIMEOUT, NodeId};
use tokio::time::Instant;

/// How long this node reports itself as cut off after losing all other nodes. The report must end at some point,
/// because a node that was killed never returns under the same id.
const MISSED_FOR: Duration = Duration::from_hours(1);

/// The maximum number of nodes that are remembered. At the limit, the node that has been silent longest is forgotten.
const NODES: usize = 256;

/// The other nodes, both live and lost.
#[derive(Debug, Default)]
pub(super) struct Attendance {
    /// The time of each node's last heartbeat, and whether the node is lost.
    nodes: BTreeMap<NodeId, (Instant, bool)>,
    /// When the last live node was lost. `None` if a node has been heard since.
    alone_since: Option<Instant>,
}

impl Attendance {
    /// Records a heartbeat. Returns whether the node had been considered lost.
    pub(super) fn hear(&mut self, now: Instant, node: NodeId) -> bool {
        self.alone_since = None;
        let was_lost = matches!(self.nodes.insert(node, (now, false)), Some((_, true)));
        if self.nodes.len() > NODES
            && let Some((&silent, _)) = self.nodes.iter().min_by_key(|(_, (heard, _))| *heard)
        {
            self.nodes.remove(&silent);
        }
        was_lost
    }

    /// Forgets a node that has announced its shutdown, so that it is not reported as lost.
    pub(super) fn forget(&mut self, node: NodeId) {
        self.nodes.remove(&node);
    }

    /// The nodes that were lost since the last call.
    pub(super) fn take_lost(&mut self, now: Instant) -> Vec<NodeId> {
        let mut lost = Vec::new();
        for (node, (heard, is_lost)) in &mut self.nodes {
            if !*is_lost && *heard + NODE_TIMEOUT <= now {
                *is_lost = true;
                lost.push(*node);
            }
        }
        if !lost.is_empty() && self.heard() == 0 {
            self.alone_since = Some(now);
        }
        lost
    }

    /// How many nodes are heard.
    pub(super) fn heard(&self) -> usize {
        self.nodes.values().filter(|(_, is_lost)| !is_lost).count()
    }

    /// Whether this node lost all other nodes less than [`MISSED_FOR`] ago, and has heard none since.
    pub(super) fn is_cut_off(&self, now: Instant) -> bool {
        self.alone_since.is_some_and(|since| now < since + MISSED_FOR)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: NodeId = NodeId(1);
    const OTHER: NodeId = NodeId(2);

    #[test]
    fn a_node_is_cut_off_from_the_loss_of_its_last_neighbour_until_it_hears_one() {
        let mut attendance = Attendance::default();
        let mut now = Instant::now();
        assert!(!attendance.hear(now, NODE));
        now += NODE_TIMEOUT;
        attendance.hear(now, OTHER);
        assert_eq!(attendance.take_lost(now), [NODE]);
        assert!(!attendance.is_cut_off(now));
        now += NODE_TIMEOUT;
        assert_eq!(attendance.take_lost(now), [OTHER]);
        assert!(attendance.is_cut_off(now));
        assert_eq!(attendance.take_lost(now), [], "a loss is reported once");
        assert!(!attendance.is_cut_off(now + MISSED_FOR), "the others may be gone for good");
        assert!(attendance.hear(now, NODE));
        assert!(!attendance.is_cut_off(now));
    }

    #[test]
    fn the_first_node_and_the_last_after_a_shutdown_are_ready() {
        let mut attendance = Attendance::default();
        let now = Instant::now();
        assert_eq!(attendance.take_lost(now), []);
        assert!(!attendance.is_cut_off(now));
        attendance.hear(now, NODE);
        attendance.forget(NODE);
        let later = now + NODE_TIMEOUT;
        assert_eq!(attendance.take_lost(later), []);
        assert!(!attendance.is_cut_off(later));
    }
}
