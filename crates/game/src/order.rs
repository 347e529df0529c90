//! Sorting for code that a page downloads.
//!
//! The standard library compiles its sort again for each type and each key, which adds about 5 kB of WebAssembly every
//! time. Here, all callers share one sort of indices.

use alloc::vec::Vec;
use core::cmp::Ordering;

/// Sorts as `slice::sort_by_key` does: items with equal keys keep their order.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    let compare = |one: usize, other: usize| key(&items[one]).cmp(&key(&items[other]));
    for (index, source) in swaps(items.len(), &compare).into_iter().enumerate() {
        items.swap(index, source);
    }
}

/// For each index in turn, the index with which to swap it, so that `len` items end up sorted.
#[inline(never)]
fn swaps(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut sources: Vec<usize> = (0..len).collect();
    sources.sort_unstable_by(|&one, &other| compare(one, other).then(one.cmp(&other)));
    for index in 0..len {
        // An earlier swap has moved the item away from a lower index.
        while sources[index] < index {
            sources[index] = sources[sources[index]];
        }
    }
    sources
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_order_is_that_of_a_stable_sort(keys in prop::collection::vec(0..20_u8, 0..120)) {
            let mut items: Vec<_> = keys.into_iter().enumerate().collect();
            let mut expected = items.clone();
            expected.sort_by_key(|&(_, key)| key);
            sort_by_key(&mut items, |&(_, key)| key);
            prop_assert_eq!(items, expected);
        }
    }
}
