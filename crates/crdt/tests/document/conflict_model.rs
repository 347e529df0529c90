//! The conflicts of a register beside a naive model, in which a page has a plain set of instances.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use delta_crdt::Register;
use proptest::prelude::{any, proptest};

use super::{Dice, Page};

/// The order of the fields is that of the ranks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Write {
    clock: usize,
    writer: u64,
    value: usize,
}

/// A write, or a copy that an undo, a redo or a restore has made of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Instance {
    write: Write,
    is_copy: bool,
    /// Who has made it, and how many instances that page had seen.
    name: (u64, usize),
}

#[derive(Clone)]
struct Step {
    added: BTreeSet<Write>,
    removed: BTreeSet<Write>,
}

#[derive(Clone, Default)]
struct Model {
    writer: u64,
    seen: BTreeSet<Instance>,
    removed: BTreeSet<Instance>,
}

impl Model {
    fn live(&self) -> impl Iterator<Item = Instance> {
        self.seen.difference(&self.removed).copied()
    }

    fn writes(&self) -> BTreeSet<Write> {
        self.live().map(|it| it.write).collect()
    }

    /// The winner, and then the conflicts.
    fn values(&self) -> Vec<usize> {
        let Some(winner) = self.writes().pop_last() else { return vec![0] };
        let is_winner_copy = self.live().all(|it| it.write != winner || it.is_copy);
        let mut shown = Vec::from_iter(self.live().filter(|it| !it.is_copy || is_winner_copy));
        shown.sort_by_key(|it| Reverse(it.write));
        let mut values = Vec::new();
        for instance in shown {
            if !values.contains(&instance.write.value) {
                values.push(instance.write.value);
            }
        }
        values
    }

    fn add(&mut self, write: Write, is_copy: bool) {
        self.seen.insert(Instance { write, is_copy, name: (self.writer, self.seen.len()) });
    }

    fn remove(&mut self, is_doomed: impl Fn(&Write) -> bool) -> BTreeSet<Write> {
        let doomed = Vec::from_iter(self.live().filter(|it| is_doomed(&it.write)));
        self.removed.extend(&doomed);
        doomed.iter().map(|it| it.write).collect()
    }

    fn merge(&mut self, other: &Self) {
        self.seen.extend(&other.seen);
        self.removed.extend(&other.removed);
    }

    fn set(&mut self, value: usize) -> Option<Step> {
        if self.live().count() > 0 && self.live().all(|it| it.write.value == value) {
            return None;
        }
        let removed = self.remove(|_| true);
        let clock = removed.iter().map(|it| it.clock).fold(self.seen.len(), usize::max) + 1;
        let write = Write { clock, writer: self.writer, value };
        self.add(write, false);
        Some(Step { added: [write].into(), removed })
    }

    /// Returns the inverse of the step, if anything was left of the step.
    fn revert(&mut self, step: Step) -> Option<Step> {
        let removed = self.remove(|write| step.added.contains(write));
        let is_left = if step.added.is_empty() {
            self.writes().is_disjoint(&step.removed)
        } else {
            !removed.is_empty()
        };
        if !is_left {
            return None;
        }
        for &write in &step.removed {
            self.add(write, true);
        }
        Some(Step { added: step.removed, removed })
    }

    fn restore(&mut self, backup: &Self) {
        self.remove(|write| !backup.writes().contains(write));
        if let Some(winner) = backup.writes().pop_last().filter(|it| !self.writes().contains(it)) {
            self.add(winner, true);
        }
    }
}

#[derive(Clone)]
struct Replica {
    page: Page<Register<usize>>,
    model: Model,
    done: Vec<Step>,
    undone: Vec<Step>,
}

fn values(register: &Register<usize>) -> Vec<usize> {
    [register.get()].into_iter().chain(register.conflicts()).copied().collect()
}

/// Pages with an id merge their own backups, and the others copy them.
fn run(mut dice: Dice, has_id: bool) {
    let mut replicas = [1, 2, 3, 4].map(|writer| Replica {
        page: if has_id { Page::in_room(1, writer) } else { Page::new(writer) },
        model: Model { writer, ..Model::default() },
        done: Vec::new(),
        undone: Vec::new(),
    });
    let mut saved = replicas[0].clone();

    for _ in 0..200 {
        let other = replicas[dice.below(4)].clone();
        let Replica { page, model, done, undone } = &mut replicas[dice.below(4)];
        match dice.below(20) {
            0..6 => {
                // So few values are often equal.
                let value = dice.below(5);
                page.edit(|register| register.set(value));
                if let Some(step) = model.set(value) {
                    done.push(step);
                    undone.clear();
                }
            }
            6..10 => {
                assert_eq!(page.undo(), !done.is_empty());
                undone.extend(done.pop().and_then(|step| model.revert(step)));
            }
            10 | 11 => {
                assert_eq!(page.redo(), !undone.is_empty());
                done.extend(undone.pop().and_then(|step| model.revert(step)));
            }
            12 => saved = other,
            13 => {
                page.restore(&saved.page.document.backup());
                if has_id {
                    model.merge(&saved.model);
                }
                model.restore(&saved.model);
                // The model of restores covers their undo.
                page.document.clear_history();
                done.clear();
                undone.clear();
            }
            _ => {
                page.pull(&other.page);
                model.merge(&other.model);
            }
        }

        assert_eq!(values(page.state()), model.values());
        assert_eq!(page.fork::<Register<usize>>(9).state(), page.state());
    }
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn conflicts_are_those_of_the_model_through_undos_and_restores(seed in any::<u64>(), has_id in any::<bool>()) {
        run(Dice(seed), has_id);
    }
}
