//! A backup brings a state back with the ids of its rows.

use delta_crdt::{Error, List, Register, Shared};

use super::restored_rows::{Person, Trip, trip};
use super::{NO_LIMIT, Page, shopping};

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
