//! An import into a store whose owner has corrected counters since a loss.

use fastrand::Rng;
use world_counter::{
    Correction, CounterName, Direction, Import, Incarnation, RequestId, Row, StoredCounts, import,
};

use crate::support::{Rows, Shell};

const PAGE: &str = "page-a";

#[derive(Clone, Copy, Debug)]
enum Step {
    Count(u64),
    Correct(Correction),
}

/// The rows of a store after these steps.
fn after(id: u128, rows: Rows, steps: &[Step]) -> Rows {
    let mut shell = Shell::on_demand(id, "page-*", 3, rows);
    for step in steps {
        match *step {
            Step::Count(amount) => _ = shell.add_to(PAGE, amount, Direction::Up, None),
            Step::Correct(correction) => {
                let name = CounterName::from_text(PAGE).expect("a name");
                shell.node.correct(shell.now, RequestId(0), [(name, correction)].into());
            }
        }
        shell.work();
    }
    shell.rows
}

fn planned(store: &Rows, backup: &Rows) -> Import {
    let pairs = |rows: &Rows| Vec::from_iter(rows.clone());
    import(pairs(store), pairs(backup), Incarnation(9)).expect("the rows are whole")
}

/// The store after an import that keeps the values that were set, and the amounts of the import's corrections.
fn imported(store: &Rows, backup: &Rows) -> (Rows, Vec<i128>) {
    let Import { mut writes, conflicts } = planned(store, backup);
    let amounts = conflicts.iter().map(|it| it.kept - it.added).collect();
    writes.extend(conflicts.into_iter().map(|it| it.correction));
    (written(store, writes), amounts)
}

fn written(store: &Rows, writes: Vec<Row>) -> Rows {
    let mut rows = store.clone();
    for (key, value) in writes {
        match value {
            Some(value) => rows.insert(key, value),
            None => rows.remove(&key),
        };
    }
    rows
}

/// The counter's value, or `None` if it is not listed.
fn listed(rows: &Rows) -> Option<i128> {
    let shell = Shell::on_demand(8, "page-*", 3, rows.clone());
    shell.node.values("page-", "").next().map(|(_, value)| value.difference())
}

#[test]
fn a_counter_that_was_set_again_after_a_loss_does_not_count_the_backup_twice() {
    let backup = after(1, Rows::new(), &[Step::Count(1_250)]);
    let store = after(2, Rows::new(), &[Step::Correct(Correction::Set(1_250)), Step::Count(10)]);

    let (store, amounts) = imported(&store, &backup);

    assert_eq!(listed(&store), Some(1_260));
    assert_eq!(amounts, [-1_250]);
}

#[test]
fn a_counter_that_was_retired_after_a_loss_stays_retired() {
    let backup = after(1, Rows::new(), &[Step::Count(40)]);
    let store = after(2, Rows::new(), &[Step::Count(3), Step::Correct(Correction::Retire)]);

    let (store, amounts) = imported(&store, &backup);

    assert_eq!(listed(&store), None);
    assert_eq!(amounts, [-40]);
}

#[test]
fn a_new_stores_correction_wins_over_a_larger_one_unless_it_only_repeats_that() {
    let backup = after(1, Rows::new(), &[Step::Correct(Correction::Set(5_000)), Step::Count(50)]);
    for (set, expected) in [(1_250, 1_260), (5_000, 5_060)] {
        let store = after(2, Rows::new(), &[Step::Correct(Correction::Set(set)), Step::Count(10)]);

        let (store, _) = imported(&store, &backup);

        assert_eq!(listed(&store), Some(expected));
    }
}

#[test]
fn a_correction_that_the_backup_has_too_hides_no_counts() {
    let snapshot = after(1, Rows::new(), &[Step::Correct(Correction::Set(1_200))]);
    let backup =
        after(1, snapshot.clone(), &[Step::Correct(Correction::Set(1_240)), Step::Count(10)]);

    let (store, amounts) = imported(&snapshot, &backup);

    assert_eq!(listed(&store), Some(1_250));
    assert_eq!(amounts, [0; 0]);
}

fn steps(random: &mut Rng) -> Vec<Step> {
    let count = random.usize(0..4);
    let step = |_| match random.u8(0..3) {
        0 => Step::Count(random.u64(1..50)),
        1 => Step::Correct(Correction::Set(random.i64(-100..100))),
        _ => Step::Correct(Correction::Retire),
    };
    (0..count).map(step).collect()
}

#[test]
fn an_import_has_all_of_both_sides_and_a_second_one_changes_nothing() {
    let counts = |rows: &Rows| StoredCounts::read(rows.clone()).expect("the rows are whole");
    for seed in 0..1_000 {
        let random = &mut Rng::with_seed(seed);
        let snapshot = after(1, Rows::new(), &steps(random));
        let backup = after(1, snapshot.clone(), &steps(random));
        let left = if random.bool() { snapshot } else { Rows::new() };
        let before = after(2, left, &steps(random));

        let (store, amounts) = imported(&before, &backup);

        assert!(counts(&store).includes(&counts(&backup)), "seed {seed}");
        assert!(counts(&store).includes(&counts(&before)), "seed {seed}");
        if !amounts.is_empty() {
            assert_eq!(listed(&store).unwrap_or(0), listed(&before).unwrap_or(0), "seed {seed}");
        }
        assert_eq!(imported(&store, &backup), (store, Vec::new()), "seed {seed}");

        let Import { writes, conflicts } = planned(&before, &backup);
        let store = written(&before, writes);

        for conflict in conflicts {
            assert_eq!(listed(&before).unwrap_or(0), conflict.kept, "seed {seed}");
            assert_eq!(listed(&store).unwrap_or(0), conflict.added, "seed {seed}");
        }
        assert_eq!(imported(&store, &backup), (store, Vec::new()), "seed {seed}");
    }
}
