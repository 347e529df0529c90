//! Tells apart the instances of one write, which a record knows under one name.
//!
//! Concurrent undos and restores leave several instances of a key. They can have different
//! children, and one can be hidden while another shows.

use alloc::vec::Vec;

use crate::document::{
    Tree, copy,
    dots::{Dots, Span},
    nodes::{ByDot, ByParent, Form, Node},
    tree::Diff,
};

/// The dots of the nodes that a change has left in `tree`, while it removed another instance of
/// their write.
pub(super) fn spared(diff: &Diff, tree: &Tree) -> Dots {
    let mut spared = Dots::default();
    if !tree.has_copies() && !diff.removed.iter().any(Node::is_copy) {
        return spared;
    }
    let mut added = Dots::default();
    for node in &diff.added {
        added.insert(Span::of(node.dot));
    }
    for node in diff.removed.iter().flat_map(|node| tree.instances(node.origin)) {
        if !added.contains(node.dot) {
            spared.insert(Span::of(node.dot));
        }
    }
    spared
}

/// Drops each instance of a key that yields to another instance, with all that is below it. An undo
/// restores the instances as one, which would show the hidden children.
pub(super) fn drop_hidden(removed: &mut Vec<Node>) {
    let mut highest = ByDot::new();
    for key in removed.iter().filter(|node| node.form == Form::Key && node.clock > 0) {
        if highest.get(key.origin).is_none_or(|other| other.clock < key.clock) {
            highest.remove(key.origin);
            highest.insert(Node { dot: key.origin, ..key.clone() });
        }
    }
    let is_hidden = |node: &Node| {
        node.yields && highest.get(node.origin).is_some_and(|other| node.clock < other.clock)
    };
    if !removed.iter().any(is_hidden) {
        return;
    }

    let mut index = ByParent::default();
    for node in removed.iter() {
        index.insert(node);
    }
    let mut hidden = ByDot::new();
    for key in removed.iter().filter(|node| is_hidden(node)) {
        copy::gather(key, &index, &mut hidden);
    }
    removed.retain(|node| hidden.get(node.dot).is_none());
}
