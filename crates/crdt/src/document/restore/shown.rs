//! Reduces the nodes that a restore copies to those that show.
//!
//! A tree can hold much more than it shows. Replicas that restore one backup at the same time each
//! write all its rows, and concurrent writes leave their losers behind. A restore that copied all
//! of that would carry the waste into every later document.

use alloc::vec;

use crate::document::{
    Tree,
    chunks::{Chunks, Cursor},
    dots::{Dot, Dots, Span},
    nodes::{ByDot, ByParent, Form, Node},
};

/// Returns these siblings of a backup below [`Dot::ROOT`], with all that shows below them.
///
/// The first instance of a write stands for the others, and gets their children.
pub(super) fn select(tops: ByDot, backup: &Tree) -> ByParent {
    let mut selected = ByParent::default();
    let mut waiting = vec![(Dot::ROOT, tops)];
    while let Some((parent, siblings)) = waiting.pop() {
        let winners = Winners::of(&siblings);
        let mut merged = Dots::default();
        for node in siblings.iter() {
            if merged.contains(node.dot) || winners.hide(node) {
                continue;
            }
            let is_alike = |it: &&Node| siblings.get(it.dot).is_some() && it.is_same_write(node);
            let mut children = ByDot::new();
            for instance in backup.instances(node.origin).filter(is_alike) {
                merged.insert(Span::of(instance.dot));
                for child in backup.children().below(Span::of(instance.dot)) {
                    children.insert(child.clone());
                }
            }
            selected.insert(&Node { parent, ..node.clone() });
            waiting.push((node.dot, children));
        }
    }
    selected
}

/// The node with the highest rank in each register, and for each key.
struct Winners(Chunks<Node>);

impl Winners {
    fn of(siblings: &ByDot) -> Self {
        let mut winners = Self(Chunks::new());
        for node in siblings.iter().filter(|node| contest(node).is_some()) {
            let at = winners.seek(node);
            match winners.0.get_mut(at) {
                Some(rival) if contest(rival) == contest(node) => {
                    if rival.rank() < node.rank() {
                        rival.clone_from(node);
                    }
                }
                _ => _ = winners.0.insert(at, node.clone()),
            }
        }
        winners
    }

    /// Whether one of the siblings is a value that has lost, or an insertion that yields to another.
    fn hide(&self, sibling: &Node) -> bool {
        let Some(winner) = self.0.get(self.seek(sibling)) else { return false };
        match sibling.form {
            Form::Value => sibling.rank() < winner.rank(),
            Form::Key => sibling.yields && sibling.clock < winner.clock,
            _ => false,
        }
    }

    fn seek(&self, node: &Node) -> Cursor {
        self.0.seek(&|other| contest(other) < contest(node))
    }
}

/// What the siblings that compete have in common: their field, and for insertions their key.
fn contest(node: &Node) -> Option<(u32, Option<&[u8]>)> {
    match node.form {
        Form::Value => Some((node.label, None)),
        Form::Key => Some((node.label, Some(&node.value))),
        _ => None,
    }
}
