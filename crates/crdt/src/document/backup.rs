//! The bytes of a backup, and the edit that restores one.
//!
//! ```text
//! backup = SIGNATURE checksum:8 tree
//! ```

use alloc::{vec, vec::Vec};

use super::{
    copy::{self, Identity},
    dots::{Dot, Span, mix},
    nodes::Node,
    tree::{Tree, decode_tree, encode_tree},
    visit::Kind,
    writer::Writer,
};

const SIGNATURE: &[u8] = b"delta-crdt backup\n";

pub(super) fn encode(tree: &Tree) -> Vec<u8> {
    let tree = encode_tree(tree);
    [SIGNATURE, &checksum(&tree), &tree].concat()
}

/// Returns `None` if the bytes are damaged, or if they have data but none under one of the `labels`.
pub(super) fn decode(bytes: &[u8], labels: &[u32]) -> Option<Tree> {
    let (expected, bytes) = bytes.strip_prefix(SIGNATURE)?.split_first_chunk()?;
    if checksum(bytes) != *expected {
        return None;
    }
    // A merge builds the index of the children.
    let mut tree = Tree::default();
    tree.apply(&decode_tree(bytes)?);

    let is_empty = content(&tree, Dot::ROOT).next().is_none();
    let is_known = content(&tree, Dot::ROOT).any(|node| labels.contains(&node.label));
    (is_empty || is_known).then_some(tree)
}

/// Makes the writer's tree show what the backup shows. Nodes that both have stay, and so do the
/// concurrent edits of others below them.
pub(super) fn write(backup: &Tree, writer: &Writer<'_>) {
    let has = |tree: &Tree, node: &Node| tree.nodes().get(node.dot) == Some(node);
    let mut common = vec![Dot::ROOT];
    while let Some(parent) = common.pop() {
        for node in content(writer.tree, parent).filter(|node| !has(backup, node)) {
            writer.remove(node.dot);
        }
        for node in content(backup, parent) {
            if has(writer.tree, node) {
                common.push(node.dot);
            } else {
                copy::write(writer, node, backup.children(), parent, Identity::Same);
            }
        }
    }

    // The copies stand for these writes, so no new write may get one of their dots.
    for span in backup.seen().without(writer.tree.seen()) {
        writer.remove_span(span);
    }
}

/// The children of a node, without the note, which describes the replicas and not the state.
fn content(tree: &Tree, parent: Dot) -> impl Iterator<Item = &Node> {
    tree.children().below(Span::of(parent)).filter(|node| node.label != Kind::Note as u32)
}

/// A tree that is cut off between two nodes would decode without an error.
fn checksum(bytes: &[u8]) -> [u8; 8] {
    bytes.iter().fold(0, |hash, &byte| mix(hash, byte.into())).to_le_bytes()
}
