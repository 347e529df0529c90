//! Delta mutators: each changes the state as its plain mutator does, and returns the delta that
//! `delta_since` computes from the states before and after.

use delta_crdt::{Error, GCounter, GSet, Lattice, PnCounter, TwoPhaseSet};
use proptest::collection::vec;
use proptest::prelude::{any, prop_assert_eq, proptest};

proptest! {
    #[test]
    fn gcounter_increment_delta_equals_delta_since(steps in vec((0..3_u8, 0..4_u64), 0..20)) {
        let mut counter = GCounter::new();
        let mut plain = GCounter::new();
        let mut receiver = GCounter::new();

        for (replica, by) in steps {
            let before = counter.clone();
            let delta = counter.increment_delta(replica, by)?;
            plain.increment(replica, by)?;
            prop_assert_eq!(&delta, &counter.delta_since(&before));
            prop_assert_eq!(receiver.merge(&delta), by > 0);
        }

        prop_assert_eq!(&counter, &plain);
        prop_assert_eq!(&receiver, &plain);
    }

    #[test]
    fn pncounter_deltas_equal_delta_since(steps in vec((0..3_u8, any::<bool>(), 0..4_u64), 0..20)) {
        let mut counter = PnCounter::new();
        let mut plain = PnCounter::new();
        let mut receiver = PnCounter::new();

        for (replica, up, by) in steps {
            let before = counter.clone();
            let delta = if up {
                plain.increment(replica, by)?;
                counter.increment_delta(replica, by)?
            } else {
                plain.decrement(replica, by)?;
                counter.decrement_delta(replica, by)?
            };
            prop_assert_eq!(&delta, &counter.delta_since(&before));
            prop_assert_eq!(receiver.merge(&delta), by > 0);
        }

        prop_assert_eq!(&counter, &plain);
        prop_assert_eq!(&receiver, &plain);
    }

    #[test]
    fn set_deltas_equal_delta_since(steps in vec((0..4_u8, any::<bool>()), 0..20)) {
        let mut grown = GSet::new();
        let mut grown_plain = GSet::new();
        let mut set = TwoPhaseSet::new();
        let mut plain = TwoPhaseSet::new();

        for (value, insert) in steps {
            let before = grown.clone();
            let delta = grown.insert_delta(value);
            grown_plain.insert(value);
            prop_assert_eq!(&delta, &grown.delta_since(&before));

            let before = set.clone();
            let delta = if insert {
                plain.insert(value);
                set.insert_delta(value)
            } else {
                plain.remove(value);
                set.remove_delta(value)
            };
            prop_assert_eq!(&delta, &set.delta_since(&before));
        }

        prop_assert_eq!(grown, grown_plain);
        prop_assert_eq!(set, plain);
    }
}

#[test]
fn an_overflowing_delta_mutator_reports_it_and_changes_nothing() {
    let mut counter = PnCounter::from_iter([('a', u64::MAX, u64::MAX - 1)]);
    let before = counter.clone();
    assert_eq!(counter.increment_delta('a', 1), Err(Error::Overflow));
    assert_eq!(counter.decrement_delta('a', 2), Err(Error::Overflow));
    assert_eq!(counter, before);
}

/// Why a sender must repeat a delta: only a delta with the same entry makes up for a lost one.
#[test]
fn a_lost_delta_is_covered_only_by_one_with_the_same_entry() {
    let mut sender = GCounter::new();
    let mut receiver = GCounter::new();
    sender.increment_delta('a', 1).unwrap(); // lost
    receiver.merge(&sender.increment_delta('b', 1).unwrap());
    assert_eq!(receiver.value(), 1);
    receiver.merge(&sender.increment_delta('a', 1).unwrap());
    assert_eq!(receiver, sender);
}
