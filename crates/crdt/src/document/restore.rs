//! The edit that makes a tree show what a backup shows.
//!
//! A write that both trees have stays, and so do the concurrent edits of others below it. The other
//! nodes of the tree are removed, and those of the backup are copied. Like any edit, this removes
//! only nodes that the tree has. It says nothing about the dots of the backup, whose writes may be
//! in effect at other replicas.

use alloc::{sync::Arc, vec, vec::Vec};
use core::cell::RefCell;

use super::{
    Tree,
    copy::{self, Identity},
    dots::{Dot, Dots, Span},
    nodes::{ByParent, Form, Node},
    reader::{Purpose, Reader, Scope},
    visit::{Kind, Shared, Step, Visit},
    writer::Writer,
};

/// Reads a tree as the type of the document, and drops the result.
pub(super) type ReadAsState = fn(&Reader<'_>);

pub(super) fn read_as<T: Shared>(reader: &Reader<'_>) {
    T::empty().visit(Visit::root(Step::Read(reader), true));
}

/// The comparison of a backup with the tree of a writer.
pub(crate) struct Restore<'a> {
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

pub(super) fn write(backup: &Tree, writer: &Writer<'_>, read_as_state: ReadAsState) {
    let mut restore = Restore {
        backup,
        writer,
        twins: ByParent::default(),
        kept: RefCell::default(),
        covered: RefCell::default(),
    };
    restore.match_writes();
    // Only the type knows which nodes form one counter, because equal keys can differ in bytes.
    read_as_state(&Reader {
        tree: backup,
        scope: Scope::All,
        unreadable: &RefCell::default(),
        purpose: Purpose::Restore(&restore),
    });
    restore.write_differences();
}

impl Restore<'_> {
    /// The dots that a row or key of the backup has in the writer's tree.
    pub(crate) fn twins_of(&self, parent: Dot) -> impl Iterator<Item = Dot> {
        self.twins.field(parent, 0).map(|twin| twin.dot)
    }

    /// Leaves a node of the writer's tree in place, whether the backup has it or not.
    pub(crate) fn keep(&self, node: &Node) {
        self.kept.borrow_mut().insert(Span::of(node.dot));
    }

    /// Does not copy a node of the backup.
    pub(crate) fn cover(&self, node: &Node) {
        self.covered.borrow_mut().insert(Span::of(node.dot));
    }

    fn match_writes(&mut self) {
        let tree = self.writer.tree;
        let no_value = Arc::<[u8]>::default();
        let pair = |theirs, ours| Node::new(ours, theirs, 0, Form::Row, Arc::clone(&no_value));
        self.twins.insert(&pair(Dot::ROOT, Dot::ROOT));
        let mut waiting = vec![Dot::ROOT];
        while let Some(parent) = waiting.pop() {
            let homes: Vec<_> = self.twins_of(parent).collect();
            for node in content(self.backup, parent) {
                let is_twin = |it: &&Node| is_same_write(it, node) && homes.contains(&it.parent);
                let mut has_twin = false;
                for twin in tree.instances(node.origin).filter(is_twin) {
                    has_twin = true;
                    self.keep(twin);
                    self.twins.insert(&pair(node.dot, twin.dot));
                }
                if has_twin {
                    self.cover(node);
                    waiting.push(node.dot);
                }
            }
        }
    }

    fn write_differences(&self) {
        let Self { backup, writer, .. } = *self;
        let kept = self.kept.borrow();
        let covered = self.covered.borrow();
        for twin in self.twins.iter() {
            for node in content(writer.tree, twin.dot).filter(|it| !kept.contains(it.dot)) {
                writer.remove(node.dot);
            }
            for node in content(backup, twin.parent).filter(|it| !covered.contains(it.dot)) {
                copy::write(writer, node, backup.children(), twin.dot, Identity::Same);
            }
        }
    }
}

/// Whether two instances differ only in their dots and parents. Two documents may have given one
/// dot to different writes, and a restored key may show where its original would not.
fn is_same_write(one: &Node, other: &Node) -> bool {
    *one == Node { dot: one.dot, parent: one.parent, ..other.clone() }
}

/// The children of a node, without the note, which describes the replicas and not the state.
pub(super) fn content(tree: &Tree, parent: Dot) -> impl Iterator<Item = &Node> {
    tree.children().below(Span::of(parent)).filter(|node| node.label != Kind::Note as u32)
}
