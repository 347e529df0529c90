//! The key under which a type of presence travels.
//!
//! Pages of different builds must agree on it, so it can't come from `TypeId` or `type_name`. It is a hash of what the
//! type asks of a serde deserializer, such as "a tuple of 2, an i32, an i32" or "the struct Pointer". That outline ends
//! at the first name of a struct or an enum.

use alloc::format;
use core::hash::Hasher;

use fnv::FnvHasher;
use serde::de::value::Error;
use serde::de::{self, DeserializeOwned, DeserializeSeed, Deserializer, Visitor};
use serde::{Deserialize, Serialize};

/// An outline ends after this many parts. Only a type that contains itself without a name would go on for ever.
const MAX_PARTS: usize = 64;

/// Identifies a type of presence on all pages. Two types can have the same key, such as `Vec<u8>` and `BTreeSet<u8>`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PresenceKey([u8; 2]);

impl PresenceKey {
    /// The key of the type `P`.
    #[must_use]
    pub fn of<P: DeserializeOwned>() -> Self {
        let mut outline = Outline::default();
        // An error only ends the outline, and does so at the same part on every page.
        _ = P::deserialize(&mut outline);
        let [low, high, ..] = outline.hasher.finish().to_le_bytes();
        Self([low, high])
    }
}

/// A deserializer that hashes what it is asked for, and supplies placeholders.
#[derive(Default)]
struct Outline {
    hasher: FnvHasher,
    parts: usize,
}

impl Outline {
    fn add(&mut self, part: &str) -> Result<(), Error> {
        self.hasher.write(part.as_bytes());
        self.hasher.write_u8(b' ');
        self.parts += 1;
        if self.parts < MAX_PARTS { Ok(()) } else { Err(end()) }
    }

    fn end_with<T>(&mut self, name: &str) -> Result<T, Error> {
        self.add(name)?;
        Err(end())
    }
}

fn end() -> Error {
    de::Error::custom("the outline ends here")
}

/// Implements the methods for types without parts. Numbers are 1, because some types refuse 0.
macro_rules! leaves {
    ($($method:ident: $visit:ident($($placeholder:expr)?),)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            self.add(stringify!($method))?;
            visitor.$visit($($placeholder)?)
        }
    )*};
}

impl<'de> Deserializer<'de> for &mut Outline {
    type Error = Error;

    leaves! {
        deserialize_bool: visit_bool(true),
        deserialize_i8: visit_i8(1),
        deserialize_i16: visit_i16(1),
        deserialize_i32: visit_i32(1),
        deserialize_i64: visit_i64(1),
        deserialize_i128: visit_i128(1),
        deserialize_u8: visit_u8(1),
        deserialize_u16: visit_u16(1),
        deserialize_u32: visit_u32(1),
        deserialize_u64: visit_u64(1),
        deserialize_u128: visit_u128(1),
        deserialize_f32: visit_f32(1.0),
        deserialize_f64: visit_f64(1.0),
        deserialize_char: visit_char(' '),
        deserialize_str: visit_str(""),
        deserialize_string: visit_str(""),
        deserialize_bytes: visit_bytes(&[]),
        deserialize_byte_buf: visit_bytes(&[]),
        deserialize_unit: visit_unit(),
    }

    // Postcard supports none of these.
    serde::forward_to_deserialize_any! { identifier ignored_any }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(end())
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.add("option")?;
        visitor.visit_some(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.add("sequence")?;
        visitor.visit_seq(Elements { outline: self, left: 1 })
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, Error> {
        self.add(&format!("tuple of {len}"))?;
        visitor.visit_seq(Elements { outline: self, left: len })
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.add("map")?;
        visitor.visit_map(Elements { outline: self, left: 1 })
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(self, name: &str, _: V) -> Result<V::Value, Error> {
        self.end_with(name)
    }

    fn deserialize_newtype_struct<V>(self, name: &str, _: V) -> Result<V::Value, Error>
    where
        V: Visitor<'de>,
    {
        self.end_with(name)
    }

    fn deserialize_tuple_struct<V>(self, name: &str, _: usize, _: V) -> Result<V::Value, Error>
    where
        V: Visitor<'de>,
    {
        self.end_with(name)
    }

    fn deserialize_struct<V>(self, name: &str, _: &[&str], _: V) -> Result<V::Value, Error>
    where
        V: Visitor<'de>,
    {
        self.end_with(name)
    }

    fn deserialize_enum<V>(self, name: &str, _: &[&str], _: V) -> Result<V::Value, Error>
    where
        V: Visitor<'de>,
    {
        self.end_with(name)
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

/// The elements of a sequence or a tuple, or the entries of a map.
struct Elements<'a> {
    outline: &'a mut Outline,
    left: usize,
}

impl<'de> de::SeqAccess<'de> for Elements<'_> {
    type Error = Error;

    fn next_element_seed<T>(&mut self, seed: T) -> Result<Option<T::Value>, Error>
    where
        T: DeserializeSeed<'de>,
    {
        if self.left == 0 {
            return Ok(None);
        }
        self.left -= 1;
        seed.deserialize(&mut *self.outline).map(Some)
    }
}

impl<'de> de::MapAccess<'de> for Elements<'_> {
    type Error = Error;

    fn next_key_seed<K>(&mut self, seed: K) -> Result<Option<K::Value>, Error>
    where
        K: DeserializeSeed<'de>,
    {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        seed.deserialize(&mut *self.outline)
    }
}

#[cfg(test)]
#[expect(dead_code, reason = "only the outlines of these types are used")]
mod tests {
    use alloc::collections::{BTreeMap, BTreeSet};
    use alloc::string::String;
    use alloc::vec::Vec;

    use super::*;

    #[derive(Deserialize)]
    struct Typing(bool);

    #[derive(Deserialize)]
    struct Ready(bool);

    #[derive(Deserialize)]
    #[serde(transparent)]
    struct Nested(Vec<Self>);

    /// The keys are a part of the wire format.
    #[test]
    fn the_keys_keep_their_bytes() {
        assert_eq!(PresenceKey::of::<bool>().0, [63, 39]);
        assert_eq!(PresenceKey::of::<(i32, i32)>().0, [236, 26]);
        assert_eq!(PresenceKey::of::<Option<Typing>>().0, [5, 147]);
    }

    #[test]
    fn the_types_that_a_page_is_likely_to_use_have_different_keys() {
        let keys = [
            PresenceKey::of::<()>(),
            PresenceKey::of::<bool>(),
            PresenceKey::of::<u32>(),
            PresenceKey::of::<String>(),
            PresenceKey::of::<(i32, i32)>(),
            PresenceKey::of::<(i32, bool)>(),
            PresenceKey::of::<(f32, f32)>(),
            PresenceKey::of::<Option<bool>>(),
            PresenceKey::of::<Option<(i32, i32)>>(),
            PresenceKey::of::<Option<delta_crdt::RowId>>(),
            PresenceKey::of::<Option<seesaw_protocol::id::PlayerId>>(),
            PresenceKey::of::<Vec<String>>(),
            PresenceKey::of::<BTreeMap<u8, bool>>(),
            PresenceKey::of::<BTreeMap<u8, String>>(),
            PresenceKey::of::<Typing>(),
            PresenceKey::of::<Ready>(),
            PresenceKey::of::<Option<Ready>>(),
            PresenceKey::of::<Nested>(),
        ];

        assert_eq!(BTreeSet::from(keys).len(), keys.len(), "{keys:?}");
    }
}
