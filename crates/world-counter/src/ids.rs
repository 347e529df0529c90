//! The ids of nodes, clients and requests.

use core::fmt;
use core::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::error::InvalidId;

macro_rules! random_id {
    ($(#[$docs:meta])* $name:ident) => {
        $(#[$docs])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub u128);

        /// 32 hexadecimal digits.
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{:032x}", self.0)
            }
        }

        impl FromStr for $name {
            type Err = InvalidId;

            fn from_str(text: &str) -> Result<Self, InvalidId> {
                parse(text).map(Self)
            }
        }

        /// A string in human-readable formats such as JSON, and 16 bytes in binary formats.
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if serializer.is_human_readable() {
                    serializer.collect_str(self)
                } else {
                    self.0.to_be_bytes().serialize(serializer)
                }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                if deserializer.is_human_readable() {
                    let text = String::deserialize(deserializer)?;
                    text.parse().map_err(de::Error::custom)
                } else {
                    <[u8; 16]>::deserialize(deserializer).map(|id| Self(u128::from_be_bytes(id)))
                }
            }
        }
    };
}

random_id! {
    /// The id of a node and its store: 128 random bits, drawn when the store is created. A node that has lost its store
    /// begins a new incarnation, so that it never lowers the counts that other nodes have for its old id.
    Incarnation
}

random_id! {
    /// The id of a client that hands counts over: 128 random bits. A client draws a new id if it can't prove that its
    /// saved state is the latest.
    ClientId
}

/// The number that the shell gives a request. The answer carries the same number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestId(pub u64);

fn parse(text: &str) -> Result<u128, InvalidId> {
    // `from_str_radix` accepts a sign and fewer digits too.
    let is_id = text.len() == 32 && text.bytes().all(|digit| digit.is_ascii_hexdigit());
    if !is_id {
        return Err(InvalidId);
    }
    u128::from_str_radix(text, 16).map_err(|_| InvalidId)
}

/// The number of a counter while its node runs. A retired counter keeps its number.
pub(crate) type Id = usize;
