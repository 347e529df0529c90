//! The writes of a document's own edits that are no step of its history.
//!
//! A friend's write keeps a new row from being undone. A stepless write, such as a time stamp, does
//! not: it goes with the row, and returns with the row. The exception is a stepless write that has
//! replaced a friend's write, because it may be all that is left of the friend's work.

use crate::document::{
    dots::{Dot, Dots, Span},
    nodes::{ByDot, ByParent, Node},
    tree::Diff,
};

/// The most ranges in each set, of 16 bytes each. Only a recorded edit between two stepless ones
/// begins a new range, so this covers many times the history. Beyond it, the oldest are forgotten.
const MAX_SPANS: usize = 10_000;

/// Both sets have the origins of the writes, which outlast a removal and its undo.
#[derive(Clone, Debug, Default)]
pub(in crate::document) struct Stepless {
    dispensable: Dots,
    in_place_of_friends: Dots,
}

impl Stepless {
    /// Notes the writes of a stepless edit. Those at the root are in no row or key.
    pub(in crate::document) fn add(&mut self, diff: &Diff) {
        let mut added = diff.added.iter().filter(|node| node.parent != Dot::ROOT).peekable();
        let Some(writer) = added.peek().map(|node| node.dot.writer) else { return };
        let replaced = self.friends_work(&diff.removed, writer);
        for node in added {
            let has_replaced_friend = replaced.field(node.parent, node.label).next().is_some();
            let origins = if has_replaced_friend {
                &mut self.in_place_of_friends
            } else {
                &mut self.dispensable
            };
            origins.insert(Span::of(node.origin));
            if origins.span_count() > MAX_SPANS {
                origins.remove_first_span();
            }
        }
    }

    /// Whether an undo may remove this node together with its row or key.
    pub(super) fn is_dispensable(&self, node: &Node) -> bool {
        self.dispensable.contains(node.origin)
    }

    /// The `removed` nodes that are a friend's write, stand for one, or had one below them.
    fn friends_work(&self, removed: &[Node], writer: u64) -> ByParent {
        let mut by_dot = ByDot::new();
        for node in removed {
            by_dot.insert(node.clone());
        }
        let mut work = ByParent::default();
        for node in removed {
            if node.origin.writer == writer && !self.in_place_of_friends.contains(node.origin) {
                continue;
            }
            let mut next = Some(node);
            while let Some(node) = next.filter(|node| work.insert(node)) {
                next = by_dot.get(node.parent);
            }
        }
        work
    }
}
