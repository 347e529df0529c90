//! Trees that no edit would make, and the encoding.

use delta_crdt::document::{Document, Summary, Tree};
use delta_crdt::{Counter, Error, Lattice, List, Map, Register, Set, Shared};
use proptest::collection::{btree_map, vec};
use proptest::prelude::{Strategy, prop_assert, prop_assert_eq, proptest};

use super::{NO_LIMIT, Page, bytes, sent};

#[derive(Shared, Clone, Debug, Default, PartialEq)]
struct Everything {
    text: Register<String>,
    count: Counter,
    set: Set<u8>,
    map: Map<u8, Everything>,
    list: List<Everything>,
}

/// A tree with each kind of node, from two writers. These bytes are stored by users.
const GOLDEN: &[u8] = &[
    1, 2, 1, 28, 171, 2, 8, 3, 1, 0, 0, 17, 177, 229, 199, 1, 7, 6, 0, 0, 79, 134, 121, 44, 1, 9,
    6, 0, 0, 187, 142, 192, 17, 1, 1, 6, 0, 3, 1, 33, 6, 0, 0, 195, 120, 233, 255, 3, 2, 104, 105,
    6, 0, 0, 29, 87, 158, 186, 1, 3, 6, 3, 2, 5, 1, 2, 5, 1, 10, 0, 6, 0, 0, 0, 1, 32, 6, 2, 4, 2,
    1, 98,
];

/// The labels of `Everything`'s fields, and that of a move.
const LABELS: [u32; 6] = [0xffe9_78c3, 0xba9e_571d, 0xc7e5_b111, 0x2c79_864f, 0x11c0_8ebb, 6];

fn golden_page() -> Page<Everything> {
    let mut ana = Page::<Everything>::new(1);
    let row = ana.edit(|it| {
        it.text.set("hi".into());
        it.count.add(-2);
        it.set.insert(7);
        it.map.entry(9).count.add(1);
        [(); 2].map(|()| it.list.push(Everything::default()))[1]
    });
    let mut ben: Page<Everything> = ana.fork(300);
    ben.edit(|it| {
        it.list.move_to(row, 0);
        it.list[row].text.set("b".into());
    });
    ben
}

fn decode<T: serde::de::DeserializeOwned>(encoded: &[u8]) -> Option<T> {
    postcard::from_bytes(&bytes(&encoded)).ok()
}

/// A node: its parent's number or 0 for the root, its label and its value.
type Node = (u32, u32, Vec<u8>);

/// Encodes the dots of writer 1 with these ascending numbers. A dot without a node is removed.
fn assemble(dots: &[(u32, Option<Node>)]) -> Option<Tree> {
    let mut encoded = if dots.is_empty() { vec![1, 0] } else { vec![1, 1, 1] };
    let mut end = 1;
    for (index, (number, _)) in dots.iter().enumerate() {
        encoded.push(if index + 1 < dots.len() { 0b111 } else { 0b101 });
        encoded.extend(bytes(&(number - end)));
        end = number + 1;
    }
    for (number, node) in dots {
        let Some((parent, label, value)) = node else { continue };
        encoded.extend(bytes(&(3_u8, number)));
        encoded.extend(if *parent == 0 { vec![0] } else { bytes(&(1_u8, 1_u8, parent)) });
        encoded.extend(bytes(&(0_u8, label.to_le_bytes(), value)));
    }
    decode(&encoded)
}

/// Few dots, so that two trees often disagree about one, and parents form cycles.
pub(crate) fn tree() -> impl Strategy<Value = Tree> {
    let node = (0..9_u32, 0..LABELS.len(), vec(0..3_u8, 0..3))
        .prop_map(|(parent, label, value)| (parent.saturating_sub(2), LABELS[label], value));
    btree_map(1..8_u32, proptest::option::weighted(0.85, node), 0..6)
        .prop_filter_map("a parent is removed", |dots| assemble(&Vec::from_iter(dots)))
}

proptest! {
    #[test]
    fn a_summary_fetches_all_that_a_later_tree_has(mut early in tree(), other in tree()) {
        let mut late = early.clone();
        late.merge(&other);
        early.merge(&sent(&late.delta_since(&sent(&early.summary()))));
        prop_assert_eq!(early, late);
    }

    #[test]
    fn the_state_depends_on_the_tree_alone(trees in vec((tree(), 0..120_usize), 1..5)) {
        let mut page = Page::<Everything>::new(1);

        for (tree, limit) in &trees {
            let mut before = page.tree().clone();
            if let Ok(Some(news)) = page.document.merge(tree, *limit) {
                before.merge(&sent(&news));
            }

            let fresh: Page<Everything> = page.fork(2);
            prop_assert_eq!(page.tree(), &before);
            prop_assert_eq!(page.tree().size(), fresh.tree().size());
            prop_assert_eq!(page.state(), fresh.state());
            prop_assert_eq!(page.document.has_unreadable(), fresh.document.has_unreadable());
        }

        page.edit(|it| *it = it.clone());
        prop_assert!(page.delta.is_empty());
    }
}

#[test]
fn the_encoding_is_that_of_the_golden_vector() {
    let page = golden_page();
    let mut stored = Page::<Everything>::new(1);

    stored.merge(&decode(GOLDEN).unwrap());
    assert_eq!(stored.state(), page.state());
    assert_eq!(bytes(stored.tree()), bytes(&GOLDEN));

    // An edit may choose any digits for a position. The golden ones have no runs.
    let mut with_runs = GOLDEN.to_vec();
    with_runs.splice(74..76, [4, 32, 217, 4, 1]);
    with_runs.splice(38..40, [3, 1, 3, 33]);
    with_runs.splice(33..35, [3, 1, 3, 1]);
    assert_eq!(bytes(page.tree()), bytes(&with_runs));

    assert!(LABELS.iter().all(|label| GOLDEN.windows(4).any(|it| it == label.to_le_bytes())));
    assert_eq!(
        bytes(&page.tree().summary()),
        [17, 1, 2, 1, 28, 171, 2, 8, 3, 1, 111, 255, 229, 171, 7, 33, 245, 190]
    );
    assert_eq!(Document::<Everything>::fingerprint(), 12_874_365_652_926_803_333);

    let json = serde_json::to_string(page.tree()).unwrap();
    assert_eq!(&serde_json::from_str::<Tree>(&json).unwrap(), page.tree());
}

#[test]
fn another_format_and_impossible_trees_are_refused() {
    let refused: [(&str, &[u8]); 7] = [
        ("nothing", &[]),
        ("another format", &[2, 0]),
        ("more writers than bytes", &[1, 0xff, 0xff, 0xff, 0xff, 0x0f]),
        ("a range beyond the numbers", &[1, 1, 1, 0xfc, 0xff, 0xff, 0xff, 0x3f]),
        ("a node that is not seen", &[1, 1, 1, 4, 3, 2, 0, 0, 0, 0, 0, 0, 0]),
        ("a node twice", &[1, 1, 1, 4, 3, 1, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1, 0]),
        ("a value that is cut off", &[1, 1, 1, 4, 3, 1, 0, 0, 0, 0, 0, 0, 9]),
    ];
    for (what, encoded) in refused {
        assert_eq!(decode::<Tree>(encoded), None, "{what}");
    }

    assert!(decode::<Tree>(&[1, 1, 1, 4, 3, 1, 0, 0, 0, 0, 0, 0, 0]).is_some());
    assert_eq!(assemble(&[(1, None), (2, Some((1, 0, vec![])))]), None, "an orphan");

    let runs = |count| [vec![1, 0], [6, 0, 0, 0, 0, 0, 0, 0, 0].repeat(count)].concat();
    assert!(decode::<Summary>(&runs(128)).is_some());
    assert!(decode::<Summary>(&runs(129)).is_none());
}

#[test]
fn a_writer_whose_numbers_are_all_seen_gets_an_error() {
    let mut page = golden_page();
    page.merge(&decode(&[1, 1, 1, 0xf8, 0xff, 0xff, 0xff, 0x3f]).unwrap());
    page.writer = 1;

    let result = page.try_edit(NO_LIMIT, |it| it.list.push(Everything::default()));

    assert_eq!(result, Err(Error::Overflow));
    assert_eq!(page.state(), &Everything::default());
}

#[test]
fn a_chain_of_20_000_rows_overflows_no_stack() {
    let row = |number| (number, Some((number - 1, LABELS[4], vec![])));
    let mut page = Page::<Everything>::new(2);
    page.merge(&assemble(&(1..=20_000).map(row).collect::<Vec<_>>()).unwrap());
    assert!(page.document.has_unreadable());

    page.edit(|it| it.list.clear());
    assert!(page.tree().size() < 10);
    assert!(!page.document.has_unreadable());
}
