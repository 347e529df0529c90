//! The nodes of a tree, and the orders in which they are looked up.

use alloc::sync::Arc;

use super::{
    chunks::{Chunks, Cursor, Tail},
    dots::{Dot, Span},
};

/// One write that is still in effect: a row, a key, a value or a count. A node never changes.
///
/// A removed dot never returns, so an undo writes a *copy* under a new dot. The original and its
/// copies are the *instances* of one write, and a reader counts that write once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Node {
    pub(crate) dot: Dot,
    /// The dot of the original. For a row, this is its id.
    pub(crate) origin: Dot,
    /// The row or key that the node belongs to, or [`Dot::ROOT`].
    pub(crate) parent: Dot,
    /// The field of the parent that the node belongs to.
    pub(crate) label: u32,
    /// For a value or an assignment, a Lamport clock: it is above that of every write which its
    /// writer had seen. For a key, the number of insertions that were replaced on the way to it.
    /// For an archive, the number of its accounts.
    pub(crate) clock: u32,
    pub(crate) form: Form,
    /// Whether this is a restored key, which stays hidden beside an insertion with a higher clock.
    pub(crate) yields: bool,
    pub(crate) value: Arc<[u8]>,
}

/// What a node is, and how its value is encoded. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    /// Any node of releases up to 0.1.14. Their values and keys are in postcard's encoding.
    Legacy = 0,
    /// The value of a register in CBOR, the position to which a row was moved, or a note.
    Value = 1,
    /// An insertion of a key, in CBOR.
    Key = 2,
    /// A row, with its first position.
    Row = 3,
    /// What one writer has added to a counter.
    Share = 4,
    /// A number that was assigned to a counter.
    Assignment = 5,
    /// The totals that an assignment to a counter has seen, for later assignments to refer to.
    Archive = 6,
    /// An assignment that refers to an archive.
    ShortAssignment = 7,
}

impl Form {
    pub(crate) fn is_assignment(self) -> bool {
        matches!(self, Self::Assignment | Self::ShortAssignment)
    }
}

impl Node {
    /// An original with the clock 0.
    pub(crate) fn new(dot: Dot, parent: Dot, label: u32, form: Form, value: Arc<[u8]>) -> Self {
        Self { dot, origin: dot, parent, label, clock: 0, form, yields: false, value }
    }

    pub(crate) fn is_copy(&self) -> bool {
        self.dot != self.origin
    }

    /// Whether two instances differ only in their dots and parents. Two documents may have given one
    /// dot to different writes, and a restored key may show where its original would not.
    pub(crate) fn is_same_write(&self, other: &Self) -> bool {
        *self == Self { dot: self.dot, parent: self.parent, ..other.clone() }
    }

    /// Of the values of a register, the highest rank wins. A copy has the clock of its original, so
    /// it never wins over a write that has replaced the original. Legacy nodes have no clock, so
    /// among them every copy loses to every original.
    pub(crate) fn rank(&self) -> (u32, bool, Dot) {
        (self.clock, self.clock == 0 && !self.is_copy(), self.origin)
    }
}

/// Nodes in the order of their dots.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ByDot(Chunks<Node>);

impl ByDot {
    pub(crate) const fn new() -> Self {
        Self(Chunks::new())
    }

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

/// The origin and the dot of each copy, in that order.
#[derive(Clone, Default)]
pub(crate) struct ByOrigin(Chunks<(Dot, Dot)>);

impl ByOrigin {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.len() == 0
    }

    pub(crate) fn copies_of(&self, origin: Dot) -> impl Iterator<Item = Dot> {
        let tail = self.0.tail(self.seek(origin, Dot::ROOT));
        tail.take_while(move |(other, _)| *other == origin).map(|(_, dot)| *dot)
    }

    /// The number after the writer's greatest origin, or 0.
    pub(crate) fn next_number(&self, writer: u64) -> u32 {
        let last = self.0.before(self.seek(Dot { writer, number: u32::MAX }, Dot::ROOT));
        last.filter(|(origin, _)| origin.writer == writer).map_or(0, |(it, _)| it.number + 1)
    }

    /// Adds a node that is not there, if it is a copy.
    pub(crate) fn insert(&mut self, node: &Node) {
        if node.is_copy() {
            self.0.insert(self.seek(node.origin, node.dot), (node.origin, node.dot));
        }
    }

    /// Removes a node that was inserted.
    pub(crate) fn remove(&mut self, node: &Node) {
        if node.is_copy() {
            self.0.remove(self.seek(node.origin, node.dot));
        }
    }

    fn seek(&self, origin: Dot, dot: Dot) -> Cursor {
        self.0.seek(&|pair| *pair < (origin, dot))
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

    /// Whether there is a node with the same parent, label and dot.
    pub(crate) fn contains(&self, node: &Node) -> bool {
        let next = self.0.get(self.seek(node.parent, node.label, node.dot));
        next.is_some_and(|it| has_same_place(it, node))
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
        let is_new = self.0.get(at).is_none_or(|next| !has_same_place(next, node));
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

/// The dot alone is not enough: in the record of an edit, one write can be below several parents.
fn has_same_place(one: &Node, other: &Node) -> bool {
    one.dot == other.dot && one.parent == other.parent && one.label == other.label
}
