//! A restore copies what a backup shows, and each write only once.

use delta_crdt::{Map, Register, Shared};
use proptest::prelude::{any, proptest};

use super::plain_rust::{Folder, meddle};
use super::{Dice, Page, Shopping, item};

fn restored<T: Shared>(source: &Page<T>, room: u8, writer: u64) -> Page<T> {
    let mut page = Page::in_room(room, writer);
    page.restore(&source.document.backup());
    page
}

fn long_list() -> Page<Shopping> {
    let mut page = Page::<Shopping>::in_room(1, 1);
    page.edit(|list| list.items.extend((0..600).map(|it| item(&format!("{it:>1000}")))));
    page
}

#[test]
fn a_list_that_two_pages_have_restored_takes_its_space_once_in_a_new_room() {
    let list = long_list();
    let [mut ana, ben] = [2, 3].map(|writer| restored(&list, 2, writer));
    ana.pull(&ben);
    assert!(ana.tree().size() > 1_200_000);

    let mut new = restored(&ana, 3, 4);

    assert_eq!(new.state(), list.state());
    assert_eq!(new.tree().size(), list.tree().size());
    assert!(new.try_edit(1 << 20, |list| list.items.push(item("tea"))).is_ok());
}

#[test]
fn a_value_that_has_lost_to_a_concurrent_one_is_not_copied() {
    let list = long_list();
    let [mut ana, ben] = [2, 3].map(|writer| restored(&list, 2, writer));
    ana.edit(|list| {
        for (_, item) in list.items.iter_mut() {
            item.text.set("tea".into());
        }
    });
    let size = ana.tree().node_bytes();
    ana.pull(&ben);

    let new = restored(&ana, 3, 4);

    assert_eq!(new.state(), ana.state());
    assert_eq!(new.tree().node_bytes(), size);
}

#[test]
fn a_hidden_insertion_of_a_key_is_not_copied() {
    type Texts = Map<u8, Register<String>>;
    let mut ana = Page::<Texts>::new(1);
    ana.edit(|texts| texts.insert(0, "water".into()));
    let mut ben = ana.fork::<Texts>(2);
    ben.edit(|texts| texts.insert(0, "rice".into()));
    ana.edit(|texts| texts.insert(0, "milk".into()));
    ana.undo();
    ana.pull(&ben);

    let new = restored(&ana, 3, 4);

    assert_eq!(new.state(), ben.state());
    assert_eq!(new.tree().node_bytes(), ben.tree().node_bytes());
}

/// However many pages have restored a state, a new room needs the space of one restore.
fn restore_many_times(mut dice: Dice) {
    let mut source = Page::<Folder>::new(1);
    let mut spare = Folder::default();
    for _ in 0..60 {
        source.edit(|folder| meddle(folder, &mut spare, &mut dice));
    }
    let once = restored(&source, 1, 2);
    let mut crowded = once.clone();
    for writer in (3..).take(1 + dice.below(3)) {
        crowded.pull(&restored(&source, 1, writer));
    }

    let new = restored(&crowded, 2, 9);

    assert_eq!(new.state(), source.state());
    assert_eq!(new.tree().node_bytes(), once.tree().node_bytes());
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn concurrent_restores_do_not_make_the_next_restore_larger(seed in any::<u64>()) {
        restore_many_times(Dice(seed));
    }
}
