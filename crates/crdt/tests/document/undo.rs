//! Undo and redo, by example.

use delta_crdt::{Counter, Error, List, Map, Register};
use serde_json::json;

use super::{Item, Page, Shopping, item, shopping, texts};

#[test]
fn a_removed_row_returns_to_its_place_and_earlier_steps_find_it() {
    let (mut ana, [tea, ..]) = shopping(["tea", "milk", "rice"]);
    ana.edit(|list| list.items.move_to(tea, 1));
    ana.edit(|list| list.items[tea].text.set("mate".into()));
    ana.edit(|list| list.items.remove(tea));
    let mut ben: Page<Shopping> = ana.fork(2);
    ben.edit(|list| list.items.insert(0, item("jam")));
    ana.pull(&ben);

    for expected in ["jam milk mate rice", "jam milk tea rice"] {
        assert!(ana.undo());
        ben.merge(&ana.delta);
        assert_eq!(texts(ben.state()).join(" "), expected);
    }

    while ana.undo() {}
    assert_eq!(texts(ana.state()), ["jam"]);

    while ana.redo() {}
    assert_eq!(texts(ana.state()), ["jam", "milk", "rice"]);
}

#[test]
fn a_row_returns_between_rows_that_differ_from_it_only_in_their_ids() {
    let mut ana = Page::<Shopping>::new(9);
    for (writer, text) in [(1, "a"), (2, "b"), (3, "c")] {
        let mut other = Page::<Shopping>::new(writer);
        other.document.set_author(0);
        other.edit(|list| list.items.push(item(text)));
        ana.pull(&other);
    }
    ana.edit(|list| list.items.retain(|it| it.text.get() != "b"));

    ana.undo();

    assert_eq!(texts(ana.state()), ["a", "b", "c"]);
}

#[test]
fn one_undo_takes_back_at_most_one_step() {
    let mut ana = Page::<Shopping>::new(1);
    let [.., typo] = ["milk", "eggs", "typo"].map(|it| ana.edit(|list| list.items.push(item(it))));
    let mut ben: Page<Shopping> = ana.fork(2);
    ben.edit(|list| list.items.remove(typo));
    ana.pull(&ben);

    assert!(ana.undo());
    assert!(ana.delta.is_empty());
    assert_eq!(texts(ana.state()), ["milk", "eggs"]);

    assert!(ana.undo());
    assert_eq!(texts(ana.state()), ["milk"]);
}

#[test]
fn a_new_row_stays_if_another_has_written_to_it_but_not_if_another_has_moved_it() {
    let mut ana = Page::<Shopping>::new(1);
    let [milk, eggs, tea] =
        ["milk", "eggs", "tea"].map(|it| ana.edit(|list| list.items.push(item(it))));
    let mut ben: Page<Shopping> = ana.fork(2);
    ben.edit(|list| list.items[milk].text.set("oat milk".into()));
    ben.edit(|list| list.items[eggs].is_done.set(true));
    ben.edit(|list| list.items.move_to(tea, 0));
    ana.pull(&ben);

    while ana.undo() {}

    assert_eq!(texts(ana.state()), ["oat milk", "eggs"]);
    assert!(*ana.state().items[eggs].is_done.get());
}

#[test]
fn a_new_row_that_stays_keeps_all_its_content_and_the_new_key_above_it() {
    type Polls = Map<u8, List<Map<u8, Counter>>>;
    let mut ana = Page::<Polls>::new(1);
    let row = ana.edit(|polls| {
        polls.entry(0).push(Map::from_iter([(6, 2.into())]));
        polls.entry(0).push(Map::from_iter([(7, 1.into()), (8, 3.into())]))
    });
    let mut ben = ana.fork::<Polls>(2);
    ben.edit(|polls| polls.entry(0)[row].entry(7).add(10));
    ana.pull(&ben);

    ana.undo();

    assert_eq!(json!(ana.state()), json!({ "0": [{ "7": 11, "8": 3 }] }));
}

#[test]
fn an_undo_does_not_bring_back_what_another_has_since_removed() {
    let mut ana = Page::<Map<u8, Register<u8>>>::new(1);
    ana.edit(|map| map.insert(0, 1.into()));
    ana.edit(|map| map.insert(0, 2.into()));
    let mut ben = ana.fork::<Map<u8, Register<u8>>>(2);
    ben.edit(|map| map.remove(&0));
    ana.pull(&ben);

    ana.undo();

    assert!(ana.state().is_empty());
}

#[test]
fn a_new_key_stays_for_the_row_of_another() {
    let mut ana = Page::<Map<u8, Shopping>>::new(1);
    ana.edit(|shops| shops.entry(0).items.push(item("tea")));
    let mut ben = ana.fork::<Map<u8, Shopping>>(2);
    ben.edit(|shops| shops.entry(0).items.push(item("jam")));
    ana.pull(&ben);
    ana.undo();
    assert_eq!(ana.state().get(&0).map(texts), Some(vec!["jam"]));
}

#[test]
fn no_earlier_key_goes_in_place_of_a_key_that_stays() {
    let mut ana = Page::<Map<u8, Item>>::new(1);
    ana.edit(|items| items.insert(0, item("milk")));
    ana.edit(|items| items.insert(1, item("tea")));
    let mut ben = ana.fork::<Map<u8, Item>>(2);
    ben.edit(|items| items.entry(1).is_done.set(true));
    ana.pull(&ben);

    assert!(ana.undo());
    assert!(ana.delta.is_empty());
    assert_eq!(ana.state(), ben.state());

    assert!(ana.undo());
    assert_eq!(Vec::from_iter(ana.state().keys()), [&1]);
}

#[test]
fn the_first_voter_takes_back_only_the_own_vote() {
    let mut ana = Page::<Map<u8, Counter>>::new(1);
    ana.edit(|votes| votes.entry(0).add(1));
    let mut ben = ana.fork::<Map<u8, Counter>>(2);
    ben.edit(|votes| votes.entry(0).add(10));
    ana.pull(&ben);

    ana.undo();
    assert_eq!(ana.state().get(&0), Some(&10.into()));

    ana.redo();
    assert_eq!(ana.state().get(&0), Some(&11.into()));
}

#[test]
fn a_concurrent_write_is_shown_after_an_undo_whichever_had_won() {
    for bens_writer in [1, 9] {
        let mut ana = Page::<Register<u8>>::new(5);
        ana.edit(|it| it.set(1));
        let mut ben = ana.fork::<Register<u8>>(bens_writer);
        ana.edit(|it| it.set(2));
        ben.edit(|it| it.set(3));
        ana.pull(&ben);

        while ana.undo() {}

        assert_eq!(*ana.state().get(), 3);
    }
}

#[test]
fn only_an_edit_that_changes_something_is_a_step_and_ends_the_redo() {
    let (mut ana, [tea]) = shopping(["tea"]);
    ana.undo();

    ana.edit(|list| list.items.len());
    assert_eq!(ana.try_edit(1_000, |list| list.items[tea].is_done.set(true)), Err(Error::Gone));
    assert!(!ana.document.can_undo());
    assert!(ana.document.can_redo());

    ana.edit(|list| list.title.set("Monday".into()));
    assert!(ana.document.can_undo());
    assert!(!ana.document.can_redo());
}

#[test]
fn a_removal_frees_its_room_and_an_undo_that_does_not_fit_can_be_tried_again() {
    let (mut ana, _) = shopping([&"x".repeat(1_000)]);
    ana.edit(|list| list.items.clear());

    assert_eq!(ana.document.undo(1, 500), Err(Error::TooLarge));
    assert!(ana.tree().size() < 10);
    assert!(ana.state().items.is_empty());

    assert!(ana.undo());
    assert_eq!(ana.state().items.len(), 1);
}

#[test]
fn the_oldest_steps_make_way_but_never_the_last_one() {
    for (edits, bytes, steps) in [(1_010, 1, 1_000), (6, 1_000_000, 4), (2, 4_200_000, 1)] {
        let mut page = Page::<List<Register<String>>>::new(1);
        for _ in 0..edits {
            page.edit(|list| list.push("x".repeat(bytes).into()));
        }

        while page.undo() {}

        assert_eq!(page.state().len(), edits - steps);
    }
}

#[test]
fn what_the_steps_have_removed_counts_towards_their_memory() {
    let mut page = Page::<List<Register<String>>>::new(1);
    let rows = page.edit(|list| [(); 3].map(|()| list.push("x".repeat(1_500_000).into())));
    page.document.clear_history();
    for row in rows {
        page.edit(|list| list.remove(row));
    }
    while page.undo() {}
    assert_eq!(page.state().len(), 2);
}

#[test]
fn an_undo_and_a_redo_do_not_lift_the_bound_of_the_memory() {
    let mut page = Page::<List<Register<String>>>::new(1);
    for _ in 0..3 {
        page.edit(|list| list.push("x".repeat(1_500_000).into()));
        assert!(page.undo());
        assert!(page.redo());
    }

    while page.undo() {}

    assert_eq!(page.state().len(), 1);
}

#[test]
fn an_undo_of_many_values_spares_each_one_that_another_has_written() {
    for bens_writer in [1, 9] {
        let mut ana = Page::<List<Register<u8>>>::new(5);
        let rows = ana.edit(|list| [1; 6].map(|it| list.push(it.into())));
        let mut ben = ana.fork::<List<Register<u8>>>(bens_writer);
        ana.edit(|list| rows.map(|row| list[row].set(2)));
        ben.edit(|list| [1, 2, 4, 5].map(|at| list[rows[at]].set(3)));
        ana.pull(&ben);

        ana.undo();

        assert_eq!(json!(ana.state()), json!([1, 3, 3, 1, 3, 3]));
    }
}
