//! Undo and redo beside two naive models, which remember whole states.

use std::collections::BTreeMap;

use delta_crdt::{Counter, List, Register, Set, Shared};
use proptest::prelude::{any, proptest};

use super::plain_rust::{Folder, content, meddle};
use super::{Dice, Page};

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
    name: Register<usize>,
    value: Register<usize>,
    count: Counter,
    tags: Set<usize>,
}

#[derive(Clone, Debug, Default, PartialEq)]
struct Plain {
    value: usize,
    count: i64,
    tags: Vec<usize>,
}

/// Values and tags are never used twice, so an equal value is the same write.
enum Operation {
    Replace { from: usize, to: usize },
    Add(i64),
    Tag(usize),
    Untag(usize),
    Remove,
    Restore(Plain),
}

/// Applies an operation to the row with this name, and returns its inverse if it had an effect.
fn apply(
    rows: &mut BTreeMap<usize, Plain>,
    name: usize,
    operation: Operation,
) -> Option<Operation> {
    Some(match (operation, rows.get_mut(&name)) {
        (Operation::Replace { from, to }, Some(row)) if row.value == from => {
            row.value = to;
            Operation::Replace { from: to, to: from }
        }
        (Operation::Add(amount), Some(row)) => {
            row.count += amount;
            Operation::Add(-amount)
        }
        (Operation::Tag(tag), Some(row)) => {
            row.tags.insert(row.tags.binary_search(&tag).err()?, tag);
            Operation::Untag(tag)
        }
        (Operation::Untag(tag), Some(row)) => {
            Operation::Tag(row.tags.remove(row.tags.binary_search(&tag).ok()?))
        }
        (Operation::Remove, _) => Operation::Restore(rows.remove(&name)?),
        (Operation::Restore(row), _) => {
            rows.insert(name, row);
            Operation::Remove
        }
        _ => return None,
    })
}

fn edit_row(list: &mut List<Row>, fresh: usize, dice: &mut Dice) -> Option<(usize, Operation)> {
    if dice.below(8) == 0 {
        list.push(Row { name: fresh.into(), ..Row::default() });
        return Some((fresh, Operation::Restore(Plain::default())));
    }
    let id = dice.row(list);
    let row = list.get_mut(id)?;
    let name = *row.name.get();
    let from = *row.value.get();
    let tag = row.tags.iter().next().copied();
    let operation = match (dice.below(12), tag) {
        (0, _) => {
            list.remove(id);
            Operation::Remove
        }
        (1..5, _) => {
            row.value.set(fresh);
            Operation::Replace { from, to: fresh }
        }
        (5..8, _) => {
            row.count.add(1);
            Operation::Add(1)
        }
        (8..10, Some(tag)) => {
            row.tags.remove(&tag);
            Operation::Untag(tag)
        }
        _ => {
            row.tags.insert(fresh);
            Operation::Tag(fresh)
        }
    };
    Some((name, operation))
}

/// Ana edits and undoes, while Ben edits the same rows. Both add rows.
fn run_together(mut dice: Dice) {
    const FIRST_ROWS: usize = 4;
    let mut ben = Page::<List<Row>>::new(1 + 2 * dice.below(2) as u64);
    ben.edit(|list| {
        list.extend((0..FIRST_ROWS).map(|name| Row { name: name.into(), ..Row::default() }));
    });
    let mut ana = ben.fork::<List<Row>>(2);
    let mut rows = BTreeMap::from_iter((0..FIRST_ROWS).map(|name| (name, Plain::default())));
    let mut inverses = Vec::new();

    for fresh in FIRST_ROWS..80 {
        let turn = dice.below(3);
        if turn == 0 {
            let mut latest = std::iter::from_fn(|| inverses.pop());
            assert_eq!(ana.undo(), latest.any(|(name, it)| apply(&mut rows, name, it).is_some()));
        } else {
            let page = if turn == 1 { &mut ana } else { &mut ben };
            let Some((name, it)) = page.edit(|list| edit_row(list, fresh, &mut dice)) else {
                continue;
            };
            inverses.extend(apply(&mut rows, name, it).filter(|_| turn == 1).map(|it| (name, it)));
        }
        ana.sync(&mut ben);

        let shown = ana.state().iter().map(|(_, Row { name, value, count, tags })| {
            let tags = tags.iter().copied().collect();
            (*name.get(), Plain { value: *value.get(), count: count.value(), tags })
        });
        // A row that was added while another one was away may be on either side of it.
        let (mut shown, mut added): (Vec<_>, Vec<_>) = shown.partition(|it| it.0 < FIRST_ROWS);
        added.sort_by_key(|it| it.0);
        shown.append(&mut added);
        assert_eq!(shown, Vec::from_iter(rows.clone()));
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
}

/// An edit assigns a map that has only one of the two insertions of a key.
#[test]
fn an_undo_brings_back_a_key_that_two_pages_had_inserted() {
    run_alone(Dice(2_675_464_508_127_268_404));
}
