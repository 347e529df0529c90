//! A hash of all that serde sees of a value, to compare values that have no `PartialEq`.
//!
//! Comparing their CBOR would not do, because `Some(None)` and `None` have the same bytes. The hash
//! ignores order, because equal hash maps list their entries differently.

use alloc::vec::Vec;
use core::fmt;

use serde::{Serialize, Serializer, ser};

use crate::document::dots::mix;

/// Returns `None` if the value's `Serialize` fails.
pub(super) fn digest<T: Serialize>(value: &T) -> Option<u64> {
    let mut digest = Digest { hash: 0, empties: None };
    value.serialize(&mut digest).ok()?;
    Some(digest.hash)
}

/// What each empty array in the CBOR of the value stands for, in their order.
pub(super) fn empties<T: Serialize>(value: &T) -> Option<Vec<Empty>> {
    let mut digest = Digest { hash: 0, empties: Some(Vec::new()) };
    value.serialize(&mut digest).ok()?;
    digest.empties
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Empty {
    Unit,
    /// A sequence, tuple or struct without parts.
    Other,
}

struct Digest {
    hash: u64,
    /// `None` unless they are asked for.
    empties: Option<Vec<Empty>>,
}

type Outcome<T = ()> = Result<T, fmt::Error>;

impl Digest {
    /// Adds one part of the value. `kind` tells apart the parts that have the same bytes.
    fn add(&mut self, kind: u64, bytes: &[u8]) -> &mut Self {
        let hash = mix(kind, fold(bytes));
        self.hash = self.hash.wrapping_add(hash);
        self
    }

    fn note_empty(&mut self, empty: Empty) {
        if let Some(empties) = &mut self.empties {
            empties.push(empty);
        }
    }
}

/// A fast and weak hash. The values come from this replica, so nobody aims for a collision.
const fn fold(mut bytes: &[u8]) -> u64 {
    let mut hash = 1_u64;
    while let [byte, rest @ ..] = bytes {
        hash = hash.wrapping_mul(257).wrapping_add(*byte as u64);
        bytes = rest;
    }
    hash
}

/// Implements methods that add a part without further parts inside it.
macro_rules! leaves {
    ($($method:ident($($name:tt: $type:ty),*) => $bytes:expr $(, $empty:expr)?;)*) => {$(
        fn $method(self, $($name: $type),*) -> Outcome {
            $(self.note_empty($empty);)?
            self.add(const { fold(stringify!($method).as_bytes()) }, $bytes);
            Ok(())
        }
    )*};
}

/// Implements methods that begin a part with further parts inside it.
macro_rules! compounds {
    ($($method:ident($($name:tt: $type:ty),*) => $bytes:expr $(, empty if $is_empty:expr)?;)*) => {$(
        fn $method(self, $($name: $type),*) -> Outcome<Self> {
            $(if $is_empty {
                self.note_empty(Empty::Other);
            })?
            Ok(self.add(const { fold(stringify!($method).as_bytes()) }, $bytes))
        }
    )*};
}

/// Implements the traits that add those further parts.
macro_rules! parts {
    ($($trait:ident: $($method:ident($($key:ty)?)),+;)*) => {$(
        impl ser::$trait for &mut Digest {
            type Ok = ();
            type Error = fmt::Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $(_: $key,)? value: &T) -> Outcome {
                value.serialize(&mut **self)
            })+

            fn end(self) -> Outcome {
                Ok(())
            }
        }
    )*};
}

impl Serializer for &mut Digest {
    type Ok = ();
    type Error = fmt::Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    leaves! {
        serialize_bool(value: bool) => &[value.into()];
        serialize_i8(value: i8) => &value.to_le_bytes();
        serialize_i16(value: i16) => &value.to_le_bytes();
        serialize_i32(value: i32) => &value.to_le_bytes();
        serialize_i64(value: i64) => &value.to_le_bytes();
        serialize_i128(value: i128) => &value.to_le_bytes();
        serialize_u8(value: u8) => &value.to_le_bytes();
        serialize_u16(value: u16) => &value.to_le_bytes();
        serialize_u32(value: u32) => &value.to_le_bytes();
        serialize_u64(value: u64) => &value.to_le_bytes();
        serialize_u128(value: u128) => &value.to_le_bytes();
        serialize_f32(value: f32) => &value.to_le_bytes();
        serialize_f64(value: f64) => &value.to_le_bytes();
        serialize_char(value: char) => &u32::from(value).to_le_bytes();
        serialize_str(value: &str) => value.as_bytes();
        serialize_bytes(value: &[u8]) => value;
        serialize_none() => &[];
        serialize_unit() => &[], Empty::Unit;
        serialize_unit_struct(_: &'static str) => &[], Empty::Other;
        serialize_unit_variant(_: &'static str, index: u32, _: &'static str) => &index.to_le_bytes();
    }

    compounds! {
        serialize_seq(length: Option<usize>) => &[], empty if length == Some(0);
        serialize_tuple(length: usize) => &[], empty if length == 0;
        serialize_tuple_struct(_: &'static str, length: usize) => &[], empty if length == 0;
        serialize_tuple_variant(_: &'static str, index: u32, _: &'static str, length: usize)
            => &index.to_le_bytes(), empty if length == 0;
        serialize_map(_: Option<usize>) => &[];
        serialize_struct(_: &'static str, _: usize) => &[];
        serialize_struct_variant(_: &'static str, index: u32, _: &'static str, _: usize) => &index.to_le_bytes();
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Outcome {
        value.serialize(self.add(fold(b"some"), &[]))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        value: &T,
    ) -> Outcome {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        value: &T,
    ) -> Outcome {
        value.serialize(self.add(fold(b"newtype_variant"), &index.to_le_bytes()))
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

parts! {
    SerializeSeq: serialize_element();
    SerializeTuple: serialize_element();
    SerializeTupleStruct: serialize_field();
    SerializeTupleVariant: serialize_field();
    SerializeMap: serialize_key(), serialize_value();
    SerializeStruct: serialize_field(&'static str);
    SerializeStructVariant: serialize_field(&'static str);
}
