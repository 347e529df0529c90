//! The bytes of an application's values and keys: CBOR, which names fields and variants.

mod digest;
mod nulls;

use alloc::vec::Vec;

use cbor4ii::core::{
    Value,
    dec::{Decode, Read, Reference},
    utils::SliceReader,
};
use serde::{Serialize, de::DeserializeOwned};

use self::digest::{digest, empties};
use crate::document::nodes::{Form, Node};

/// Returns `None` unless the node's value is exactly one `T`.
pub(super) fn decode<T: DeserializeOwned>(node: &Node) -> Option<T> {
    if node.form == Form::Legacy { from_postcard(&node.value) } else { from_cbor(&node.value).ok() }
}

/// Returns `None` unless a replica that decodes the bytes gets the same value.
pub(super) fn encode<T: Serialize + DeserializeOwned>(value: &T) -> Option<Vec<u8>> {
    let expected = digest(value)?;
    encode_if(value, &|decoded| digest(decoded) == Some(expected))
}

/// Returns `None` unless a replica that decodes the bytes gets an equal key.
pub(super) fn encode_key<K: Ord + Serialize + DeserializeOwned>(key: &K) -> Option<Vec<u8>> {
    encode_if(key, &|decoded| decoded == key)
}

/// Units become nulls only in a value that needs that. Any other value keeps the bytes under which
/// it may be stored already.
fn encode_if<T: Serialize + DeserializeOwned>(
    value: &T,
    is_same: &dyn Fn(&T) -> bool,
) -> Option<Vec<u8>> {
    let mut bytes = cbor4ii::serde::to_vec(Vec::with_capacity(16), value).ok()?;
    if from_cbor(&bytes).is_ok_and(|decoded| is_same(&decoded)) {
        return Some(bytes);
    }
    let decoded = nulls::write_units_as_null(&mut bytes, &empties(value)?, from_cbor)?;
    is_same(&decoded).then_some(bytes)
}

/// Whether a value that was decoded from the node has all of it. CBOR skips unknown fields.
pub(super) fn is_whole<T: Serialize + DeserializeOwned>(value: &T, node: &Node) -> bool {
    // This ignores the order of the bytes, because equal hash maps list their entries differently.
    let checksum = |bytes: &[u8]| bytes.iter().map(|&it| (u64::from(it) + 1).pow(2)).sum::<u64>();
    if node.form == Form::Legacy {
        return true;
    }
    let Some(encoded) = encode(value) else { return false };
    if checksum(&encoded) == checksum(&node.value) {
        return true;
    }

    // The value may only have gained fields with defaults.
    let parse = |bytes: &[u8]| Value::decode(&mut SliceReader::new(bytes)).ok();
    let (Some(shown), Some(stored)) = (parse(&encoded), parse(&node.value)) else { return false };
    includes(&shown, &stored)
}

/// Whether `whole` has all of `part`, and at most some further fields at any depth.
fn includes(whole: &Value, part: &Value) -> bool {
    match (whole, part) {
        (Value::Map(whole), Value::Map(part)) => part.iter().all(|(key, part)| {
            whole.iter().any(|(other, whole)| includes(other, key) && includes(whole, part))
        }),
        (Value::Array(whole), Value::Array(part)) => {
            whole.len() == part.len()
                && whole.iter().zip(part).all(|(whole, part)| includes(whole, part))
        }
        _ => whole == part,
    }
}

/// An error is the number of bytes that were read. The reader refuses more than 256 levels, so no
/// value can overflow the stack.
fn from_cbor<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, usize> {
    let mut deserializer = cbor4ii::serde::Deserializer::new(SliceReader::new(bytes));
    let value = T::deserialize(&mut deserializer);
    let mut reader = deserializer.into_inner();
    let Ok(Reference::Long(rest) | Reference::Short(rest)) = reader.fill(bytes.len());
    match value {
        Ok(value) if rest.is_empty() => Ok(value),
        _ => Err(bytes.len() - rest.len()),
    }
}

/// Reads what releases up to 0.1.14 have stored.
fn from_postcard<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (value, rest) = postcard::take_from_bytes(bytes).ok()?;
    rest.is_empty().then_some(value)
}
