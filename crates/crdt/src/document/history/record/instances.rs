//! What a record knows of the instances of one write.
//!
//! Concurrent undos and restores leave several instances of a key. They can have different
//! children, and one can be hidden while another shows.

use alloc::vec::Vec;

use super::{by_parent, dots};
use crate::document::{
    Tree,
    chunks::Chunks,
    dots::{Dot, Dots, Span},
    nodes::Node,
    tree::Diff,
};

/// The instances that a change has left in the tree, while it removed another instance of their
/// write. They may be hidden or have other children, so they don't stand for the removed one.
#[derive(Clone, Debug, Default)]
pub(super) struct Spared {
    dots: Dots,
    /// Those that had the same parent as a removed instance.
    siblings: Dots,
}

impl Spared {
    pub(super) fn new(diff: &Diff, tree: &Tree) -> Self {
        let mut spared = Self::default();
        if !tree.has_copies() && !diff.removed.iter().any(Node::is_copy) {
            return spared;
        }
        let added = dots(&diff.added);
        for removed in &diff.removed {
            for node in tree.instances(removed.origin).filter(|it| !added.contains(it.dot)) {
                spared.dots.insert(Span::of(node.dot));
                if node.parent == removed.parent {
                    spared.siblings.insert(Span::of(node.dot));
                }
            }
        }
        spared
    }

    pub(super) fn join(mut self, later: &Self) -> Self {
        for span in later.dots.spans() {
            self.dots.insert(span);
        }
        for span in later.siblings.spans() {
            self.siblings.insert(span);
        }
        self
    }

    pub(super) fn contains(&self, node: &Node) -> bool {
        self.dots.contains(node.dot)
    }

    /// Whether `parent` holds a spared instance of the removed write, and has lost none. An undo
    /// skips such a parent, so that a hidden one does not gain a copy each time.
    pub(super) fn is_still_in(&self, parent: Dot, removed: &Node, tree: &Tree) -> bool {
        tree.instances(removed.origin).any(|node| {
            node.parent == parent && self.contains(node) && !self.siblings.contains(node.dot)
        })
    }
}

/// Makes one node of the removed instances that a reader can't tell apart, and puts all their
/// children below it. An undo writes into every instance of a parent, so the instances would
/// otherwise multiply with each undo.
pub(super) fn merge_alike(removed: Vec<Node>) -> Vec<Node> {
    if !has_two_instances_of_a_write(&removed) {
        return removed;
    }
    let index = by_parent(&removed);
    let removed_dots = dots(&removed);
    let tops = removed.iter().filter(|node| !removed_dots.contains(node.parent));
    let mut waiting: Vec<Node> = tops.cloned().collect();

    // `clock` and `yields` decide whether a key shows.
    let likeness = |node: &Node| (node.parent, node.origin, node.clock, node.yields);
    let mut merged = Chunks::<Node>::new();
    while let Some(node) = waiting.pop() {
        let at = merged.seek(&|other| likeness(other) < likeness(&node));
        let alike = merged.get(at).filter(|other| likeness(other) == likeness(&node));
        let parent = alike.unwrap_or(&node).dot;
        let children = index.below(Span::of(node.dot));
        waiting.extend(children.map(|child| Node { parent, ..child.clone() }));
        if alike.is_none() {
            merged.insert(at, node);
        }
    }
    merged.iter().cloned().collect()
}

fn has_two_instances_of_a_write(nodes: &[Node]) -> bool {
    let mut origins = Dots::default();
    for node in nodes {
        origins.insert(Span::of(node.origin));
    }
    origins.count() < nodes.len() as u64
}
