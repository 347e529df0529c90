//! The bytes of each type in postcard, which a protocol or a snapshot may contain, the text of each
//! type in JSON, and what is done with bytes from outside: they decode to a valid state or are
//! refused.

use delta_crdt::{
    GCounter, GSet, HandoffCounter, Lattice, LwwRegister, Max, Min, PnCounter, TwoPhaseSet,
};
use proptest::collection::vec;
use proptest::prelude::{any, prop_assert, prop_assert_eq, proptest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt::Debug;

#[track_caller]
fn assert_bytes<T: Serialize + DeserializeOwned + PartialEq + Debug>(value: T, bytes: &[u8]) {
    assert_eq!(postcard::to_allocvec(&value).as_deref(), Ok(bytes));
    assert_eq!(postcard::from_bytes(bytes), Ok(value));
}

#[track_caller]
fn assert_json<T: Serialize + DeserializeOwned + PartialEq + Debug>(value: &T, text: &str) {
    assert_eq!(serde_json::to_string(value).expect("a state is encodable"), text);
    assert_eq!(&serde_json::from_str::<T>(text).expect("the text is valid"), value);
}

/// Golden vectors: a change here changes the wire format and every stored snapshot.
#[test]
fn postcard_bytes_do_not_change() {
    assert_bytes(GCounter::from_iter([(1_u8, 3_u64), (2, 300)]), &[2, 1, 3, 2, 0xac, 2]);
    assert_bytes(GCounter::from_iter([(1_u8, 3_u32), (2, 300)]), &[2, 1, 3, 2, 0xac, 2]);
    assert_bytes(PnCounter::from_iter([(1_u8, 2_u64, 4), (2, 0, 1)]), &[2, 1, 2, 4, 2, 0, 1]);
    assert_bytes(PnCounter::from_iter([(1_u8, 2_u32, 4), (2, 0, 1)]), &[2, 1, 2, 4, 2, 0, 1]);

    assert_bytes(GSet::from_iter([9_u8, 5]), &[2, 5, 9]);
    let mut set = TwoPhaseSet::new();
    set.insert(5_u8);
    set.remove(9);
    assert_bytes(set, &[1, 5, 1, 9]);

    assert_bytes(LwwRegister::new(7_u8, String::from("ana")), &[7, 3, b'a', b'n', b'a']);
    assert_bytes(Max::new(200_u8), &[200]);
    assert_bytes(Min::new(200_u8), &[200]);
}

/// A key that JSON does not accept as the key of an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Replica {
    user: String,
    incarnation: u8,
}

#[test]
fn json_works_with_keys_of_any_type() {
    let ana = || Replica { user: "ana".into(), incarnation: 2 };
    let key = r#"{"user":"ana","incarnation":2}"#;
    assert_json(&GCounter::from_iter([(ana(), 3_u64)]), &format!("[[{key},3]]"));
    assert_json(&PnCounter::from_iter([(ana(), 3_u64, 1)]), &format!("[[{key},3,1]]"));
    assert_json(&GSet::from_iter([ana()]), &format!("[{key}]"));
    assert_json(&TwoPhaseSet::from_iter([ana()]), &format!(r#"{{"added":[{key}],"removed":[]}}"#));
    assert_json(&LwwRegister::new(1, ana()), &format!(r#"{{"stamp":1,"value":{key}}}"#));
    assert_json(&Max::new(ana()), key);
    assert_json(&Min::new(ana()), key);
}

#[test]
fn an_entry_with_a_count_of_zero_is_refused() {
    assert!(postcard::from_bytes::<GCounter<u8>>(&[1, 1, 0]).is_err());
    assert!(postcard::from_bytes::<GCounter<u8>>(&[1, 1, 1]).is_ok());
    assert!(postcard::from_bytes::<PnCounter<u8>>(&[1, 1, 0, 0]).is_err());
    assert!(postcard::from_bytes::<PnCounter<u8>>(&[1, 1, 0, 1]).is_ok());
}

#[test]
fn a_count_beyond_the_integer_type_is_refused() {
    let beyond = GCounter::from_iter([(1_u8, u64::from(u32::MAX) + 1)]);
    let bytes = postcard::to_allocvec(&beyond).unwrap();
    assert!(postcard::from_bytes::<GCounter<u8, u32>>(&bytes).is_err());
    assert_eq!(postcard::from_bytes(&bytes), Ok(beyond));
}

#[test]
fn entries_in_any_order_and_repeated_are_joined() {
    let sorted = GCounter::from_iter([(1_u8, 7_u64), (2, 5)]);
    assert_eq!(postcard::from_bytes(&[3, 2, 5, 1, 3, 1, 7]).as_ref(), Ok(&sorted));
    assert_eq!(postcard::from_bytes(&[3, 2, 5, 1, 7, 1, 3]).as_ref(), Ok(&sorted));
    let sorted = PnCounter::from_iter([(1_u8, 7_u64, 4), (2, 5, 0)]);
    assert_eq!(postcard::from_bytes(&[3, 2, 5, 0, 1, 3, 4, 1, 7, 2]), Ok(sorted));
    assert_eq!(postcard::from_bytes(&[3, 9, 5, 9]), Ok(GSet::from_iter([5_u8, 9])));
}

#[test]
fn an_announced_length_without_entries_is_refused() {
    let announced = postcard::to_allocvec(&u64::MAX).unwrap();
    assert!(postcard::from_bytes::<GCounter<u8>>(&announced).is_err());
    assert!(postcard::from_bytes::<GSet<u8>>(&announced).is_err());
}

proptest! {
    /// Bytes that decode give a valid state: it encodes, and merging it twice is merging it once.
    #[test]
    fn bytes_from_outside_decode_to_a_valid_state_or_are_refused(bytes in vec(any::<u8>(), 0..32)) {
        if let Ok(counter) = postcard::from_bytes::<PnCounter<u8>>(&bytes) {
            let mut merged = PnCounter::new();
            prop_assert_eq!(merged.merge(&counter), !counter.is_empty());
            prop_assert_eq!(&merged, &counter);
            prop_assert!(counter.iter().all(|(_, p, n)| p > 0 || n > 0));
        }

        if let Ok(set) = postcard::from_bytes::<TwoPhaseSet<u8>>(&bytes) {
            prop_assert!(!set.clone().merge(&set));
            prop_assert!(set.iter().all(|value| set.contains(value)));
        }
    }
}

#[test]
fn the_keys_of_a_handoff_counter_must_be_sorted_and_distinct() {
    let node_with_peers = |first: u8, second: u8| {
        let bytes = [1, 0, 0, 0, 0, 2, first, 0, second, 0, 0, 0, 0, 0, 8, 8];
        postcard::from_bytes::<HandoffCounter<u8, u64>>(&bytes).is_ok()
    };

    assert!(node_with_peers(2, 3));
    assert!(!node_with_peers(3, 2));
    assert!(!node_with_peers(2, 2));
}
