//! For serde, the shared types are their plain values.
//!
//! An export fails at a value or key that can't be read, so that no export passes for complete
//! while it lacks data.

use alloc::{string::String, vec::Vec};
use core::{
    fmt::{self, Display, Formatter, Write},
    marker::PhantomData,
};

use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{DeserializeOwned, MapAccess, SeqAccess, Visitor},
    ser::Error as _,
};

use super::{Counter, List, Map, Register, Set, Shared};
use crate::error::Error;

impl<T: Serialize> Serialize for Register<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if !self.is_readable() {
            return Err(S::Error::custom(Error::Unreadable));
        }
        self.get().serialize(serializer)
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Register<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        T::deserialize(deserializer).map(Self::new)
    }
}

impl Serialize for Counter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.value().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Counter {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        i64::deserialize(deserializer).map(Self::from)
    }
}

// The collections go through a vector, because some formats need the length first.
impl<T: Serialize> Serialize for Set<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.0.has_unreadable_keys() {
            return Err(S::Error::custom(Error::Unreadable));
        }
        Vec::from_iter(self.iter()).serialize(serializer)
    }
}

impl<'de, T: Ord + Serialize + DeserializeOwned> Deserialize<'de> for Set<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::from_iter)
    }
}

impl<T: Serialize> Serialize for List<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Vec::from_iter(self.iter().map(|(_, row)| row)).serialize(serializer)
    }
}

impl<'de, T: Shared + Deserialize<'de>> Deserialize<'de> for List<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::from_iter)
    }
}

/// In a text format such as JSON, a map with keys such as tuples or ids is a list of pairs.
impl<K: Serialize, V: Serialize> Serialize for Map<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.has_unreadable_keys() {
            return Err(S::Error::custom(Error::Unreadable));
        }
        let entries = Vec::from_iter(self.iter());
        if serializer.is_human_readable() && !self.keys().all(is_scalar) {
            entries.serialize(serializer)
        } else {
            serializer.collect_map(entries)
        }
    }
}

impl<'de, K, V> Deserialize<'de> for Map<K, V>
where
    K: Ord + Serialize + DeserializeOwned,
    V: Shared + Deserialize<'de>,
{
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let entries = if deserializer.is_human_readable() {
            deserializer.deserialize_any(Entries(PhantomData))
        } else {
            deserializer.deserialize_map(Entries(PhantomData))
        };
        entries.map(Self::from_iter)
    }
}

/// Serde's serializer for a `Formatter` takes only strings, numbers and the like.
fn is_scalar<K: Serialize>(key: &K) -> bool {
    struct Scalar<'a, K>(&'a K);

    impl<K: Serialize> Display for Scalar<'_, K> {
        fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
            self.0.serialize(formatter)
        }
    }

    write!(String::new(), "{}", Scalar(key)).is_ok()
}

struct Entries<K, V>(PhantomData<(K, V)>);

impl<'de, K: Deserialize<'de>, V: Deserialize<'de>> Visitor<'de> for Entries<K, V> {
    type Value = Vec<(K, V)>;

    fn expecting(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str("a map, or a list of pairs")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        core::iter::from_fn(|| map.next_entry().transpose()).collect()
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut pairs: A) -> Result<Self::Value, A::Error> {
        core::iter::from_fn(|| pairs.next_element().transpose()).collect()
    }
}
