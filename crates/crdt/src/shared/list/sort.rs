//! Sorts a list by moving its rows.

use alloc::{vec, vec::Vec};
use core::cmp::Ordering;

use super::List;
use crate::Shared;

impl<T: Shared> List<T> {
    /// Sorts the rows by moving them, so they keep their ids. Equal rows keep their order.
    ///
    /// Unless the list is in order already, this counts as a move of every row. So of two
    /// concurrent sorts, one wins as a whole.
    pub fn sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let mut rows: Vec<_> = self.iter().enumerate().collect();
        rows.sort_by(|(_, (_, one)), (_, (_, other))| compare(one, other));
        let (former, ids): (Vec<_>, Vec<_>) = rows.iter().map(|&(at, (id, _))| (at, id)).unzip();
        if former.is_sorted() {
            return;
        }
        self.is_sorted_anew = true;
        // Most rows keep their positions, so that concurrent insertions keep their neighbours.
        let stays = longest_ascent(&former);
        let mut moving = Vec::new();
        for (index, id) in ids.into_iter().enumerate() {
            if stays[index] {
                self.get_mut(id);
            } else {
                moving.extend(self.remove(id).map(|value| (index, id, value)));
            }
        }
        for (index, id, value) in moving {
            self.put_at(index, id.0, value);
        }
    }

    /// As [`sort_by`](Self::sort_by), in the order of a key.
    pub fn sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.sort_by(|one, other| key(one).cmp(&key(other)));
    }
}

/// Marks a longest increasing subsequence, which patience sorting finds.
fn longest_ascent(numbers: &[usize]) -> Vec<bool> {
    // For each length, the index of the lowest number that ends a subsequence so long.
    let mut ends = Vec::<usize>::new();
    let mut previous = Vec::new();
    for (index, number) in numbers.iter().enumerate() {
        let length = ends.partition_point(|&end| numbers[end] < *number);
        previous.push(ends[..length].last().copied());
        match ends.get_mut(length) {
            Some(end) => *end = index,
            None => ends.push(index),
        }
    }
    let mut is_in = vec![false; numbers.len()];
    for index in core::iter::successors(ends.pop(), |&index| previous[index]) {
        is_in[index] = true;
    }
    is_in
}
