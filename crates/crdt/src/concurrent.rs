//! A counter for many writers in one process, without locks.

mod shard;

use crate::error::Error;
use alloc::sync::Arc;
use alloc::vec::Vec;

use self::shard::Shard;

/// The atomics of the shard, apart from it so that the model checker of the tests can put its own
/// in their place.
mod atomic {
    pub(super) use core::sync::atomic::{AtomicBool, AtomicU64, Ordering, fence};
}

/// A counter that goes both ways, for many writers and readers of one process.
///
/// Requires the `concurrent` feature of `delta-crdt`.
///
/// It is a PN-Counter whose replicas are in one memory: each writer has a *shard* of its own, with
/// its increments (P) and its decrements (N), and a reader adds the shards up. Nobody waits for
/// anybody:
///
/// - a write is *wait-free*: three stores to a cache line that no other writer touches, however many
///   writers there are;
/// - a read is *lock-free*: it reads a shard again only if its writer has completed a change meanwhile,
///   and so never waits for a writer that was interrupted in the middle of a change.
///
/// A [`snapshot`](Self::snapshot) is never torn between P and N of one shard: both are those of one
/// moment. The moments of different shards may differ. A later snapshot is never less in P or N
/// than an earlier one of the same reader.
///
/// A clone is another handle of the same counter.
///
/// ```
/// use delta_crdt::ConcurrentCounter;
/// use std::thread;
///
/// let counter = ConcurrentCounter::new(4);
/// thread::scope(|scope| {
///     for _ in 0..4 {
///         let mut writer = counter.writer().expect("there are four shards");
///         scope.spawn(move || {
///             for _ in 0..1_000 {
///                 writer.increment(2).expect("a count has 64 bits");
///                 writer.decrement(1).expect("a count has 64 bits");
///             }
///         });
///     }
/// });
/// assert_eq!(counter.snapshot(), (8_000, 4_000));
/// ```
#[derive(Clone, Debug)]
pub struct ConcurrentCounter {
    shards: Arc<[Shard]>,
}

/// The only writer of one shard of a [`ConcurrentCounter`].
///
/// Requires the `concurrent` feature of `delta-crdt`.
///
/// When it is dropped, the shard keeps its counts, and the next writer goes on with them.
#[derive(Debug)]
pub struct ConcurrentWriter {
    shards: Arc<[Shard]>,
    index: usize,
}

impl ConcurrentCounter {
    /// A counter at zero, for at most `writers` writers at a time. Each takes 128 bytes.
    #[must_use]
    pub fn new(writers: usize) -> Self {
        let shards: Vec<Shard> = (0..writers).map(|_| Shard::new()).collect();
        Self { shards: shards.into() }
    }

    /// A writer, or `None` if there are as many writers already as the counter has shards. Takes as
    /// many steps as there are shards, so a thread keeps its writer.
    #[must_use]
    pub fn writer(&self) -> Option<ConcurrentWriter> {
        let index = self.shards.iter().position(Shard::claim)?;
        Some(ConcurrentWriter { shards: Arc::clone(&self.shards), index })
    }

    /// The sum of all increments and that of all decrements.
    ///
    /// The sums can't overflow: there are fewer than 2⁶⁴ shards, and each count is less than 2⁶⁴.
    #[must_use]
    pub fn snapshot(&self) -> (u128, u128) {
        self.shards().fold((0, 0), |(positive, negative), (p, n)| {
            (positive + u128::from(p), negative + u128::from(n))
        })
    }

    /// The increments and the decrements of each shard, both of one moment.
    pub fn shards(&self) -> impl ExactSizeIterator<Item = (u64, u64)> {
        self.shards.iter().map(Shard::read)
    }
}

impl ConcurrentWriter {
    /// Adds `by` to the increments, and returns those of this shard.
    ///
    /// # Errors
    /// [`Error::Overflow`] if they would exceed 64 bits. The counter is then unchanged.
    pub fn increment(&mut self, by: u64) -> Result<u64, Error> {
        self.add(by, 0).map(|(positive, _)| positive)
    }

    /// Adds `by` to the decrements, and returns those of this shard.
    ///
    /// # Errors
    /// [`Error::Overflow`] if they would exceed 64 bits. The counter is then unchanged.
    pub fn decrement(&mut self, by: u64) -> Result<u64, Error> {
        self.add(0, by).map(|(_, negative)| negative)
    }

    /// Adds to both in one change: a snapshot has both or neither. Returns the counts of this
    /// shard.
    ///
    /// # Errors
    /// [`Error::Overflow`] if a count would exceed 64 bits. The counter is then unchanged.
    pub fn add(&mut self, positive: u64, negative: u64) -> Result<(u64, u64), Error> {
        // The index was found in the same shards.
        let shard = self.shards.get(self.index).ok_or(Error::Overflow)?;
        let (p, n) = shard.read_own();
        let sums = p.checked_add(positive).zip(n.checked_add(negative)).ok_or(Error::Overflow)?;
        shard.write(sums);
        Ok(sums)
    }
}

impl Drop for ConcurrentWriter {
    fn drop(&mut self) {
        if let Some(shard) = self.shards.get(self.index) {
            shard.release();
        }
    }
}
