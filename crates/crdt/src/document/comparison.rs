//! What a backup and the tree of a writer have in common. A [restore](super::restore) writes the rest.

use alloc::sync::Arc;
use core::cell::RefCell;

use super::{
    Tree,
    dots::{Dot, Dots, Span},
    nodes::{ByParent, Form, Node},
    writer::Writer,
};

/// The comparison of a backup with the tree of a writer.
pub(crate) struct Comparison<'a> {
    pub(crate) backup: &'a Tree,
    pub(crate) writer: &'a Writer<'a>,
    /// For each row or key that both trees have, a node whose parent is its dot in the backup, and
    /// whose dot is that in the writer's tree. Restorations can give it several dots in each tree.
    twins: ByParent,
    /// The nodes of the writer's tree that stay.
    kept: RefCell<Dots>,
    /// The nodes of the backup that need no copy.
    covered: RefCell<Dots>,
}

impl<'a> Comparison<'a> {
    /// Begins with the root, which all trees have.
    pub(super) fn new(backup: &'a Tree, writer: &'a Writer<'a>) -> Self {
        let mut comparison = Self {
            backup,
            writer,
            twins: ByParent::default(),
            kept: RefCell::default(),
            covered: RefCell::default(),
        };
        comparison.add_twin(Dot::ROOT, Dot::ROOT);
        comparison
    }

    pub(super) fn add_twin(&mut self, in_backup: Dot, in_tree: Dot) {
        self.twins.insert(&Node::new(in_tree, in_backup, 0, Form::Row, Arc::default()));
    }

    /// Each pair of a dot in the backup and a dot in the writer's tree that stand for one write.
    pub(super) fn twins(&self) -> impl Iterator<Item = (Dot, Dot)> {
        self.twins.iter().map(|twin| (twin.parent, twin.dot))
    }

    /// The dots that a row or key of the backup has in the writer's tree.
    pub(crate) fn twins_of(&self, parent: Dot) -> impl Iterator<Item = Dot> {
        self.twins.field(parent, 0).map(|twin| twin.dot)
    }

    /// Leaves a node of the writer's tree in place, whether the backup has it or not.
    pub(crate) fn keep(&self, node: &Node) {
        self.kept.borrow_mut().insert(Span::of(node.dot));
    }

    pub(super) fn is_kept(&self, node: &Node) -> bool {
        self.kept.borrow().contains(node.dot)
    }

    /// Does not copy a node of the backup.
    pub(crate) fn cover(&self, node: &Node) {
        self.covered.borrow_mut().insert(Span::of(node.dot));
    }

    pub(super) fn is_covered(&self, node: &Node) -> bool {
        self.covered.borrow().contains(node.dot)
    }
}
