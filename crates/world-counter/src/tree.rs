//! A tree of digests, with which two nodes find the few counters that differ among many.
//!
//! The hash of a counter's name is its *place*, a number of 64 bits. A [`Range`] holds the places that begin with the
//! same hexadecimal digits, and divides into sixteen smaller ranges. The digest of a range is the sum of its counters'
//! digests, so a changed counter costs one addition. This is range-based set reconciliation (Meyer, 2023) with fixed
//! bounds. The hashes are part of the protocol.

use core::ops::RangeInclusive;
use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::entries::Entry;
use crate::ids::Id;
use crate::names::CounterName;

/// Into how many parts a range is divided.
pub(crate) const PARTS: usize = 16;

/// The bits of a place that choose a part.
const PART_BITS: u32 = PARTS.ilog2();

/// The digests of ranges with this many digits are cached. With 100,000 counters, each such range holds about 25.
const CACHED_DIGITS: u8 = 3;

/// The number of bits in a place that follow those digits.
const LOWER_BITS: u32 = u64::BITS - PART_BITS * CACHED_DIGITS as u32;

/// The places that begin with the same hexadecimal digits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Range {
    /// The number of leading digits that the places share. Zero means the range of all places.
    pub digits: u8,
    /// The first place.
    pub first: u64,
}

impl Range {
    /// Divides the range into its parts. Returns `None` if the range is a single place.
    pub(crate) fn parts(self) -> Option<[Self; PARTS]> {
        let digits = self.digits.checked_add(1)?;
        let first = *self.places().start();
        let shift = u64::BITS.checked_sub(PART_BITS * u32::from(digits))?;
        Some(core::array::from_fn(|part| Self { digits, first: first | (part as u64) << shift }))
    }

    fn places(self) -> RangeInclusive<u64> {
        let free = u64::MAX.checked_shr(PART_BITS * u32::from(self.digits)).unwrap_or(0);
        self.first & !free..=self.first | free
    }
}

#[derive(Debug)]
pub(crate) struct Tree {
    /// The counters that have counts, by their places.
    counters: BTreeSet<(u64, Id)>,
    /// The digest of each counter by its id, so that a change needs no search. Zero if it is not in the tree.
    digests: Vec<u64>,
    /// The digests of the ranges of [`CACHED_DIGITS`].
    cached: Vec<u64>,
}

impl Default for Tree {
    fn default() -> Self {
        Self {
            counters: BTreeSet::new(),
            digests: Vec::new(),
            cached: vec![0; cached_at(u64::MAX) + 1],
        }
    }
}

impl Tree {
    /// Updates the tree with a counter's current entries.
    pub(crate) fn set(&mut self, id: Id, name: &CounterName, entries: impl Iterator<Item = Entry>) {
        let place = place(name);
        let digest = sum(entries.map(|(node, value)| {
            let bytes = node.0.to_le_bytes();
            let halves = bytes.as_chunks().0.iter().copied().map(u64::from_le_bytes);
            hash(place, halves.chain([value.p, value.n]))
        }));
        if digest != 0 {
            self.digests.resize(self.digests.len().max(id + 1), 0);
            let former = core::mem::replace(&mut self.digests[id], digest);
            if former == 0 {
                self.counters.insert((place, id));
            }
            let cached = &mut self.cached[cached_at(place)];
            *cached = cached.wrapping_sub(former).wrapping_add(digest);
        }
    }

    /// The digest of a range, which is zero if the range has no counts.
    pub(crate) fn digest(&self, range: Range) -> u64 {
        let (first, last) = range.places().into_inner();
        if range.digits <= CACHED_DIGITS {
            sum(self.cached[cached_at(first)..=cached_at(last)].iter().copied())
        } else {
            sum(self.within(range).map(|(_, digest)| digest))
        }
    }

    /// The counters of a range, each with its digest.
    pub(crate) fn within(&self, range: Range) -> impl Iterator<Item = (Id, u64)> {
        let (first, last) = range.places().into_inner();
        self.counters.range((first, 0)..=(last, Id::MAX)).map(|(_, id)| (*id, self.digests[*id]))
    }
}

/// The place of a counter, which is the hash of its name.
pub(crate) fn place(name: &CounterName) -> u64 {
    hash(0, name.as_str().bytes().map(u64::from))
}

fn cached_at(place: u64) -> usize {
    usize::try_from(place >> LOWER_BITS).expect("it has twelve bits")
}

fn sum(digests: impl Iterator<Item = u64>) -> u64 {
    digests.fold(0, u64::wrapping_add)
}

/// Mixes each word into the state with the output function of `SplitMix64` (Steele, Lea and Flood,
/// 2014). Sums of these rarely cancel out, unlike sums of FNV.
fn hash(state: u64, words: impl Iterator<Item = u64>) -> u64 {
    words.fold(state, |state, word| {
        let mixed = (state ^ word).wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Incarnation;
    use crate::value::Value;

    #[test]
    fn a_range_is_the_sum_of_its_parts_down_to_one_place() {
        let mut tree = Tree::default();
        for (id, p) in (0..9_000).zip(1..) {
            let name = format!("page-{}", id % 8_000).parse().unwrap();
            tree.set(id % 8_000, &name, [(Incarnation(1), Value { p, n: 0 })].into_iter());
        }
        let mut range = Range::default();
        assert_eq!(tree.within(range).count(), 8_000);
        while let Some(parts) = range.parts() {
            assert_eq!(tree.digest(range), sum(parts.iter().map(|part| tree.digest(*part))));
            assert_eq!(tree.digest(range), sum(tree.within(range).map(|(_, digest)| digest)));
            range = parts.into_iter().rfind(|part| tree.digest(*part) != 0).unwrap();
        }
        assert_eq!(range.digits, 16);
        assert_eq!(tree.within(range).count(), 1);
        assert_eq!(Range { digits: u8::MAX, first: 0 }.parts(), None);
    }
}
