//! The work of a store that is larger than its cache.

use world_counter::store::{Disk, LOG_BYTES, Store, snapshot};

/// With [`VALUE_BYTES`], their pages are more than twice the cache.
const ROWS: u32 = 12_000;
const VALUE_BYTES: usize = 2_000;

/// How many writes and syncs one commit takes whose keys are `stride` apart.
fn steps(stride: u32) -> u64 {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("the disk works");
    let row =
        |number| (u32::to_be_bytes(number * stride % ROWS).to_vec(), Some(vec![7; VALUE_BYTES]));
    store.commit((0..ROWS).map(row).collect()).expect("the disk works");
    disk.steps()
}

/// A new node gets its counters in the order of their hashes.
#[test]
fn a_large_commit_writes_no_more_pages_if_its_rows_are_scattered() {
    let sorted = steps(1);
    let scattered = steps(7_919);
    assert!(scattered <= sorted + sorted / 10, "{scattered} steps in place of {sorted}");
}

#[test]
fn the_last_row_of_a_key_counts_in_a_commit_that_is_too_large_for_the_log() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, 200).expect("the disk works");
    store.commit(vec![(vec![1], Some(vec![200]))]).expect("the disk works");
    let rows = (0..100).map(|number| (vec![number % 2], Some(vec![number])));
    store.commit(rows.collect()).expect("the disk works");
    assert_eq!(
        snapshot(&disk).expect("it is whole").pairs,
        [(vec![0], vec![98]), (vec![1], vec![99])]
    );
}
