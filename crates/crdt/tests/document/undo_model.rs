//! Undo and redo beside two naive models, which remember whole states.

use std::collections::{BTreeMap, BTreeSet};

use delta_crdt::{Counter, List, Register, RowId, Set, Shared};
use proptest::prelude::{any, proptest};

use super::plain_rust::{Folder, content, meddle};
use super::{Dice, Page, winners};

fn edit(page: &mut Page<Folder>, spare: &mut Folder, dice: &mut Dice) {
    page.edit(|folder| {
        for _ in 0..=dice.below(8) {
            meddle(folder, spare, dice);
        }
    });
}

/// While nobody else writes, an undo gives exactly the state before, whoever has made that state.
fn run_alone(mut dice: Dice) {
    let mut page = Page::<Folder>::new(3);
    let mut spare = Folder::default();
    for _ in 0..4 {
        for mut other in [1, 2, 4].map(|writer| page.fork(writer)) {
            for _ in 0..3 {
                edit(&mut other, &mut spare, &mut dice);
            }
            page.pull(&other);
        }
    }
    let mut watcher = page.fork::<Folder>(9);
    let mut states = vec![content(page.state())];
    let mut at = 0;

    for _ in 0..60 {
        match dice.below(5) {
            0 | 1 => {
                assert_eq!(page.undo(), at > 0);
                at -= usize::from(at > 0);
            }
            2 => {
                assert_eq!(page.redo(), at + 1 < states.len());
                at += usize::from(at + 1 < states.len());
            }
            _ => {
                edit(&mut page, &mut spare, &mut dice);
                if !page.delta.is_empty() {
                    at += 1;
                    states.splice(at.., [content(page.state())]);
                }
            }
        }
        watcher.merge(&page.delta);

        assert_eq!(content(page.state()), states[at]);
        assert_eq!(page.state(), watcher.state());
        assert_eq!(page.tree(), watcher.tree());
    }
}

#[derive(Shared, Default)]
struct Row {
    value: Register<usize>,
    count: Counter,
    tags: Set<usize>,
}

/// Values and tags are never used twice, so an equal value is the same write.
#[derive(Clone, Debug, Default, PartialEq)]
struct Plain {
    value: usize,
    /// The writer of each addition of 1, with a number that names the addition.
    additions: BTreeSet<(u64, usize)>,
    tags: BTreeSet<usize>,
}

impl Plain {
    /// The numbers of all writes in the row.
    fn writes(&self) -> BTreeSet<usize> {
        let additions = self.additions.iter().map(|&(_, number)| number);
        additions.chain(self.tags.iter().copied()).chain([self.value]).collect()
    }
}

type Rows = BTreeMap<RowId, Plain>;

enum Operation {
    Replace {
        from: usize,
        to: usize,
    },
    Add((u64, usize)),
    Subtract((u64, usize)),
    Tag(usize),
    Untag(usize),
    /// Removes the row unless it has something that this one lacks.
    Remove(Plain),
    Restore(Plain),
}

/// Applies an operation to a row, and returns its inverse if it had an effect. The `dispensable`
/// writes don't keep a row.
fn apply(
    rows: &mut Rows,
    (id, operation): (RowId, Operation),
    dispensable: &BTreeSet<usize>,
) -> Option<(RowId, Operation)> {
    let inverse = match (operation, rows.get_mut(&id)) {
        (Operation::Replace { from, to }, Some(row)) if row.value == from => {
            row.value = to;
            Operation::Replace { from: to, to: from }
        }
        (Operation::Add(it), Some(row)) => {
            row.additions.insert(it).then_some(Operation::Subtract(it))?
        }
        (Operation::Subtract(it), Some(row)) => Operation::Add(row.additions.take(&it)?),
        (Operation::Tag(tag), Some(row)) => {
            row.tags.insert(tag).then_some(Operation::Untag(tag))?
        }
        (Operation::Untag(tag), Some(row)) => Operation::Tag(row.tags.take(&tag)?),
        (Operation::Remove(own), Some(row))
            if row.writes().difference(&own.writes()).all(|it| dispensable.contains(it)) =>
        {
            Operation::Restore(rows.remove(&id)?)
        }
        (Operation::Restore(row), None) => {
            rows.insert(id, row.clone());
            Operation::Remove(row)
        }
        _ => return None,
    };
    Some((id, inverse))
}

/// Makes a random edit, and returns it as an operation. `fresh` names what the edit writes.
fn edit_row(
    list: &mut List<Row>,
    rows: &Rows,
    fresh: (u64, usize),
    dice: &mut Dice,
) -> (RowId, Operation) {
    let (writer, number) = fresh;
    if list.is_empty() || dice.below(6) == 0 {
        let id = list.push(Row { value: number.into(), ..Row::default() });
        return (id, Operation::Restore(Plain { value: number, ..Plain::default() }));
    }
    let id = dice.row(list);
    let row = &mut list[id];
    let plain = &rows[&id];
    let operation = match (dice.below(12), plain.tags.first()) {
        (0..3, _) => {
            list.remove(id);
            Operation::Remove(plain.clone())
        }
        (3..6, _) => {
            row.value.set(number);
            Operation::Replace { from: plain.value, to: number }
        }
        // The model of the counters covers repeated additions.
        (6..8, _) if plain.additions.iter().all(|(other, _)| *other != writer) => {
            row.count.add(1);
            Operation::Add(fresh)
        }
        (8..10, Some(&tag)) => {
            row.tags.remove(&tag);
            Operation::Untag(tag)
        }
        _ => {
            row.tags.insert(number);
            Operation::Tag(number)
        }
    };
    (id, operation)
}

/// Three pages edit, undo and redo in turns. The model knows a row only by the id that it got first.
fn run_together(mut dice: Dice) {
    let mut pages = [1, 2, 3].map(Page::<List<Row>>::new);
    let mut stacks: [[Vec<_>; 2]; 3] = Default::default();
    let mut rows = Rows::new();
    // For each page, its writes that stand for no friend's write, and those of them without undo.
    let mut writes: [[BTreeSet<usize>; 2]; 3] = Default::default();

    for number in 1..120 {
        let turn = dice.below(3);
        let page = &mut pages[turn];
        let [done, undone] = &mut stacks[turn];
        let [own, dispensable] = &mut writes[turn];
        match dice.below(7) {
            0 | 1 => {
                assert_eq!(page.undo(), !done.is_empty());
                undone.extend(done.pop().and_then(|step| apply(&mut rows, step, dispensable)));
            }
            2 => {
                assert_eq!(page.redo(), !undone.is_empty());
                done.extend(undone.pop().and_then(|step| apply(&mut rows, step, dispensable)));
            }
            3 => {
                // An edit without undo has a share of its own in a counter.
                let fresh = (page.writer + 10, number);
                let step = page.edit_without_undo(|list| edit_row(list, &rows, fresh, &mut dice));
                if !matches!(step.1, Operation::Replace { from, .. } if !own.contains(&from)) {
                    own.insert(number);
                    dispensable.insert(number);
                }
                apply(&mut rows, step, dispensable);
            }
            _ => {
                let fresh = (page.writer, number);
                let step = page.edit(|list| edit_row(list, &rows, fresh, &mut dice));
                done.extend(apply(&mut rows, step, dispensable));
                own.insert(number);
                undone.clear();
            }
        }

        let delta = page.delta.clone();
        for page in &mut pages {
            page.merge(&delta);
            assert_eq!(page.state().len(), rows.len());
            for (&id, plain) in &rows {
                let row = page.state().get(id).expect("the id still finds its row");
                assert_eq!(*row.value.get(), plain.value);
                assert_eq!(usize::try_from(row.count.value()), Ok(plain.additions.len()));
                assert!(row.tags.iter().eq(&plain.tags));
            }
        }
    }
}

/// Three pages do all that they can concurrently, and hear of each other only now and then.
fn run_apart(mut dice: Dice) {
    let mut pages = [1, 2, 3].map(Page::<Folder>::new);
    let mut spare = Folder::default();
    let mut backup = pages[0].document.backup();

    for _ in 0..80 {
        let other = pages[dice.below(3)].clone();
        let page = &mut pages[dice.below(3)];
        match dice.below(16) {
            0..4 => _ = page.undo(),
            4 | 5 => _ = page.redo(),
            6..10 => _ = page.pull(&other),
            10 => backup = page.document.backup(),
            11 => {
                page.restore(&backup);
                let mut elsewhere = Page::<Folder>::new(9);
                elsewhere.restore(&backup);
                assert_eq!(winners(page.state()), winners(elsewhere.state()));
            }
            _ => {
                let before = page.state().clone();
                let wanted = page.edit(|folder| {
                    for _ in 0..=dice.below(8) {
                        meddle(folder, &mut spare, &mut dice);
                    }
                    content(folder)
                });
                assert_eq!(content(page.state()), wanted);
                let mut undone = page.clone();
                if !page.delta.is_empty() {
                    undone.undo();
                }
                assert_eq!(
                    winners(undone.state()),
                    winners(&before),
                    "an undo restores the ids too"
                );
            }
        }
        assert_eq!(page.state(), page.fork::<Folder>(0).state());
    }
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn undo_and_redo_walk_through_the_earlier_states(seed in any::<u64>()) {
        run_alone(Dice(seed));
    }

    #[test]
    fn an_undo_leaves_alone_what_another_has_written(seed in any::<u64>()) {
        run_together(Dice(seed));
    }

    #[test]
    fn edits_undos_and_backups_work_on_whatever_concurrent_ones_have_left(seed in any::<u64>()) {
        run_apart(Dice(seed));
    }
}

/// An edit assigns a map that has only one of the two insertions of a key.
#[test]
fn an_undo_brings_back_a_key_that_two_pages_had_inserted() {
    run_alone(Dice(2_675_464_508_127_268_404));
}

/// An edit removes two instances of one insertion, of which only one shows.
#[test]
fn an_undo_brings_back_a_key_that_two_pages_had_restored_with_different_clocks() {
    run_apart(Dice(13_922_413_914_004_006_502));
}

/// An edit removes two instances of one insertion, and only the hidden one has a row.
#[test]
fn an_undo_brings_back_nothing_that_was_hidden() {
    run_apart(Dice(12_675_074_969_937_526_333));
}

/// An edit removes a key from the shown instance of its parent, and a hidden instance keeps it.
#[test]
fn an_undo_brings_back_a_key_of_which_a_hidden_instance_stayed() {
    run_apart(Dice(5_376_138_865_977_119_145));
}
