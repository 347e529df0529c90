//! A state that another version of its type wrote.

use delta_crdt::document::Document;
use delta_crdt::{Counter, Error, List, Map, Register, Set, Shared};

use super::{NO_LIMIT, Page, Shopping, item, shopping, texts};

/// `Shopping` with other names of types, another order, a field less and two fields more.
#[derive(Shared)]
struct Newer {
    visits: Counter,
    items: List<NewerItem>,
}

#[derive(Shared)]
struct NewerItem {
    is_done: Register<bool>,
    shops: Set<String>,
    text: Register<String>,
}

#[derive(Shared)]
struct Reordered<T> {
    items: List<T>,
    title: Register<String>,
}

#[derive(Shared)]
struct ReorderedItem {
    is_done: Register<bool>,
    text: Register<String>,
}

#[derive(Shared, Clone)]
struct Field<T> {
    field: T,
    other: Counter,
}

#[test]
fn a_state_opens_after_fields_were_added_removed_and_reordered() {
    let (mut old, [tea]) = shopping(["tea"]);
    old.edit(|list| {
        list.title.set("Monday".into());
        list.items[tea].is_done.set(true);
    });

    let new: Page<Newer> = old.fork(2);

    let row = &new.state().items[tea];
    assert_eq!(row.text.get().as_str(), "tea");
    assert!(*row.is_done.get());
    assert_eq!(row.shops.len(), 0);
    assert!(!new.document.has_unreadable());
    assert_eq!(new.fork::<Shopping>(3).state(), old.state());
}

#[test]
fn an_older_page_keeps_the_fields_that_it_does_not_know() {
    let (mut old, [tea, milk]) = shopping(["tea", "milk"]);
    let mut new: Page<Newer> = old.fork(2);
    new.edit(|list| {
        list.visits.add(3);
        for (_, item) in list.items.iter_mut() {
            item.shops.insert("x".repeat(500));
        }
    });

    old.pull(&new);
    old.edit(|list| list.items[tea] = item("mate"));
    old.edit(|list| {
        list.items.move_to(tea, 1);
        *list = list.clone();
    });
    old.edit(|list| list.items.remove(milk));

    let new: Page<Newer> = old.fork(3);
    assert_eq!(new.state().visits.value(), 3);
    assert_eq!(new.state().items[tea].shops.len(), 1);
    assert_eq!(texts(old.state()), ["mate"]);
    assert!(old.tree().size() < 700, "a row takes its unknown fields with it");
}

#[test]
fn a_value_of_another_type_is_reported_and_kept_until_it_is_overwritten() {
    let mut new = Page::<Field<Register<(u8, u8)>>>::new(1);
    new.edit(|it| it.field.set((1, 2)));
    let mut old: Page<Field<Register<u8>>> = new.fork(2);

    old.edit(|it| {
        it.other.add(1);
        *it = it.clone();
    });
    assert_eq!(*old.state().field.get(), 0);
    assert!(old.document.has_unreadable());

    new.pull(&old);
    assert_eq!(*new.state().field.get(), (1, 2));

    assert!(!old.state().field.is_readable());
    assert!(serde_json::to_string(&old.state().field).is_err());
    assert_eq!(old.try_edit(NO_LIMIT, |it| it.field.set(1)), Err(Error::Unreadable));
    assert_eq!(old.try_edit(NO_LIMIT, |it| it.field = 1.into()), Err(Error::Unreadable));
    assert_eq!(old.try_edit(NO_LIMIT, |it| it.field = Register::default()), Err(Error::Unreadable));

    old.edit(|it| it.field.overwrite(0));
    old.edit(|it| it.field.set(1));
    assert_eq!(serde_json::to_string(&old.state().field).unwrap(), "1");
    assert!(!old.document.has_unreadable());
}

#[test]
fn an_insertion_does_not_replace_a_value_of_another_type() {
    let mut new = Page::<Map<u8, Register<u16>>>::new(1);
    new.edit(|map| *map = Map::from_iter([(0, 1_000.into()), (1, 5.into())]));
    let mut old: Page<Map<u8, Register<u8>>> = new.fork(2);

    assert_eq!(old.try_edit(NO_LIMIT, |map| map.insert(0, 1.into())), Err(Error::Unreadable));
    let import = Map::from_iter([(0, 1.into())]);
    assert_eq!(old.try_edit(NO_LIMIT, |map| *map = import), Err(Error::Unreadable));

    // These edits lose nothing.
    old.edit(|map| map.insert(1, 6.into()));
    old.edit(|map| map.insert(0, map.get(&0).unwrap().clone()));
    new.pull(&old);
    assert!(new.state().values().map(Register::get).eq(&[1_000, 6]));

    old.edit(|map| map.remove(&0));
    old.edit(|map| map.insert(0, 1.into()));
    assert!(!old.document.has_unreadable());
}

#[test]
fn an_insertion_does_not_replace_a_set_with_a_key_of_another_type() {
    let mut new = Page::<Map<u8, Set<u16>>>::new(1);
    new.edit(|map| map.entry(0).insert(1_000));
    let mut old: Page<Map<u8, Set<u8>>> = new.fork(2);

    assert_eq!(old.try_edit(NO_LIMIT, |map| map.insert(0, Set::new())), Err(Error::Unreadable));
}

#[test]
fn a_key_of_another_type_is_reported_and_kept() {
    let mut new = Page::<Set<u16>>::new(1);
    new.edit(|set| *set = Set::from_iter([1, 1_000]));
    let mut old: Page<Set<u8>> = new.fork(2);
    assert!(old.state().iter().eq(&[1]));
    assert!(old.document.has_unreadable());

    assert!(serde_json::to_string(old.state()).is_err(), "the export would lack a key");

    old.edit(Set::clear);
    new.pull(&old);
    assert!(new.state().iter().eq(&[1_000]));

    new.edit(Set::clear);
    old.pull(&new);
    assert!(!old.document.has_unreadable());
    assert_eq!(serde_json::to_string(old.state()).unwrap(), "[]");
}

#[test]
fn a_renamed_field_keeps_its_data_under_its_stored_name() {
    #[derive(Shared)]
    struct Renamed {
        #[shared(rename = "title")]
        heading: Register<String>,
        #[shared(rename = "items")]
        rows: List<super::Item>,
    }

    let (mut old, [tea]) = shopping(["tea"]);
    old.edit(|list| list.title.set("Monday".into()));

    let new: Page<Renamed> = old.fork(2);

    assert_eq!(new.state().heading.get(), "Monday");
    assert_eq!(new.state().rows[tea].text.get(), "tea");
    assert_eq!(Document::<Renamed>::fingerprint(), Document::<Shopping>::fingerprint());
}

#[test]
fn a_field_of_another_kind_starts_empty() {
    let mut old = Page::<Field<Register<i64>>>::new(1);
    old.edit(|it| it.field.set(7));
    assert_eq!(old.fork::<Field<Counter>>(2).state().field.value(), 0);
}

#[test]
fn the_fingerprint_follows_the_names_and_kinds_of_the_fields_alone() {
    fn of<T: Shared>() -> u64 {
        Document::<T>::fingerprint()
    }

    assert_eq!(of::<Shopping>(), of::<Reordered<ReorderedItem>>());

    let all = [
        of::<Shopping>(),
        of::<Newer>(),
        of::<Reordered<NewerItem>>(),
        of::<Field<Counter>>(),
        of::<Field<Register<i64>>>(),
        of::<Field<Set<i64>>>(),
        of::<Field<List<Counter>>>(),
        of::<Field<List<List<Counter>>>>(),
    ];
    assert_eq!(Set::from_iter(all).len(), all.len());
}
