//! All five types beside a naive model, which keeps every operation with all that its page had seen.

use std::collections::BTreeSet;

use delta_crdt::document::Tree;
use delta_crdt::{Counter, Lattice, List, Map, Register, RowId, Set, Shared};
use proptest::prelude::{any, proptest};

use super::{Dice, Page};

#[derive(Shared, Clone, Debug, PartialEq)]
struct State {
    register: Register<usize>,
    counter: Counter,
    set: Set<usize>,
    map: Map<usize, Counter>,
    list: List<Register<usize>>,
}

/// An operation. A value that it writes is its own index in the log.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Operation {
    /// Sets the register, or inserts or sets a row.
    Write(Option<RowId>),
    /// Adds one to the counter, or to the value that an insertion into the map made.
    Add(Option<usize>),
    InsertValue(usize),
    RemoveValue(usize),
    InsertKey(usize),
    RemoveKey(usize),
    Move(RowId),
    RemoveRow(RowId),
}

use Operation::{Add, InsertKey, InsertValue, Move, RemoveKey, RemoveRow, RemoveValue, Write};

struct Entry {
    operation: Operation,
    writer: u64,
    past: BTreeSet<usize>,
}

#[derive(Clone)]
struct Replica {
    page: Page<State>,
    known: BTreeSet<usize>,
    /// Its own deltas, and the news in those of others.
    deltas: Vec<Tree>,
}

/// What one replica knows of the log.
struct Model<'a>(&'a [Entry], &'a BTreeSet<usize>);

impl Model<'_> {
    fn all(&self, wanted: Operation) -> impl Iterator<Item = usize> {
        self.1.iter().copied().filter(move |&index| self.0[index].operation == wanted)
    }

    /// The operations that neither their like nor an `undo` has seen.
    fn standing(&self, wanted: Operation, undo: Operation) -> Vec<usize> {
        let later: Vec<_> = self.all(wanted).chain(self.all(undo)).collect();
        let is_seen = |index: &usize| later.iter().any(|&it| self.0[it].past.contains(index));
        self.all(wanted).filter(|index| !is_seen(index)).collect()
    }

    /// Any one of the concurrent writes may win, and the others are its conflicts.
    fn allows(&self, row: Option<RowId>, register: &Register<usize>) -> bool {
        let writes = self.standing(Write(row), Write(row));
        let mut shown = Vec::from_iter(register.conflicts().chain([register.get()]).copied());
        shown.sort_unstable();
        shown == writes || (writes.is_empty() && shown == [0])
    }

    fn count(&self, insertion: Option<usize>) -> i64 {
        self.all(Add(insertion)).map(|_| 1).sum()
    }

    fn check(&self, state: &State) {
        assert!(self.allows(None, &state.register));
        assert_eq!(state.counter.value(), self.count(None));
        for key in 0..KEYS {
            let insertions = self.standing(InsertValue(key), RemoveValue(key));
            assert_eq!(state.set.contains(&key), !insertions.is_empty());
            let insertions = self.standing(InsertKey(key), RemoveKey(key));
            let sum = insertions.into_iter().map(|it| self.count(Some(it))).reduce(|a, b| a + b);
            assert_eq!(state.map.get(&key).map(Counter::value), sum);
        }
        let rows = self.1.iter().filter_map(|&index| match self.0[index].operation {
            Write(Some(id)) if self.all(RemoveRow(id)).count() == 0 => Some(id),
            _ => None,
        });
        let mut shown: Vec<_> = state.list.ids().collect();
        shown.sort_unstable();
        assert_eq!(shown, Vec::from_iter(rows.collect::<BTreeSet<_>>()));
        assert!(state.list.iter().all(|(id, row)| self.allows(Some(id), row)));
    }
}

const KEYS: usize = 3;

/// Edits the list, and a vector of its ids in the same way.
fn edit_list(
    list: &mut List<Register<usize>>,
    value: usize,
    dice: &mut Dice,
) -> (Operation, Vec<RowId>) {
    let mut ids: Vec<_> = list.ids().collect();
    let id = dice.row(list);
    let index = dice.below(ids.len().max(1));
    let operation = match dice.below(5) {
        0 if !ids.is_empty() => {
            list[id].set(value);
            Write(Some(id))
        }
        1 if !ids.is_empty() => {
            list.move_to(id, index);
            ids.retain(|it| *it != id);
            ids.insert(index, id);
            Move(id)
        }
        2 => {
            list.remove(id);
            ids.retain(|it| *it != id);
            RemoveRow(id)
        }
        _ => {
            let index = dice.below(ids.len() + 1);
            ids.insert(index, list.insert(index, value.into()));
            Write(Some(ids[index]))
        }
    };
    (operation, ids)
}

impl Replica {
    fn edit(&mut self, log: &mut Vec<Entry>, dice: &mut Dice) {
        let value = log.len();
        let key = dice.below(KEYS);
        let page = &mut self.page;
        let insertions = Model(log, &self.known).standing(InsertKey(key), RemoveKey(key));
        let first = insertions.into_iter().min_by_key(|&index| log[index].writer);
        let operation = match dice.below(12) {
            0 => page.edit(|it| {
                it.register.set(value);
                Write(None)
            }),
            1 => page.edit(|it| {
                it.counter.add(1);
                Add(None)
            }),
            2 => page.edit(|it| {
                it.set.insert(key);
                InsertValue(key)
            }),
            3 => page.edit(|it| {
                it.set.remove(&key);
                RemoveValue(key)
            }),
            4 => page.edit(|it| {
                it.map.remove(&key);
                RemoveKey(key)
            }),
            5 | 6 if first.is_some() => page.edit(|it| {
                it.map.entry(key).add(1);
                Add(first)
            }),
            5..8 => page.edit(|it| {
                it.map.insert(key, Counter::new());
                InsertKey(key)
            }),
            _ => {
                let (operation, ids) = page.edit(|it| edit_list(&mut it.list, value, dice));
                assert!(page.state().list.ids().eq(ids));
                operation
            }
        };

        log.push(Entry { operation, writer: page.writer, past: self.known.clone() });
        self.known.insert(value);
        self.deltas.push(page.delta.clone());
    }

    fn merge(&mut self, delta: &Tree) {
        let mut before = self.page.tree().clone();
        let news = self.page.merge(delta);
        assert_eq!(news.as_ref().is_some_and(|news| before.merge(news)), news.is_some());
        assert_eq!(&before, self.page.tree(), "the news has all that the delta brought");
        assert_eq!(self.page.state(), self.page.fork::<State>(0).state());
        self.deltas.extend(news);
    }

    /// Receives some deltas, in any order and maybe twice, and repairs the losses with a summary.
    fn hear(&mut self, other: &Self, log: &[Entry], dice: &mut Dice) {
        let before: Vec<_> = self.page.state().list.ids().collect();
        for _ in 0..dice.below(4).min(other.deltas.len()) {
            self.merge(&other.deltas[dice.below(other.deltas.len())]);
        }
        self.merge(&other.page.tree().delta_since(&self.page.tree().summary()));
        assert!(!self.page.tree().clone().merge(other.page.tree()));
        let is_moved =
            |id| other.known.difference(&self.known).any(|&it| log[it].operation == Move(id));
        let unmoved = before.into_iter().filter(|&id| !is_moved(id));
        assert!(unmoved.filter_map(|id| self.page.state().list.index_of(id)).is_sorted());
        self.known.extend(&other.known);
    }
}

fn run(mut dice: Dice) {
    let replica = |writer| Replica { page: Page::new(writer), known: [].into(), deltas: vec![] };
    let mut replicas = [0, 7, u64::MAX].map(replica);
    let mut log = Vec::new();

    for _ in 0..60 {
        let one = dice.below(3);
        let other = replicas[dice.below(3)].clone();
        let replica = &mut replicas[one];
        if dice.below(3) == 0 {
            replica.hear(&other, &log, &mut dice);
        } else {
            replica.edit(&mut log, &mut dice);
        }
        Model(&log, &replica.known).check(replica.page.state());
    }

    let mut deltas: Vec<_> = replicas.iter().flat_map(|it| &it.deltas).collect();
    let mut by_deltas = Page::<State>::new(1);
    let mut by_states = Page::<State>::new(1);
    while !deltas.is_empty() {
        by_deltas.merge(deltas.swap_remove(dice.below(deltas.len())));
    }
    for replica in &replicas {
        by_states.merge(replica.page.tree());
    }

    assert_eq!(by_deltas.state(), by_states.state());
    assert_eq!(by_deltas.tree(), by_states.tree());
    Model(&log, &(0..log.len()).collect()).check(by_deltas.state());
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn replicas_show_what_the_model_shows(seed in any::<u64>()) {
        run(Dice(seed));
    }
}
