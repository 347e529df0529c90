//! Edits that join the step before them.

use delta_crdt::{Map, Register};
use proptest::prelude::{any, proptest};

use super::plain_rust::{Folder, meddle};
use super::{Dice, Page, Shopping, item, shopping, texts};

#[test]
fn a_long_drag_is_one_step_and_pushes_no_earlier_step_out() {
    let mut page = Page::<Register<String>>::new(1);
    page.edit(|it| it.set("first".into()));
    let text = |number: usize| format!("{number:>3000}");

    page.edit(|it| it.set(text(0)));
    for number in 1..=1_500 {
        page.amend(|it| it.set(text(number)));
    }

    assert!(page.undo());
    assert_eq!(page.state().get(), "first");
    assert!(page.redo());
    assert_eq!(*page.state().get(), text(1_500));
    assert!(page.undo() && page.undo());
    assert_eq!(page.state().get(), "");
}

#[test]
fn an_edit_that_changes_nothing_still_begins_a_step() {
    let (mut page, [tea]) = shopping(["tea"]);

    page.edit(|_| ());
    page.amend(|list| list.items[tea].text.set("mate".into()));
    page.undo();

    assert_eq!(texts(page.state()), ["tea"]);
}

#[test]
fn an_amendment_after_an_undo_or_a_restore_begins_a_step() {
    let (mut page, _) = shopping(["tea"]);
    page.edit(|list| list.items.push(item("jam")));
    page.undo();
    page.amend(|list| list.items.push(item("rice")));
    page.restore(&page.document.backup());
    page.amend(|list| list.items.push(item("oats")));

    for expected in [&["tea", "rice"][..], &["tea", "rice"], &["tea"]] {
        page.undo();
        assert_eq!(texts(page.state()), expected);
    }
}

#[test]
fn the_undo_of_a_group_spares_what_a_friend_has_written_during_it_or_after_it() {
    for is_during in [true, false] {
        let (mut ana, [tea]) = shopping(["tea"]);
        ana.edit(|list| list.items[tea].text.set("m".into()));
        ana.amend(|list| list.items[tea].text.set("ma".into()));
        let mut ben = ana.fork::<Shopping>(2);
        ben.edit(|list| list.items[tea].text.set("rice".into()));
        ana.pull(&ben);
        if is_during {
            ana.amend(|list| list.items[tea].text.set("mate".into()));
        }

        ana.undo();

        assert_eq!(texts(ana.state()), ["rice"]);
    }
}

#[test]
fn the_undo_of_a_group_restores_the_value_of_a_key_that_two_pages_had_inserted() {
    let [mut ana, mut ben] = [1, 2].map(Page::<Map<u8, Register<u8>>>::new);
    ana.edit(|map| map.entry(0).set(1));
    ben.edit(|map| map.entry(0).set(1));
    ana.pull(&ben);
    ana.edit(|map| map.entry(0).set(2));
    ana.amend(|map| map.remove(&0));

    ana.undo();

    assert_eq!(ana.state().get(&0).map(Register::get), Some(&1));
}

/// While nobody else writes, undo and redo lead to the states between the groups.
fn run(mut dice: Dice) {
    let mut page = Page::<Folder>::new(1);
    let mut spare = Folder::default();
    for writer in 2..6 {
        // The key gets several concurrent insertions.
        let mut other = Page::<Folder>::new(writer);
        other.edit(|folder| meddle(folder.map.entry(0), &mut spare, &mut dice));
        page.pull(&other);
    }
    let mut states = vec![page.state().clone()];

    for _ in 0..6 {
        page.edit(|folder| folder.count.add(1));
        for _ in 0..dice.below(12) {
            page.amend(|folder| {
                for _ in 0..=dice.below(4) {
                    meddle(folder, &mut spare, &mut dice);
                }
            });
        }
        states.push(page.state().clone());
    }

    for expected in states.iter().rev().skip(1) {
        assert!(page.undo());
        assert_eq!(page.state(), expected);
    }
    assert!(!page.undo());
    while page.redo() {}
    assert_eq!(Some(page.state()), states.last());
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn undo_and_redo_walk_through_the_states_between_groups(seed in any::<u64>()) {
        run(Dice(seed));
    }
}

/// A group assigns a register in two insertions of a key, and then removes the key.
#[test]
fn the_undo_of_a_group_brings_back_no_value_that_the_group_itself_wrote() {
    run(Dice(7_364_683_604_370_323_183));
}
