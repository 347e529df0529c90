//! The lattice beneath every document: a dot store (Almeida et al.) whose nodes form a tree.

mod encoding;
mod split;
mod summary;

use alloc::vec::Vec;
use core::fmt::{self, Debug, Formatter};

pub(super) use encoding::{decode_tree, encode_tree};
pub use summary::Summary;

use super::{
    dots::{Dot, Dots, Span},
    nodes::{ByDot, ByOrigin, ByParent, Node},
};
use crate::lattice::Lattice;

/// What the encoding of a node usually takes besides its value, at most, in bytes.
const NODE_BYTES: usize = 8;

/// What the encoding of a range of dots usually takes, with its writer, in bytes.
const SPAN_BYTES: usize = 6;

/// The state of a [`Document`](super::Document) without its type, or a delta of that state.
///
/// A tree knows which writes it has seen, and holds those that are still in effect. A write that
/// one tree has seen and no longer holds is removed from every tree that merges it, together with
/// everything below that write. So a removal leaves nothing behind.
///
/// Send and store a tree with `serde`. Equal trees have equal bytes.
#[derive(Clone, Default)]
pub struct Tree {
    seen: Dots,
    /// Every node is seen. Its parent is the root, another node, or a dot that is not seen yet.
    nodes: ByDot,
    /// The same nodes, or none: a delta needs no index until something is merged into it.
    children: ByParent,
    /// The copies among the `children`.
    copies: ByOrigin,
    node_bytes: usize,
}

/// What a merge did to a tree.
#[derive(Default)]
pub(crate) struct Diff {
    seen: Vec<Span>,
    pub(crate) added: Vec<Node>,
    /// This includes the nodes that were added below a removed parent.
    pub(crate) removed: Vec<Node>,
    /// The nodes that the delta itself removed, without those below them.
    revoked: Vec<Dot>,
}

impl Tree {
    /// Returns whether the tree has seen no write. Such a delta need not be sent.
    pub fn is_empty(&self) -> bool {
        self.seen.span_count() == 0
    }

    /// Estimates the length of the encoding in bytes, in constant time. Limits refer to this size.
    pub fn size(&self) -> usize {
        self.node_bytes + self.seen.span_count() * SPAN_BYTES
    }

    /// Merges a delta or a whole state, and returns what [`Document::merge`](super::Document::merge) would.
    pub fn absorb(&mut self, delta: &Self) -> Option<Self> {
        let diff = self.apply(delta);
        diff.is_news().then(|| self.news(&diff))
    }

    pub(crate) fn seen(&self) -> &Dots {
        &self.seen
    }

    pub(crate) fn nodes(&self) -> &ByDot {
        &self.nodes
    }

    /// The index, which is complete in a tree that has changed only by merges.
    pub(crate) fn children(&self) -> &ByParent {
        &self.children
    }

    pub(crate) fn has_copies(&self) -> bool {
        !self.copies.is_empty()
    }

    /// The original with this dot and its copies, as far as the tree has them.
    pub(crate) fn instances(&self, origin: Dot) -> impl Iterator<Item = &Node> {
        let original = self.nodes.get(origin).filter(|node| !node.is_copy());
        let copies = self.copies.copies_of(origin).filter_map(|dot| self.nodes.get(dot));
        original.into_iter().chain(copies)
    }

    /// The writer's first number that names no write. A copy from another document's backup stands
    /// for a write that this tree has not seen.
    pub(crate) fn next_number(&self, writer: u64) -> u32 {
        self.seen.next_number(writer).max(self.copies.next_number(writer))
    }

    /// The origin of the node with this dot, or else the dot itself.
    pub(crate) fn origin_of(&self, dot: Dot) -> Dot {
        if !self.has_copies() {
            return dot;
        }
        self.nodes.get(dot).map_or(dot, |node| node.origin)
    }

    /// The part of the size that a removal frees.
    #[doc(hidden)]
    pub fn node_bytes(&self) -> usize {
        self.node_bytes
    }

    /// Marks dots as seen in a delta that is being built. Those that get no node are removals.
    pub(crate) fn see(&mut self, span: Span) {
        self.seen.insert(span);
    }

    /// Adds a node to a delta that is being built.
    pub(crate) fn push(&mut self, node: Node) {
        self.node_bytes += NODE_BYTES + node.value.len();
        self.nodes.insert(node);
    }

    pub(crate) fn apply(&mut self, delta: &Self) -> Diff {
        // A tree with an index is the result of merges, such as the join of a store's pieces.
        if self.is_empty() && delta.children.len() == delta.nodes.len() {
            *self = delta.clone();
            return Diff {
                seen: self.seen.spans().collect(),
                added: self.nodes.iter().cloned().collect(),
                ..Diff::default()
            };
        }
        if self.children.len() != self.nodes.len() {
            for node in self.nodes.iter() {
                self.children.insert(node);
                self.copies.insert(node);
            }
        }
        let mut diff = Diff { seen: delta.seen.without(&self.seen), ..Diff::default() };
        for span in delta.seen.spans() {
            // Two different nodes with one dot remove each other. A choice of one of them would
            // not be associative, because they may have different parents.
            let gone = self.nodes.within(span).filter(|it| delta.nodes.get(it.dot) != Some(it));
            diff.revoked.extend(gone.map(|node| node.dot));
        }
        let mut doomed = diff.revoked.clone();
        for &span in &diff.seen {
            let waiting = self.children.below(span);
            let orphans = waiting.filter(|node| delta.nodes.get(node.parent).is_none());
            doomed.extend(orphans.map(|node| node.dot));
        }
        for &span in &diff.seen {
            for node in delta.nodes.within(span) {
                if self.is_removed(node.parent) {
                    doomed.push(node.dot);
                }
                self.insert(node);
                diff.added.push(node.clone());
            }
        }
        for &span in &diff.seen {
            self.seen.insert(span);
        }
        while let Some(dot) = doomed.pop() {
            if let Some(node) = self.remove(dot) {
                doomed.extend(self.children.below(Span::of(dot)).map(|child| child.dot));
                diff.removed.push(node);
            }
        }
        diff
    }

    /// Takes back the last merge.
    pub(crate) fn undo(&mut self, diff: &Diff) {
        for node in &diff.removed {
            self.insert(node);
        }
        for node in &diff.added {
            self.remove(node.dot);
        }
        for &span in &diff.seen {
            self.seen.remove(span);
        }
    }

    /// The delta of the last merge.
    pub(crate) fn news(&self, diff: &Diff) -> Self {
        let mut news = Self::default();
        for &span in &diff.seen {
            news.see(span);
            for node in self.nodes.within(span) {
                news.push(node.clone());
            }
        }

        // With the nodes below them, the removal of many rows is a single span. Dots that an earlier
        // merge has removed must stay out: a receiver may lack the values that replaced them.
        let mut removed = Dots::default();
        for node in &diff.removed {
            removed.insert(Span::of(node.dot));
        }
        for span in diff.revoked.iter().filter_map(|&dot| removed.span_of(dot)) {
            news.see(span);
        }
        // A write into a removed row is dropped. Without the row's removal, that would empty a field.
        for node in diff.added.iter().filter(|node| removed.contains(node.dot)) {
            if self.is_removed(node.parent) {
                news.see(Span::of(node.parent));
            }
        }

        // The whole tree lacks no value, and is far shorter if a much-edited list was cleared.
        if self.size() < news.size() / 2 {
            return self.clone();
        }
        news
    }

    fn is_removed(&self, dot: Dot) -> bool {
        dot != Dot::ROOT && self.seen.contains(dot) && self.nodes.get(dot).is_none()
    }

    fn insert(&mut self, node: &Node) {
        self.children.insert(node);
        self.copies.insert(node);
        self.push(node.clone());
    }

    fn remove(&mut self, dot: Dot) -> Option<Node> {
        let node = self.nodes.remove(dot)?;
        self.children.remove(&node);
        self.copies.remove(&node);
        self.node_bytes -= NODE_BYTES + node.value.len();
        Some(node)
    }
}

impl Diff {
    /// Adds what the next merge did, so that both merges count as one.
    pub(crate) fn extend(&mut self, next: &Self) {
        self.seen.extend_from_slice(&next.seen);
        self.added.extend_from_slice(&next.added);
        self.removed.extend_from_slice(&next.removed);
        self.revoked.extend_from_slice(&next.revoked);
    }

    pub(crate) fn is_news(&self) -> bool {
        !self.seen.is_empty() || !self.revoked.is_empty()
    }
}

impl Lattice for Tree {
    fn merge(&mut self, other: &Self) -> bool {
        self.apply(other).is_news()
    }
}

impl PartialEq for Tree {
    fn eq(&self, other: &Self) -> bool {
        self.seen == other.seen && self.nodes == other.nodes
    }
}

impl Eq for Tree {}

impl Debug for Tree {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let mut tree = formatter.debug_struct("Tree");
        tree.field("seen", &self.seen).field("nodes", &self.nodes).finish()
    }
}
