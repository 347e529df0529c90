//! A row that an undo restores is the same row.

use delta_crdt::{Counter, List, Register, RowId, Set, Shared};

use super::{Item, Page, Shopping};

#[derive(Shared, Clone, Debug, Default, PartialEq)]
pub(super) struct Trip {
    pub(super) people: List<Person>,
    pub(super) expenses: List<Register<(RowId, i64)>>,
}

#[derive(Shared, Clone, Debug, Default, PartialEq)]
pub(super) struct Person {
    pub(super) name: Register<String>,
    nights: Counter,
    diets: Set<u8>,
    bags: List<Register<String>>,
}

impl Trip {
    /// What the people with this name have paid.
    pub(super) fn balance(&self, name: &str) -> i64 {
        let has_paid = |payer| self.people.get(payer).is_some_and(|it| it.name.get() == name);
        let expenses = self.expenses.iter().map(|(_, expense)| *expense.get());
        expenses.filter(|&(payer, _)| has_paid(payer)).map(|(_, amount)| amount).sum()
    }
}

/// A trip on which Cleo has paid 60, and her id.
pub(super) fn trip() -> (Page<Trip>, RowId) {
    let mut page = Page::<Trip>::new(1);
    let cleo = page.edit(|trip| {
        let cleo = trip.people.push(Person { name: "Cleo".into(), ..Person::default() });
        trip.people[cleo].nights.add(3);
        trip.people[cleo].diets.insert(1);
        trip.people[cleo].bags.push("red".into());
        trip.expenses.push((cleo, 60).into());
        cleo
    });
    (page, cleo)
}

/// Ana and Ben have both removed Cleo and undone that, without hearing of each other.
fn restored_twice() -> ([Page<Trip>; 2], RowId) {
    let (start, cleo) = trip();
    let pages = [2, 3].map(|writer| {
        let mut page = start.fork::<Trip>(writer);
        page.edit(|trip| trip.people.remove(cleo));
        page.undo();
        page
    });
    (pages, cleo)
}

#[test]
fn a_reference_finds_its_row_again_after_an_undo() {
    let (mut ana, cleo) = trip();
    ana.edit(|trip| trip.people.remove(cleo));
    assert_eq!(ana.state().balance("Cleo"), 0);

    ana.undo();

    assert_eq!(ana.fork::<Trip>(2).state().balance("Cleo"), 60);
}

#[test]
fn a_row_that_two_pages_restore_shows_once_and_one_removal_removes_it() {
    let ([mut ana, mut ben], cleo) = restored_twice();

    ana.sync(&mut ben);
    assert_eq!(ana.state(), trip().0.state());

    ana.edit(|trip| trip.people.remove(cleo));
    ben.pull(&ana);
    assert!(ben.state().people.is_empty());
}

#[test]
fn a_row_that_two_pages_restore_has_the_later_edits_of_both() {
    let ([mut ana, mut ben], cleo) = restored_twice();
    ana.edit(|trip| {
        trip.people[cleo].name.set("Cleopatra".into());
        trip.people[cleo].nights.add(1);
    });
    ben.edit(|trip| {
        trip.people[cleo].bags.push("blue".into());
        trip.people[cleo].nights.add(10);
    });

    ana.sync(&mut ben);

    let person = &ana.state().people[cleo];
    assert_eq!(person.name.get(), "Cleopatra");
    assert_eq!(person.nights.value(), 14);
    assert_eq!(person.bags.len(), 2);
    assert_eq!(ana.state(), ben.state());
}

#[test]
fn a_cleared_list_that_filled_its_limit_can_be_restored() {
    let mut page = Page::<Shopping>::new(u64::MAX);
    let row = || Item { text: "x".repeat(60).into(), is_done: true.into() };
    page.edit(|list| list.items.extend((0..1_000).map(|_| row())));
    let before = page.clone();

    for _ in 0..3 {
        page.edit(|list| list.items.clear());
        page.document.undo(u64::MAX, before.tree().size()).unwrap();
    }

    assert_eq!(page.state(), before.state());
    assert!(super::bytes(page.tree()).len() <= page.tree().size());
}

#[test]
fn only_the_text_of_an_id_parses() {
    let (_, cleo) = trip();
    assert_eq!(cleo.to_string().parse(), Ok(cleo));
    for text in ["", "1", "1-", "-1", "1-2-3", "a-1", "1-4294967296"] {
        assert!(text.parse::<RowId>().is_err(), "{text}");
    }
}
