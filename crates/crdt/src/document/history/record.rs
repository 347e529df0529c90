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

/// The state of one [`Record::revert`].
struct Reversal<'a> {
    record: &'a Record,
    writer: &'a Writer<'a>,
    /// The record's removed nodes.
    removed: &'a ByParent,
    /// Where the reversal removes a node that the edit added.
    vacated: Places<'a>,
    /// Where such a node must stay, or where others have removed it.
    taken: Places<'a>,
    /// The removed nodes to copy, and those of them that become fallbacks.
    returning: ByDot,
    hidden: ByDot,
}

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
        let mut removed = ByParent::default();
        for node in &self.removed {
            removed.insert(node);
        }
        let mut reversal = Reversal {
            record: self,
            writer,
            removed: &removed,
            vacated: Places::default(),
            taken: Places::default(),
            returning: ByDot::default(),
            hidden: ByDot::default(),
        };
        reversal.remove_added();

        let has_parent =
            |it: &&Node| it.parent == Dot::ROOT || tree.nodes().get(it.parent).is_some();
        let tops: Vec<_> = removed.iter().filter(has_parent).collect();
        for field in tops.chunk_by(|one, next| (one.parent, one.label) == (next.parent, next.label))
        {
            match self.roles.of(field[0].label) {
                Role::Value | Role::Key => reversal.restore_values(field),
                Role::Share => reversal.restore_shares(field),
                Role::Row => reversal.restore_rows(field),
            }
        }
        copy::write(writer, &reversal.returning, &reversal.hidden, None)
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

impl<'a> Reversal<'a> {
    fn remove_added(&mut self) {
        let tree = self.writer.tree;
        let in_use = self.record.in_use(tree);
        for node in &self.record.added {
            let role = self.record.roles.of(node.label);
            let place = self.record.place(node, tree.children());
            let stays = in_use.contains(if role == Role::Value { node.parent } else { node.dot });
            if stays || tree.nodes().get(node.dot).is_none() {
                self.taken.insert(place);
            } else {
                self.writer.remove(node.dot);
                self.vacated.insert(place);
            }
        }
    }

    fn restore_shares(&mut self, field: &[&'a Node]) {
        for node in field {
            if !self.taken.contains(self.record.place(node, self.removed)) {
                copy::gather(node, self.removed, &mut self.returning);
            }
        }
    }

    fn restore_rows(&mut self, field: &[&'a Node]) {
        for rival in self.staying_beside(field[0]) {
            self.taken.insert(self.record.place(rival, self.writer.tree.children()));
        }
        for row in field {
            copy::gather(row, self.removed, &mut self.returning);
            if self.taken.contains(self.record.place(row, self.removed)) {
                break_tie(row, self.removed, &mut self.returning);
            }
        }
    }

    /// Restores the values of a register, or the keys of a map.
    fn restore_values(&mut self, field: &[&'a Node]) {
        let index = self.writer.tree.children();
        let mut staying = Chunks::<(Place<'_>, &Node)>::new();
        for node in self.staying_beside(field[0]) {
            let place = self.record.place(node, index);
            staying.insert(staying.seek(&|(other, _)| *other < place), (place, node));
        }

        for node in field {
            let place = self.record.place(node, self.removed);
            let from_place = staying.tail(staying.seek(&|(other, _)| *other < place));
            let rivals: Vec<_> =
                from_place.take_while(|(other, _)| *other == place).map(|(_, it)| *it).collect();
            let is_vacated = self.vacated.contains(place);
            let is_free = rivals.iter().all(|rival| is_unused_fallback(rival, index));
            if is_free && (is_vacated || !self.taken.contains(place)) {
                self.restore_instead_of(node, &rivals);
            } else if is_vacated {
                // The rivals' writers may be undoing too, and then nothing would be left.
                self.restore_behind(node, &rivals);
            }
        }
    }

    fn restore_instead_of(&mut self, node: &Node, fallbacks: &[&Node]) {
        for fallback in fallbacks {
            self.writer.remove(fallback.dot);
        }
        copy::gather(node, self.removed, &mut self.returning);

        // The rivals of a register in a fallback key are below the key's other insertions.
        let mut replaced = self.writer.tree.children().field(node.parent, node.label);
        let is_value = self.record.roles.of(node.label) == Role::Value;
        if is_value && node.parent.is_fallback() && replaced.any(|it| it.dot.is_fallback()) {
            self.hidden.insert(node.clone());
        }
    }

    /// Restores as much of a value or key as its rivals hide. All insertions of a key are merged, so
    /// its counters and collections would show, and so would a register that no rival has set.
    fn restore_behind(&mut self, node: &Node, rivals: &[&Node]) {
        if rivals.iter().any(|rival| rival.dot.is_below_fallbacks()) {
            return;
        }
        let index = self.writer.tree.children();
        let registers = self.removed.below(Span::of(node.dot)).filter(|child| {
            let mut values = rivals.iter().flat_map(|rival| index.field(rival.dot, child.label));
            let is_register = self.record.roles.declared(child.label) == Some(Role::Value);
            is_register && values.any(|value| !value.dot.is_below_fallbacks())
        });
        for node in registers.chain([node]) {
            self.returning.insert(node.clone());
            self.hidden.insert(node.clone());
        }
    }

    /// The tree's nodes in the field of `node`, without those that the reversal removes.
    fn staying_beside(&self, node: &Node) -> Vec<&'a Node> {
        let field = self.writer.tree.children().field(node.parent, node.label);
        field.filter(|it| !self.writer.removes(it.dot)).collect()
    }
}

/// Whether this is a fallback into which nobody has written.
fn is_unused_fallback(node: &Node, index: &ByParent) -> bool {
    node.dot.is_fallback() && index.below(Span::of(node.dot)).all(|child| child.dot.is_fallback())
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
