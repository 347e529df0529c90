//! How many bytes states, deltas and repairs take. The longest histories are in `micro`.

use delta_crdt::{Counter, List, Register, RowId};

use super::{Dice, Item, Page, Shopping, bytes, shopping};

type Marks = List<Register<u8>>;

fn assert_size_is_close<T: delta_crdt::Shared>(page: &Page<T>) {
    let size = page.tree().size();
    let encoded = bytes(page.tree()).len();
    assert!(encoded <= size, "{size} for {encoded} bytes");
    assert!(size < 2 * encoded, "{size} for {encoded} bytes");
}

#[test]
fn ten_thousand_rows_fit_into_a_mebibyte_and_one_change_costs_little() {
    let mut ana = Page::<Shopping>::new(1);
    let mut dice = Dice(2);
    let row = || Item { text: "x".repeat(60).into(), is_done: true.into() };
    let mut ids = Vec::new();

    for writer in 0..20 {
        ana.writer = writer << 58;
        ana.edit(|list| ids.extend((0..1_000).map(|_| list.items.push(row()))));
    }
    ana.edit(|list| {
        while ids.len() > 10_000 {
            list.items.remove(ids.swap_remove(dice.below(ids.len())));
        }
    });
    assert!(ana.tree().size() < 1 << 20, "{}", ana.tree().size());
    assert_size_is_close(&ana);

    let mut ben: Page<Shopping> = ana.fork(2);
    assert!(ana.tree().delta_since(&ben.tree().summary()).is_empty());

    let changes: [&dyn Fn(&mut Shopping); 3] = [
        &|list| list.items[ids[0]].is_done.set(false),
        &|list| _ = list.items.remove(ids[1]),
        &|list| _ = list.items.move_to(ids[2], 0),
    ];
    for change in changes {
        ana.edit(change);
        assert!(bytes(&ana.delta).len() < 70, "{:?}", ana.delta);

        let there = ana.pull(&ben);
        let back = ben.pull(&ana);
        assert!(there < 4_000, "{there} and {back} bytes");
        assert!(back < 4_000, "{there} and {back} bytes");
        assert!(ana.tree() == ben.tree());
    }

    ana.edit(|list| list.items.clear());
    assert!(bytes(&ana.delta).len() < 300);
    assert!(ana.tree().size() < 300);
}

#[test]
fn a_writer_that_left_nothing_costs_about_five_bytes() {
    let mut page = Page::<Register<usize>>::new(0);
    let mut dice = Dice(3);

    for load in 1..=4_000 {
        page.writer = (0xfeed_beef << 32) + dice.below(1 << 31) as u64 * 2;
        page.edit(|register| register.set(load));
    }

    assert!(bytes(page.tree()).len() < 5 * 4_000);
    assert!(bytes(&page.tree().summary()).len() < 20_000);
    assert_size_is_close(&page);
}

#[test]
fn a_counter_does_not_grow_with_its_additions() {
    let mut page = Page::<Counter>::new(1);

    for _ in 0..1_000 {
        page.edit(|counter| counter.add(1));
    }

    assert_eq!(page.state().value(), 1_000);
    assert!(page.tree().size() < 20);
}

#[test]
fn a_replica_that_hears_only_news_keeps_one_range_for_a_writer() {
    let (mut ana, [tea, _]) = shopping(["tea", "milk"]);
    let mut host = ana.tree().clone();
    let mut guest = ana.tree().clone();
    let mut group = ana.delta.clone();

    for step in 0..100 {
        ana.edit(|list| list.items[tea].text.set(step.to_string()));
        group.absorb(&ana.delta);
        if step % 10 == 9 {
            guest.absorb(&host.absorb(&std::mem::take(&mut group)).unwrap());
        }
    }

    assert_eq!(&guest, ana.tree());
}

/// The bytes that an empty row takes on average, after `count` insertions.
fn bytes_of_a_row(count: usize, index: impl Fn(usize) -> usize) -> usize {
    let mut page = Page::<Marks>::new(1);
    page.edit(|list| {
        for len in 0..count {
            list.insert(index(len), Register::default());
        }
    });
    page.tree().size() / count
}

#[test]
fn positions_stay_short_at_both_ends_and_on_both_sides_of_a_row() {
    assert!(bytes_of_a_row(2_000, |len| len) <= 12);
    assert!(bytes_of_a_row(2_000, |_| 0) <= 12);
    assert!(bytes_of_a_row(2_000, |_| 1) <= 13);
    assert!(bytes_of_a_row(2_000, |len| len.saturating_sub(1)) <= 13);
}

#[test]
fn positions_do_not_grow_when_writers_insert_in_turns() {
    let places: [fn(usize) -> usize; 4] = [|len| len, |_| 0, |_| 1, |len| len - 1];
    for (place, turn) in places.into_iter().flat_map(|place| [(place, 1), (place, 3)]) {
        let mut page = Page::<Marks>::new(9);
        page.edit(|list| list.extend([Register::default(), Register::default()]));

        let sizes = Vec::from_iter((0..600).map(|step| {
            page.writer = 1 + step / turn % 2;
            page.edit(|list| list.insert(place(list.len()), Register::default()));
            page.delta.size()
        }));

        assert!(sizes.iter().all(|&size| size <= sizes[0] + 2), "{sizes:?}");
    }
}

#[test]
fn positions_stay_short_while_three_writers_churn_a_list() {
    let mut page = Page::<Marks>::new(1);
    let mut dice = Dice(5);
    page.edit(|list| list.extend((0..20).map(|_| Register::default())));

    let sizes = Vec::from_iter((0..2_000).map(|_| {
        page.writer = 1_000_000 + dice.below(3) as u64;
        page.edit(|list| {
            list.remove(dice.row(list));
            list.insert(dice.below(20), Register::default())
        });
        page.tree().size()
    }));

    let late_row = sizes[1_000..].iter().sum::<usize>() / 1_000 / 20;
    assert!(late_row < 40, "{late_row}");
}

#[test]
fn positions_stay_short_however_often_rows_move() {
    let mut page = Page::<Marks>::new(1);
    let mut dice = Dice(4);
    let ids: [RowId; 10] = page.edit(|list| [0; 10].map(|_| list.push(Register::default())));

    page.edit(|list| {
        for _ in 0..20_000 {
            let id = ids[dice.below(10)];
            list.move_to(id, list.index_of(id).unwrap().saturating_sub(1));
        }
        for _ in 0..20_000 {
            list.move_to(dice.row(list), dice.below(10));
        }
        for _ in 0..20_000 {
            let id = list.ids().nth(5).unwrap();
            list.move_to(id, 4);
        }
    });

    assert!(page.tree().size() < 10 * 30, "{}", page.tree().size());
}
