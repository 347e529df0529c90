//! One replica edits its state.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use delta_crdt::document::Document;
use delta_crdt::{Counter, Error, List, Map, Register, RowId, Set, Shared};

use super::{NO_LIMIT, Page, Shopping, bytes, item, shopping, texts};

#[derive(Shared, Clone, Debug, Default, PartialEq)]
struct Outline<T> {
    value: Register<T>,
    children: List<Outline<T>>,
}

/// A struct of each shape that the derive takes.
#[derive(Shared)]
struct Shapes<T: Shared, const N: usize>(Unit, T, Keywords);

#[derive(Shared)]
struct Unit;

#[derive(Shared)]
struct Keywords {
    r#type: Counter,
    visit: Map<u8, Self>,
}

#[test]
fn rows_are_inserted_moved_and_removed() {
    let (mut page, [tea, milk]) = shopping(["tea", "milk"]);

    let rice = page.edit(|list| list.items.insert(1, item("rice")));
    page.edit(|list| list.items.insert(99, item("salt")));
    assert_eq!(texts(page.state()), ["tea", "rice", "milk", "salt"]);

    page.edit(|list| {
        assert!(list.items.move_to(tea, 2));
        assert!(list.items.move_to(rice, 99));
    });
    assert_eq!(texts(page.state()), ["milk", "tea", "salt", "rice"]);
    assert_eq!(page.state().items.index_of(tea), Some(1));

    assert_eq!(page.edit(|list| list.items.remove(milk)), Some(item("milk")));
    page.edit(|list| list.items.retain(|item| item.text.get() != "salt"));
    assert!(page.state().items.ids().eq([tea, rice]));

    page.edit(|list| {
        for (index, (_, item)) in list.items.iter_mut().enumerate() {
            item.text.set(index.to_string());
        }
    });
    assert_eq!(texts(page.fork(2).state()), ["0", "1"]);

    page.edit(|list| list.items.clear());
    assert_eq!(page.state(), &Shopping::default());
}

#[test]
fn a_map_and_a_set_read_like_those_of_the_standard_library() {
    let mut page = Page::<Map<String, Set<u8>>>::new(1);

    page.edit(|map| {
        assert!(map.entry("b".into()).insert(2));
        assert!(!map.entry("b".into()).insert(2));
        assert_eq!(map.insert("a".into(), Set::from_iter([3, 1, 4])), None);
        map.entry("c".into());
    });
    page.edit(|map| {
        map.get_mut("a").unwrap().retain(|value| *value < 4);
        map.retain(|_, set| !set.is_empty());
    });

    assert_eq!(format!("{:?}", page.state()), r#"{"a": {1, 3}, "b": {2}}"#);
    assert!(page.state().get("a").unwrap().contains(&3));
    assert!(!page.state().contains_key("c"));
}

#[test]
fn the_ids_that_an_edit_returns_last_also_in_nested_lists() {
    let mut page = Page::<Map<u8, Outline<RowId>>>::new(1);

    let (outer, inner) = page.edit(|map| {
        let list = &mut map.entry(0).children;
        let outer = list.push(Outline::default());
        list[outer] = Outline::default();
        let inner = list[outer].children.push(Outline::default());
        list[outer].value.set(inner);
        (outer, inner)
    });

    let other: Page<Map<u8, Outline<RowId>>> = page.fork(2);
    let row = &other.state().get(&0).unwrap().children[outer];
    assert!(row.children.ids().eq([inner]));
    assert_eq!(*row.value.get(), inner);
    assert_ne!(outer.to_string(), inner.to_string());
}

#[test]
fn an_edit_that_changes_nothing_has_an_empty_delta() {
    let (mut page, [tea, _]) = shopping(["tea", "milk"]);
    let edits: [&dyn Fn(&mut Shopping); 5] = [
        &|_| {},
        &|list| list.items[tea].text.set("tea".into()),
        &|list| _ = list.items.move_to(tea, 0),
        &|list| *list = list.clone(),
        &|list| {
            let id = list.items.push(item("rice"));
            list.items.remove(id);
        },
    ];

    for edit in edits {
        page.edit(edit);
        assert!(page.delta.is_empty(), "{:?}", page.delta);
    }
}

#[test]
fn an_edit_that_fails_or_panics_changes_nothing() {
    let (mut page, [tea, milk]) = shopping(["tea", "milk"]);
    let before = page.clone();
    let mut leaked = RowId::default();
    let mut damage = |list: &mut Shopping| {
        list.title.set("x".repeat(100));
        list.items[tea].is_done.set(true);
        list.items.remove(milk);
        leaked = list.items.push(item("rice"));
    };

    let failed = page.document.edit(1, NO_LIMIT, |list| {
        damage(list);
        Err::<(), _>(Error::Overflow)
    });
    assert_eq!(failed, Err(Error::Overflow));

    let panicking = || {
        page.edit(|list| {
            damage(list);
            panic!("on purpose")
        })
    };
    assert!(catch_unwind(AssertUnwindSafe(panicking)).is_err());

    assert_eq!(page.try_edit(before.tree().size(), damage), Err(Error::TooLarge));

    assert_eq!(page.state(), before.state());
    assert_eq!(page.tree(), before.tree());

    page.edit(|list| list.items.extend((0..20).map(|_| item("salt"))));
    assert_eq!(page.state().items.get(leaked), None);
}

#[test]
fn an_edit_of_a_row_that_is_gone_fails_and_does_not_panic() {
    let (mut page, [tea]) = shopping(["tea"]);
    page.edit(|list| list.items.remove(tea));
    let edits: [&dyn Fn(&mut Shopping); 3] = [
        &|list| list.items[tea].is_done.set(true),
        &|list| list.title = list.items[tea].text.clone(),
        &|list| {
            list.items = List::new();
            list.items[tea].text.set("tea".into());
        },
    ];

    for edit in edits {
        let result = page.try_edit(NO_LIMIT, |list| {
            list.items.push(item("rice"));
            edit(list);
        });
        assert_eq!(result, Err(Error::Gone));
        assert_eq!(page.state(), &Shopping::default());
    }

    assert_eq!(page.state().items[tea].text.get(), "", "a view may still show the row");
    page.edit(|list| {
        assert_eq!(list.items.remove(tea), None);
        assert!(!list.items.move_to(tea, 0));
    });
}

#[test]
fn a_full_state_accepts_removals_and_edits_that_need_no_space() {
    let (page, [tea, milk]) = shopping(["tea", "milk"]);
    let mut page: Page<Shopping> = page.fork(2);
    assert_eq!(page.try_edit(1, |list| list.items.push(item(""))), Err(Error::TooLarge));
    assert_eq!(page.try_edit(1, |list| list.items[tea].is_done.set(true)), Ok(()));
    let mut other: Page<Shopping> = page.fork(3);
    assert_eq!(page.try_edit(1, |list| list.items.remove(milk).is_some()), Ok(true));
    assert!(other.document.merge(&page.delta, 1).is_ok());
    assert_eq!(texts(other.state()), ["tea"]);
}

#[test]
fn a_merge_beyond_the_limit_changes_nothing() {
    let (mut ana, [tea]) = shopping(["tea"]);
    let mut ben: Page<Shopping> = ana.fork(2);
    let before = ben.clone();
    ana.edit(|list| {
        list.items.remove(tea);
        list.items.push(item("green tea"));
    });

    assert_eq!(ben.document.merge(&ana.delta, ana.tree().size() - 1), Err(Error::TooLarge));
    assert_eq!(ben.state(), before.state());
    assert_eq!(ben.tree(), before.tree());

    assert_eq!(ben.document.merge(&ana.delta, ana.tree().size()), Ok(Some(ana.delta.clone())));
    assert_eq!(ben.document.merge(&ana.delta, 0), Ok(None));
}

#[test]
fn a_register_holds_floats_and_maps() {
    let mut page = Page::<Register<(f64, BTreeMap<u8, f32>)>>::new(1);
    page.edit(|register| register.set((f64::NAN, BTreeMap::from([(1, 0.5)]))));
    let (number, map) = page.state().get();
    assert!(number.is_nan());
    assert_eq!(map[&1], 0.5);
}

#[test]
fn a_share_of_a_counter_does_not_wrap() {
    let mut ana = Page::<Counter>::new(1);
    ana.edit(|counter| counter.add(i64::MAX));
    assert_eq!(ana.try_edit(NO_LIMIT, |counter| counter.add(1)), Err(Error::Overflow));
    let mut ben: Page<Counter> = ana.fork(2);
    ben.edit(|counter| counter.add(1));
    assert_eq!(ben.state().value(), i64::MAX);
}

#[test]
fn sixty_four_lists_nest_and_no_more() {
    let nested = |depth| {
        let wrap = |inner, _| Outline { value: 1.into(), children: List::from_iter([inner]) };
        (0..depth).fold(Outline::<u8>::default(), wrap)
    };
    let mut page = Page::new(1);
    assert_eq!(page.try_edit(NO_LIMIT, |it| *it = nested(65)), Err(Error::TooLarge));
    page.edit(|it| *it = nested(64));
    assert_eq!(page.fork::<Outline<u8>>(2).state(), page.state());
    assert!(!page.document.has_unreadable());
}

#[test]
fn the_derive_takes_tuples_units_generics_and_any_name_of_a_field() {
    let mut page = Page::<Shapes<Counter, 3>>::new(1);

    page.edit(|it| {
        it.1.add(1);
        it.2.visit.entry(0).r#type.add(2);
    });

    let other: Page<Shapes<Counter, 4>> = page.fork(2);
    let Shapes(Unit, counter, keywords) = other.state();
    assert_eq!(counter.value(), 1);
    assert_eq!(keywords.visit.get(&0).unwrap().r#type.value(), 2);
}

#[test]
fn a_note_replaces_those_that_were_seen_and_the_greatest_concurrent_one_wins() {
    let mut ana = Document::<Shopping>::default();
    let mut ben = Document::<Shopping>::default();
    assert_eq!(ana.notes().max(), None);

    let anas_delta = ana.set_note(1, b"b");
    let bens_delta = ben.set_note(2, b"a");
    ana.merge(&bens_delta, NO_LIMIT).unwrap();
    ben.merge(&anas_delta, NO_LIMIT).unwrap();
    assert_eq!(ana.notes().max(), Some(&b"b"[..]));
    assert_eq!(bytes(ana.tree()), bytes(ben.tree()));

    ana.merge(&ben.set_note(2, b"0"), NO_LIMIT).unwrap();
    ana.edit(1, NO_LIMIT, |list| Ok::<_, Error>(std::mem::take(list))).unwrap();
    assert_eq!(ana.notes().max(), Some(&b"0"[..]));
}

/// A page draws a list again when it is no longer equal.
#[test]
fn lists_are_equal_only_with_the_same_rows_in_the_same_order() {
    let (mut page, [tea, _]) = shopping(["tea", "jam"]);
    let before = page.state().items.clone();
    page.edit(|list| list.items.move_to(tea, 1));
    assert_ne!(page.state().items, before);
    page.edit(|list| list.items.move_to(tea, 0));
    assert_eq!(page.state().items, before);
}

/// A page uses the text of an id as the key of the row's element.
#[test]
fn a_list_is_printed_with_the_ids_of_its_rows_which_differ_as_text() {
    let mut list = List::<Register<u8>>::new();
    let [one, two] = [7, 7].map(|number| list.push(number.into()));
    assert_ne!(one.to_string(), two.to_string());
    assert_eq!(format!("{list:?}"), format!("{{{one}: {0:?}, {two}: {0:?}}}", list[one]));
}

#[test]
fn a_move_of_the_last_row_beyond_the_end_writes_nothing() {
    let (ana, [_, jam]) = shopping(["tea", "jam"]);
    let mut ben = ana.fork::<Shopping>(2);
    assert!(ben.edit(|list| list.items.move_to(jam, 9)));
    assert!(ben.delta.is_empty());
}
