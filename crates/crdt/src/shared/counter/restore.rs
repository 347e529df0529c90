//! Sets a counter to the number that it has in a backup.
//!
//! Removing shares would not do. A writer who adds at the same time goes on from its whole total.

use alloc::vec::Vec;

use super::ledger::Ledger;
use crate::document::{Visit, comparison::Comparison, dots::Dot};

/// `visit` has arrived at the counter in the backup.
pub(super) fn write(visit: Visit<'_>, comparison: &Comparison<'_>) {
    let index = comparison.backup.children();
    let mut homes = Vec::<Dot>::new();
    let mut replaced = Vec::new();
    let mut copied = Vec::new();
    for &parent in visit.parents {
        let mut has_twin = false;
        for home in comparison.twins_of(parent) {
            has_twin = true;
            if let Err(at) = homes.binary_search(&home) {
                homes.insert(at, home);
            }
        }
        // A row or key that the tree lacks is copied with all that is below it.
        let nodes = if has_twin { &mut replaced } else { &mut copied };
        nodes.extend(index.field(parent, visit.label));
    }

    let mut nodes = Vec::new();
    for &home in &homes {
        nodes.extend(comparison.writer.tree.children().field(home, visit.label));
    }
    let wanted = Ledger::read(&visit.nodes(index), &|_| {});
    if nodes.is_empty() || i64::try_from(wanted.sum()).is_err() {
        // No assignment is needed, or none can hold the number. So the backup's nodes are copied.
        return;
    }

    for node in &nodes {
        comparison.keep(node);
    }
    for node in replaced {
        comparison.cover(node);
    }
    nodes.extend(copied);
    let mut ledger = Ledger::read(&nodes, &|_| {});
    if ledger.sum() != wanted.sum() {
        // The backup's additions are in its number, and must not count again if they arrive later.
        ledger.observe(&wanted);
        ledger.assign(&homes, visit.label, comparison.writer, wanted.sum());
    }
}
