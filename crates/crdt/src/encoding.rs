//! How counters and sets are decoded. They are encoded as they lie in memory: a G-Counter as a
//! sorted list of (replica, count) pairs, a PN-Counter as one of (replica, increments, decrements),
//! a set as a sorted list of values.
//!
//! Bytes from outside may hold entries in any order and more than once. They are sorted here, in `n
//! log n` steps, and entries with the same key are joined. The vector grows while entries arrive;
//! an announced length reserves at most the small amount that `serde` allows. The maps of a handoff counter
//! are the exception: they must be sorted already.

use alloc::vec::Vec;

use serde::de::Error;
use serde::{Deserialize, Deserializer};

use crate::count::Count;
use crate::pncounter::counts_nothing;
use crate::sorted::{self, NoCount, OneCount, TwoCounts};

/// Decodes the entries of a counter. A count of zero is refused: the encoder never writes one.
pub(crate) fn counts<'de, R, C, D>(deserializer: D) -> Result<Vec<(R, C)>, D::Error>
where
    R: Deserialize<'de> + Ord,
    C: Deserialize<'de> + Count,
    D: Deserializer<'de>,
{
    let mut entries = Vec::<(R, C)>::deserialize(deserializer)?;
    if entries.iter().any(|(_, count)| *count == C::default()) {
        return Err(D::Error::custom("a replica has a count of zero"));
    }
    sorted::sort::<OneCount, _>(&mut entries);
    Ok(entries)
}

/// Decodes the entries of a counter that goes both ways. One of its two counts may be zero.
pub(crate) fn pairs_of_counts<'de, R, C, D>(deserializer: D) -> Result<Vec<(R, C, C)>, D::Error>
where
    R: Deserialize<'de> + Ord,
    C: Deserialize<'de> + Count,
    D: Deserializer<'de>,
{
    let mut entries = Vec::<(R, C, C)>::deserialize(deserializer)?;
    if entries.iter().any(counts_nothing) {
        return Err(D::Error::custom("a replica has two counts of zero"));
    }
    sorted::sort::<TwoCounts, _>(&mut entries);
    Ok(entries)
}

/// Decodes the values of a set.
pub(crate) fn values<'de, T, D>(deserializer: D) -> Result<Vec<T>, D::Error>
where
    T: Deserialize<'de> + Ord,
    D: Deserializer<'de>,
{
    let mut values = Vec::<T>::deserialize(deserializer)?;
    sorted::sort::<NoCount, _>(&mut values);
    Ok(values)
}

/// Decodes the entries of a map, which must be sorted and have each key once, as they are encoded.
pub(crate) fn pairs<'de, K, V, D>(deserializer: D) -> Result<Vec<(K, V)>, D::Error>
where
    K: Deserialize<'de> + Ord,
    V: Deserialize<'de>,
    D: Deserializer<'de>,
{
    let entries = Vec::<(K, V)>::deserialize(deserializer)?;
    if !entries.is_sorted_by(|one, next| one.0 < next.0) {
        return Err(D::Error::custom("the keys of a map are not in order"));
    }
    Ok(entries)
}
