//! What each type makes of concurrent edits, by example.

use std::fmt::Debug;

use delta_crdt::{Counter, Map, Register, Set, Shared};

use super::{Page, Shopping, item, shopping, texts};

/// The state after two concurrent edits, for each order of the writers' ids.
pub(super) fn race<T: Shared + Clone + PartialEq + Debug, R, S>(
    start: &Page<T>,
    one: impl Fn(&mut T) -> R,
    other: impl Fn(&mut T) -> S,
) -> [T; 2] {
    [(8, 9), (9, 8)].map(|(anas_writer, bens_writer)| {
        let mut ana = start.fork::<T>(anas_writer);
        let mut ben = start.fork::<T>(bens_writer);

        ana.edit(&one);
        ben.edit(&other);
        ana.merge(&ben.delta);
        ben.merge(&ana.delta);

        assert_eq!(ana.state(), ben.state());
        assert_eq!(ana.tree(), ben.tree());
        ana.state().clone()
    })
}

pub(super) fn page_after<T: Shared, R>(edit: impl FnOnce(&mut T) -> R) -> Page<T> {
    let mut page = Page::new(1);
    page.edit(edit);
    page
}

#[test]
fn a_write_replaces_every_value_that_its_page_has_seen() {
    let mut pages = [3, 2, 1].map(Page::<Register<u64>>::new);
    for page in &mut pages {
        let writer = page.writer;
        page.edit(|register| register.set(writer));
    }
    let [ana, ben, cleo] = &mut pages;
    let one_value = cleo.tree().size();

    cleo.pull(ana);
    cleo.pull(ben);
    cleo.edit(|register| register.set(0));
    ana.merge(&cleo.delta);

    assert_eq!(*ana.state().get(), 0);
    assert_eq!(ana.tree().size(), one_value + 2 * 6, "two more writers, and no more values");
}

#[test]
fn a_removed_value_returns_to_a_set_and_an_insertion_beats_a_removal() {
    let mut page = page_after(|set: &mut Set<u8>| set.insert(1));
    for set in race(&page, |set| set.remove(&1), |set| set.insert(1)) {
        assert!(set.contains(&1));
    }
    page.edit(|set| set.remove(&1));
    assert!(page.edit(|set| set.insert(1)));
    assert!(page.fork::<Set<u8>>(2).state().contains(&1));
}

#[test]
fn the_values_of_a_key_merge_unless_the_key_is_removed_or_inserted_afresh() {
    let page = page_after(|map: &mut Map<u8, Counter>| map.entry(0).add(5));
    let add = |key| move |map: &mut Map<u8, Counter>| map.entry(key).add(1);
    let values = |maps: [Map<u8, Counter>; 2], key| maps.map(|it| it.get(&key).map(Counter::value));
    assert_eq!(values(race(&page, add(0), add(0)), 0), [Some(7); 2]);
    assert_eq!(values(race(&page, add(1), add(1)), 1), [Some(2); 2]);
    assert_eq!(values(race(&page, add(0), |map| map.remove(&0)), 0), [None; 2]);
    assert_eq!(values(race(&page, Map::clear, |map| map.insert(0, 2.into())), 0), [Some(2); 2]);
}

#[test]
fn a_key_keeps_its_value_when_one_of_its_two_insertions_is_removed() {
    let [mut ana, mut ben] = [1, 2].map(Page::<Map<u8, Register<u8>>>::new);
    ana.edit(|map| map.insert(0, 1.into()));
    ben.edit(|map| map.insert(0, 2.into()));
    ben.pull(&ana);
    ben.edit(|map| map.entry(0).set(3));
    ana.edit(|map| map.remove(&0));
    ana.sync(&mut ben);
    assert_eq!(ana.state().get(&0), Some(&3.into()));
}

#[test]
fn a_lost_delta_does_not_make_a_counter_count_twice() {
    let [mut ana, mut ben] = [1, 2].map(Page::<Map<u8, Counter>>::new);

    for step in 0..3 {
        // The second key keeps the dots of the first one apart, so that no delta repeats a removal.
        ana.edit(|map| {
            map.entry(0).add(1);
            map.entry(step + 1).add(1);
        });
        if step != 1 {
            ben.merge(&ana.delta);
        }
    }

    assert_eq!(ben.state().get(&0), Some(&3.into()));
}

#[test]
fn two_moves_of_one_row_never_double_it() {
    let (page, [_, milk, _]) = shopping(["tea", "milk", "rice"]);
    let lists = race(&page, |it| it.items.move_to(milk, 0), |it| it.items.move_to(milk, 2));
    assert_eq!(lists.each_ref().map(texts), [["tea", "rice", "milk"], ["milk", "tea", "rice"]]);
}

#[test]
fn a_move_keeps_a_concurrent_edit_and_a_removal_beats_both() {
    let (page, [tea, _]) = shopping(["tea", "milk"]);
    let rename = |list: &mut Shopping| list.items[tea].text.set("mate".into());
    let lower = |list: &mut Shopping| list.items.move_to(tea, 1);

    assert_eq!(race(&page, rename, lower).each_ref().map(texts), [["milk", "mate"]; 2]);

    let both = |list: &mut Shopping| {
        rename(list);
        lower(list);
    };
    let lists = race(&page, both, |list| list.items.remove(tea));
    assert_eq!(lists.each_ref().map(texts), [["milk"]; 2]);
}

#[test]
fn a_row_fits_between_rows_that_were_pushed_at_the_same_time() {
    let mut page = Page::<Shopping>::new(0);
    for writer in [1, 2, 3, 1 << 32, u64::MAX] {
        let mut other = Page::<Shopping>::new(writer);
        other.edit(|list| list.items.push(item("old")));
        page.pull(&other);
    }

    for index in (1..5).rev() {
        page.edit(|list| list.items.insert(index, item("new")));
    }

    assert_eq!(texts(page.fork(9).state()), ["old", "new"].repeat(5)[..9]);
}

#[test]
fn a_removed_row_never_returns_from_a_page_that_was_offline() {
    let (mut ana, [tea, _]) = shopping(["tea", "milk"]);
    let mut offline: Page<Shopping> = ana.fork(2);
    ana.edit(|list| list.items.clear());
    offline.edit(|list| list.items[tea].text.set("x".repeat(1_000)));
    offline.edit(|list| list.items.push(item("rice")));
    ana.merge(offline.tree());
    assert_eq!(texts(ana.state()), ["rice"]);
    assert!(ana.tree().size() < 100, "the edit of the removed row takes no space");
}

#[test]
fn an_edit_that_arrives_before_its_row_waits_for_it() {
    let (mut ana, [tea]) = shopping(["tea"]);
    let first = ana.delta.clone();
    let mut ben = Page::<Shopping>::new(2);
    ana.edit(|list| list.items[tea].text.set("mate".into()));
    ben.merge(&ana.delta);
    assert!(ben.state().items.is_empty());
    ben.merge(&first);
    assert_eq!(texts(ben.state()), ["mate"]);
}
