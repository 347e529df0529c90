//! Makes one record of two edits that follow each other.
//!
//! A *passing* write is one that the first edit added and the second removed. It is neither in the
//! state before nor in the state after, so it drops out. The record of a long drag is therefore no
//! larger than that of one move.

use alloc::vec::Vec;

use super::Record;
use crate::document::{
    chunks::Chunks,
    dots::{Dot, Dots, Span},
    nodes::ByParent,
    writer::Replacement,
};

impl Record {
    pub(in crate::document::history) fn join(self, later: Self) -> Self {
        let mut removed_later = ByParent::default();
        for node in &later.removed {
            removed_later.insert(node);
        }
        let mut added = Vec::new();
        let mut passing = ByParent::default();
        let mut passing_origins = Dots::default();
        for node in self.added {
            if removed_later.contains(&node) {
                passing.insert(&node);
                passing_origins.insert(Span::of(node.origin));
            } else {
                added.push(node);
            }
        }
        added.extend(later.added);

        let mut removed = self.removed.into_vec();
        removed.extend(later.removed.into_iter().filter(|node| !passing.contains(node)));
        let replacements = chain(self.replacements, later.replacements, &passing_origins);
        let mut spared = self.spared;
        for span in later.spared.spans() {
            spared.insert(span);
        }
        Self { added: added.into(), removed: removed.into(), spared, replacements, restored: None }
    }
}

/// A write that a passing write has replaced is now replaced by the successor of the passing write.
/// If there is no successor, the write is just removed.
fn chain(earlier: Vec<Replacement>, later: Vec<Replacement>, passing: &Dots) -> Vec<Replacement> {
    let mut chained = Vec::new();
    let mut successions = Chunks::<Replacement>::new();
    let seek = |all: &Chunks<Replacement>, old: Dot| all.seek(&|it| it.old.is_before(old));
    for replacement in later {
        if passing.contains(replacement.old) {
            successions.insert(seek(&successions, replacement.old), replacement);
        } else {
            chained.push(replacement);
        }
    }
    for Replacement { old, new } in earlier {
        let succession = successions.get(seek(&successions, new)).filter(|it| it.old == new);
        if let Some(succession) = succession {
            chained.push(Replacement { old, new: succession.new });
        } else if !passing.contains(new) {
            chained.push(Replacement { old, new });
        }
    }
    chained
}
