//! The bytes of an application's values and keys.

use alloc::vec::Vec;

use serde::{Serialize, de::DeserializeOwned};

/// Returns `None` unless the bytes are exactly one `T`.
pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (value, rest) = postcard::take_from_bytes(bytes).ok()?;
    rest.is_empty().then_some(value)
}

/// Returns `None` unless a replica that decodes the bytes gets the same value.
pub(super) fn encode<T: Serialize + DeserializeOwned>(value: &T) -> Option<Vec<u8>> {
    let bytes = postcard::to_allocvec(value).ok()?;
    let again = postcard::to_allocvec(&decode::<T>(&bytes)?).ok()?;
    (checksum(&bytes) == checksum(&again)).then_some(bytes)
}

/// Returns `None` unless a replica that decodes the bytes gets an equal key.
pub(super) fn encode_key<K: Ord + Serialize + DeserializeOwned>(key: &K) -> Option<Vec<u8>> {
    postcard::to_allocvec(key).ok().filter(|bytes| decode::<K>(bytes).as_ref() == Some(key))
}

/// Ignores the order of the bytes, because two equal hash maps list their entries differently.
fn checksum(bytes: &[u8]) -> u64 {
    bytes.iter().map(|&byte| (u64::from(byte) + 1).pow(2)).sum()
}
