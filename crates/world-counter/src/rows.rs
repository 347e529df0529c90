//! The content of the store: pairs of a key and a value.
//!
//! A key consists of a byte for the kind of row, the counter's name, a zero byte, and a suffix that distinguishes the
//! counter's rows. Values are in [postcard]'s wire format. [`FORMAT`] rises with every change that an older program
//! would misread.
//!
//! [postcard]: https://postcard.jamesmunns.com/wire-format

use std::collections::BTreeMap;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::entries::Entry;
use crate::error::RestoreError;
use crate::exchange::HandOffCounter;
use crate::ids::Incarnation;
use crate::io::Row;
use crate::keys::{Key, Used};
use crate::names::CounterName;
use crate::value::Value;

/// The version of this format.
const FORMAT: u8 = 1;

/// The key of the row that says whose store it is.
const OWNER: u8 = 0;

/// The kinds of a counter's rows.
const DIRECT: u8 = 1;
const HAND_OFFS: u8 = 2;
const ENTRY: u8 = 3;
const KEY: u8 = 4;

/// A row that says whose store this is, and in which format.
pub(crate) fn owner(node: Incarnation) -> Row {
    write(vec![OWNER], &(FORMAT, node))
}

/// The amount that requests have added at this node, without hand-offs.
pub(crate) fn direct(counter: &CounterName, value: Value) -> Row {
    write(key(DIRECT, counter, &[]), &value)
}

/// The node's end of hand-offs.
pub(crate) fn hand_offs(counter: &CounterName, end: &HandOffCounter) -> Row {
    write(key(HAND_OFFS, counter, &[]), end)
}

/// The count of another node.
pub(crate) fn entry(counter: &CounterName, (node, value): Entry) -> Row {
    write(key(ENTRY, counter, &node.0.to_be_bytes()), &value)
}

/// The row of an idempotency key. The row is deleted if `used` is `None`.
pub(crate) fn idempotency((counter, text): &Key, used: Option<&Used>) -> Row {
    let key = key(KEY, counter, text.as_str().as_bytes());
    match used {
        Some(used) => write(key, used),
        None => (key, None),
    }
}

/// Whether a row has a part of the node's own count.
pub(crate) fn is_own_count(key: &[u8]) -> bool {
    matches!(key.first(), Some(&(DIRECT | HAND_OFFS)))
}

pub(crate) fn is_idempotency(key: &[u8]) -> bool {
    key.first() == Some(&KEY)
}

fn key(kind: u8, counter: &CounterName, rest: &[u8]) -> Vec<u8> {
    [&[kind], counter.as_str().as_bytes(), &[0], rest].concat()
}

fn write(key: Vec<u8>, value: &impl Serialize) -> Row {
    let value = postcard::to_allocvec(value).expect("encoding plain data into a vector can't fail");
    (key, Some(value))
}

/// All rows, sorted by counter.
#[derive(Debug, Default)]
pub(crate) struct Saved {
    /// `None` for an empty store.
    pub(crate) owner: Option<Incarnation>,
    pub(crate) counters: BTreeMap<CounterName, SavedCounter>,
    pub(crate) keys: BTreeMap<Key, Used>,
}

/// The rows of a counter.
#[derive(Debug, Default)]
pub(crate) struct SavedCounter {
    pub(crate) direct: Value,
    pub(crate) hand_offs: Option<Box<HandOffCounter>>,
    pub(crate) entries: Vec<Entry>,
}

impl SavedCounter {
    /// The node's own total. `None` if it overflows 64 bits, which can't happen in a store that a node has written.
    pub(crate) fn own(&self) -> Option<Value> {
        let handed = self.hand_offs.as_ref().map(|end| Value::from(*end.own()));
        self.direct.checked_add(handed.unwrap_or_default())
    }
}

impl Saved {
    /// Reads all rows of a store, in any order.
    pub(crate) fn read(
        rows: impl IntoIterator<Item = (Vec<u8>, Vec<u8>)>,
    ) -> Result<Self, RestoreError> {
        let mut saved = Self::default();
        for (key, value) in rows {
            if key == [OWNER] {
                saved.owner = Some(read_owner(&value)?);
            } else if saved.read_row(&key, &value).is_none() {
                return Err(RestoreError::Damaged { key });
            }
        }
        if saved.owner.is_none() && !saved.counters.is_empty() {
            return Err(RestoreError::NoIncarnation);
        }
        match saved.counters.iter().find(|(_, counter)| counter.own().is_none()) {
            Some((name, _)) => Err(RestoreError::Damaged { key: key(DIRECT, name, &[]) }),
            None => Ok(saved),
        }
    }

    fn read_row(&mut self, key: &[u8], value: &[u8]) -> Option<()> {
        let (kind, key) = key.split_first()?;
        let end = key.iter().position(|byte| *byte == 0)?;
        let name = str::from_utf8(key.get(..end)?).ok()?;
        let rest = key.get(end + 1..)?;
        let name = CounterName::from_text(name).ok()?;
        let counter = self.counters.entry(name.clone()).or_default();
        match *kind {
            DIRECT => counter.direct = read(value)?,
            HAND_OFFS => counter.hand_offs = Some(Box::new(read(value)?)),
            ENTRY => {
                let node = Incarnation(u128::from_be_bytes(rest.try_into().ok()?));
                counter.entries.push((node, read(value)?));
            }
            KEY => {
                self.keys.insert((name, str::from_utf8(rest).ok()?.parse().ok()?), read(value)?);
            }
            _ => return None,
        }
        Some(())
    }
}

/// The names of all counters in a store, in order, including those that are not configured.
///
/// # Errors
/// The rows can't be read.
pub fn stored_counters(rows: &[(Vec<u8>, Vec<u8>)]) -> Result<Vec<CounterName>, RestoreError> {
    Saved::read(rows.iter().cloned()).map(|saved| saved.counters.into_keys().collect())
}

fn read_owner(value: &[u8]) -> Result<Incarnation, RestoreError> {
    let damaged = || RestoreError::Damaged { key: vec![OWNER] };
    let (&found, node) = value.split_first().ok_or_else(damaged)?;
    if found != FORMAT {
        return Err(RestoreError::Format { found, expected: FORMAT });
    }
    read(node).ok_or_else(damaged)
}

/// Decodes a value. Returns `None` if it is malformed or has trailing bytes.
fn read<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    postcard::take_from_bytes(bytes)
        .ok()
        .filter(|(_, rest)| rest.is_empty())
        .map(|(value, _)| value)
}
