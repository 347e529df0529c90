//! A backup brings a state back with the ids of its rows.

use delta_crdt::{Counter, Error, List, Map, Register, Set, Shared};

use super::restored_rows::{Person, Trip, trip};
use super::{NO_LIMIT, Page, Shopping, item, shopping, texts};

#[test]
fn references_hold_in_another_document_and_new_rows_get_new_ids() {
    let (ana, _) = trip();
    // The first of these has the writer id of the backup's rows.
    for [restorer, editor] in [[1, 2], [2, 1]] {
        let mut page = Page::<Trip>::new(restorer);

        page.restore(&ana.document.backup());
        assert_eq!(page.state(), ana.state());

        let mut page = page.fork::<Trip>(editor);
        page.edit(|trip| trip.people.extend((0..20).map(|_| Person::default())));
        assert_eq!(page.state().people.len(), 21);
        assert_eq!(page.state().balance("Cleo"), 60);
    }
}

#[test]
fn two_pages_that_restore_one_backup_double_nothing() {
    let (start, _) = trip();
    let [mut ana, mut ben] = [2, 3].map(Page::<Trip>::new);

    ana.restore(&start.document.backup());
    ben.restore(&start.document.backup());
    ana.sync(&mut ben);

    assert_eq!(ana.state(), start.state());
}

#[test]
fn a_restore_takes_back_later_edits_and_can_be_undone() {
    let (mut ana, cleo) = trip();
    let backup = ana.document.backup();
    ana.edit(|trip| {
        trip.people[cleo].name.set("Clea".into());
        trip.people.push(Person::default());
        trip.expenses.clear();
    });
    let later = ana.state().clone();
    let mut ben = ana.fork::<Trip>(2);

    ana.restore(&backup);
    ben.merge(&ana.delta);
    assert_eq!(ben.state(), trip().0.state());

    ana.undo();
    assert_eq!(ana.state(), &later);
}

#[test]
fn a_restore_spares_a_concurrent_edit_of_a_row_that_it_leaves_in_place() {
    let (mut ana, cleo) = trip();
    let backup = ana.document.backup();
    ana.edit(|trip| trip.expenses.clear());
    let mut ben = ana.fork::<Trip>(2);

    ben.edit(|trip| trip.people[cleo].name.set("Clea".into()));
    ana.restore(&backup);
    ana.pull(&ben);

    assert_eq!(ana.state().balance("Clea"), 60);
}

#[test]
fn a_backup_has_what_its_page_can_not_read() {
    #[derive(Shared)]
    struct Other {
        expenses: List<Register<bool>>,
    }

    let (ana, _) = trip();
    let mut page = Page::<Other>::new(3);

    page.restore(&ana.fork::<Other>(2).document.backup());

    assert!(page.document.has_unreadable());
    assert_eq!(page.fork::<Trip>(4).state(), ana.state());
}

#[test]
fn a_backup_that_is_damaged_foreign_or_too_large_changes_nothing() {
    let backup = trip().0.document.backup();
    let mut page = Page::<Trip>::new(2);
    page.edit(|trip| trip.people.push(Person::default()));
    let before = page.clone();
    let mut invalid = vec![shopping(["tea"]).0.document.backup()];
    for at in 0..backup.len() {
        let mut flipped = backup.clone();
        flipped[at] ^= 1;
        invalid.extend([flipped, backup[..at].to_vec()]);
    }

    for bytes in invalid {
        assert_eq!(page.document.restore(2, NO_LIMIT, &bytes), Err(Error::InvalidBackup));
    }
    assert_eq!(page.document.restore(2, 50, &backup), Err(Error::TooLarge));

    assert_eq!(page.tree(), before.tree());
    assert_eq!(page.state(), before.state());
}

#[derive(Shared, Clone, Debug, Default, PartialEq)]
struct Card {
    text: Register<String>,
    votes: Set<u8>,
    likes: Counter,
}

/// Ana's laptop, and a backup that it made before it rewrote, voted for and removed cards.
fn laptop_and_backup() -> (Page<List<Card>>, Vec<u8>) {
    let mut laptop = Page::<List<Card>>::in_room(1, 1);
    let [tea, jam] = ["tea", "jam"]
        .map(|text| laptop.edit(|cards| cards.push(Card { text: text.into(), ..Card::default() })));
    laptop.edit(|cards| cards[tea].likes.add(10));
    let backup = laptop.document.backup();
    laptop.edit(|cards| {
        cards[tea].text.set("mate".into());
        cards[tea].votes.insert(7);
        cards[tea].likes.add(5);
        cards.remove(jam);
    });
    (laptop, backup)
}

#[test]
fn a_restore_on_a_page_that_has_seen_nothing_spares_the_later_work() {
    let (mut laptop, backup) = laptop_and_backup();
    let later = laptop.state().clone();
    let mut phone = Page::<List<Card>>::in_room(1, 2);

    phone.restore(&backup);
    assert_eq!(phone.state().len(), 2);
    phone.sync(&mut laptop);

    assert_eq!(phone.state(), &later);
}

#[test]
fn a_copied_backup_spares_the_later_work_in_the_rows_that_still_exist() {
    let (mut laptop, backup) = laptop_and_backup();
    let later = laptop.state().clone();
    let mut phone = Page::<List<Card>>::new(2);

    phone.restore(&backup);
    phone.sync(&mut laptop);

    assert_eq!(phone.state().iter().next(), later.iter().next());
}

#[test]
fn an_undone_restore_changes_nothing_whenever_its_page_connects() {
    for room in [1, 2] {
        for connects_first in [false, true] {
            let (mut laptop, backup) = laptop_and_backup();
            let later = laptop.state().clone();
            let mut phone = Page::<List<Card>>::in_room(room, 2);

            phone.restore(&backup);
            if connects_first {
                phone.sync(&mut laptop);
            }
            assert!(phone.undo());
            phone.sync(&mut laptop);

            assert_eq!(laptop.state(), &later);
        }
    }
}

#[test]
fn an_undone_restore_spares_the_rows_that_another_page_has_restored_from_the_same_file() {
    let file = shopping(["tea"]).0.document.backup();
    let [mut ana, mut ben] = [2, 3].map(Page::<Shopping>::new);
    ana.restore(&file);
    ben.restore(&file);
    ben.pull(&ana);

    ben.undo();

    assert_eq!(texts(ben.state()), ["tea"]);
}

#[test]
fn a_concurrent_addition_counts_on_top_of_a_restored_counter() {
    let mut ana = Page::<Map<u8, Counter>>::in_room(1, 1);
    ana.edit(|it| it.entry(0).add(10));
    ana.edit(|it| _ = it.entry(1));
    let backup = ana.document.backup();
    ana.edit(|it| [0, 1].map(|key| it.entry(key).add(90)));

    for room in [1, 2] {
        let mut ana = ana.clone();
        let mut ben = Page::<Map<u8, Counter>>::in_room(room, 2);
        ben.pull(&ana);
        ben.restore(&backup);
        ana.edit(|it| [0, 1].map(|key| it.entry(key).add(1)));
        ana.sync(&mut ben);
        assert!(ben.state().values().map(Counter::value).eq([11, 1]));

        ben.undo();
        assert!(ben.state().values().map(Counter::value).eq([101, 91]));
    }
}

#[test]
fn a_restore_that_changes_nothing_is_a_step_of_its_own() {
    let (mut ana, _) = shopping(["tea"]);

    ana.restore(&ana.document.backup());
    assert!(ana.delta.is_empty());
    ana.undo();

    assert_eq!(texts(ana.state()), ["tea"]);
}

#[test]
fn the_undo_of_a_wrong_file_leaves_none_of_its_rows() {
    let mut other = Page::<Shopping>::in_room(2, 2);
    let [nail, _] = other.edit(|list| ["nail", "glue"].map(|it| list.items.push(item(it))));
    let mut ana = Page::<Shopping>::in_room(1, 1);
    ana.edit(|list| list.items.push(item("tea")));

    ana.restore(&other.document.backup());
    ana.edit(|list| list.items.remove(nail));
    ana.undo();
    ana.undo();

    assert_eq!(texts(ana.state()), ["tea"]);
}

#[test]
fn a_restore_is_undone_and_redone_within_its_own_limit() {
    let (mut ana, _) = shopping([&"x".repeat(500)]);
    let large = ana.state().clone();

    ana.restore(&Page::<Shopping>::new(2).document.backup());
    ana.document.undo(1, 100).unwrap();

    assert_eq!(ana.state(), &large);
}

#[test]
fn a_backup_of_the_same_document_that_is_too_large_is_not_merged() {
    let (_, backup) = laptop_and_backup();
    let mut phone = Page::<List<Card>>::in_room(1, 2);

    assert_eq!(phone.document.restore(2, 20, &backup), Err(Error::TooLarge));

    assert!(phone.tree().is_empty());
    assert!(!phone.document.can_undo());
}
