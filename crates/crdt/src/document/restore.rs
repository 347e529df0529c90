//! The edit that makes a tree show what a backup shows.
//!
//! A write that both trees have stays, and so do the concurrent edits of others below it. The other
//! nodes of the tree are removed, and those of the backup are copied as far as they [show](shown).
//! Like any edit, this removes only nodes that the tree has. It says nothing about the dots of the
//! backup, whose writes may be in effect at other replicas.

mod shown;

use alloc::{vec, vec::Vec};
use core::cell::RefCell;

use super::{
    Tree,
    comparison::Comparison,
    copy::{self, Identity},
    dots::{Dot, Span},
    nodes::{ByDot, ByParent, Form, Node},
    reader::{Purpose, Reader, Scope},
    visit::{Kind, Shared, Step, Visit},
    writer::Writer,
};

/// Reads a tree as the type of the document, and drops the result.
pub(super) type ReadAsState = fn(&Reader<'_>);

pub(super) fn read_as<T: Shared>(reader: &Reader<'_>) {
    T::empty().visit(Visit::root(Step::Read(reader), true));
}

pub(super) fn write(backup: &Tree, writer: &Writer<'_>, read_as_state: ReadAsState) {
    let comparison = compare(backup, writer);
    // Only the type knows which nodes form one counter, because equal keys can differ in bytes.
    read_as_state(&Reader {
        tree: backup,
        scope: Scope::All,
        unreadable: &RefCell::default(),
        purpose: Purpose::Restore(&comparison),
    });
    remove_surplus(&comparison);
    copy_missing(&comparison);
}

/// Finds the writes that both trees have in the same place.
fn compare<'a>(backup: &'a Tree, writer: &'a Writer<'a>) -> Comparison<'a> {
    let mut comparison = Comparison::new(backup, writer);
    let mut waiting = vec![Dot::ROOT];
    while let Some(parent) = waiting.pop() {
        let homes: Vec<_> = comparison.twins_of(parent).collect();
        for node in content(backup, parent) {
            let is_twin = |it: &&Node| it.is_same_write(node) && homes.contains(&it.parent);
            let mut has_twin = false;
            for twin in writer.tree.instances(node.origin).filter(is_twin) {
                has_twin = true;
                comparison.keep(twin);
                comparison.add_twin(node.dot, twin.dot);
            }
            if has_twin {
                comparison.cover(node);
                waiting.push(node.dot);
            }
        }
    }
    comparison
}

fn remove_surplus(comparison: &Comparison<'_>) {
    let writer = comparison.writer;
    for (_, home) in comparison.twins() {
        for node in content(writer.tree, home).filter(|it| !comparison.is_kept(it)) {
            writer.remove(node.dot);
        }
    }
}

fn copy_missing(comparison: &Comparison<'_>) {
    let Comparison { backup, writer, .. } = *comparison;
    // Several instances in the backup can have one home, which must get each of their writes once.
    let mut missing = ByParent::default();
    for (parent, home) in comparison.twins() {
        // A value that needs no copy still hides the values that have lost to it.
        let matters = |node: &&Node| node.form == Form::Value || !comparison.is_covered(node);
        for node in content(backup, parent).filter(matters) {
            missing.insert(&Node { parent: home, ..node.clone() });
        }
    }

    let mut nodes = missing.iter().peekable();
    while let Some(home) = nodes.peek().map(|node| node.parent) {
        let mut tops = ByDot::new();
        while let Some(node) = nodes.next_if(|node| node.parent == home) {
            tops.insert(node.clone());
        }
        let shown = shown::select(tops, backup);
        for top in shown.below(Span::of(Dot::ROOT)).filter(|it| !comparison.is_covered(it)) {
            copy::write(writer, top, &shown, home, Identity::Same);
        }
    }
}

/// The children of a node, without the note, which describes the replicas and not the state.
pub(super) fn content(tree: &Tree, parent: Dot) -> impl Iterator<Item = &Node> {
    tree.children().below(Span::of(parent)).filter(|node| node.label != Kind::Note as u32)
}
