//! The size of a list after 100,000 insertions.

use delta_crdt::document::Document;
use delta_crdt::{Error, List, Register};

type Strings = List<Register<String>>;

fn edit(document: &mut Document<Strings>, writer: usize, edit: impl FnOnce(&mut Strings)) {
    let edited = document.edit(writer as u64, 2 << 20, |list| {
        edit(list);
        Ok::<_, Error>(())
    });
    edited.expect("removed rows free their space");
}

#[test]
fn twenty_rows_that_are_left_of_100_000_take_under_4_kb() {
    // The generator of Park and Miller.
    let mut seed = 1_u64;
    let mut below = |bound: usize| {
        seed = seed * 48_271 % 0x7fff_ffff;
        usize::try_from(seed).unwrap() % bound
    };
    let mut document = Document::default();
    let mut ids = Vec::new();
    for round in 0..100 {
        edit(&mut document, below(20), |list| {
            for _ in 0..1_000 {
                ids.push(list.insert(below(ids.len() + 1), "x".repeat(60).into()));
            }
        });
        edit(&mut document, below(20), |list| {
            while ids.len() > if round < 99 { 500 } else { 20 } {
                list.remove(ids.swap_remove(below(ids.len())));
            }
        });
    }
    assert_eq!(document.state().len(), 20);
    assert!(document.tree().size() < 4_000, "{}", document.tree().size());
}

/// A row counts 8 bytes, and its position has a slot, a tag and an index. This author's tag takes one byte.
#[test]
fn an_index_takes_four_bytes_after_100_000_insertions_at_one_end() {
    for index in [0, usize::MAX] {
        let mut document = Document::default();
        edit(&mut document, 1, |list| {
            (0..100_000).for_each(|_| _ = list.insert(index, Register::default()));
        });
        assert!(document.tree().size() <= 100_000 * (8 + 1 + 1 + 4), "{}", document.tree().size());
    }
}
