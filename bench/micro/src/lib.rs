//! The counters that the benchmarks compare with `delta-crdt`: that of the crate `crdts`, and a pair of hash maps, as a
//! program without a CRDT library would have.

use std::collections::HashMap;

use crdts::{CmRDT, CvRDT, PNCounter};
use delta_crdt::{Lattice, PnCounter};

/// The increments and the decrements of one replica.
pub type Entry = (u64, u64, u64);

/// A counter that can be measured.
pub trait Subject: Clone {
    /// The name in the results.
    const NAME: &str;

    /// A counter with these entries, which have different replicas and come in any order.
    fn build(entries: &[Entry]) -> Self;

    /// Joins the state of another counter. Returns what is left of it, so that the time does not contain
    /// that of freeing it.
    fn join(&mut self, other: Self) -> Option<Self>;

    /// Adds one to the increments of a replica.
    fn increment(&mut self, replica: u64);
}

/// A counter for each direction, by hand.
#[derive(Clone, Default)]
pub struct HashMaps {
    positive: HashMap<u64, u64>,
    negative: HashMap<u64, u64>,
}

impl Subject for PnCounter<u64> {
    const NAME: &str = "delta-crdt";

    fn build(entries: &[Entry]) -> Self {
        entries.iter().copied().collect()
    }

    fn join(&mut self, other: Self) -> Option<Self> {
        self.merge(&other);
        Some(other)
    }

    fn increment(&mut self, replica: u64) {
        let count = Self::increment(self, replica, 1);
        debug_assert!(count.is_ok(), "no measurement counts that far");
    }
}

impl Subject for PNCounter<u64> {
    const NAME: &str = "crdts";

    fn build(entries: &[Entry]) -> Self {
        let mut counter = Self::new();
        for &(replica, positive, negative) in entries {
            counter.apply(counter.inc_many(replica, positive));
            counter.apply(counter.dec_many(replica, negative));
        }
        counter
    }

    fn join(&mut self, other: Self) -> Option<Self> {
        self.merge(other);
        None
    }

    fn increment(&mut self, replica: u64) {
        self.apply(self.inc(replica));
    }
}

impl Subject for HashMaps {
    const NAME: &str = "HashMap";

    fn build(entries: &[Entry]) -> Self {
        Self {
            positive: entries.iter().map(|&(replica, positive, _)| (replica, positive)).collect(),
            negative: entries.iter().map(|&(replica, _, negative)| (replica, negative)).collect(),
        }
    }

    fn join(&mut self, other: Self) -> Option<Self> {
        join_side(&mut self.positive, &other.positive);
        join_side(&mut self.negative, &other.negative);
        Some(other)
    }

    fn increment(&mut self, replica: u64) {
        *self.positive.entry(replica).or_default() += 1;
    }
}

fn join_side(ours: &mut HashMap<u64, u64>, theirs: &HashMap<u64, u64>) {
    for (replica, count) in theirs {
        let held = ours.entry(*replica).or_default();
        *held = (*held).max(*count);
    }
}

/// `count` entries of different replicas in random order: the same for the same `seed`, and other
/// replicas for another one.
#[must_use]
pub fn entries(seed: u64, count: u64) -> Vec<Entry> {
    // SplitMix64 is a bijection, so no replica comes twice, and seeds apart give other replicas.
    (0..count).map(|index| (split_mix((seed << 32) | index), 3, 2)).collect()
}

/// The finalizer of SplitMix64 (Steele, Lea, Flood, *Fast splittable pseudorandom number
/// generators*, OOPSLA 2014).
fn split_mix(index: u64) -> u64 {
    let mut mixed = index.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ (mixed >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Both sums of a counter must be those of its entries, or else it measures something else.
    #[test]
    fn the_subjects_count_the_same() {
        let ours = entries(1, 100);
        let theirs = entries(2, 100);
        let mut crdt = PnCounter::build(&ours);
        let mut crdts = PNCounter::build(&ours);
        let mut maps = HashMaps::build(&ours);
        crdt.join(PnCounter::build(&theirs));
        crdts.join(PNCounter::build(&theirs));
        maps.join(HashMaps::build(&theirs));
        let replica = ours[7].0;
        Subject::increment(&mut crdt, replica);
        crdts.increment(replica);
        maps.increment(replica);
        let maps = i128::from(maps.positive.values().sum::<u64>())
            - i128::from(maps.negative.values().sum::<u64>());
        assert_eq!((crdt.positive(), crdt.negative()), (601, 400));
        assert_eq!(crdt.value(), maps);
        assert_eq!(crdts.read().to_string(), "201");
    }
}
