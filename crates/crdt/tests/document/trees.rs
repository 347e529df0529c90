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

/// A tree with each kind of node, from two writers, as releases up to 0.1.14 have stored it.
const RELEASED: &[u8] = &[
    1, 2, 1, 28, 171, 2, 8, 3, 1, 0, 0, 17, 177, 229, 199, 1, 7, 6, 0, 0, 79, 134, 121, 44, 1, 9,
    6, 0, 0, 187, 142, 192, 17, 1, 1, 6, 0, 3, 1, 33, 6, 0, 0, 195, 120, 233, 255, 3, 2, 104, 105,
    6, 0, 0, 29, 87, 158, 186, 1, 3, 6, 3, 2, 5, 1, 2, 5, 1, 10, 0, 6, 0, 0, 0, 1, 32, 6, 2, 4, 2,
    1, 98,
];

/// The same tree after an assignment to its counter and an undone removal. Users store such bytes.
const GOLDEN: &[u8] = &[
    3, 2, 1, 28, 171, 2, 20, 3, 1, 0, 0, 17, 177, 229, 199, 2, 1, 7, 10, 0, 0, 187, 142, 192, 17,
    3, 3, 1, 3, 1, 6, 0, 2, 3, 1, 3, 33, 6, 0, 0, 195, 120, 233, 255, 33, 2, 3, 98, 104, 105, 6, 0,
    0, 29, 87, 158, 186, 4, 2, 3, 6, 5, 1, 3, 4, 0, 6, 0, 0, 0, 33, 14, 4, 32, 217, 4, 1, 6, 2, 3,
    0, 2, 97, 98, 6, 0, 0, 29, 87, 158, 186, 37, 4, 5, 10, 1, 6, 6, 3, 6, 0, 0, 79, 134, 121, 44,
    26, 3, 2, 1, 9, 6, 5, 4, 0, 29, 87, 158, 186, 20, 22, 2, 2, 7,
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

/// A node of writer 1, in which dots are only numbers.
#[derive(Clone, Debug, Default)]
struct Node {
    /// 0 for the root.
    parent: u32,
    label: u32,
    /// The form, and 8 if the node yields.
    flags: u8,
    origin: Option<u32>,
    clock: u8,
    value: Vec<u8>,
}

/// Encodes the dots of writer 1 with these ascending numbers. A dot without a node is removed.
fn assemble(dots: &[(u32, Option<Node>)]) -> Option<Tree> {
    let mut encoded = if dots.is_empty() { vec![2, 0] } else { vec![2, 1, 1] };
    let mut end = 1;
    for (index, (number, _)) in dots.iter().enumerate() {
        encoded.push(if index + 1 < dots.len() { 0b111 } else { 0b101 });
        encoded.extend(bytes(&(number - end)));
        end = number + 1;
    }
    let mut last_clock = 0;
    for (number, node) in dots {
        let Some(Node { parent, label, flags, origin, clock, value }) = node else { continue };
        encoded.extend(bytes(&(3_u8, number)));
        encoded.extend(if *parent == 0 { vec![0] } else { bytes(&(1_u8, 1_u8, parent)) });
        let flags = flags | 32 | if origin.is_some() { 16 } else { 0 };
        encoded.extend(bytes(&(0_u8, label.to_le_bytes(), flags)));
        if let Some(origin) = origin {
            encoded.extend(bytes(&(3_u8, origin)));
        }
        encoded.extend(bytes(&(i32::from(*clock) - last_clock, value)));
        last_clock = i32::from(*clock);
    }
    decode(&encoded)
}

/// Few dots, so that two trees often disagree about one, and parents form cycles.
pub(crate) fn tree() -> impl Strategy<Value = Tree> {
    let flags = (0..6_u8, 0..2_u8).prop_map(|(form, yields)| form + 8 * yields);
    let origin = proptest::option::weighted(0.3, 1..8_u32);
    let parts = (0..9_u32, 0..LABELS.len(), flags, origin, 0..3_u8, vec(0..3_u8, 0..3));
    let node = parts.prop_map(|(parent, label, flags, origin, clock, value)| Node {
        parent: parent.saturating_sub(2),
        label: LABELS[label],
        flags,
        origin,
        clock,
        value,
    });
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

        // Origins that lead in a circle may make the undo fail, but it must end.
        page.edit(|it| it.list.clear());
        page.edit(|it| it.map.clear());
        while let Ok(Some(_)) = page.document.undo(1, NO_LIMIT) {}
        let fresh: Page<Everything> = page.fork(2);
        prop_assert_eq!(page.state(), fresh.state());
    }
}

#[test]
fn a_released_tree_shows_what_the_same_edits_show_today() {
    let mut stored = Page::<Everything>::new(1);

    stored.merge(&decode(RELEASED).unwrap());

    assert_eq!(stored.state(), golden_page().state());
}

#[test]
fn the_encoding_is_that_of_the_golden_vector() {
    let mut page = golden_page();
    page.edit(|it| it.count = 5.into());
    page.edit(|it| it.map.clear());
    page.undo();

    assert_eq!(bytes(page.tree()), bytes(&GOLDEN));
    assert_eq!(decode::<Tree>(GOLDEN).as_ref(), Some(page.tree()));
    assert!(LABELS.iter().all(|label| GOLDEN.windows(4).any(|it| it == label.to_le_bytes())));
    assert_eq!(
        bytes(&golden_page().tree().summary()),
        [17, 3, 2, 1, 28, 171, 2, 8, 3, 1, 111, 255, 229, 171, 7, 33, 245, 190]
    );
    assert_eq!(Document::<Everything>::fingerprint(), 12_874_365_652_926_803_333);

    let json = serde_json::to_string(page.tree()).unwrap();
    assert_eq!(&serde_json::from_str::<Tree>(&json).unwrap(), page.tree());
}

#[test]
fn another_format_and_impossible_trees_are_refused() {
    let refused: [(&str, &[u8]); 9] = [
        ("nothing", &[]),
        ("another format", &[4, 0]),
        ("an unknown form", &[2, 1, 1, 4, 3, 1, 0, 0, 0, 0, 0, 0, 6, 0]),
        ("the root as an origin", &[2, 1, 1, 4, 3, 1, 0, 0, 0, 0, 0, 0, 16, 0, 0]),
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
    assert_eq!(
        assemble(&[(1, None), (2, Some(Node { parent: 1, ..Node::default() }))]),
        None,
        "an orphan"
    );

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
    let row =
        |number| (number, Some(Node { parent: number - 1, label: LABELS[4], ..Node::default() }));
    let mut page = Page::<Everything>::new(2);
    page.merge(&assemble(&(1..=20_000).map(row).collect::<Vec<_>>()).unwrap());
    assert!(page.document.has_unreadable());

    page.edit(|it| it.list.clear());
    assert!(page.tree().size() < 10);
    assert!(!page.document.has_unreadable());
}
