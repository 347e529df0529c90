//! The shard of the concurrent counter under a model checker, loom, which runs its threads in every
//! order that the memory model of C11 allows. The file of the crate is compiled here once more, with
//! the checker's atomics.

use loom::sync::Arc;
use loom::thread;

#[path = "../../../../crates/crdt/src/concurrent/shard.rs"]
mod shard;

/// Loom's atomics, which the shard uses in place of the processor's.
mod atomic {
    pub(super) use loom::sync::atomic::{AtomicBool, AtomicU64, Ordering, fence};
}

use shard::Shard;

/// A writer that writes twice writes over the copy that a reader of the first state reads. It keeps
/// P = N, so that any other pair is torn.
#[test]
fn a_snapshot_is_never_torn() {
    check(2, |shard| {
        let (positive, negative) = shard.read();
        assert_eq!(positive, negative);
    });
}

#[test]
fn a_later_snapshot_is_never_less() {
    check(1, |shard| {
        let first = shard.read();
        assert!(first <= shard.read());
    });
}

/// Checks a reader beside a writer.
fn check(writes: u64, read: fn(&Shard)) {
    loom::model(move || {
        let shard = Arc::new(Shard::new());
        let written = Arc::clone(&shard);
        let writer = thread::spawn(move || {
            for count in 1..=writes {
                written.write((count, count));
            }
        });
        read(&shard);
        writer.join().expect("the writer does not panic");
        assert_eq!(shard.read(), (writes, writes));
    });
}

/// The next writer of a shard goes on with what the last one wrote.
#[test]
fn a_claim_hands_the_counts_on() {
    loom::model(|| {
        let shard = Arc::new(Shard::new());
        let threads = [1, 10].map(|by| {
            let shard = Arc::clone(&shard);
            thread::spawn(move || {
                if shard.claim() {
                    let (positive, negative) = shard.read_own();
                    shard.write((positive + by, negative + by));
                    shard.release();
                }
            })
        });
        for thread in threads {
            thread.join().unwrap();
        }
        let (positive, negative) = shard.read();
        assert_eq!(positive, negative, "{positive}");
        assert!([1, 10, 11].contains(&positive), "{positive}");
    });
}
