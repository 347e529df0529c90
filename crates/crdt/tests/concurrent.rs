//! The counter for many writers of one process, with real threads. The order of its memory accesses
//! is checked by a model checker, in `bench/micro/tests/checks/shard_model.rs`.

use delta_crdt::{ConcurrentCounter, Error};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

#[test]
fn every_change_of_every_writer_counts_once() {
    let counter = ConcurrentCounter::new(8);

    thread::scope(|scope| {
        for index in 0..8_u64 {
            let mut writer = counter.writer().unwrap();
            scope.spawn(move || {
                for _ in 0..10_000 {
                    writer.increment(index).unwrap();
                    writer.decrement(1).unwrap();
                }
            });
        }
    });

    assert_eq!(counter.snapshot(), (280_000, 80_000));
}

/// The writer keeps P = N, so that any other pair is torn.
#[test]
fn a_snapshot_is_not_torn_and_never_falls() {
    let counter = ConcurrentCounter::new(1);
    let mut writer = counter.writer().unwrap();
    let is_done = AtomicBool::new(false);

    thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| {
                let mut last = 0;
                while !is_done.load(Ordering::Relaxed) {
                    let (positive, negative) = counter.snapshot();
                    assert_eq!(positive, negative);
                    assert!(positive >= last);
                    last = positive;
                }
            });
        }
        for _ in 0..300_000 {
            writer.add(1, 1).unwrap();
        }
        is_done.store(true, Ordering::Relaxed);
    });

    assert_eq!(counter.snapshot(), (300_000, 300_000));
}

#[test]
fn a_shard_has_one_writer_and_keeps_its_counts_for_the_next() {
    let counter = ConcurrentCounter::new(1);
    let mut writer = counter.clone().writer().unwrap();
    assert_eq!(writer.increment(3), Ok(3));
    assert!(counter.writer().is_none());

    drop(writer);
    let mut next = counter.writer().unwrap();
    assert_eq!(next.increment(2), Ok(5));
    assert_eq!(next.decrement(1), Ok(1));
    assert!(counter.shards().eq([(5, 1)]));

    assert!(ConcurrentCounter::new(0).writer().is_none());
}

#[test]
fn an_overflow_is_reported_and_changes_nothing() {
    let counter = ConcurrentCounter::new(2);
    let mut one = counter.writer().unwrap();
    let mut other = counter.writer().unwrap();
    assert_eq!(one.add(u64::MAX, 7), Ok((u64::MAX, 7)));
    assert_eq!(one.add(1, 1), Err(Error::Overflow));
    assert_eq!(one.increment(1), Err(Error::Overflow));
    assert_eq!(other.increment(2), Ok(2), "the shards are apart");
    assert_eq!(counter.snapshot(), (u128::from(u64::MAX) + 2, 7));
}
