//! What a replica shows while some deltas have not arrived.

use delta_crdt::{Counter, List, Map, Register, Shared};
use proptest::collection::vec;
use proptest::prelude::{Just, Strategy, prop_oneof, proptest};

use super::{Item, Page, Shopping, bytes, item, shopping, texts};

#[test]
fn a_register_keeps_its_value_while_the_delta_that_replaces_it_is_missing() {
    let mut ana = Page::<Map<u8, Register<u32>>>::new(1);
    ana.edit(|map| {
        map.entry(0).set(1);
        map.entry(1).set(1);
    });
    let mut ben: Page<Map<u8, Register<u32>>> = ana.fork(2);

    ana.edit(|map| map.entry(0).set(2));
    ana.edit(|map| map.entry(1).set(3));
    ben.merge(&ana.delta);

    assert_eq!(Vec::from_iter(ben.state().iter().map(|(_, value)| *value.get())), [1, 3]);
}

#[test]
fn the_removal_of_a_row_does_not_empty_its_neighbour() {
    let (mut ana, [tea, milk]) = shopping(["tea", "milk"]);
    let mut ben = ana.fork(2);

    ana.edit(|list| list.items[tea].text.set("green tea".into()));
    ana.edit(|list| list.items.remove(milk));
    ben.merge(&ana.delta);

    assert_eq!(texts(ben.state()), ["tea"]);
}

#[test]
fn a_forwarded_write_into_a_removed_row_does_not_leave_an_empty_row() {
    let (mut ana, [tea, _]) = shopping(["tea", "milk"]);
    let [mut host, mut ben] = [2, 3].map(|writer| ana.fork::<Shopping>(writer));
    host.edit(|list| list.items.remove(tea));

    ana.edit(|list| list.items[tea].text.set("green tea".into()));
    ben.merge(&ana.delta);
    ben.merge(&host.merge(&ana.delta).unwrap());

    assert_eq!(texts(ben.state()), ["milk"]);
}

#[test]
fn clearing_a_list_beside_another_costs_at_most_two_bytes_for_each_earlier_edit() {
    for edits in [0, 500] {
        let mut ana = Page::<Map<u8, List<Item>>>::new(1);
        for key in [0, 1] {
            ana.edit(|lists| lists.entry(key).extend((0..1_000).map(|_| item("tea"))));
        }
        ana.edit(|lists| {
            let list = lists.entry(0);
            for id in Vec::from_iter(list.ids().step_by(2).take(edits)) {
                list.remove(id);
            }
        });

        ana.edit(|lists| lists.entry(0).clear());

        let size = bytes(&ana.delta).len();
        assert!(size <= 20 + 2 * edits, "{size} bytes after {edits} edits");
    }
}

/// Nobody writes 0, which is what a register or counter shows without a value.
#[derive(Shared)]
struct Numbers {
    count: Counter,
    keys: Map<u8, Register<usize>>,
    inserted: Map<u8, Register<usize>>,
    rows: List<Register<usize>>,
}

const ENTRIES: u8 = 4;

fn assert_written(Numbers { count, keys, inserted, rows }: &Numbers) {
    assert!(count.value() > 0);
    assert_eq!(keys.len(), usize::from(ENTRIES));
    assert!(keys.iter().all(|(_, value)| *value.get() > 0), "{keys:?}");
    assert!(inserted.get(&0).is_some_and(|value| *value.get() > 0), "{inserted:?}");
    assert!(rows.iter().all(|(_, value)| *value.get() > 0), "{rows:?}");
}

#[derive(Clone, Copy, Debug)]
enum Change {
    Add,
    SetKey(u8),
    InsertKey,
    SetRow(u8),
    RemoveRow(u8),
    ClearRows,
    Undo,
    Redo,
}

impl Change {
    fn any() -> impl Strategy<Value = Self> {
        prop_oneof![
                    2 => Just(Self::Add),
                    4 => (0..ENTRIES).prop_map(Self::SetKey),
                    4 => (0..ENTRIES).prop_map(Self::SetRow),
                    2 => (0..ENTRIES).prop_map(Self::RemoveRow),
                    1 => Just(Self::ClearRows),
        4 => Just(Self::InsertKey),
        8 => Just(Self::Undo),
        3 => Just(Self::Redo),
                ]
    }

    fn apply(self, page: &mut Page<Numbers>, value: usize) {
        let ids = Vec::from_iter(page.state().rows.ids());
        match self {
            Self::Add => page.edit(|it| it.count.add(1)),
            Self::SetKey(key) => page.edit(|it| it.keys.entry(key).set(value)),
            Self::InsertKey => _ = page.edit(|it| it.inserted.insert(0, value.into())),
            Self::SetRow(index) => {
                if let Some(&id) = ids.get(usize::from(index)) {
                    page.edit(|it| it.rows[id].set(value));
                }
            }
            Self::RemoveRow(index) => {
                if let Some(&id) = ids.get(usize::from(index)) {
                    page.edit(|it| it.rows.remove(id));
                }
            }
            Self::ClearRows => page.edit(|it| it.rows.clear()),
            Self::Undo => _ = page.undo(),
            Self::Redo => _ = page.redo(),
        }
    }
}

proptest! {
    #[test]
    fn with_any_subset_of_the_deltas_a_register_shows_a_value_that_somebody_wrote(
        edits in vec((0..2_usize, Change::any(), proptest::bool::ANY), 1..40),
        arrivals in vec(0..100_usize, 0..24),
    ) {
        let mut ana = Page::<Numbers>::new(1);
        ana.edit(|numbers| {
            numbers.count.add(1);
            numbers.inserted.insert(0, 1.into());
            for key in 0..ENTRIES {
                numbers.keys.entry(key).set(1);
                numbers.rows.push(1.into());
            }
        });
        ana.document.clear_history();
        let [ben, mut host, mut reader] = [2, 3, 4].map(|writer| ana.fork::<Numbers>(writer));
        // Each gets the deltas of only one writer, which a random subset seldom does.
        let mut followers = [reader.fork::<Numbers>(5), reader.fork(6)];
        let mut writers = [ana, ben];

        // The reader may get each delta from its writer, or as the host has forwarded it.
        let mut deltas = Vec::new();
        for (value, (writer, change, is_up_to_date)) in (2..).zip(edits) {
            let follower = &mut followers[writer];
            let writer = &mut writers[writer];
            if is_up_to_date {
                writer.pull(&host);
            }
            change.apply(writer, value);
            deltas.push(writer.delta.clone());
            deltas.extend(host.merge(&writer.delta));
            follower.merge(&writer.delta);
            assert_written(follower.state());
            assert_written(host.state());
        }

        for index in arrivals {
            reader.merge(&deltas[index % deltas.len()]);
            assert_written(reader.state());
        }
    }
}
