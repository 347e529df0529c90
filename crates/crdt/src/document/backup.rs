//! The bytes of a backup.
//!
//! ```text
//! backup = SIGNATURE checksum:8 id tree
//! id     = 0 | 1 bytes:16
//! ```
//!
//! The backups of release 0.1.15 have another signature, and no id.

use alloc::vec::Vec;

use super::{
    dots::{Dot, mix},
    restore::content,
    tree::{Tree, decode_tree, encode_tree},
};

const SIGNATURE: &[u8] = b"delta-crdt backup 2\n";

const SIGNATURE_WITHOUT_ID: &[u8] = b"delta-crdt backup\n";

/// What all replicas of one document have in common, and no other document has.
pub(super) type Id = [u8; 16];

pub(super) struct Backup {
    pub(super) id: Option<Id>,
    pub(super) tree: Tree,
}

pub(super) fn encode(id: Option<Id>, tree: &Tree) -> Vec<u8> {
    let mut body = Vec::from([u8::from(id.is_some())]);
    if let Some(id) = id {
        body.extend_from_slice(&id);
    }
    body.extend_from_slice(&encode_tree(tree));
    [SIGNATURE, &checksum(&body), &body].concat()
}

/// Returns `None` if the bytes are damaged, or if they have data but none under one of the `labels`.
pub(super) fn decode(bytes: &[u8], labels: &[u32]) -> Option<Backup> {
    let (id, bytes) = match bytes.strip_prefix(SIGNATURE_WITHOUT_ID) {
        Some(rest) => (None, verify(rest)?),
        None => split_id(verify(bytes.strip_prefix(SIGNATURE)?)?)?,
    };
    // A merge builds the index of the children.
    let mut tree = Tree::default();
    tree.apply(&decode_tree(bytes)?);

    let is_empty = content(&tree, Dot::ROOT).next().is_none();
    let is_known = content(&tree, Dot::ROOT).any(|node| labels.contains(&node.label));
    (is_empty || is_known).then_some(Backup { id, tree })
}

/// Returns what follows the checksum, if that is right.
fn verify(bytes: &[u8]) -> Option<&[u8]> {
    let (expected, body) = bytes.split_first_chunk()?;
    (checksum(body) == *expected).then_some(body)
}

fn split_id(body: &[u8]) -> Option<(Option<Id>, &[u8])> {
    match body.split_first()? {
        (0, tree) => Some((None, tree)),
        (1, rest) => rest.split_first_chunk().map(|(id, tree)| (Some(*id), tree)),
        _ => None,
    }
}

/// A tree that is cut off between two nodes would decode without an error.
fn checksum(bytes: &[u8]) -> [u8; 8] {
    bytes.iter().fold(0, |hash, &byte| mix(hash, byte.into())).to_le_bytes()
}
