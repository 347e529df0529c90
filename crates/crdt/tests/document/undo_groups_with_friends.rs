//! The undo of a group, where a friend has written between its edits.

use std::collections::BTreeMap;

use delta_crdt::{Error, RowId};
use proptest::prelude::{any, proptest};

use super::plain_rust::{Folder, meddle};
use super::{Dice, Page, Shopping, item, texts};

/// Ana has added a row, and has received Ben's new text for it.
fn rewritten_row(text: &str) -> (Page<Shopping>, RowId) {
    let mut ana = Page::<Shopping>::new(1);
    let row = ana.edit(|list| list.items.push(item("t")));
    let mut ben = ana.fork::<Shopping>(2);
    ben.edit(|list| list.items[row].text.set(text.into()));
    ana.pull(&ben);
    (ana, row)
}

#[test]
fn a_new_row_that_a_friend_has_rewritten_outlasts_the_undo_of_its_group() {
    let (mut ana, row) = rewritten_row("rice");
    ana.amend(|list| list.items[row].text.set("te".into()));
    ana.amend(|list| list.items[row].text.set("tea".into()));
    let mut watcher = ana.fork::<Shopping>(3);

    ana.undo();
    watcher.merge(&ana.delta);
    assert_eq!(texts(ana.state()), ["rice"]);
    assert_eq!(watcher.tree(), ana.tree());
    assert!(!ana.document.can_undo(), "the group is one step");

    ana.redo();
    assert_eq!(texts(ana.state()), ["tea"]);
    assert!(!ana.document.can_redo(), "the group is one step");
}

#[test]
fn a_friends_text_returns_if_the_group_has_added_and_removed_its_row() {
    let (mut ana, row) = rewritten_row("rice");
    ana.amend(|list| list.items.remove(row));

    ana.undo();

    assert_eq!(texts(ana.state()), ["rice"]);
}

#[test]
fn a_group_whose_undo_is_too_large_stays_whole() {
    let long = "rice".repeat(100);
    let (mut ana, row) = rewritten_row(&long);
    ana.amend(|list| list.items[row].text.set("tea".into()));
    let before = ana.clone();

    assert_eq!(ana.document.undo(1, 300), Err(Error::TooLarge));
    assert_eq!(ana.tree(), before.tree());
    assert_eq!(ana.state(), before.state());

    ana.undo();
    assert_eq!(texts(ana.state()), [&long]);
}

/// The name in each row, at any depth.
fn names(folder: &Folder) -> BTreeMap<RowId, usize> {
    let mut all = BTreeMap::new();
    for (id, row) in &folder.list {
        all.insert(id, *row.name.get());
        all.extend(names(row));
    }
    all.extend(folder.map.values().flat_map(names));
    all
}

fn rename(folder: &mut Folder, id: RowId, name: usize) {
    for (other, row) in folder.list.iter_mut() {
        if other == id {
            row.name.set(name);
        }
        rename(row, id, name);
    }
    for key in Vec::from_iter(folder.map.keys().copied()) {
        rename(folder.map.entry(key), id, name);
    }
}

fn any_row(folder: &Folder, dice: &mut Dice) -> Option<RowId> {
    let names = names(folder);
    names.keys().nth(dice.below(names.len().max(1))).copied()
}

/// Adds a row, renames one, or does anything.
fn change(folder: &mut Folder, spare: &mut Folder, mut dice: Dice) {
    folder.count.add(1);
    match (dice.below(4), any_row(folder, &mut dice)) {
        (0, _) => _ = folder.list.push(spare.clone()),
        (1, Some(id)) => rename(folder, id, dice.below(100)),
        _ => {
            for _ in 0..=dice.below(4) {
                meddle(folder, spare, &mut dice);
            }
        }
    }
}

/// Two pages with one writer id make the same edits, one as a group and one as single steps.
fn run(mut dice: Dice) {
    let mut ben = Page::<Folder>::new(2);
    for _ in 0..dice.below(4) {
        let seed = Dice(dice.below(usize::MAX) as u64);
        ben.edit(|folder| change(folder, &mut Folder::default(), seed));
    }
    let mut grouped = ben.fork::<Folder>(1);
    let mut single = ben.fork::<Folder>(1);
    let mut spares = [Folder::default(), Folder::default()];
    let mut bens_names = BTreeMap::new();

    for name in 100..110 + dice.below(20) {
        let seed = dice.below(usize::MAX) as u64;
        grouped.amend(|folder| change(folder, &mut spares[0], Dice(seed)));
        single.edit(|folder| change(folder, &mut spares[1], Dice(seed)));
        ben.pull(&grouped);
        if let Some(id) = any_row(ben.state(), &mut dice)
            && dice.below(2) == 0
        {
            if dice.below(3) == 0 {
                // An edit without undo counts as Ben's only if it replaces his name.
                if bens_names.remove(&id) == Some(names(ben.state())[&id]) {
                    bens_names.insert(id, name);
                }
                grouped.edit_without_undo(|folder| rename(folder, id, name));
                single.edit_without_undo(|folder| rename(folder, id, name));
                ben.merge(&grouped.delta);
            } else {
                bens_names.insert(id, name);
                ben.edit(|folder| rename(folder, id, name));
                grouped.pull(&ben);
                single.pull(&ben);
            }
        }
    }
    let before = names(grouped.state());
    assert!(grouped.undo());
    assert!(!grouped.document.can_undo(), "the group is one step");
    while single.undo() {}

    let after = names(grouped.state());
    let after_single_steps = names(single.state());
    for (id, name) in &bens_names {
        assert!(after.contains_key(id) || !before.contains_key(id), "the undo has removed {id}");
        if after_single_steps.get(id) == Some(name) {
            assert_eq!(after.get(id), Some(name), "single steps keep Ben's name in {id}");
        }
    }
    ben.merge(&grouped.delta);
    assert_eq!(ben.tree(), grouped.tree());
    assert_eq!(ben.state(), grouped.state());
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn the_undo_of_a_group_never_removes_a_row_that_a_friend_has_written_to(seed in any::<u64>()) {
        run(Dice(seed));
    }
}
