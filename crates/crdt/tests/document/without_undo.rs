//! Edits that are no step of the history. The models of undo and of groups have them too.

use delta_crdt::{Counter, Register, Shared};

use super::{Page, item, shopping, texts};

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
fn a_new_row_that_an_automatic_edit_has_written_to_outlasts_its_undo() {
    let (mut page, _) = shopping([]);
    let [tea, _] = page.edit(|list| ["tea", "jam"].map(|text| list.items.push(item(text))));
    page.edit_without_undo(|list| list.items[tea].is_done.set(true));

    page.undo();

    assert_eq!(texts(page.state()), ["tea"]);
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
