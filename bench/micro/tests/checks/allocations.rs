//! How often the counters allocate memory. In the steady state, where a state has every replica
//! already, they never do.

use allocation_counter::measure;
use delta_crdt::document::Document;
use delta_crdt::{ConcurrentCounter, Error, GSet, Lattice, PnCounter, Register};
use micro::entries;

const SIZE: u64 = 1_000;

fn allocations(work: impl FnOnce()) -> u64 {
    measure(work).count_total
}

#[test]
fn an_increment_of_a_known_replica_allocates_nothing() {
    let entries = entries(1, SIZE);
    let mut counter: PnCounter<u64> = entries.iter().copied().collect();
    let count = allocations(|| {
        for (replica, ..) in &entries {
            counter.increment(*replica, 1).unwrap();
            counter.decrement(*replica, 1).unwrap();
        }
    });
    assert_eq!(count, 0);
}

#[test]
fn a_merge_without_news_allocates_nothing() {
    let mut counter: PnCounter<u64> = entries(1, SIZE).into_iter().collect();
    let mut same = counter.clone();
    assert_eq!(allocations(|| assert!(!counter.merge(&same))), 0);
    // Greater counts of known replicas are news, but need no memory.
    same.increment(entries(1, 1)[0].0, 1).unwrap();
    assert_eq!(allocations(|| assert!(counter.merge(&same))), 0);
    assert_eq!(allocations(|| assert!(counter.delta_since(&same).is_empty())), 0);

    let mut set: GSet<u64> = entries(1, SIZE).into_iter().map(|(replica, ..)| replica).collect();
    let same = set.clone();
    assert_eq!(allocations(|| assert!(!set.merge(&same))), 0);
}

/// A clone allocates whatever its original has allocated.
#[test]
fn only_a_register_with_a_conflict_allocates() {
    for (bens_value, expected) in [(1, 0), (2, 1)] {
        let [mut ana, ben] = [(1, 1), (2, bens_value)].map(|(writer, value)| {
            let mut page = Document::<Register<u8>>::default();
            let set = |register: &mut Register<u8>| {
                register.set(value);
                Ok::<_, Error>(())
            };
            page.edit(writer, usize::MAX, set).unwrap();
            page
        });

        ana.merge(ben.tree(), usize::MAX).unwrap();

        assert_eq!(allocations(|| assert_eq!(&ana.state().clone(), ana.state())), expected);
    }
}

/// One allocation takes the entries aside, and one makes space for all.
#[test]
fn a_merge_of_disjoint_states_allocates_twice() {
    let mut counter: PnCounter<u64> = entries(1, SIZE).into_iter().collect();
    let other: PnCounter<u64> = entries(2, SIZE).into_iter().collect();
    assert_eq!(allocations(|| assert!(counter.merge(&other))), 2);
}

#[test]
fn construction_from_a_known_number_of_entries_allocates_as_a_vector_does() {
    let entries = entries(1, SIZE);
    let build = || drop(PnCounter::<u64>::from_iter(entries.iter().copied()));
    // Entries may be omitted, so the vector can't know their number, and grows by doubling.
    let grow = || drop(entries.iter().copied().filter(|(key, ..)| *key > 0).collect::<Vec<_>>());
    assert_eq!(allocations(build), allocations(grow));
}

#[test]
fn the_concurrent_counter_allocates_nothing_after_its_construction() {
    let counter = ConcurrentCounter::new(4);
    let count = allocations(|| {
        let mut writer = counter.writer().unwrap();
        writer.increment(1).unwrap();
        assert_eq!(counter.snapshot(), (1, 0));
    });
    assert_eq!(count, 0);
}
