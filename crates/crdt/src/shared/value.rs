//! The bytes of an application's values and keys: CBOR, which names fields and variants.

mod digest;

use alloc::vec::Vec;

use cbor4ii::core::{
    dec::{Read, Reference},
    utils::SliceReader,
};
use serde::{Serialize, de::DeserializeOwned};

use self::digest::digest;
use crate::document::nodes::{Form, Node};

/// Returns `None` unless the node's value is exactly one `T`.
pub(super) fn decode<T: DeserializeOwned>(node: &Node) -> Option<T> {
    if node.form == Form::Legacy { from_postcard(&node.value) } else { from_cbor(&node.value) }
}

/// Returns `None` unless a replica that decodes the bytes gets the same value.
pub(super) fn encode<T: Serialize + DeserializeOwned>(value: &T) -> Option<Vec<u8>> {
    let bytes = to_cbor(value)?;
    let decoded = from_cbor::<T>(&bytes)?;
    (digest(value)? == digest(&decoded)?).then_some(bytes)
}

/// Returns `None` unless a replica that decodes the bytes gets an equal key.
pub(super) fn encode_key<K: Ord + Serialize + DeserializeOwned>(key: &K) -> Option<Vec<u8>> {
    to_cbor(key).filter(|bytes| from_cbor::<K>(bytes).as_ref() == Some(key))
}

/// Whether a value that was decoded from the node has all of it. CBOR skips unknown fields.
pub(super) fn is_whole<T: Serialize>(value: &T, node: &Node) -> bool {
    // This ignores the order of the bytes, because equal hash maps list their entries differently.
    let checksum = |bytes: &[u8]| bytes.iter().map(|&it| (u64::from(it) + 1).pow(2)).sum::<u64>();
    node.form == Form::Legacy
        || to_cbor(value).is_some_and(|it| checksum(&it) == checksum(&node.value))
}

fn to_cbor<T: Serialize>(value: &T) -> Option<Vec<u8>> {
    cbor4ii::serde::to_vec(Vec::with_capacity(16), value).ok()
}

/// The reader refuses more than 256 levels, so no value can overflow the stack.
fn from_cbor<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let mut deserializer = cbor4ii::serde::Deserializer::new(SliceReader::new(bytes));
    let value = T::deserialize(&mut deserializer).ok()?;
    let mut reader = deserializer.into_inner();
    let (Reference::Long(rest) | Reference::Short(rest)) = reader.fill(1).ok()?;
    rest.is_empty().then_some(value)
}

/// Reads what releases up to 0.1.14 have stored.
fn from_postcard<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (value, rest) = postcard::take_from_bytes(bytes).ok()?;
    rest.is_empty().then_some(value)
}
