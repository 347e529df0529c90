//! Assignments to a counter and their undos, by example and beside a naive model.

use std::collections::BTreeSet;

use delta_crdt::{Counter, Map};
use proptest::prelude::{any, proptest};

use super::concurrency::{page_after, race};
use super::{Dice, Page, bytes};

fn set(number: i64) -> impl Fn(&mut Counter) {
    move |counter| *counter = number.into()
}

fn reset(counter: &mut Counter) {
    *counter = Counter::default();
}

/// Ana has counted to 100, and Ben has seen that.
fn at_100() -> [Page<Counter>; 2] {
    let ana = page_after(|counter: &mut Counter| counter.add(100));
    let ben = ana.fork(2);
    [ana, ben]
}

#[test]
fn a_reset_removes_all_that_it_has_seen_of_a_writer_who_goes_on_adding() {
    let [mut ana, mut ben] = at_100();
    ana.edit(|counter| counter.add(1));
    ben.edit(reset);

    ana.sync(&mut ben);
    assert_eq!(ana.state().value(), 1);

    ben.undo();
    assert_eq!(ben.state().value(), 101);
}

#[test]
fn two_equal_assignments_give_that_number() {
    for start in [0, 100] {
        let page = page_after(|counter: &mut Counter| counter.add(start));
        assert_eq!(race(&page, set(90), set(90)), [90.into(), 90.into()]);
        assert_eq!(race(&page, reset, reset), [0.into(), 0.into()]);
        assert_eq!(race(&page, set(90), |counter| counter.add(1)), [91.into(), 91.into()]);
    }
}

#[test]
fn two_undone_resets_give_the_old_number() {
    let [mut ana, mut ben] = at_100();
    ana.edit(reset);
    ben.edit(reset);
    ana.sync(&mut ben);

    ana.undo();
    ben.undo();
    ana.sync(&mut ben);

    assert_eq!(ana.state().value(), 100);
}

#[test]
fn the_redo_of_an_assignment_that_another_page_has_restored_leaves_nothing_to_undo() {
    let mut ana = page_after(set(10));
    let mut ben = ana.fork::<Counter>(2);
    ben.edit(set(20));
    ben.undo();
    ana.undo();
    ana.pull(&ben);
    let restored = ana.tree().clone();

    assert!(ana.redo());

    assert_eq!(ana.tree(), &restored);
    assert!(!ana.undo());
    assert_eq!(ana.state().value(), 10);
}

#[test]
fn the_undo_of_an_addition_that_was_reset_subtracts_nothing() {
    let [mut ana, mut ben] = at_100();
    ana.edit(|counter| counter.add(5));
    ben.pull(&ana);
    ben.edit(reset);

    ana.undo();
    ana.edit(|counter| counter.add(1));
    ana.sync(&mut ben);

    assert_eq!(ana.state().value(), 1);
}

#[test]
fn an_assignment_covers_all_insertions_of_its_key() {
    let [mut ana, mut ben] = [1, 2].map(Page::<Map<u8, Counter>>::new);
    ana.edit(|votes| votes.entry(0).add(1));
    ben.edit(|votes| votes.entry(0).add(10));
    ben.pull(&ana);

    ben.edit(|votes| *votes.entry(0) = 5.into());
    ana.edit(|votes| votes.remove(&0));
    ana.sync(&mut ben);

    assert_eq!(ana.state().get(&0), Some(&5.into()));
}

#[test]
fn a_counter_does_not_grow_with_its_resets() {
    let mut page = Page::<Counter>::new(1);

    for _ in 0..1_000 {
        page.edit(|counter| counter.add(1));
        page.edit(reset);
    }

    assert!(page.tree().size() < 40, "{}", page.tree().size());
}

/// Each page load adds 1, and every tenth resets the counter. Returns the last page, and the most
/// bytes that a reset has sent.
fn reset_regularly(writers: impl Iterator<Item = u64>) -> (Page<Counter>, usize) {
    let mut page = Page::<Counter>::new(0);
    let mut largest = 0;
    for (load, writer) in (1..).zip(writers) {
        page.writer = writer;
        page.edit(|counter| counter.add(1));
        if load % 10 == 0 {
            page.edit(reset);
            largest = largest.max(bytes(&page.delta).len());
        }
    }
    (page, largest)
}

#[test]
fn a_reset_sends_only_the_writers_that_have_added_lately() {
    let mut dice = Dice(1);
    let (page, largest) = reset_regularly((0..500).map(|_| dice.below(usize::MAX) as u64));

    assert_eq!(page.fork::<Counter>(1).state().value(), 0);
    assert!(largest < 800, "{largest}");
}

/// The README of `seesaw-yew` gives this figure. The writer ids of one member share their upper half.
#[test]
fn a_page_load_that_adds_to_a_counter_takes_about_23_bytes() {
    let mut dice = Dice(1);
    let writers = (0..500).map(|_| (0x9e37_79b9 << 32) + dice.below(1 << 31) as u64 * 2);

    let (page, _) = reset_regularly(writers);

    // The archives' own nodes and the last assignment add about a byte for each load.
    let bytes = page.tree().size() / 500;
    assert!((23..=24).contains(&bytes), "{bytes}");
}

#[test]
fn an_archived_writer_can_still_add_and_undo() {
    let mut ana = page_after(|counter: &mut Counter| counter.add(100));
    ana.edit(|counter| counter.add(5));
    let (mut ben, _) = reset_regularly(2..102);
    ben.pull(&ana);
    for writer in 200..240 {
        ben.writer = writer;
        ben.edit(|counter| counter.add(1));
        ben.edit(reset);
    }
    let [mut adds, mut undoes] = [ana.clone(), ana];

    adds.edit(|counter| counter.add(1));
    adds.pull(&ben);
    undoes.undo();
    undoes.pull(&ben);

    assert_eq!(adds.state().value(), 1);
    assert_eq!(undoes.state().value(), 0);
}

#[test]
fn archives_do_not_grow_with_the_resets_and_undos_of_the_same_writers() {
    let (mut page, _) = reset_regularly(1..=80);
    let mut sizes = Vec::new();

    for round in 0..12 {
        // Half of the writers pause in each round.
        for writer in (1..=80).filter(|it| it % 2 == round % 2) {
            page.writer = writer;
            page.edit(|counter| counter.add(1));
        }
        page.edit(reset);
        page.undo();
        page.edit(reset);
        sizes.push(page.tree().size());
    }

    assert!(sizes[11] <= sizes[3], "{sizes:?}");
}

/// An assignment sets this many times its index in the log. All additions together stay far below
/// that, so a counter shows which assignment has won.
const MILLION: i64 = 1_000_000;

enum Operation {
    Add(i64),
    /// Has the operations that it came after, and the additions that it has replaced.
    Assign {
        after: BTreeSet<usize>,
        additions: BTreeSet<usize>,
    },
}

/// An operation's index in the log, and a number that differs each time that it comes into effect.
type Token = (usize, usize);

/// One edit, undo or redo, as the operations that it puts into effect and out of effect.
struct Step {
    starts: BTreeSet<usize>,
    ends: BTreeSet<usize>,
}

/// A replica that keeps every operation for ever, and each addition on its own.
#[derive(Clone, Default)]
struct Model {
    started: BTreeSet<Token>,
    ended: BTreeSet<Token>,
}

impl Model {
    fn in_effect(&self) -> BTreeSet<usize> {
        self.started.difference(&self.ended).map(|(index, _)| *index).collect()
    }

    /// Returns the inverse step, unless others have left this one nothing to do: they have ended all
    /// that it was to end, or it ends nothing and they have restored what it was to start.
    fn apply(&mut self, Step { starts, ends }: Step, time: usize) -> Option<Step> {
        let in_effect = self.in_effect();
        let ended = &ends & &in_effect;
        let is_idle = if ends.is_empty() { starts.is_subset(&in_effect) } else { ended.is_empty() };
        if is_idle {
            return None;
        }
        self.ended.extend(self.started.iter().filter(|(index, _)| ends.contains(index)));
        self.started.extend(starts.iter().map(|&index| (index, time)));
        Some(Step { starts: ended, ends: starts })
    }

    fn check(&self, log: &[Operation], value: i64) {
        let in_effect = self.in_effect();
        let winner = winner(value);
        assert!(winner == 0 || in_effect.contains(&winner));
        let mut sum = value / MILLION * MILLION;
        for index in in_effect {
            match &log[index] {
                Operation::Add(_) if replaced_by(&log[winner]).contains(&index) => {}
                Operation::Add(amount) => sum += amount,
                Operation::Assign { after, .. } => assert!(winner != 0 && !after.contains(&winner)),
            }
        }
        assert_eq!(value, sum);
    }
}

fn winner(value: i64) -> usize {
    usize::try_from(value / MILLION).expect("nobody subtracts")
}

fn replaced_by(operation: &Operation) -> BTreeSet<usize> {
    match operation {
        Operation::Assign { additions, .. } => additions.clone(),
        Operation::Add(_) => BTreeSet::new(),
    }
}

/// Makes a random edit, logs it, and returns it as a step.
fn edit(
    page: &mut Page<Counter>,
    model: &Model,
    log: &mut Vec<Operation>,
    dice: &mut Dice,
) -> Step {
    let index = log.len();
    let number = i64::try_from(index).expect("it is small");
    if dice.below(3) > 0 {
        page.edit(|counter| counter.add(number));
        log.push(Operation::Add(number));
        return Step { starts: [index].into(), ends: [].into() };
    }

    let (mut additions, ends): (BTreeSet<_>, _) =
        model.in_effect().into_iter().partition(|&it| matches!(log[it], Operation::Add(_)));
    additions.extend(replaced_by(&log[winner(page.state().value())]));
    let after = model.started.iter().map(|(index, _)| *index).collect();
    page.edit(set(number * MILLION));
    log.push(Operation::Assign { after, additions });
    Step { starts: [index].into(), ends }
}

/// A page that `reloads` takes a new writer id now and then, so that the counter gets archives.
fn run(mut dice: Dice, steps: usize, reloads: bool) {
    let mut pages = [0, 7, u64::MAX].map(Page::<Counter>::new);
    let mut models: [Model; 3] = Default::default();
    let mut stacks: [[Vec<Step>; 2]; 3] = Default::default();
    // The index 0 stands for no assignment.
    let mut log = vec![Operation::Add(0)];

    for time in 0..steps {
        let [one, other] = [dice.below(3), dice.below(3)];
        let (other_page, other_model) = (pages[other].clone(), models[other].clone());
        let page = &mut pages[one];
        let model = &mut models[one];
        let [done, undone] = &mut stacks[one];
        if reloads && dice.below(2) == 0 {
            page.writer = 100 + time as u64;
        }
        match dice.below(10) {
            0 | 1 => {
                assert_eq!(page.undo(), !done.is_empty());
                undone.extend(done.pop().and_then(|step| model.apply(step, time)));
            }
            2 => {
                assert_eq!(page.redo(), !undone.is_empty());
                done.extend(undone.pop().and_then(|step| model.apply(step, time)));
            }
            3..6 => {
                page.pull(&other_page);
                model.started.extend(other_model.started);
                model.ended.extend(other_model.ended);
            }
            _ => {
                let step = edit(page, model, &mut log, &mut dice);
                done.extend(model.apply(step, time));
                undone.clear();
            }
        }
        model.check(&log, page.state().value());
    }
    let format = serde_json::json!(pages[0].tree())[0].clone();
    assert!(!reloads || format == 3, "the run has made no archive");
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn a_counter_shows_what_the_model_shows(seed in any::<u64>()) {
        run(Dice(seed), 150, false);
    }
}

#[test]
fn a_counter_with_archives_shows_what_the_model_shows() {
    for seed in 0..4 {
        run(Dice(seed), 600, true);
    }
}
