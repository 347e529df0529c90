//! The checkers: what must hold for the counts of every node, at any time and at the end.

use world_counter::{Incarnation, Node, Numbers, Value};

use super::ledger::Bounds;
use super::machine::{count_of, world};
use super::report::Violation;
use super::world::World;

impl World {
    /// Checks that the copy that `at` has of the count of `of` is within its bounds.
    pub(crate) fn check(&mut self, at: Incarnation, of: Incarnation, held: Value, bounds: Bounds) {
        let Bounds { certain, max, .. } = bounds;
        if !certain.is_within(held) {
            self.fail(Violation::Lost { at, of, held, certain });
        }
        if !held.is_within(max) {
            self.fail(Violation::Exceeded { at, of, held, most: max });
        }
    }

    /// Whether all nodes have the same counts.
    pub(crate) fn are_equal(&self) -> bool {
        let mut counts = self.machines.iter().filter_map(|machine| machine.node()).map(|node| {
            let entries: Vec<_> = node.entries(&world()).collect();
            entries
        });
        let first = counts.next();
        counts.all(|entries| Some(entries) == first)
    }

    /// The value of the counter at each node.
    pub(crate) fn values(&self) -> Vec<Value> {
        let nodes = self.machines.iter().filter_map(|machine| machine.node());
        nodes.filter_map(|node| node.value(&world())).collect()
    }

    /// How many clients still want something from a node.
    pub(crate) fn unserved(&self) -> usize {
        let adders = self.adders.iter().filter(|adder| !adder.is_done).count();
        adders + self.pages.iter().filter(|page| page.needs_handoff(&self.lost)).count()
    }

    /// Every node has what each node acknowledged, what subscribers were told, and nothing that was not sent
    /// to it.
    pub(crate) fn check_all(&mut self) {
        let mut held = Vec::new();
        for node in self.machines.iter().filter_map(|machine| machine.node()) {
            let at = node.incarnation();
            held.extend(node.entries(&world()).map(|(of, value)| (at, of, value)));
            held.extend(self.ledger.nodes().map(|(of, _)| (at, of, count_of(node, of))));
        }
        for (at, of, value) in held {
            self.check(at, of, value, self.ledger.bounds(of));
        }
        let told = self.told;
        let is_missing = |held: &Value| self.lost.is_empty() && !told.is_within(*held);
        if let Some(held) = self.values().into_iter().find(is_missing) {
            self.fail(Violation::ToldTooEarly { told, held });
        }
    }

    /// Nothing is left of clients that went away long ago.
    pub(crate) fn check_traces(&mut self) {
        // To open a store takes a while, and any of them will do.
        let opened = self.rng.index(self.machines.len());
        let saved = self.saved(opened).map_or(0, |(_, rows)| rows);
        for index in 0..self.machines.len() {
            let Some(numbers) = self.machines[index].node().map(Node::numbers) else { continue };
            let Numbers { entries, keys, slots, hands, .. } = numbers;
            let rows = if index == opened { saved } else { 0 };
            // A row for the owner, one for each kind of its own counts, and one for each other node.
            if keys + slots + hands > 0 || rows > 3 + entries {
                self.fail(Violation::Traces(numbers, rows));
            }
        }
    }
}
