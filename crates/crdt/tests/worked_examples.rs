//! Well-known examples of each type.

use delta_crdt::{Error, GCounter, Lattice, LwwRegister, PnCounter, TwoPhaseSet};

/// Three replicas count 3, 2 and 5 on their own. In whichever order the states are exchanged, each
/// ends with 10.
#[test]
fn three_replicas_that_count_3_2_and_5_converge_to_10() {
    let start = [('a', 3), ('b', 2), ('c', 5)].map(|(replica, increments)| {
        let mut counter = GCounter::new();
        for _ in 0..increments {
            counter.increment(replica, 1).unwrap();
        }
        counter
    });
    let links = [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)];

    for first in 0..links.len() {
        for direction in [1, links.len() - 1] {
            let mut replicas = start.clone();
            // Three rounds: the second passes on what was received in the first, and the last only
            // repeats.
            for step in 0..3 * links.len() {
                let (from, to) = links[(first + direction * step) % links.len()];
                let message = replicas[from].clone();
                replicas[to].merge(&message);
            }

            for replica in &replicas {
                assert_eq!(replica.value(), 10);
                assert_eq!(replica, &replicas[0]);
            }
        }
    }
}

/// A counts up 2 times and down 4 times, B up 5 times and down 4 times; C only watches.
#[test]
fn three_replicas_agree_on_the_counts_of_each() {
    let count = |replica: char, up: u32, down: u32| {
        let mut counter = PnCounter::new();
        for _ in 0..up {
            counter.increment(replica, 1).unwrap();
        }
        for _ in 0..down {
            counter.decrement(replica, 1).unwrap();
        }
        counter
    };
    let mut a = count('A', 2, 4);
    let mut b = count('B', 5, 4);
    let mut c = PnCounter::new();

    assert!(c.merge(&b));
    assert!(a.merge(&c));
    assert!(b.merge(&a));
    assert!(c.merge(&b));

    for replica in [a, b, c] {
        assert_eq!(replica.counts(&'A'), (2, 4));
        assert_eq!(replica.counts(&'B'), (5, 4));
        assert_eq!(replica.counts(&'C'), (0, 0));
        assert_eq!(replica.positive(), 7);
        assert_eq!(replica.negative(), 8);
        assert_eq!(replica.value(), -1);
        assert!(replica.iter().eq([(&'A', 2, 4), (&'B', 5, 4)]));
    }
}

#[test]
fn a_delta_after_two_of_a_hundred_replicas_counted_has_two_entries() {
    let before: PnCounter<u32> = (0..100).map(|replica| (replica, 10, 10)).collect();
    let mut after = before.clone();
    after.increment(7, 1).unwrap();
    after.decrement(42, 2).unwrap();

    let delta = after.delta_since(&before);

    assert_eq!(delta.len(), 2);
    assert_eq!(delta.counts(&7), (11, 0));
    assert_eq!(delta.counts(&42), (0, 12));
}

/// Two tabs that write under one id lose increments. With an id for each, every increment is kept.
#[test]
fn two_tabs_under_one_id_lose_increments_and_two_incarnations_do_not() {
    let mut first_tab = GCounter::from_iter([("ana", 6_u64)]);
    let second_tab = GCounter::from_iter([("ana", 4)]);
    first_tab.merge(&second_tab);
    assert_eq!(first_tab.value(), 6, "four increments are lost");

    let mut first_tab = GCounter::from_iter([(("ana", 1), 6_u64)]);
    let second_tab = GCounter::from_iter([(("ana", 2), 4)]);
    first_tab.merge(&second_tab);
    assert_eq!(first_tab.value(), 10);
}

#[test]
fn an_increment_beyond_the_maximum_is_an_error_and_changes_nothing() {
    let mut counter = PnCounter::from_iter([('a', u64::MAX - 1, 0)]);
    assert_eq!(counter.increment('a', 1), Ok(u64::MAX));
    let full = counter.clone();
    assert_eq!(counter.increment('a', 1), Err(Error::Overflow));
    assert_eq!(counter, full);
    assert_eq!(counter.decrement('a', u64::MAX), Ok(u64::MAX));
    assert_eq!(counter.decrement('a', u64::MAX), Err(Error::Overflow));

    let mut narrow = PnCounter::<char, u32>::default();
    assert_eq!(narrow.increment('a', u32::MAX), Ok(u32::MAX));
    assert_eq!(narrow.increment('a', 1), Err(Error::Overflow));
    assert_eq!(narrow.decrement('a', 1), Ok(1), "the other direction has space");
    assert_eq!(Error::Overflow.to_string(), "the count exceeds the maximum of its type");
}

#[test]
fn sums_exceed_the_maximum_of_one_count() {
    let mut counter = PnCounter::from_iter([('a', u64::MAX, 0), ('b', u64::MAX, 0)]);
    assert_eq!(counter.positive(), 2 * u128::from(u64::MAX));
    assert_eq!(counter.value(), 2 * i128::from(u64::MAX));
    counter.extend([('a', 0, u64::MAX), ('b', 0, u64::MAX), ('c', 0, u64::MAX)]);
    assert_eq!(counter.negative(), 3 * u128::from(u64::MAX));
    assert_eq!(counter.value(), -i128::from(u64::MAX));
}

#[test]
fn counting_zero_adds_no_entry() {
    let mut counter = PnCounter::new();
    assert_eq!(counter.increment('a', 0), Ok(0));
    assert_eq!(counter.decrement('a', 0), Ok(0));
    assert!(!counter.raise('a', 0, 0));
    assert_eq!(counter, PnCounter::default());
    assert!(counter.is_empty());
}

#[test]
fn a_removal_that_arrives_before_its_addition_wins() {
    let mut set = TwoPhaseSet::new();
    assert!(set.remove("mallory"));
    let mut late = TwoPhaseSet::new();
    assert!(late.insert("mallory"));

    assert!(set.merge(&late), "the addition changes the state, though not its values");

    assert!(!set.contains(&"mallory"));
    assert!(set.added().eq(&["mallory"]));
    assert!(set.removed().eq(&["mallory"]));
    assert_eq!(set.iter().count(), 0);
}

#[test]
fn writes_with_equal_stamps_converge() {
    let mut here = LwwRegister::new((4, 'a'), "red");
    let mut there = LwwRegister::new((4, 'a'), "blue");
    let sent_here = here.clone();
    let sent_there = there.clone();
    assert!(!here.merge(&sent_there));
    assert!(there.merge(&sent_here));
    assert_eq!(here, there);
    assert_eq!(there.value(), &"red");
}
