//! What one edit did to the tree, and the delta that takes it back.
//!
//! A record names writes by their origins. So it finds them again after any replica has removed and
//! restored them.

mod instances;
mod join;
mod restored;

use alloc::{boxed::Box, vec, vec::Vec};

use self::{instances::Spared, restored::Restored};
use super::stepless::Stepless;
use crate::{
    document::{
        Tree,
        copy::{self, Identity},
        dots::{Dot, Dots, Span},
        nodes::{ByDot, ByParent, Form, Node},
        tree::Diff,
        visit::Kind,
        writer::{Intent, Replacement, Writer},
    },
    error::Error,
};

/// About the memory of a node besides its value.
const NODE_BYTES: usize = 80;

#[derive(Clone, Debug)]
pub(in crate::document) struct Record {
    /// The dot and the parent of each node are origins.
    added: Box<[Node]>,
    /// With all that was below them. These keep their dots, so that the instances of a write stay
    /// apart. A parent that was not removed is named by its origin.
    removed: Box<[Node]>,
    spared: Spared,
    replacements: Vec<Replacement>,
    /// Only the record of a restore has this, and the records of its undos and redos.
    restored: Option<Box<Restored>>,
}

impl Record {
    /// Records the change that has made `tree`.
    pub(super) fn new(mut diff: Diff, intent: Intent, tree: &Tree) -> Self {
        let spared = Spared::new(&diff, tree);
        // Others may come to rely on an archive, so no undo removes it on its own.
        diff.added.retain(|node| node.form != Form::Archive || node.is_copy());
        for node in &mut diff.added {
            node.dot = node.origin;
            node.parent = tree.origin_of(node.parent);
        }
        for node in &mut diff.removed {
            if let Some(returning) = intent.returning.get(node.dot) {
                node.clone_from(returning);
            }
            node.parent = tree.origin_of(node.parent);
        }
        let replacements = intent.replacements;
        Self {
            added: diff.added.into(),
            removed: instances::merge_alike(diff.removed).into(),
            spared,
            replacements,
            restored: None,
        }
    }

    /// As [`new`](Self::new), for a restore that had this size limit.
    pub(in crate::document) fn of_restore(
        diff: Diff,
        intent: Intent,
        tree: &Tree,
        limit: usize,
    ) -> Self {
        let restored = Some(Box::new(Restored::new(&diff.added, tree, limit)));
        Self { restored, ..Self::new(diff, intent, tree) }
    }

    /// The size limit for reverting this record, where edits have `limit`.
    pub(super) fn limit(&self, limit: usize) -> usize {
        self.restored.as_ref().map_or(limit, |restored| restored.limit.max(limit))
    }

    /// The record of the change that has reverted this one.
    pub(in crate::document) fn inverse(&self, diff: Diff, tree: &Tree) -> Self {
        let reverse = |&Replacement { old, new }: &Replacement| Replacement { old: new, new: old };
        let replacements = self.replacements.iter().map(reverse).collect();
        let intent = Intent { replacements, ..Intent::default() };
        if let Some(restored) = &self.restored {
            return Self::of_restore(diff, intent, tree, restored.limit);
        }
        let inverse = Self::new(diff, intent, tree);
        // A redo leaves alone the instances that the edit itself had left alone.
        Self { spared: self.spared.clone().join(&inverse.spared), ..inverse }
    }

    pub(super) fn bytes(&self) -> usize {
        self.added.iter().chain(&self.removed).map(|node| NODE_BYTES + node.value.len()).sum()
    }

    /// Removes what the edit added, and restores what it removed, except where others have written.
    pub(in crate::document) fn revert(
        &self,
        writer: &Writer<'_>,
        stepless: &Stepless,
        limit: usize,
    ) {
        let vacated = self.remove_added(writer, stepless);
        self.restore_removed(writer, &vacated, limit.max(writer.tree.node_bytes()));
    }

    /// Returns the origins of the nodes that it removes.
    fn remove_added(&self, writer: &Writer<'_>, stepless: &Stepless) -> Dots {
        let tree = writer.tree;
        let mut added = Vec::new();
        for node in &self.added {
            match &self.restored {
                Some(restored) => added.extend(restored.instances(node, tree)),
                None => added.extend(instances(node, tree).filter(|it| !self.spared.contains(it))),
            }
        }
        let kept = kept(&added, &dots(&self.added), stepless, tree);
        let mut vacated = Dots::default();
        for node in added.into_iter().filter(|node| kept.get(node.dot).is_none()) {
            writer.remove(node.dot);
            vacated.insert(Span::of(node.origin));
        }
        vacated
    }

    fn restore_removed(&self, writer: &Writer<'_>, vacated: &Dots, max_bytes: usize) {
        let tree = writer.tree;
        let mut replaced = Dots::default();
        let mut freed = Dots::default();
        for &Replacement { old, new } in &self.replacements {
            replaced.insert(Span::of(old));
            if vacated.contains(new) {
                freed.insert(Span::of(old));
            }
        }

        let removed = by_parent(&self.removed);
        let removed_dots = dots(&self.removed);
        for node in removed.iter().filter(|node| !removed_dots.contains(node.parent)) {
            let was_replaced = replaced.contains(node.origin);
            if was_replaced && !freed.contains(node.origin) {
                // Others have since replaced or removed what took its place, or have written into it.
                continue;
            }
            let is_back = |it: &&Node| !writer.removes(it.dot) && !self.spared.contains(it);
            let (source, index) = match instances(node, tree).find(is_back) {
                None => (node, &removed),
                // Another replica has restored it. Without a copy of that, this delta would leave
                // an empty place wherever that replica's delta is missing.
                Some(restored) if was_replaced => (restored, tree.children()),
                Some(_) => continue,
            };
            for parent in parents(node, writer) {
                if self.spared.is_still_in(parent, node, tree) {
                    continue;
                }
                copy::write(writer, source, index, parent, Identity::Same);
                if writer.added_bytes() > max_bytes {
                    return writer.fail(Error::TooLarge);
                }
            }
        }
    }
}

fn dots(nodes: &[Node]) -> Dots {
    let mut dots = Dots::default();
    for node in nodes {
        dots.insert(Span::of(node.dot));
    }
    dots
}

fn by_parent(nodes: &[Node]) -> ByParent {
    let mut index = ByParent::default();
    for node in nodes {
        index.insert(node);
    }
    index
}

/// The nodes of the tree that stand for a recorded one.
fn instances<'a>(recorded: &Node, tree: &'a Tree) -> impl Iterator<Item = &'a Node> {
    tree.instances(recorded.origin).filter(|node| tree.origin_of(node.parent) == recorded.parent)
}

/// The instances of a recorded node's parent that the delta does not remove.
fn parents(recorded: &Node, writer: &Writer<'_>) -> Vec<Dot> {
    if recorded.parent == Dot::ROOT {
        return vec![Dot::ROOT];
    }
    let dots = writer.tree.instances(recorded.parent).map(|parent| parent.dot);
    dots.filter(|&dot| !writer.removes(dot)).collect()
}

/// The added nodes that stay, because others have written into a row or key that the edit added.
///
/// Such a row stays whole. A key comes into being with the first write to its value, such as a
/// vote, so that write is taken back. Only its registers stay, which would otherwise be blank.
fn kept(added: &[&Node], own: &Dots, stepless: &Stepless, tree: &Tree) -> ByDot {
    let in_use = in_use(added, own, stepless, tree);
    let index = tree.children();
    let mut whole = ByDot::new();
    let mut keys = Vec::new();
    for &node in added.iter().filter(|node| in_use.contains(node.origin)) {
        if node.form != Form::Key {
            copy::gather(node, index, &mut whole);
            continue;
        }
        keys.push(node);
        for child in index.below(Span::of(node.dot)) {
            if !matches!(child.form, Form::Share | Form::Key | Form::Row) {
                copy::gather(child, index, &mut whole);
            }
        }
    }
    for key in keys {
        whole.insert(key.clone());
    }
    whole
}

/// The origins of the added rows and keys below which others have written.
fn in_use(added: &[&Node], own: &Dots, stepless: &Stepless, tree: &Tree) -> Dots {
    let mut in_use = Dots::default();
    for &node in added {
        let children = tree.children().below(Span::of(node.dot));
        let mut foreign = children.filter(|it| is_foreign_write(it, own));
        if !foreign.any(|it| has_work_of_others(it, own, stepless, tree)) {
            continue;
        }
        let mut next = Some(node);
        while let Some(node) =
            next.filter(|it| own.contains(it.origin) && !in_use.contains(it.origin))
        {
            in_use.insert(Span::of(node.origin));
            next = tree.nodes().get(node.parent);
        }
    }
    in_use
}

/// Whether a foreign write keeps its row in use. A dispensable one does so only if others have
/// written below it.
fn has_work_of_others(foreign: &Node, own: &Dots, stepless: &Stepless, tree: &Tree) -> bool {
    if !stepless.is_dispensable(foreign) {
        return true;
    }
    let mut nodes = ByDot::new();
    copy::gather(foreign, tree.children(), &mut nodes);
    nodes.iter().any(|node| is_foreign_write(node, own) && !stepless.is_dispensable(node))
}

/// Whether a node is a write from outside the record. A move does not count.
fn is_foreign_write(node: &Node, own: &Dots) -> bool {
    !own.contains(node.origin) && node.label != Kind::Move as u32 && node.form != Form::Archive
}
