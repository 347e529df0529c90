//! The nodes of a tree, and the two orders in which they are looked up.

use alloc::sync::Arc;

use super::{
    chunks::{Chunks, Cursor, Tail},
    dots::{Dot, Span},
};

/// One write that is still in effect: a row, a key, a value or a count. A node never changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Node {
    pub(crate) dot: Dot,
    /// The row or key that the node belongs to, or [`Dot::ROOT`].
    pub(crate) parent: Dot,
    /// The field of the parent that the node belongs to.
    pub(crate) label: u32,
    pub(crate) value: Arc<[u8]>,
}

/// Nodes in the order of their dots.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ByDot(Chunks<Node>);

impl ByDot {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn get(&self, dot: Dot) -> Option<&Node> {
        self.0.get(self.seek(dot)).filter(|node| node.dot == dot)
    }

    pub(crate) fn iter(&self) -> Tail<'_, Node> {
        self.0.tail(self.0.nth(0))
    }

    pub(crate) fn within(&self, span: Span) -> impl Iterator<Item = &Node> {
        self.0.tail(self.seek(span.first())).take_while(move |node| span.contains(node.dot))
    }

    /// Returns whether the dot is new. If not, nothing changes.
    pub(crate) fn insert(&mut self, node: Node) -> bool {
        let at = self.seek(node.dot);
        let is_new = self.0.get(at).is_none_or(|next| next.dot != node.dot);
        if is_new {
            self.0.insert(at, node);
        }
        is_new
    }

    pub(crate) fn remove(&mut self, dot: Dot) -> Option<Node> {
        let at = self.seek(dot);
        if self.0.get(at)?.dot != dot {
            return None;
        }
        Some(self.0.remove(at))
    }

    fn seek(&self, dot: Dot) -> Cursor {
        self.0.seek(&|node| node.dot.is_before(dot))
    }
}

/// Nodes in the order of their parents, then of their labels, then of their dots.
#[derive(Clone, Default)]
pub(crate) struct ByParent(Chunks<Node>);

impl ByParent {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn iter(&self) -> Tail<'_, Node> {
        self.0.tail(self.0.nth(0))
    }

    /// The nodes of a parent, beginning with this label.
    pub(crate) fn fields_from(&self, parent: Dot, label: u32) -> impl Iterator<Item = &Node> {
        let tail = self.0.tail(self.seek(parent, label, Dot::ROOT));
        tail.take_while(move |node| node.parent == parent)
    }

    /// The nodes in one field of a parent.
    pub(crate) fn field(&self, parent: Dot, label: u32) -> impl Iterator<Item = &Node> {
        let tail = self.0.tail(self.seek(parent, label, Dot::ROOT));
        tail.take_while(move |node| node.parent == parent && node.label == label)
    }

    /// The nodes whose parents are in the span.
    pub(crate) fn below(&self, parents: Span) -> impl Iterator<Item = &Node> {
        let tail = self.0.tail(self.seek(parents.first(), 0, Dot::ROOT));
        tail.take_while(move |node| parents.contains(node.parent))
    }

    /// Returns whether the node is new. If not, nothing changes.
    pub(crate) fn insert(&mut self, node: &Node) -> bool {
        let at = self.seek(node.parent, node.label, node.dot);
        let is_new = self.0.get(at).is_none_or(|next| next.dot != node.dot);
        if is_new {
            self.0.insert(at, node.clone());
        }
        is_new
    }

    /// Removes a node that is there.
    pub(crate) fn remove(&mut self, node: &Node) {
        self.0.remove(self.seek(node.parent, node.label, node.dot));
    }

    fn seek(&self, parent: Dot, label: u32, dot: Dot) -> Cursor {
        self.0.seek(&|node| {
            if node.parent.writer != parent.writer || node.parent.number != parent.number {
                node.parent.is_before(parent)
            } else if node.label != label {
                node.label < label
            } else {
                node.dot.is_before(dot)
            }
        })
    }
}
