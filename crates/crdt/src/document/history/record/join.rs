//! Makes one record of two edits that follow each other.
//!
//! A *passing* write is one that the first edit added and the second removed. It is neither in the
//! state before nor in the state after, so it drops out. The record of a long drag is therefore no
//! larger than that of one move.

use alloc::vec::Vec;
use core::iter::successors;

use super::{Record, dots, is_foreign_write};
use crate::document::{
    chunks::Chunks,
    dots::{Dot, Dots, Span},
    nodes::{ByDot, ByOrigin, ByParent, Node},
    tree::{Diff, Tree},
    writer::Replacement,
};

impl Record {
    /// Whether the later edit, which has made `tree`, has spared all that others had written below
    /// the rows and keys that this record added.
    pub(in crate::document::history) fn can_join(&self, later: &Diff, tree: &Tree) -> bool {
        let own = dots(&self.added);
        let mut removed = ByDot::new();
        for node in &later.removed {
            removed.insert(node.clone());
        }
        let find = |dot: Dot| removed.get(dot).or_else(|| tree.nodes().get(dot));

        for node in removed.iter().filter(|node| is_foreign_write(node, &own)) {
            if removed.get(node.parent).is_some_and(|parent| is_foreign_write(parent, &own)) {
                // The parent is checked too, and has the same nodes above it.
                continue;
            }
            let mut above = successors(find(node.parent), |it| find(it.parent));
            if above.any(|it| own.contains(it.origin)) {
                return false;
            }
        }
        true
    }

    pub(in crate::document::history) fn join(self, later: Self) -> Self {
        let mut copies = ByDot::new();
        for node in later.removed.iter().filter(|node| node.is_copy()) {
            copies.insert(node.clone());
        }
        let named_by_origins = |node: &Node| {
            let parent = copies.get(node.parent).map_or(node.parent, |parent| parent.origin);
            Node { dot: node.origin, parent, ..node.clone() }
        };
        let mut removed_later = ByParent::default();
        for node in &later.removed {
            removed_later.insert(&named_by_origins(node));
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

        let mut lasting = later.removed.into_vec();
        lasting.retain(|node| !passing.contains(&named_by_origins(node)));
        let removed = attach(self.removed.into_vec(), lasting);
        let replacements = chain(self.replacements, later.replacements, &passing_origins);
        let spared = self.spared.join(&later.spared);
        Self { added: added.into(), removed: removed.into(), spared, replacements, restored: None }
    }
}

/// Joins the nodes that two edits have removed. Where the later edit has removed the parent of an
/// earlier node, that node goes below each removed instance of its parent.
fn attach(mut earlier: Vec<Node>, mut later: Vec<Node>) -> Vec<Node> {
    let mut copies = ByOrigin::default();
    for node in &later {
        copies.insert(node);
    }
    if copies.is_empty() {
        // The dot of an original is its origin, so its children name it already.
        earlier.append(&mut later);
        return earlier;
    }

    let earlier_dots = dots(&earlier);
    let later_dots = dots(&later);
    for node in earlier {
        let mut parents = Vec::new();
        if !earlier_dots.contains(node.parent) {
            parents.extend(copies.copies_of(node.parent));
        }
        if parents.is_empty() || later_dots.contains(node.parent) {
            parents.push(node.parent);
        }
        later.extend(parents.into_iter().map(|parent| Node { parent, ..node.clone() }));
    }
    later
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
