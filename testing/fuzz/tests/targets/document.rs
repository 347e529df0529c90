//! A document of `delta-crdt` that receives damaged trees and summaries: it never panics, its state
//! depends on its tree alone, and it can still be edited.

use bolero::check;
use delta_crdt::document::{Document, Summary, Tree};
use delta_crdt::{Counter, Error, Lattice, List, Map, Register, Set, Shared};

const LIMIT: usize = 1_000;

#[derive(Shared, Clone, Debug, Default, PartialEq)]
struct Folder {
    name: Register<String>,
    count: Counter,
    tags: Set<u16>,
    map: Map<u8, Folder>,
    list: List<Folder>,
}

fn edit(document: &mut Document<Folder>, writer: u64) {
    let edited = document.edit(writer, LIMIT, |folder| {
        let id = folder.list.insert(1, Folder::default());
        folder.list[id].name.set("tea".into());
        folder.map.entry(1).count.add(1);
        folder.tags.insert(300);
        let first = folder.list.ids().next().unwrap_or(id);
        Ok::<_, Error>(folder.list.move_to(first, 1))
    });
    edited.expect("the edit is small");
}

fn open(tree: &Tree) -> Document<Folder> {
    let mut document = Document::default();
    document.merge(tree, LIMIT).expect("the tree is small");
    document
}

/// Overwrites some bytes. Random bytes alone would seldom get past the first checks of a decoder.
fn damage(mut bytes: Vec<u8>, changes: &[(u8, u8)]) -> Vec<u8> {
    for &(at, byte) in changes {
        let at = usize::from(at) % bytes.len();
        bytes[at] = byte;
    }
    bytes
}

#[test]
fn damaged_tree() {
    let mut document = Document::default();
    edit(&mut document, 1);
    let early = document.tree().clone();
    for writer in [2, 1, 3] {
        edit(&mut document, writer);
    }
    let late = document.tree();
    let tree = postcard::to_allocvec(late).unwrap();
    let summary = postcard::to_allocvec(&early.summary()).unwrap();
    let changes = bolero::produce::<Vec<(u8, u8)>>().with().len(1..5_usize);
    check!().with_iterations(20_000).with_generator(changes).for_each(|changes: &Vec<_>| {
        if let Ok(summary) = postcard::from_bytes::<Summary>(&damage(summary.clone(), changes)) {
            assert!(!late.clone().merge(&late.delta_since(&summary)));
        }
        let Ok(tree) = postcard::from_bytes::<Tree>(&damage(tree.clone(), changes)) else { return };
        let again = postcard::from_bytes::<Tree>(&postcard::to_allocvec(&tree).unwrap());
        assert_eq!(again.as_ref(), Ok(&tree));
        let mut document = open(&early);
        document.merge(&tree, LIMIT).unwrap();
        edit(&mut document, 1);
        let fresh = open(document.tree());
        assert_eq!(document.state(), fresh.state());
        assert_eq!(document.has_unreadable(), fresh.has_unreadable());
    });
}
