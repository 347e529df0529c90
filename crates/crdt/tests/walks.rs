//! The walks along two sorted vectors: against maps of the standard library, with states of very
//! different sizes, and by the number of comparisons, copies and moves that they take.
//!
//! The numbers are exact, so that a walk that becomes slower fails here, on every machine.

use delta_crdt::{GCounter, GSet, Lattice, PnCounter};
use proptest::collection::vec;
use proptest::prelude::{Strategy, prop_assert, prop_assert_eq, prop_oneof, proptest};
use std::cell::Cell;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

type Counts = (u64, u64);

/// Entries that are few or many, close together or far apart, in any order and with repetitions.
fn entries() -> impl Strategy<Value = Vec<(u16, u64, u64)>> {
    let key = || prop_oneof![0..40_u16, 0..2_000_u16];
    let entry = || (key(), 0..3_u64, 0..3_u64);
    prop_oneof![vec(entry(), 0..3), vec(entry(), 0..30), vec(entry(), 0..400)]
}

fn model(entries: &[(u16, u64, u64)]) -> BTreeMap<u16, Counts> {
    let mut model = BTreeMap::new();
    join(&mut model, entries.iter().copied());
    model
}

fn join(model: &mut BTreeMap<u16, Counts>, entries: impl Iterator<Item = (u16, u64, u64)>) {
    for (replica, p, n) in entries.filter(|(_, p, n)| (*p, *n) != (0, 0)) {
        let held = model.entry(replica).or_default();
        *held = (held.0.max(p), held.1.max(n));
    }
}

fn read(counter: &PnCounter<u16>) -> BTreeMap<u16, Counts> {
    assert!(counter.iter().is_sorted_by(|one, next| one.0 < next.0));
    counter.iter().map(|(replica, p, n)| (*replica, (p, n))).collect()
}

proptest! {
    #[test]
    fn a_counter_equals_a_map(ours in entries(), theirs in entries(), replica in 0..2_000_u16) {
        let mut here = PnCounter::from_iter(ours.clone());
        let there = PnCounter::from_iter(theirs.clone());
        let mut expected = model(&ours);
        prop_assert_eq!(read(&here), expected.clone());

        // The hint of an increment must survive that a merge moves the entries.
        here.increment(replica, 1)?;
        expected.entry(replica).or_default().0 += 1;
        let delta = there.delta_since(&here);
        let held = |replica: u16| expected.get(&replica).copied().unwrap_or_default();
        for (replica, p, n) in &delta {
            prop_assert!((p, n) != (0, 0));
            prop_assert!(p == 0 || p > held(*replica).0);
            prop_assert!(n == 0 || n > held(*replica).1);
        }

        let mut by_delta = here.clone();
        prop_assert_eq!(by_delta.merge(&delta), !delta.is_empty());
        prop_assert_eq!(here.merge(&there), !delta.is_empty());
        join(&mut expected, theirs.into_iter());
        prop_assert_eq!(&by_delta, &here);
        prop_assert_eq!(read(&here), expected.clone());

        here.decrement(replica, 2)?;
        expected.entry(replica).or_default().1 += 2;
        here.extend(ours.clone());
        join(&mut expected, ours.into_iter());
        prop_assert_eq!(read(&here), expected);
    }

    #[test]
    fn a_set_equals_a_set_of_the_standard_library(
        ours in vec(0..500_u16, 0..200),
        theirs in prop_oneof![vec(0..500_u16, 0..3), vec(0..500_u16, 0..200)],
    ) {
        let mut set = GSet::from_iter(ours.clone());
        let other = GSet::from_iter(theirs.clone());
        let mut expected = BTreeSet::from_iter(ours);
        let others = BTreeSet::from_iter(theirs.clone());
        prop_assert!(set.iter().eq(&expected));
        prop_assert!(set.delta_since(&other).iter().eq(expected.difference(&others)));

        let mut extended = set.clone();
        extended.extend(theirs);
        prop_assert_eq!(set.merge(&other), !others.is_subset(&expected));
        expected.extend(others);
        prop_assert!(set.iter().eq(&expected));
        prop_assert_eq!(extended, set);
    }
}

thread_local! {
    static COMPARISONS: Cell<usize> = const { Cell::new(0) };
    static CLONES: Cell<usize> = const { Cell::new(0) };
}

/// A key that counts, on this thread, how often keys are compared and cloned.
#[derive(Debug, Eq)]
struct Key(u32);

impl Clone for Key {
    fn clone(&self) -> Self {
        CLONES.set(CLONES.get() + 1);
        Self(self.0)
    }
}

impl PartialEq for Key {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl PartialOrd for Key {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Key {
    fn cmp(&self, other: &Self) -> Ordering {
        COMPARISONS.set(COMPARISONS.get() + 1);
        self.0.cmp(&other.0)
    }
}

#[derive(Debug, PartialEq)]
struct Cost {
    comparisons: usize,
    clones: usize,
}

/// The comparisons and the clones that `work` takes.
fn cost<T>(work: impl FnOnce() -> T) -> Cost {
    let before = Cost { comparisons: COMPARISONS.get(), clones: CLONES.get() };
    work();
    Cost {
        comparisons: COMPARISONS.get() - before.comparisons,
        clones: CLONES.get() - before.clones,
    }
}

const SIZE: u32 = 10_000;

fn counter(keys: impl Iterator<Item = u32>, count: u64) -> PnCounter<Key> {
    keys.map(|key| (Key(key), count, count)).collect()
}

#[test]
fn a_merge_without_news_compares_each_key_once_and_clones_none() {
    let mut ours = counter(0..SIZE, 1);
    let theirs = counter(0..SIZE, 2);
    assert_eq!(cost(|| ours.merge(&theirs)), Cost { comparisons: 10_000, clones: 0 });
    assert_eq!(cost(|| ours.merge(&theirs)), Cost { comparisons: 10_000, clones: 0 });
    assert_eq!(cost(|| ours.delta_since(&theirs)), Cost { comparisons: 10_000, clones: 0 });
}

#[test]
fn a_merge_of_disjoint_states_is_linear_and_clones_each_new_key_once() {
    let evens = (0..SIZE).map(|key| 2 * key);
    let odds = (0..SIZE).map(|key| 2 * key + 1);
    let mut ours = counter(evens, 1);
    let theirs = counter(odds, 1);
    assert_eq!(cost(|| ours.merge(&theirs)), Cost { comparisons: 20_000, clones: 10_000 });
    assert_eq!(ours.len(), 20_000);
    assert_eq!(cost(|| counter(0..SIZE, 1).merge(&counter(SIZE..2 * SIZE, 1))).clones, 10_000);
}

#[test]
fn a_small_delta_takes_logarithmically_many_comparisons() {
    let mut ours = counter(0..SIZE, 1);
    assert_eq!(cost(|| ours.merge(&counter(7_000..7_001, 2))), Cost { comparisons: 28, clones: 0 });
    assert_eq!(cost(|| ours.raise(Key(7_000), 3, 3)), Cost { comparisons: 15, clones: 0 });
}

#[test]
fn a_replica_finds_its_own_entry_at_once() {
    let mut ours = counter(0..SIZE, 1);
    ours.increment(Key(7_000), 1).unwrap();
    assert_eq!(cost(|| ours.increment(Key(7_000), 1)), Cost { comparisons: 1, clones: 0 });
    assert_eq!(cost(|| ours.decrement(Key(7_000), 1)), Cost { comparisons: 1, clones: 0 });

    let mut ours = GCounter::<Key>::from_iter((0..SIZE).map(|key| (Key(key), 1)));
    ours.increment(Key(7_000), 1).unwrap();
    assert_eq!(cost(|| ours.increment(Key(7_000), 1)), Cost { comparisons: 1, clones: 0 });
}

#[test]
fn construction_from_any_order_takes_n_log_n_comparisons_and_no_clone() {
    // 7,919 is a prime, so that its multiples come in a mixed order.
    let mixed = (0..SIZE).map(|index| index * 7_919 % SIZE);
    let Cost { comparisons, clones } = cost(|| counter(mixed, 1));
    assert!(comparisons < 10_000 * 2 * 14, "{comparisons} comparisons");
    assert_eq!(clones, 0);
}
