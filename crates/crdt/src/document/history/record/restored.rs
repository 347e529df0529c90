//! What the record of a restore knows beyond that of an edit.
//!
//! The copies that a restore adds can stand for writes that its replica had not received yet. Those
//! writes are not part of the restore, so its undo must leave them in place.

use alloc::vec::Vec;

use super::instances;
use crate::document::{
    Tree,
    dots::{Dots, Span},
    nodes::Node,
};

#[derive(Clone, Debug)]
pub(super) struct Restored {
    /// The dots of the added nodes.
    dots: Dots,
    /// Those of their origins that the tree had not seen.
    unseen: Dots,
    /// The size limit of the restore, which may be above that of edits.
    pub(super) limit: usize,
}

impl Restored {
    pub(super) fn new(added: &[Node], tree: &Tree, limit: usize) -> Self {
        let mut dots = Dots::default();
        let mut unseen = Dots::default();
        for node in added {
            dots.insert(Span::of(node.dot));
            if !tree.seen().contains(node.origin) {
                unseen.insert(Span::of(node.origin));
            }
        }
        Self { dots, unseen, limit }
    }

    /// The instances of an added node that have come from the restore.
    pub(super) fn instances<'a>(&self, recorded: &Node, tree: &'a Tree) -> Vec<&'a Node> {
        let is_own = |node: &Node| self.dots.contains(node.dot);
        let mut found: Vec<_> = instances(recorded, tree).collect();
        if found.iter().any(|node| is_own(node)) {
            found.retain(|node| is_own(node));
        } else if self.unseen.contains(recorded.origin) && tree.seen().contains(recorded.origin) {
            // The original has arrived since, so the other instances may stand for it.
            found.clear();
        } else if tree.instances(recorded.parent).any(is_own) {
            // The added copy was removed, and has returned to every instance of its parent.
            found.retain(|node| self.dots.contains(node.parent));
        }
        found
    }
}
