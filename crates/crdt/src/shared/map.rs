//! A map of shared values. Each insertion of a key is a node, with the value's nodes below it.

mod insertions;
mod sync;

use alloc::{boxed::Box, vec::Vec};
use core::{
    borrow::Borrow,
    fmt::{self, Debug, Formatter},
};

use serde::{Serialize, de::DeserializeOwned};

use super::{Shared, value};
use crate::document::{
    chunks::{Chunks, Cursor},
    dots::Dot,
    marks::Marks,
    nodes::ByDot,
    visit::Unknown,
};

/// A sorted map whose values are [`Shared`] types. `K` needs `Ord` and serde's traits.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// - The removal of a key wins over concurrent edits of its value.
/// - An insertion wins over a concurrent removal, and starts afresh.
/// - The values of concurrent insertions of one key are merged.
///
/// ```
/// use delta_crdt::{Counter, Map};
///
/// let mut orders = Map::<String, Counter>::new();
/// // Unlike `insert`, `entry` keeps what others add to the value at the same time.
/// orders.entry("tea".into()).add(2);
/// orders.entry("tea".into()).add(1);
/// assert_eq!(orders.get("tea").map(Counter::value), Some(3));
/// ```
#[derive(Clone)]
pub struct Map<K, V> {
    entries: Chunks<Entry<K, V>>,
    /// The insertions whose keys are not a `K`.
    unreadable: ByDot,
    marks: Marks,
    unknown: Unknown,
}

#[derive(Clone)]
struct Entry<K, V> {
    key: K,
    /// The insertions of the key, in ascending order. A new key may get its dot when the edit ends.
    dots: Vec<Dot>,
    value: V,
}

impl<K, V> Map<K, V> {
    /// Creates an empty map.
    pub const fn new() -> Self {
        Self {
            entries: Chunks::new(),
            unreadable: ByDot::new(),
            marks: Marks::new(),
            unknown: Unknown::NONE,
        }
    }

    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns whether the map has no keys.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the value of a key.
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.entries.get(self.find(key).ok()?).map(|entry| &entry.value)
    }

    /// Returns whether the map has the key.
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    /// Iterates over the keys and their values, in the order of the keys.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + Clone {
        self.entries.iter().map(|entry| (&entry.key, &entry.value))
    }

    /// Iterates over the keys in ascending order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    /// Iterates over the values, in the order of their keys.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// Removes all keys.
    pub fn clear(&mut self) {
        self.entries = Chunks::new();
        self.marks.touch_all();
    }

    /// Whether the tree has keys that the map leaves out, because they are not a `K`.
    pub(super) fn has_unreadable_keys(&self) -> bool {
        self.unreadable.len() > 0
    }

    /// Finds a key, or the place where it belongs.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Cursor, Cursor>
    where
        K: Borrow<Q>,
    {
        let at = self.entries.seek(&|entry| entry.key.borrow() < key);
        let is_there = self.entries.get(at).is_some_and(|entry| entry.key.borrow() == key);
        if is_there { Ok(at) } else { Err(at) }
    }
}

impl<K: Ord + Serialize + DeserializeOwned, V: Shared> Map<K, V> {
    /// Returns the value of a key, to edit it.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.touch(self.find(key).ok()?)
    }

    /// Returns the value of a key, to edit it. A missing key is inserted with an empty value.
    #[expect(clippy::missing_panics_doc, reason = "the key is there by then")]
    pub fn entry(&mut self, key: K) -> &mut V {
        let at = self.find(&key).unwrap_or_else(|at| self.insert_at(at, key, V::empty()));
        self.touch(at).expect("the key was found or inserted")
    }

    /// Inserts a key afresh, and returns its earlier value. Concurrent edits of that value are lost.
    ///
    /// As with [`Register::set`](crate::Register::set), the edit fails if that would lose a stored
    /// value that is not readable. To give such a value up, remove the key in an earlier edit.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let earlier = self.remove(&key);
        let (Ok(at) | Err(at)) = self.find(&key);
        let at = self.insert_at(at, key, value);
        self.touch(at);
        earlier
    }

    /// Removes a key, and returns its value.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let at = self.find(key).ok()?;
        self.touch(at);
        Some(self.entries.remove(at).value)
    }

    /// Removes the keys for which `keep` returns false.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &V) -> bool) {
        let kept: Vec<bool> = self.iter().map(|(key, value)| keep(key, value)).collect();
        for index in (0..kept.len()).rev().filter(|&index| !kept[index]) {
            let at = self.entries.nth(index);
            self.touch(at);
            self.entries.remove(at);
        }
    }

    fn insert_at(&mut self, at: Cursor, key: K, value: V) -> Cursor {
        let dot = if self.marks.is_tracking() { self.marks.allocate() } else { None };
        self.entries.insert(at, Entry { key, dots: dot.into_iter().collect(), value })
    }

    fn touch(&mut self, at: Cursor) -> Option<&mut V> {
        let Entry { key, dots, value } = self.entries.get_mut(at)?;
        let bytes = if self.marks.is_tracking() { value::encode_key(key) } else { None };
        if bytes.is_none() {
            // If the key has no encoding, the comparison of the whole map reports that.
            self.marks.touch_all();
        }
        if let Some(stamp) = self.marks.touch(dots, &bytes.unwrap_or_default()) {
            value.visit(stamp);
        }
        Some(value)
    }
}

impl<K, V> Default for Map<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Ord + Serialize + DeserializeOwned, V: Shared> FromIterator<(K, V)> for Map<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        for (key, value) in entries {
            map.insert(key, value);
        }
        map
    }
}

impl<'a, K, V> IntoIterator for &'a Map<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Box<dyn Iterator<Item = Self::Item> + 'a>;

    fn into_iter(self) -> Self::IntoIter {
        Box::new(self.iter())
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for Map<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.iter().eq(other.iter())
    }
}

impl<K: Eq, V: Eq> Eq for Map<K, V> {}

impl<K: Debug, V: Debug> Debug for Map<K, V> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.debug_map().entries(self.iter()).finish()
    }
}
