//! The value of a counter: two counts that only grow.

use core::fmt;

use delta_crdt::Monoid as _;
use serde::{Deserialize, Serialize};

/// Increments and decrements, as absolute counts.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(deny_unknown_fields)]
pub struct Value {
    /// All increments.
    #[serde(with = "decimal")]
    pub p: u64,
    /// All decrements.
    #[serde(with = "decimal")]
    pub n: u64,
}

/// Which of the two counts an amount is added to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Direction {
    /// The increments.
    Up,
    /// The decrements.
    Down,
}

impl Value {
    /// An amount in one direction.
    #[must_use]
    pub const fn of(direction: Direction, amount: u64) -> Self {
        match direction {
            Direction::Up => Self { p: amount, n: 0 },
            Direction::Down => Self { p: 0, n: amount },
        }
    }

    /// P − N, which is what the counter reads.
    #[must_use]
    pub fn difference(self) -> i128 {
        i128::from(self.p) - i128::from(self.n)
    }

    /// P + N: how often it was counted in either direction.
    #[must_use]
    pub fn total(self) -> u128 {
        u128::from(self.p) + u128::from(self.n)
    }

    /// The sum, or `None` if one of its counts exceeds 64 bits.
    #[must_use]
    pub fn checked_add(self, other: Self) -> Option<Self> {
        self.amount().checked_add(&other.amount()).map(Self::from)
    }

    /// The greater of each count.
    #[must_use]
    pub fn join(self, other: Self) -> Self {
        self.amount().join(&other.amount()).into()
    }

    /// Whether no count is greater than that of `other`.
    #[must_use]
    pub fn is_within(self, other: Self) -> bool {
        self.join(other) == other
    }

    pub(crate) const fn amount(self) -> (u64, u64) {
        (self.p, self.n)
    }
}

impl From<(u64, u64)> for Value {
    fn from((p, n): (u64, u64)) -> Self {
        Self { p, n }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} − {}", self.p, self.n)
    }
}

/// Serializes counts as decimal strings in human-readable formats, since JavaScript's numbers are exact only up to 2⁵³.
mod decimal {
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde calls it with a reference")]
    pub(super) fn serialize<S: Serializer>(count: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.collect_str(count)
        } else {
            count.serialize(serializer)
        }
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        if deserializer.is_human_readable() {
            String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
        } else {
            u64::deserialize(deserializer)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_are_strings_in_json_and_numbers_on_other_wires() {
        let value = Value { p: u64::MAX, n: 3 };
        let json = serde_json::to_string(&value).unwrap();
        assert_eq!(json, r#"{"p":"18446744073709551615","n":"3"}"#);
        assert_eq!(serde_json::from_str::<Value>(&json).unwrap(), value);
        assert!(serde_json::from_str::<Value>(r#"{"p":1,"n":"3"}"#).is_err());
        assert_eq!(postcard::to_allocvec(&Value { p: 300, n: 3 }).unwrap(), [0xac, 2, 3]);
    }

    #[test]
    fn the_difference_is_exact_at_both_ends() {
        assert_eq!(Value { p: u64::MAX, n: 0 }.difference(), i128::from(u64::MAX));
        assert_eq!(Value { p: 0, n: u64::MAX }.difference(), -i128::from(u64::MAX));
    }
}
