//! Which insertions of a key show, and what an undo must know of those that an edit removes.
//!
//! An undo restores an insertion that its edit has replaced or removed. Another replica may have
//! replaced the same insertion, and the old content must not mix with that replica's value. So the
//! restored insertion *yields*: it shows only while no insertion of the key has a higher clock.

use alloc::{borrow::Cow, vec, vec::Vec};

use super::Shared;
use crate::document::{
    Tree, Visit,
    chunks::{Chunks, Cursor},
    dots::Dot,
    nodes::{Form, Node},
    unknown,
    writer::Writer,
};

/// Those of a key's insertions whose content shows.
pub(super) fn shown<'a>(tree: &Tree, dots: &'a [Dot]) -> Cow<'a, [Dot]> {
    if dots.len() < 2 {
        return Cow::Borrowed(dots);
    }
    let nodes: Vec<_> = dots.iter().filter_map(|&dot| tree.nodes().get(dot)).collect();
    let clock = highest_clock(&nodes);
    nodes.iter().filter(|node| is_shown(node, clock)).map(|node| node.dot).collect()
}

fn highest_clock(insertions: &[&Node]) -> u32 {
    insertions.iter().map(|node| node.clock).max().unwrap_or(0)
}

fn is_shown(insertion: &Node, highest_clock: u32) -> bool {
    !insertion.yields || insertion.clock == highest_clock
}

/// The insertions that an edit removes, in the order of their keys. Equal keys can have different
/// bytes, so only the map can group them.
pub(super) struct Removed<'a, K>(Chunks<(K, Vec<&'a Node>)>);

impl<K> Default for Removed<'_, K> {
    fn default() -> Self {
        Self(Chunks::new())
    }
}

impl<'a, K: Ord> Removed<'a, K> {
    pub(super) fn add(&mut self, key: K, insertion: &'a Node) {
        let at = self.seek(&key);
        match self.0.get_mut(at) {
            Some((other, insertions)) if *other == key => insertions.push(insertion),
            _ => _ = self.0.insert(at, (key, vec![insertion])),
        }
    }

    /// Removes the insertions, whose values are of the type `V`.
    pub(super) fn write<V: Shared>(&self, visit: Visit<'_>, writer: &Writer<'_>) {
        for (_, insertions) in self.0.iter() {
            let clock = highest_clock(insertions);
            for &node in insertions {
                unknown::remove::<V>(node.dot, visit, writer);
                if is_shown(node, clock) {
                    // With one clock, the insertions that showed together return together.
                    writer.restore_as(Node { clock, yields: true, ..node.clone() });
                }
            }
        }
    }

    /// Adds an insertion of a key with these bytes, in place of the removed ones of that key.
    pub(super) fn write_insertion(
        &self,
        visit: Visit<'_>,
        writer: &Writer<'_>,
        dot: Dot,
        key: &K,
        bytes: &[u8],
    ) {
        let mut node = Node::new(dot, visit.parents[0], visit.label, Form::Key, bytes.into());
        if let Some(replaced) = self.of(key) {
            node.clock = highest_clock(replaced).saturating_add(1);
            for old in replaced {
                writer.replace(old, dot);
            }
        }
        writer.add(node);
    }

    /// Refuses the edit if the new value of a key, whose nodes begin at the dot `first`, replaces
    /// what a `V` can't show.
    pub(super) fn guard<V: Shared>(
        &self,
        visit: Visit<'_>,
        writer: &Writer<'_>,
        key: &K,
        first: Dot,
    ) {
        if !writer.has_unreadable && !writer.is_outdated {
            return;
        }
        let Some(replaced) = self.of(key) else { return };
        let mut dots = Vec::<Dot>::new();
        for node in replaced {
            dots.insert(dots.partition_point(|dot| dot.is_before(node.dot)), node.dot);
        }
        unknown::guard_replacement::<V>(&shown(writer.tree, &dots), first, visit, writer);
    }

    fn of(&self, key: &K) -> Option<&[&'a Node]> {
        let (other, insertions) = self.0.get(self.seek(key))?;
        (other == key).then_some(insertions)
    }

    fn seek(&self, key: &K) -> Cursor {
        self.0.seek(&|(other, _)| other < key)
    }
}
