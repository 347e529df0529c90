//! Undoing a write that is concurrent with another replica's write to the same register or key.

use delta_crdt::{Counter, List, Map, Register, Set, Shared};
use serde::Serialize;
use serde_json::json;

use super::{Page, Shopping, shopping, texts};

/// The ids decide which of two concurrent writes wins.
const WRITERS: [[u64; 2]; 6] = [[1, 2], [2, 1], [0, 1], [1, 0], [7, u64::MAX], [u64::MAX, 7]];

/// One text, stored in each way in which a value can be replaced.
#[derive(Shared, Serialize)]
struct Texts {
    field: Register<String>,
    initial: Register<u8>,
    rows: List<Register<String>>,
    edited: Map<u8, Register<String>>,
    inserted: Map<u8, Register<String>>,
    tags: Set<u8>,
}

impl Page<Texts> {
    fn write(&mut self, text: &str) {
        self.edit(|state| {
            let first = state.rows.ids().next();
            let row = first.unwrap_or_else(|| state.rows.push(text.into()));
            state.field.set(text.into());
            state.initial.set(text.as_bytes()[0]);
            state.rows[row].set(text.into());
            state.edited.entry(0).set(text.into());
            state.inserted.insert(0, text.into());
            state.tags.insert(0);
        });
    }

    #[track_caller]
    fn assert_shows(&self, text: &str) {
        let mut expected = Self::new(1);
        expected.write(text);
        assert_eq!(json!(self.state()), json!(expected.state()), "at writer {}", self.writer);
    }
}

/// Ana and Ben have replaced "tea" with these texts, and have then synced. Cy still has "tea".
fn conflicts(anas: &[&str], bens: &[&str]) -> [[Page<Texts>; 3]; 6] {
    WRITERS.map(|writers| {
        let mut cy = Page::<Texts>::new(5);
        cy.write("tea");
        let [mut ana, mut ben] = writers.map(|writer| cy.fork::<Texts>(writer));
        for text in anas {
            ana.write(text);
        }
        for text in bens {
            ben.write(text);
        }
        ana.sync(&mut ben);
        [ana, ben, cy]
    })
}

#[test]
fn two_concurrent_undos_do_not_erase_the_value() {
    for [mut ana, mut ben, _] in conflicts(&["milk"], &["rice"]) {
        ana.undo();
        ben.undo();
        ana.assert_shows("rice");
        ben.assert_shows("milk");

        ana.sync(&mut ben);
        ana.assert_shows("tea");

        ana.redo();
        ana.assert_shows("milk");

        ana.undo();
        ana.assert_shows("tea");
    }
}

#[test]
fn concurrent_undos_of_several_steps_lead_back_to_the_first_value() {
    for [mut ana, mut ben, _] in conflicts(&["milk", "jam"], &["rice", "oats"]) {
        while ana.undo() {}
        while ben.undo() {}
        ana.assert_shows("oats");

        ana.sync(&mut ben);
        ana.assert_shows("tea");
    }
}

#[test]
fn an_undo_that_overtakes_the_concurrent_write_does_not_erase_the_value() {
    for [mut ana, ben, mut cy] in conflicts(&["milk"], &["rice"]) {
        cy.merge(&ana.delta);

        ana.undo();
        cy.merge(&ana.delta);
        cy.assert_shows("tea");

        cy.merge(&ben.delta);
        cy.assert_shows("rice");
    }
}

#[test]
fn after_an_undo_the_other_writer_can_still_undo_each_step() {
    for [mut ana, mut ben, _] in conflicts(&["milk"], &["rice", "oats"]) {
        ana.undo();
        ben.pull(&ana);
        ben.write("jam");

        for expected in ["oats", "rice", "tea"] {
            ben.undo();
            ben.assert_shows(expected);
        }
    }
}

#[test]
fn a_third_concurrent_write_outlasts_two_undos() {
    for [mut ana, mut ben, mut cy] in conflicts(&["milk"], &["rice"]) {
        cy.write("jam");

        for page in [&mut ana, &mut ben] {
            page.undo();
            cy.pull(page);
        }

        cy.assert_shows("jam");
    }
}

#[test]
fn a_restored_value_loses_to_a_write_that_had_not_arrived() {
    for [mut ana, mut ben, _] in conflicts(&[], &[]) {
        ana.write("milk");
        ben.write("rice");

        ben.undo();
        ana.sync(&mut ben);

        ana.assert_shows("milk");
        ben.assert_shows("milk");
    }
}

#[test]
fn a_restored_value_loses_to_a_write_that_followed_its_removal() {
    let mut ana = Page::<Register<u8>>::new(9);
    for value in 1..5 {
        ana.edit(|it| it.set(value));
    }
    ana.edit(|it| *it = Register::default());
    let mut ben = ana.fork::<Register<u8>>(1);
    ben.edit(|it| it.set(7));

    ana.undo();
    ana.sync(&mut ben);

    assert_eq!(*ana.state().get(), 7);
}

#[test]
fn a_step_that_another_writer_has_replaced_and_restored_can_be_undone() {
    let (mut ana, [tea]) = shopping(["tea"]);
    ana.edit(|list| list.items[tea].is_done.set(true));
    let mut ben = ana.fork::<Shopping>(2);
    ben.edit(|list| list.items[tea].is_done.set(false));
    ben.undo();
    ana.sync(&mut ben);

    ana.undo();

    assert_eq!(texts(ana.state()), ["tea"]);
    assert!(!*ana.state().items[tea].is_done.get());
}

#[test]
fn two_undone_moves_return_the_row_to_its_last_place() {
    let (mut ana, [tea, ..]) = shopping(["tea", "milk", "rice", "jam"]);
    ana.edit(|list| list.items.move_to(tea, 1));
    let mut ben = ana.fork::<Shopping>(2);
    ana.edit(|list| list.items.move_to(tea, 2));
    ben.edit(|list| list.items.move_to(tea, 3));
    ana.sync(&mut ben);

    ana.undo();
    ben.undo();
    ana.sync(&mut ben);

    assert_eq!(texts(ana.state()), ["milk", "tea", "rice", "jam"]);
}

#[derive(Shared, Default, Serialize)]
struct Card {
    title: Register<String>,
    note: Register<String>,
    likes: Counter,
}

/// Ana and Ben have both replaced a card. Ana has undone that, and her earlier change of its title.
fn replaced_card() -> [Page<Map<u8, Card>>; 2] {
    let card = |title: &str| Card { title: title.into(), likes: 1.into(), ..Card::default() };
    let mut ana = Page::<Map<u8, Card>>::new(2);
    ana.edit(|cards| cards.insert(0, Card { note: "hot".into(), ..card("water") }));
    ana.edit(|cards| cards.entry(0).title.set("tea".into()));
    let mut ben = ana.fork::<Map<u8, Card>>(1);
    ana.edit(|cards| cards.insert(0, card("milk")));
    ben.edit(|cards| cards.insert(0, card("rice")));
    ana.sync(&mut ben);
    ana.undo();
    ana.undo();
    ana.sync(&mut ben);
    [ana, ben]
}

#[test]
fn an_undone_insertion_adds_nothing_to_the_concurrent_one() {
    let [_, mut ben] = replaced_card();
    assert_eq!(json!(ben.state().get(&0)), json!({ "title": "rice", "note": "", "likes": 1 }));

    ben.undo();
    assert_eq!(json!(ben.state().get(&0)), json!({ "title": "water", "note": "hot", "likes": 1 }));
}

#[test]
fn two_concurrent_undos_of_insertions_restore_the_whole_value_once() {
    type Shelves = Map<u8, List<Counter>>;
    let mut ana = Page::<Shelves>::new(1);
    ana.edit(|it| {
        let row = it.entry(0).push(Counter::new());
        it.entry(0)[row].add(5);
    });
    let before = ana.state().clone();
    let mut ben = ana.fork::<Shelves>(2);
    ana.edit(|it| it.insert(0, List::new()));
    ben.edit(|it| it.insert(0, List::new()));
    ana.sync(&mut ben);

    ana.undo();
    ben.undo();
    ana.sync(&mut ben);

    assert_eq!(ana.state(), &before);
}

#[test]
fn a_write_between_the_undos_of_two_insertions_stays() {
    let [mut ana, mut ben] = replaced_card();
    ana.edit(|cards| cards.entry(0).note.set("cold".into()));
    ben.pull(&ana);

    ben.undo();

    assert_eq!(ben.state().get(&0).unwrap().note.get(), "cold");
}
