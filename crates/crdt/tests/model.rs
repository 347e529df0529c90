//! Every type against a naive model: each replica keeps the list of all operations that its state
//! should reflect, and the expected value is computed from the whole list.
//!
//! Replicas operate on their state, send it, and receive messages in any order, late, repeatedly or
//! never. After each step the value of a replica must be the one that its list of operations gives.
//! At the end every replica receives the state of every other, and all must be equal.

use delta_crdt::{Error, GCounter, GSet, Lattice, LwwRegister, Max, Min, PnCounter, TwoPhaseSet};
use proptest::collection::vec;
use proptest::prelude::{
    Just, Strategy, TestCaseError, any, prop_assert, prop_assert_eq, prop_oneof, proptest,
};
use proptest::sample::Index;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

type Verdict = Result<(), TestCaseError>;

const REPLICAS: u8 = 3;

/// A type under test: its operations, and the value that a list of them gives.
trait Subject: Lattice + Clone + PartialEq + Debug {
    type Operation: Clone + Debug;
    type Reading: PartialEq + Debug;

    fn fresh() -> Self;
    fn apply(&mut self, replica: u8, operation: &Self::Operation);
    fn read(&self) -> Self::Reading;

    /// The naive model: `known` has each operation once, with the replica that made it.
    fn expected(known: &[(u8, Self::Operation)]) -> Self::Reading;
}

#[derive(Clone, Debug)]
enum Event<O> {
    /// A replica operates on its own state.
    Act { at: u8, operation: O },
    /// A replica sends its state as it is now.
    Send { from: u8 },
    /// A replica receives any message sent so far, whether or not it received it before.
    Receive { at: u8, message: Index },
}

fn events<O: Clone + Debug>(
    operations: impl Strategy<Value = O>,
) -> impl Strategy<Value = Vec<Event<O>>> {
    let replica = || 0..REPLICAS;
    let event = prop_oneof![
        (replica(), operations).prop_map(|(at, operation)| Event::Act { at, operation }),
        replica().prop_map(|from| Event::Send { from }),
        (replica(), any::<Index>()).prop_map(|(at, message)| Event::Receive { at, message }),
    ];
    vec(event, 0..40)
}

/// A state, and the indices of the operations that it should reflect.
#[derive(Clone)]
struct Replica<S> {
    state: S,
    known: BTreeSet<usize>,
}

impl<S: Subject> Replica<S> {
    fn merge(&mut self, other: &Self) -> Verdict {
        let before = self.state.clone();
        let inflated = self.state.merge(&other.state);
        prop_assert_eq!(inflated, self.state != before);
        self.known.extend(&other.known);
        Ok(())
    }

    fn check(&self, log: &[(u8, S::Operation)]) -> Verdict {
        let known: Vec<_> = self.known.iter().map(|index| log[*index].clone()).collect();
        prop_assert_eq!(self.state.read(), S::expected(&known));
        Ok(())
    }
}

fn replay<S: Subject>(events: Vec<Event<S::Operation>>) -> Verdict {
    let mut log = Vec::new();
    let mut messages: Vec<Replica<S>> = Vec::new();
    let fresh = Replica { state: S::fresh(), known: BTreeSet::new() };
    let mut replicas = vec![fresh; usize::from(REPLICAS)];

    for event in events {
        match event {
            Event::Act { at, operation } => {
                let replica = &mut replicas[usize::from(at)];
                let before = replica.state.clone();
                replica.state.apply(at, &operation);
                replica.known.insert(log.len());
                log.push((at, operation));
                prop_assert!(
                    !replica.state.clone().merge(&before),
                    "an operation made the state smaller"
                );
                replica.check(&log)?;
            }
            Event::Send { from } => messages.push(replicas[usize::from(from)].clone()),
            Event::Receive { .. } if messages.is_empty() => {}
            Event::Receive { at, message } => {
                let replica = &mut replicas[usize::from(at)];
                replica.merge(message.get(&messages))?;
                replica.check(&log)?;
            }
        }
    }

    converge(&mut replicas)?;
    for replica in &replicas {
        prop_assert_eq!(&replica.state, &replicas[0].state);
        prop_assert_eq!(replica.known.len(), log.len());
        replica.check(&log)?;
    }
    Ok(())
}

/// Each replica receives the state of each other one. Two rounds are enough for every operation to
/// reach every replica.
fn converge<S: Subject>(replicas: &mut [Replica<S>]) -> Verdict {
    for _ in 0..2 {
        for from in 0..replicas.len() {
            let message = replicas[from].clone();
            for replica in replicas.iter_mut() {
                replica.merge(&message)?;
            }
        }
    }
    Ok(())
}

/// The count of each replica by plain addition. An operation that would overflow is skipped, as the
/// counter refuses it.
fn plain_counts(operations: impl Iterator<Item = (u8, u64)>) -> BTreeMap<u8, u64> {
    let mut counts = BTreeMap::new();
    for (replica, by) in operations.filter(|(_, by)| *by > 0) {
        let count: &mut u64 = counts.entry(replica).or_default();
        *count = count.checked_add(by).unwrap_or(*count);
    }
    counts
}

fn total(counts: &BTreeMap<u8, u64>) -> i128 {
    counts.values().copied().map(i128::from).sum()
}

fn step() -> impl Strategy<Value = u64> {
    prop_oneof![8 => 0..4_u64, 1 => any::<u64>(), 1 => Just(u64::MAX)]
}

/// The result that a counter's mutator must return, given the count before.
fn sum(before: u64, by: u64) -> Result<u64, Error> {
    before.checked_add(by).ok_or(Error::Overflow)
}

impl Subject for GCounter<u8> {
    type Operation = u64;
    type Reading = (BTreeMap<u8, u64>, i128);

    fn fresh() -> Self {
        Self::new()
    }

    fn apply(&mut self, replica: u8, by: &u64) {
        let before = self.count(&replica);
        assert_eq!(self.increment(replica, *by), sum(before, *by));
    }

    fn read(&self) -> Self::Reading {
        let counts = self.iter().map(|(replica, count)| (*replica, count)).collect();
        (counts, self.value().try_into().expect("three counts of 64 bits fit"))
    }

    fn expected(known: &[(u8, u64)]) -> Self::Reading {
        let counts = plain_counts(known.iter().copied());
        let total = total(&counts);
        (counts, total)
    }
}

#[derive(Clone, Debug)]
enum Count {
    Up(u64),
    Down(u64),
}

impl Subject for PnCounter<u8> {
    type Operation = Count;
    type Reading = (BTreeMap<u8, u64>, BTreeMap<u8, u64>, [i128; 3]);

    fn fresh() -> Self {
        Self::new()
    }

    fn apply(&mut self, replica: u8, count: &Count) {
        let (right, left) = self.counts(&replica);
        match count {
            Count::Up(by) => assert_eq!(self.increment(replica, *by), sum(right, *by)),
            Count::Down(by) => assert_eq!(self.decrement(replica, *by), sum(left, *by)),
        }
    }

    fn read(&self) -> Self::Reading {
        let side = |count: fn((&u8, u64, u64)) -> (u8, u64)| {
            self.iter().map(count).filter(|(_, count)| *count > 0).collect()
        };
        let sums = [self.positive(), self.negative()]
            .map(|sum| sum.try_into().expect("three counts of 64 bits fit"));
        let sums = [sums[0], sums[1], self.value()];
        (side(|(replica, p, _)| (*replica, p)), side(|(replica, _, n)| (*replica, n)), sums)
    }

    fn expected(known: &[(u8, Count)]) -> Self::Reading {
        let positive = plain_counts(known.iter().filter_map(|(replica, count)| match count {
            Count::Up(by) => Some((*replica, *by)),
            Count::Down(_) => None,
        }));
        let negative = plain_counts(known.iter().filter_map(|(replica, count)| match count {
            Count::Down(by) => Some((*replica, *by)),
            Count::Up(_) => None,
        }));
        let p = total(&positive);
        let n = total(&negative);
        (positive, negative, [p, n, p - n])
    }
}

impl Subject for GSet<u8> {
    type Operation = u8;
    type Reading = Vec<u8>;

    fn fresh() -> Self {
        Self::new()
    }

    fn apply(&mut self, _: u8, value: &u8) {
        let contained = self.contains(value);
        assert_eq!(self.insert(*value), !contained);
    }

    fn read(&self) -> Vec<u8> {
        assert_eq!(self.len(), self.iter().count());
        assert_eq!(self.is_empty(), self.iter().count() == 0);
        self.iter().copied().collect()
    }

    fn expected(known: &[(u8, u8)]) -> Vec<u8> {
        (0..=u8::MAX).filter(|value| known.iter().any(|(_, added)| added == value)).collect()
    }
}

#[derive(Clone, Debug, PartialEq)]
enum Change {
    Insert(u8),
    Remove(u8),
}

impl Subject for TwoPhaseSet<u8> {
    type Operation = Change;
    type Reading = (Vec<u8>, Vec<u8>);

    fn fresh() -> Self {
        Self::new()
    }

    fn apply(&mut self, _: u8, change: &Change) {
        match change {
            Change::Insert(value) => {
                let contained = self.contains(value);
                let inserted = self.insert(*value);
                assert_eq!(inserted, !contained && self.contains(value));
            }
            Change::Remove(value) => {
                let was_removed = self.removed().any(|removed| removed == value);
                assert_eq!(self.remove(*value), !was_removed);
            }
        }
    }

    fn read(&self) -> Self::Reading {
        assert!(self.iter().eq(self.added().filter(|value| self.contains(value))));
        (self.iter().copied().collect(), self.removed().copied().collect())
    }

    fn expected(known: &[(u8, Change)]) -> Self::Reading {
        let has = |change: &Change| known.iter().any(|(_, made)| made == change);
        let (removed, kept): (Vec<_>, Vec<_>) =
            (0..=u8::MAX).partition(|value| has(&Change::Remove(*value)));
        (kept.into_iter().filter(|value| has(&Change::Insert(*value))).collect(), removed)
    }
}

impl Subject for LwwRegister<u8, u8> {
    type Operation = (u8, u8);
    type Reading = (u8, u8);

    fn fresh() -> Self {
        Self::new(0, 0)
    }

    fn apply(&mut self, _: u8, (stamp, value): &(u8, u8)) {
        let before = self.clone();
        assert_eq!(self.set(*stamp, *value), *self != before);
    }

    fn read(&self) -> (u8, u8) {
        (*self.stamp(), *self.value())
    }

    fn expected(known: &[(u8, (u8, u8))]) -> (u8, u8) {
        known.iter().map(|(_, written)| *written).max().unwrap_or((0, 0))
    }
}

impl Subject for Max<u8> {
    type Operation = u8;
    type Reading = u8;

    fn fresh() -> Self {
        Self::new(0)
    }

    fn apply(&mut self, _: u8, value: &u8) {
        let before = self.clone();
        assert_eq!(self.raise(*value), *self != before);
    }

    fn read(&self) -> u8 {
        *self.value()
    }

    fn expected(known: &[(u8, u8)]) -> u8 {
        known.iter().map(|(_, value)| *value).max().unwrap_or(0)
    }
}

impl Subject for Min<u8> {
    type Operation = u8;
    type Reading = u8;

    fn fresh() -> Self {
        Self::new(u8::MAX)
    }

    fn apply(&mut self, _: u8, value: &u8) {
        let before = self.clone();
        assert_eq!(self.lower(*value), *self != before);
    }

    fn read(&self) -> u8 {
        *self.value()
    }

    fn expected(known: &[(u8, u8)]) -> u8 {
        known.iter().map(|(_, value)| *value).min().unwrap_or(u8::MAX)
    }
}

proptest! {
    #[test]
    fn gcounter_equals_plain_addition(events in events(step())) {
        replay::<GCounter<u8>>(events)?;
    }

    #[test]
    fn pncounter_equals_plain_addition(
        events in events(prop_oneof![step().prop_map(Count::Up), step().prop_map(Count::Down)]),
    ) {
        replay::<PnCounter<u8>>(events)?;
    }

    #[test]
    fn gset_contains_every_added_value(events in events(0..6_u8)) {
        replay::<GSet<u8>>(events)?;
    }

    #[test]
    fn two_phase_set_contains_every_value_added_and_never_removed(
        events in events(
            prop_oneof![(0..4_u8).prop_map(Change::Insert), (0..4_u8).prop_map(Change::Remove)],
        ),
    ) {
        replay::<TwoPhaseSet<u8>>(events)?;
    }

    #[test]
    fn lww_register_has_the_last_write(events in events((0..4_u8, 0..4_u8))) {
        replay::<LwwRegister<u8, u8>>(events)?;
    }

    #[test]
    fn max_has_the_greatest_value(events in events(any::<u8>())) {
        replay::<Max<u8>>(events)?;
    }

    #[test]
    fn min_has_the_least_value(events in events(any::<u8>())) {
        replay::<Min<u8>>(events)?;
    }
}
