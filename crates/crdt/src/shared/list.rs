//! A list of shared values. Each row is a node, with the value's nodes below it.

mod id;
mod sort;
mod sync;

use alloc::{boxed::Box, vec::Vec};
use core::{
    cell::OnceCell,
    cmp::Ordering,
    fmt::{self, Debug, Formatter},
    ops::{Index, IndexMut},
    slice,
};

pub use id::{ParseRowIdError, RowId};

use super::Shared;
use crate::document::{
    chunks::{Chunks, Cursor},
    dots::Dot,
    marks::Marks,
    position::Position,
    visit::Unknown,
};

/// A list whose rows are [`Shared`] types and have stable ids.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// - The removal of a row wins over concurrent edits and moves of it.
/// - Of concurrent moves of one row, all replicas pick the same one.
/// - Rows that are inserted at one place concurrently all stay, and those of each writer stay together.
///
/// `list[id]` never panics. If the row is gone, it is a blank row, and the edit fails with
/// [`Error::Gone`](crate::Error::Gone). Use [`get`](Self::get) or [`get_mut`](Self::get_mut) where
/// a missing row is no error.
///
/// A row keeps its id when an undo or a backup restores it. It gets a new id when an edit inserts it
/// again, into any list. The rows of a list that you create or clone get their lasting ids when the
/// edit that stores the list ends.
///
/// ```
/// use delta_crdt::{List, Register};
///
/// let mut list = List::<Register<String>>::new();
/// let tea = list.push("tea".into());
/// let jam = list.push("jam".into());
/// list[tea].set("mate".into());
/// list.sort_by_key(|text| text.get().clone());
/// assert!(list.ids().eq([jam, tea]));
/// ```
#[derive(Clone)]
pub struct List<T> {
    /// In the order of their ids.
    rows: Chunks<Row<T>>,
    order: Chunks<Position>,
    marks: Marks,
    unknown: Unknown,
    /// How many provisional ids the list has handed out. Their number is 0, which no write has.
    provisional: u64,
    /// Stands in for a row that is gone.
    blank: OnceCell<Box<T>>,
    /// Whether the blank row was edited while the list had no edit to tell.
    has_missed_row: bool,
    /// Whether the edit has sorted the list, and so writes the position of every row.
    was_sorted: bool,
}

#[derive(Clone)]
struct Row<T> {
    id: Dot,
    position: Position,
    /// The digest of the instances from which the value was read.
    instances: u64,
    value: T,
}

impl<T> List<T> {
    /// Creates an empty list.
    pub const fn new() -> Self {
        Self {
            rows: Chunks::new(),
            order: Chunks::new(),
            marks: Marks::new(),
            unknown: Unknown::NONE,
            provisional: 0,
            blank: OnceCell::new(),
            has_missed_row: false,
            was_sorted: false,
        }
    }

    /// Returns the number of rows.
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Returns whether the list has no rows.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns a row, unless it is gone.
    pub fn get(&self, id: RowId) -> Option<&T> {
        self.row(id.0).map(|row| &row.value)
    }

    /// Returns the index of a row, unless it is gone.
    pub fn index_of(&self, id: RowId) -> Option<usize> {
        Some(self.order.index(seek(&self.order, &self.row(id.0)?.position)))
    }

    /// Iterates over the ids, in the order of the rows.
    pub fn ids(&self) -> impl DoubleEndedIterator<Item = RowId> + Clone {
        self.order.iter().map(|position| RowId(position.id()))
    }

    /// Iterates over the rows with their ids.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (RowId, &T)> + Clone {
        self.ids().filter_map(|id| Some((id, self.get(id)?)))
    }

    /// Removes all rows. Rows that others insert at the same time stay.
    ///
    /// The delta takes about two bytes for each earlier edit of the list. If the remaining state is
    /// much smaller, that state is the delta.
    pub fn clear(&mut self) {
        self.rows = Chunks::new();
        self.order = Chunks::new();
        self.marks.touch_all();
    }

    /// Finds a row, or the place where it belongs.
    fn find(&self, id: Dot) -> Result<Cursor, Cursor> {
        let at = self.rows.seek(&|row| row.id.is_before(id));
        if self.rows.get(at).is_some_and(|row| row.id == id) { Ok(at) } else { Err(at) }
    }

    fn row(&self, id: Dot) -> Option<&Row<T>> {
        self.rows.get(self.find(id).ok()?)
    }

    fn row_mut(&mut self, id: Dot) -> Option<&mut Row<T>> {
        self.rows.get_mut(self.find(id).ok()?)
    }

    /// Adds a row that is not there, without a mark.
    fn put(&mut self, position: Position, instances: u64, value: T) {
        let id = position.id();
        let (Ok(at) | Err(at)) = self.find(id);
        self.order.insert(seek(&self.order, &position), position.clone());
        self.rows.insert(at, Row { id, position, instances, value });
    }

    /// Removes a row without a mark.
    fn take(&mut self, id: Dot) -> Option<T> {
        let row = self.rows.remove(self.find(id).ok()?);
        self.order.remove(seek(&self.order, &row.position));
        Some(row.value)
    }

    fn put_at(&mut self, index: usize, id: Dot, value: T) {
        let at = self.order.nth(index);
        let low = self.order.before(at);
        let high = self.order.get(at);
        self.put(Position::between(low, high, id, self.marks.author()), 0, value);
    }
}

fn seek(order: &Chunks<Position>, position: &Position) -> Cursor {
    order.seek(&|other| other < position)
}

impl<T: Shared> List<T> {
    /// Returns a row to edit it, unless it is gone.
    pub fn get_mut(&mut self, id: RowId) -> Option<&mut T> {
        let row = self.rows.get_mut(self.find(id.0).ok()?)?;
        row.touch(&mut self.marks);
        Some(&mut row.value)
    }

    /// Iterates over the rows with their ids, to edit them.
    pub fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = (RowId, &mut T)> {
        let mut rows: Vec<_> = self.rows.iter_mut().collect();
        rows.sort_unstable_by(|one, other| one.position.cmp(&other.position));
        rows.into_iter().map(|row| {
            row.touch(&mut self.marks);
            (RowId(row.id), &mut row.value)
        })
    }

    /// Appends a row, and returns its id.
    pub fn push(&mut self, value: T) -> RowId {
        self.insert(self.len(), value)
    }

    /// Inserts a row at an index, or at the end if the list is shorter, and returns its id.
    pub fn insert(&mut self, index: usize, value: T) -> RowId {
        let id = loop {
            let id = self.marks.allocate().unwrap_or_else(|| {
                self.provisional += 1;
                Dot { writer: self.provisional, number: 0 }
            });
            // A list from another document may have any ids.
            if self.find(id).is_err() {
                break RowId(id);
            }
        };
        self.put_at(index, id.0, value);
        self.get_mut(id);
        id
    }

    /// Moves a row so that it has this index, or to the end. Returns false if the row is gone.
    pub fn move_to(&mut self, id: RowId, index: usize) -> bool {
        let Some(current) = self.index_of(id) else { return false };
        if current != index.min(self.len() - 1) {
            if let Some(value) = self.remove(id) {
                self.put_at(index, id.0, value);
            }
        }
        true
    }

    /// Moves two rows to each other's places. Returns false, and moves nothing, if one is gone.
    pub fn swap(&mut self, one: RowId, other: RowId) -> bool {
        let Some((from, to)) = self.index_of(one).zip(self.index_of(other)) else { return false };
        self.move_to(one, to) && self.move_to(other, from)
    }

    /// Sorts the rows by moving them, so they keep their ids. Equal rows keep their order.
    ///
    /// Unless the list is in order already, this counts as a move of every row. So of two
    /// concurrent sorts, one wins as a whole.
    pub fn sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let mut rows: Vec<_> = self.iter().enumerate().collect();
        rows.sort_by(|(_, (_, one)), (_, (_, other))| compare(one, other));
        let (former, ids): (Vec<_>, Vec<_>) = rows.iter().map(|&(at, (id, _))| (at, id)).unzip();
        self.reorder(ids, &former);
    }

    /// As [`sort_by`](Self::sort_by), in the order of a key.
    pub fn sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.sort_by(|one, other| key(one).cmp(&key(other)));
    }

    /// Removes a row and returns it, unless it is gone already.
    pub fn remove(&mut self, id: RowId) -> Option<T> {
        self.get_mut(id)?;
        self.take(id.0)
    }

    /// Removes the rows for which `keep` returns false.
    pub fn retain(&mut self, mut keep: impl FnMut(&T) -> bool) {
        let doomed: Vec<_> = self.iter().filter(|(_, row)| !keep(row)).map(|(id, _)| id).collect();
        for id in doomed {
            self.remove(id);
        }
    }
}

impl<T: Shared> Row<T> {
    fn touch(&mut self, marks: &mut Marks) {
        if let Some(stamp) = marks.touch(slice::from_ref(&self.id), &[]) {
            self.value.visit(stamp);
        }
    }
}

impl<T: Shared> Index<RowId> for List<T> {
    type Output = T;

    fn index(&self, id: RowId) -> &T {
        self.get(id).unwrap_or_else(|| {
            self.marks.report_missed_row();
            self.blank.get_or_init(|| Box::new(T::empty()))
        })
    }
}

impl<T: Shared> IndexMut<RowId> for List<T> {
    fn index_mut(&mut self, id: RowId) -> &mut T {
        let row = if self.find(id.0).is_ok() {
            self.get_mut(id)
        } else {
            self.has_missed_row |= !self.marks.report_missed_row();
            self.blank = Box::new(T::empty()).into();
            self.blank.get_mut().map(|blank| &mut **blank)
        };
        row.expect("there is the row or the blank one")
    }
}

impl<T> Default for List<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Shared> Extend<T> for List<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        for value in values {
            self.push(value);
        }
    }
}

impl<T: Shared> FromIterator<T> for List<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        let mut list = Self::new();
        list.extend(values);
        list
    }
}

impl<'a, T> IntoIterator for &'a List<T> {
    type Item = (RowId, &'a T);
    type IntoIter = Box<dyn Iterator<Item = Self::Item> + 'a>;

    fn into_iter(self) -> Self::IntoIter {
        Box::new(self.iter())
    }
}

/// Equal lists have equal rows with equal ids, so a view of one can stand for the other.
impl<T: PartialEq> PartialEq for List<T> {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.iter().eq(other.iter())
    }
}

impl<T: Eq> Eq for List<T> {}

impl<T: Debug> Debug for List<T> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.debug_map().entries(self.iter()).finish()
    }
}
