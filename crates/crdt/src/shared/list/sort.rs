//! Sorts a list by moving its rows.

use alloc::{vec, vec::Vec};

use super::{List, RowId, Shared};

impl<T: Shared> List<T> {
    /// Gives the rows the order of `ids`. They had the `former` indices.
    pub(super) fn reorder(&mut self, ids: Vec<RowId>, former: &[usize]) {
        if former.is_sorted() {
            return;
        }
        self.was_sorted = true;
        // Most rows keep their positions, so that concurrent insertions keep their neighbours.
        let stays = longest_ascent(former);
        let mut moving = Vec::new();
        for (index, id) in ids.into_iter().enumerate() {
            if stays[index] {
                // This marks the row as touched, so that its position is written too.
                self.get_mut(id);
            } else if let Some(value) = self.remove(id) {
                moving.push((index, id, value));
            }
        }
        for (index, id, value) in moving {
            self.put_at(index, id.0, value);
        }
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
