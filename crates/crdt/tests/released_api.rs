//! The public API only grows. The test command compares `public-api.txt` with the crate.

#[test]
fn every_item_of_version_0_1_0_is_still_public() {
    let present: Vec<_> = include_str!("../public-api.txt").lines().collect();
    let released = include_str!("released-api.txt").lines();
    let gone: Vec<_> = released.filter(|item| !present.contains(item)).collect();
    assert!(gone.is_empty(), "deprecate these, but keep them: {gone:#?}");
}
