//! The traits of the standard library's collections, and what a merge may clone.

use delta_crdt::{GCounter, GSet, Lattice, LwwRegister, Max, Min, PnCounter, TwoPhaseSet};
use std::cell::Cell;
use std::collections::BTreeMap;

#[test]
fn iteration_is_in_order_by_reference_and_by_value() {
    let counter = GCounter::from_iter([('b', 2_u64), ('a', 1)]);
    assert!((&counter).into_iter().eq([(&'a', 1), (&'b', 2)]));
    assert_eq!(counter.iter().len(), 2);
    assert_eq!(counter.len(), 2);
    assert!(!counter.is_empty());
    assert!(GCounter::<char>::new().is_empty());
    assert_eq!(counter.clone().into_iter().len(), 2);
    assert!(counter.into_iter().eq([('a', 1), ('b', 2)]));

    let counter = PnCounter::from_iter([('c', 0_u64, 3), ('b', 2, 2), ('a', 1, 0)]);
    assert!((&counter).into_iter().eq([(&'a', 1, 0), (&'b', 2, 2), (&'c', 0, 3)]));
    assert_eq!(counter.iter().len(), 3);
    assert_eq!(counter.clone().into_iter().len(), 3);
    assert!(counter.into_iter().eq([('a', 1, 0), ('b', 2, 2), ('c', 0, 3)]));

    let set = GSet::from_iter(['b', 'a']);
    assert!((&set).into_iter().eq(&['a', 'b']));
    assert!(set.into_iter().eq(['a', 'b']));

    let mut set = TwoPhaseSet::from_iter(['c', 'b', 'a']);
    set.remove('b');
    assert!(set.contains(&'a'));
    assert!(!set.contains(&'b'));
    assert!((&set).into_iter().eq(&['a', 'c']));
    assert!(set.into_iter().eq(['a', 'c']));
}

#[test]
fn an_entry_is_found_at_every_distance_from_the_first() {
    let all = GCounter::from_iter((0..20_u64).map(|id| (id, id + 1)));
    for (&id, count) in &all {
        assert!(GCounter::from_iter([(id, count)]).delta_since(&all).is_empty(), "entry {id}");
    }
}

#[test]
fn extending_joins_the_entries() {
    let mut counter = GCounter::from_iter([('a', 5_u64)]);
    counter.extend([('a', 3), ('b', 2), ('b', 4), ('c', 0)]);
    assert!(counter.iter().eq([(&'a', 5), (&'b', 4)]));

    let mut counter = PnCounter::from_iter([('a', 5_u64, 1)]);
    counter.extend([('a', 3, 2), ('b', 0, 0)]);
    assert!(counter.iter().eq([(&'a', 5, 2)]));

    let mut set = GSet::from_iter(['a']);
    set.extend(['a', 'b']);
    assert!(set.iter().eq(&['a', 'b']));

    let mut set = TwoPhaseSet::from_iter(['a']);
    set.remove('b');
    set.extend(['b', 'c']);
    assert!(set.added().eq(&['a', 'c']), "a removed value is not added");
}

thread_local! {
    static CLONES: Cell<usize> = const { Cell::new(0) };
}

/// A value that counts how often the values of its type are cloned on this thread.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Counted(u8);

impl Clone for Counted {
    fn clone(&self) -> Self {
        CLONES.set(CLONES.get() + 1);
        Self(self.0)
    }
}

/// How many values `merge` clones; `changes` is what it must return.
fn clones_in(merge: impl FnOnce() -> bool, changes: bool) -> usize {
    let before = CLONES.get();
    assert_eq!(merge(), changes, "whether the merge changed the state");
    CLONES.get() - before
}

#[test]
fn a_merge_clones_no_key_that_is_there() {
    let counter = |count| GCounter::from_iter([(Counted(1), count), (Counted(2), 1_u64)]);
    let mut ours = counter(1);
    let theirs = counter(5);
    assert_eq!(clones_in(|| ours.merge(&theirs), true), 0);

    let counter =
        |count| PnCounter::from_iter([(Counted(1), count, count), (Counted(2), 0, 1_u64)]);
    let mut ours = counter(1);
    let theirs = counter(5);
    assert_eq!(clones_in(|| ours.merge(&theirs), true), 0);
    assert_eq!(clones_in(|| ours.raise(Counted(1), 6, 6), true), 0);

    let set = || GSet::from_iter([Counted(1), Counted(2)]);
    let mut ours = set();
    let theirs = set();
    assert_eq!(clones_in(|| ours.merge(&theirs), false), 0);

    let set = || {
        let mut set = TwoPhaseSet::from_iter([Counted(1), Counted(2)]);
        set.remove(Counted(2));
        set
    };
    let mut ours = set();
    let theirs = set();
    assert_eq!(clones_in(|| ours.merge(&theirs), false), 0);

    let map = |value| BTreeMap::from([(Counted(1), Max::new(value))]);
    let mut ours = map(1);
    let theirs = map(5);
    assert_eq!(clones_in(|| Lattice::merge(&mut ours, &theirs), true), 0);
}

#[test]
fn a_merge_clones_a_key_that_is_new() {
    let mut ours = GCounter::new();
    let theirs = GCounter::from_iter([(Counted(1), 1_u64)]);
    assert_eq!(clones_in(|| ours.merge(&theirs), true), 1);
}

#[test]
fn a_register_clones_only_a_value_that_wins() {
    let mut ours = Max::new(Counted(2));
    let theirs = Max::new(Counted(1));
    assert_eq!(clones_in(|| ours.merge(&theirs), false), 0);

    let mut ours = Min::new(Counted(1));
    let theirs = Min::new(Counted(2));
    assert_eq!(clones_in(|| ours.merge(&theirs), false), 0);

    let register = |stamp| LwwRegister::new(stamp, Counted(1));
    let mut ours = register(2);
    let theirs = register(1);
    assert_eq!(clones_in(|| ours.merge(&theirs), false), 0);
    assert_eq!(clones_in(|| ours.merge(&register(3)), true), 1);
}

#[test]
fn an_option_takes_the_first_value_and_then_merges_into_it() {
    let mut ours = None;
    for (theirs, is_raised) in [(None, false), (Some(2), true), (Some(1), false), (Some(3), true)] {
        assert_eq!(ours.merge(&theirs.map(Max::new)), is_raised);
    }
    assert!(!ours.merge(&None));
    assert_eq!(ours, Some(Max::new(3)));
}
