//! What one edit did to the tree, and the delta that takes it back.

use alloc::{boxed::Box, vec::Vec};
use core::iter::successors;

use crate::document::{
    Tree,
    chunks::Chunks,
    copy::{self, Copies},
    dots::{Dot, Dots, Span},
    nodes::{ByDot, ByParent, Node},
    position::Position,
    tree::Diff,
    visit::Kind,
    writer::{Role, Roles, Writer},
};

/// About the memory of a node besides its value.
const NODE_BYTES: usize = 64;

#[derive(Clone, Debug)]
pub(in crate::document) struct Record {
    added: Box<[Node]>,
    /// With all that was below them.
    removed: Box<[Node]>,
    roles: Roles,
}

/// What nodes compete for: a parent, a label, and for keys and rows the key or the position.
type Place<'a> = (Dot, u32, &'a [u8]);

#[derive(Default)]
struct Places<'a>(Chunks<Place<'a>>);

impl Record {
    pub(in crate::document) fn new(diff: Diff, roles: Roles) -> Self {
        Self { added: diff.added.into(), removed: diff.removed.into(), roles }
    }

    /// The record of the change that has reverted this one.
    pub(super) fn into_inverse(self, diff: Diff) -> Self {
        Self::new(diff, self.roles)
    }

    pub(super) fn bytes(&self) -> usize {
        self.added.iter().chain(&self.removed).map(|node| NODE_BYTES + node.value.len()).sum()
    }

    /// From now on, the record refers to these copies instead of their originals.
    pub(super) fn follow(&mut self, copies: &Copies) {
        for node in self.added.iter_mut().chain(&mut self.removed) {
            node.dot = copies.of(node.dot).unwrap_or(node.dot);
            node.parent = copies.of(node.parent).unwrap_or(node.parent);
        }
    }

    /// Removes what the edit added, and copies what it removed, except where others have written.
    /// An added row goes in any case.
    pub(in crate::document) fn revert(&self, writer: &Writer<'_>) -> Copies {
        let tree = writer.tree;
        let in_use = self.in_use(tree);
        let mut taken = Places::default();
        for node in &self.added {
            let role = self.roles.of(node.label);
            let stays = in_use.contains(if role == Role::Value { node.parent } else { node.dot });
            if stays || tree.nodes().get(node.dot).is_none() {
                taken.insert(self.place(node, tree.children()));
            } else {
                writer.remove(node.dot);
            }
        }
        let mut removed = ByParent::default();
        for node in &self.removed {
            removed.insert(node);
        }
        let has_parent =
            |it: &&Node| it.parent == Dot::ROOT || tree.nodes().get(it.parent).is_some();
        let tops: Vec<_> = removed.iter().filter(has_parent).collect();
        let mut returning = ByDot::default();
        for field in tops.chunk_by(|one, next| (one.parent, one.label) == (next.parent, next.label))
        {
            let role = self.roles.of(field[0].label);
            for rival in tree.children().field(field[0].parent, field[0].label) {
                if role != Role::Share && !writer.removes(rival.dot) {
                    taken.insert(self.place(rival, tree.children()));
                }
            }
            for node in field {
                if !taken.contains(self.place(node, &removed)) {
                    copy::gather(node, &removed, &mut returning);
                } else if role == Role::Row {
                    copy::gather(node, &removed, &mut returning);
                    break_tie(node, &removed, &mut returning);
                }
            }
        }
        copy::write(writer, &returning, None)
    }

    /// Whether a key that the edit added must stay for what others have written into it.
    pub(in crate::document) fn has_key_in_use(&self, tree: &Tree) -> bool {
        self.in_use(tree).spans().next().is_some()
    }

    /// The added keys into which others have written. What goes with an added row does not count.
    fn in_use(&self, tree: &Tree) -> Dots {
        let mut own = Dots::default();
        let mut in_use = Dots::default();
        for node in &self.added {
            own.insert(Span::of(node.dot));
        }
        let own_parent =
            |node: &Node| tree.nodes().get(node.parent).filter(|parent| own.contains(parent.dot));
        let children = own.spans().flat_map(|span| tree.children().below(span));
        for child in children.filter(|it| !own.contains(it.dot) && it.label != Kind::Move as u32) {
            let above = || successors(own_parent(child), |node| own_parent(node));
            if above().all(|node| self.roles.of(node.label) != Role::Row) {
                for node in above() {
                    in_use.insert(Span::of(node.dot));
                }
            }
        }
        in_use
    }

    fn place<'a>(&self, node: &'a Node, index: &'a ByParent) -> Place<'a> {
        let bytes: &[u8] = match self.roles.of(node.label) {
            Role::Value | Role::Share => &[],
            Role::Key => &node.value,
            Role::Row => &Position::node(node, index).value,
        };
        (node.parent, node.label, bytes)
    }
}

/// Rows with equal digits are in the order of their ids. So the copy gets the old id as more digits.
fn break_tie(row: &Node, removed: &ByParent, returning: &mut ByDot) {
    if let Some(node) = returning.remove(Position::node(row, removed).dot) {
        let value = Position::decode(&node.value, row.dot).with_id_as_digits().encode().into();
        returning.insert(Node { value, ..node });
    }
}

impl<'a> Places<'a> {
    fn insert(&mut self, place: Place<'a>) {
        self.0.insert(self.0.seek(&|other| *other < place), place);
    }

    fn contains(&self, place: Place<'_>) -> bool {
        self.0.get(self.0.seek(&|other| *other < place)) == Some(&place)
    }
}
