//! Edits that are no step of the history. The models of undo and of groups have them too.

use delta_crdt::{Counter, List, Map, Register, Shared};

use super::plain_rust::Folder;
use super::{Page, Shopping, item, shopping, texts};

#[derive(Shared)]
struct Canvas {
    x: Register<u8>,
    saves: Counter,
}

#[test]
fn an_automatic_edit_neither_splits_a_drag_nor_is_undone_with_it() {
    let mut page = Page::<Canvas>::new(1);
    page.edit(|canvas| canvas.x.set(1));
    page.edit_without_undo(|canvas| canvas.saves.add(1));
    page.amend(|canvas| canvas.x.set(2));

    page.undo();

    assert_eq!(*page.state().x.get(), 0);
    assert_eq!(page.state().saves.value(), 1);
    assert!(!page.document.can_undo());
}

#[test]
fn an_automatic_edit_reaches_others_and_keeps_the_redo() {
    let (mut ana, _) = shopping(["tea"]);
    ana.undo();
    let mut ben = ana.clone();

    ana.edit_without_undo(|list| list.title.set("Monday".into()));
    ben.merge(&ana.delta);

    assert_eq!(ben.state().title.get(), "Monday");
    assert!(!ana.document.can_undo());
    assert!(ana.redo());
    assert_eq!(texts(ana.state()), ["tea"]);
}

#[test]
fn an_automatic_stamp_goes_with_the_undo_of_its_row_and_returns_with_the_redo() {
    let (mut page, _) = shopping([]);
    let [tea, _] = page.edit(|list| ["tea", "jam"].map(|text| list.items.push(item(text))));
    page.edit_without_undo(|list| list.items[tea].is_done.set(true));
    let stamped = page.state().clone();

    for _ in 0..2 {
        page.undo();
        assert!(page.state().items.is_empty());
        page.redo();
        assert_eq!(page.state(), &stamped);
    }
}

#[test]
fn an_automatic_addition_goes_with_the_undo_of_its_key() {
    let mut page = Page::<Map<u8, Counter>>::new(1);
    page.edit(|map| map.entry(0).add(1));
    page.edit_without_undo(|map| map.entry(0).add(10));

    page.undo();
    assert!(page.state().is_empty());
    page.redo();
    assert_eq!(page.state().get(&0), Some(&11.into()));
}

#[test]
fn automatic_edits_keep_only_the_row_in_which_they_have_replaced_a_friends_text() {
    let (mut ana, ids) = shopping(["tea", "jam"]);
    let mut ben = ana.fork::<Shopping>(2);
    ben.edit(|list| list.items[ids[0]].text.set("mate".into()));
    ana.pull(&ben);
    for _ in 0..2 {
        ana.edit_without_undo(|list| {
            for (_, item) in list.items.iter_mut() {
                item.text.set(format!("{}!", item.text.get()));
            }
        });
    }

    ana.undo();

    assert_eq!(texts(ana.state()), ["mate!!"]);
}

#[test]
fn a_row_stays_if_a_friend_has_written_into_what_an_automatic_edit_has_put_there() {
    for is_rebuilt in [false, true] {
        let mut ana = Page::<Folder>::new(1);
        let outer = ana.edit(|top| top.list.push(Folder::default()));
        let inner = ana.edit_without_undo(|top| top.list[outer].list.push(Folder::default()));
        let mut ben = ana.fork::<Folder>(2);
        ben.edit(|top| top.list[outer].list[inner].name.set(7));
        ana.pull(&ben);
        if is_rebuilt {
            ana.edit_without_undo(|top| {
                let rows = &mut top.list[outer].list;
                let row = rows.remove(inner).unwrap();
                *rows = List::from_iter([Folder::default(), row]);
            });
        }
        let before = ana.state().clone();

        ana.undo();

        assert_eq!(ana.state(), &before);
    }
}

#[test]
fn undos_take_back_their_own_additions_between_automatic_ones() {
    let mut page = Page::<Counter>::new(1);
    for _ in 0..3 {
        page.edit(|counter| counter.add(1));
        page.edit_without_undo(|counter| counter.add(100));
    }

    for expected in [302, 301, 300] {
        page.undo();
        assert_eq!(page.state().value(), expected);
    }
    page.edit_without_undo(|counter| counter.add(100));
    while page.redo() {}
    assert_eq!(page.state().value(), 403);
}

#[test]
fn a_counter_does_not_grow_when_both_kinds_of_edits_add_in_turns() {
    let mut page = Page::<Counter>::new(1);

    for _ in 0..1_000 {
        page.edit(|counter| counter.add(1));
        page.edit_without_undo(|counter| counter.add(1));
    }

    assert_eq!(page.state().value(), 2_000);
    assert!(page.tree().size() < 40, "{}", page.tree().size());
}
