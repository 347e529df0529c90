//! The order of rows after concurrent insertions, sorts and swaps.

use delta_crdt::{List, Register};
use proptest::prelude::{any, proptest};

use super::concurrency::race;
use super::{Dice, Page, Shopping, item, shopping, texts};

type Numbers = List<Register<u64>>;

fn numbers(page: &Page<Numbers>) -> Vec<u64> {
    page.state().iter().map(|(_, it)| *it.get()).collect()
}

fn sort(list: &mut Shopping) {
    list.items.sort_by_key(|item| item.text.get().clone());
}

#[test]
fn rows_that_two_pages_push_offline_do_not_interleave() {
    let push = |run: [&'static str; 4]| move |it: &mut Shopping| it.items.extend(run.map(item));
    let lists = race(&Page::new(1), push(["a", "b", "c", "d"]), push(["1", "2", "3", "4"]));
    assert_eq!(lists.map(|it| texts(&it).concat()), ["abcd1234", "1234abcd"]);
}

#[test]
fn the_run_of_an_author_goes_on_after_a_restart() {
    let [mut ana, mut ben] = [1, 2].map(|author| {
        let mut page = Page::<Numbers>::new(0);
        for load in 0..3 {
            page = page.fork(10 * load + author);
            page.document.set_author(author);
            page.edit(|list| list.push(author.into()));
        }
        page
    });

    ana.sync(&mut ben);

    assert_eq!(numbers(&ana), [1, 1, 1, 2, 2, 2]);
}

/// In each round, three pages insert a run at one place: forwards, backwards or in any order.
fn insert_runs(mut dice: Dice) {
    let mut all = Page::<Numbers>::new(0);
    for round in 0..10 {
        let place = dice.below(all.state().len() + 1);
        let runs = [1, 2, u64::MAX - round].map(|writer| {
            let mut page = all.fork::<Numbers>(writer);
            let style = dice.below(3);
            let mut run = Vec::new();
            for len in 0..=dice.below(8) {
                let at = [len, 0, dice.below(len + 1)][style];
                run.insert(at, page.edit(|list| list.insert(place + at, round.into())));
            }
            assert_eq!(page.state().index_of(run[0]), Some(place));
            (page, run)
        });

        for (page, _) in &runs {
            all.pull(page);
        }

        let ids: Vec<_> = all.state().ids().collect();
        for (_, run) in runs {
            assert!(ids.windows(run.len()).any(|it| it == run), "{run:?} in {ids:?}");
        }

        all.edit(|list| list.retain(|_| dice.below(3) > 0));
    }
}

#[test]
fn two_sorts_neither_double_rows_nor_bring_removed_ones_back() {
    let (page, [c, a, d, b]) = shopping(["c", "a", "d", "b"]);
    let remove_and_sort = |it: &mut Shopping| {
        it.items.remove(d);
        sort(it);
    };

    for list in race(&page, sort, remove_and_sort) {
        assert!(list.items.ids().eq([a, b, c]));
    }

    for list in race(&page, sort, |it| it.items[c].text.set("e".into())) {
        assert_eq!(texts(&list), ["a", "b", "e", "d"]);
    }
}

#[test]
fn of_two_different_sorts_one_wins_as_a_whole() {
    let (page, _) = shopping(["c", "a", "e", "d", "b"]);
    let reverse = |it: &mut Shopping| it.items.sort_by(|a, b| b.text.get().cmp(a.text.get()));
    assert_eq!(race(&page, sort, reverse).map(|it| texts(&it).concat()), ["edcba", "abcde"]);
}

#[test]
fn two_pages_that_each_sort_a_new_row_in_have_a_sorted_list() {
    let (page, _) = shopping(["a", "c", "e"]);
    let add = |text| {
        move |it: &mut Shopping| {
            it.items.push(item(text));
            sort(it);
        }
    };
    assert_eq!(race(&page, add("b"), add("d")).map(|it| texts(&it).concat()), ["abcde"; 2]);
}

#[test]
fn a_swap_moves_two_rows_or_none() {
    let (mut page, ids) = shopping(["a", "b", "c", "d"]);

    for (one, other) in (0..16).map(|pair| (pair / 4, pair % 4)) {
        let swap = |it: &mut Shopping| assert!(it.items.swap(ids[one], ids[other]));
        let mut expected = ids;
        expected.swap(one, other);
        assert!(race(&page, swap, swap).iter().all(|list| list.items.ids().eq(expected)));
    }

    assert!(!page.edit(|it| it.items.swap(ids[0], Default::default())));
    assert!(page.delta.is_empty());
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn concurrent_runs_stay_together_wherever_they_are(seed in any::<u64>()) {
        insert_runs(Dice(seed));
    }

    #[test]
    fn a_sort_is_stable_and_a_second_one_writes_nothing(mut values in any::<Vec<u64>>()) {
        let mut page = Page::<Numbers>::new(1);
        page.edit(|list| list.extend(values.iter().copied().map(Register::new)));
        values.sort_by_key(|it| it % 8);
        for _ in 0..2 {
            page.edit(|list| list.sort_by_key(|it| it.get() % 8));
            assert_eq!(numbers(&page.fork(2)), values);
        }
        assert!(page.delta.is_empty());
    }
}
