//! A sorted sequence in short vectors. It does the work of a `BTreeMap` in a fraction of the code,
//! which matters in a browser, and is faster when items arrive in order.

use alloc::{vec, vec::Vec};
use core::{
    fmt::{self, Debug, Formatter},
    sync::atomic::{AtomicUsize, Ordering::Relaxed},
};

/// The most items in a chunk, and so the most that an insertion moves.
const CHUNK: usize = 64;

/// Items in an order that the caller keeps. No chunk is empty.
pub(crate) struct Chunks<T> {
    chunks: Vec<Vec<T>>,
    len: usize,
    /// The chunk that the last search found. An edit or a load mostly searches there again.
    recent: AtomicUsize,
}

/// The place of an item, or the end. Any insertion or removal invalidates it.
#[derive(Clone, Copy)]
pub(crate) struct Cursor {
    chunk: usize,
    offset: usize,
}

impl<T> Chunks<T> {
    pub(crate) const fn new() -> Self {
        Self { chunks: Vec::new(), len: 0, recent: AtomicUsize::new(0) }
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// Finds the first item for which `is_before` is false.
    pub(crate) fn seek(&self, is_before: &dyn Fn(&T) -> bool) -> Cursor {
        let ends_before = |chunk: &Vec<T>| chunk.last().is_some_and(is_before);
        if self.chunks.last().is_none_or(ends_before) {
            return Cursor { chunk: self.chunks.len(), offset: 0 };
        }
        let mut chunk = self.recent.load(Relaxed);
        if self.chunks.get(chunk).is_none_or(ends_before)
            || (chunk > 0 && !ends_before(&self.chunks[chunk - 1]))
        {
            chunk = bisect(&self.chunks, ends_before);
            self.recent.store(chunk, Relaxed);
        }
        Cursor { chunk, offset: bisect(&self.chunks[chunk], is_before) }
    }

    /// Finds the item with this index, or the end.
    pub(crate) fn nth(&self, index: usize) -> Cursor {
        if index >= self.len {
            return Cursor { chunk: self.chunks.len(), offset: 0 };
        }
        let mut at = Cursor { chunk: 0, offset: index };
        while at.offset >= self.chunks[at.chunk].len() {
            at.offset -= self.chunks[at.chunk].len();
            at.chunk += 1;
        }
        at
    }

    pub(crate) fn index(&self, at: Cursor) -> usize {
        self.chunks.iter().take(at.chunk).map(Vec::len).sum::<usize>() + at.offset
    }

    pub(crate) fn get(&self, at: Cursor) -> Option<&T> {
        self.chunks.get(at.chunk)?.get(at.offset)
    }

    pub(crate) fn get_mut(&mut self, at: Cursor) -> Option<&mut T> {
        self.chunks.get_mut(at.chunk)?.get_mut(at.offset)
    }

    pub(crate) fn before(&self, at: Cursor) -> Option<&T> {
        match at.offset.checked_sub(1) {
            Some(offset) => self.get(Cursor { offset, ..at }),
            None => self.chunks.get(at.chunk.checked_sub(1)?)?.last(),
        }
    }

    /// Inserts an item before the one at the cursor, and returns the new item's place.
    pub(crate) fn insert(&mut self, mut at: Cursor, item: T) -> Cursor {
        if at.chunk == self.chunks.len() {
            match self.chunks.last() {
                Some(last) if last.len() < CHUNK => {
                    at = Cursor { chunk: at.chunk - 1, offset: last.len() };
                }
                Some(_) => self.chunks.push(Vec::with_capacity(CHUNK)),
                // Most sequences belong to a small delta, and never grow beyond this.
                None => self.chunks = vec![Vec::with_capacity(4)],
            }
        } else if self.chunks[at.chunk].len() == CHUNK {
            let half = self.chunks[at.chunk].split_off(CHUNK / 2);
            self.chunks.insert(at.chunk + 1, half);
            if at.offset > CHUNK / 2 {
                at = Cursor { chunk: at.chunk + 1, offset: at.offset - CHUNK / 2 };
            }
        }
        self.chunks[at.chunk].insert(at.offset, item);
        self.len += 1;
        at
    }

    pub(crate) fn remove(&mut self, at: Cursor) -> T {
        self.len -= 1;
        let item = self.chunks[at.chunk].remove(at.offset);
        if self.chunks[at.chunk].is_empty() {
            self.chunks.remove(at.chunk);
        }
        item
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + Clone {
        self.chunks.iter().flatten()
    }

    pub(crate) fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut T> {
        self.chunks.iter_mut().flatten()
    }

    /// Iterates from the cursor to the end.
    pub(crate) fn tail(&self, at: Cursor) -> Tail<'_, T> {
        Tail { items: self, at }
    }
}

pub(crate) struct Tail<'a, T> {
    items: &'a Chunks<T>,
    at: Cursor,
}

impl<'a, T> Iterator for Tail<'a, T> {
    type Item = &'a T;

    fn next(&mut self) -> Option<&'a T> {
        let chunk = self.items.chunks.get(self.at.chunk)?;
        let item = chunk.get(self.at.offset);
        self.at.offset += 1;
        if self.at.offset == chunk.len() {
            self.at = Cursor { chunk: self.at.chunk + 1, offset: 0 };
        }
        item
    }
}

/// `partition_point`, without the layers of calls that remain of it in a build for size.
fn bisect<T>(items: &[T], is_before: impl Fn(&T) -> bool) -> usize {
    let mut low = 0;
    let mut high = items.len();
    while low < high {
        let middle = (low + high) / 2;
        if is_before(&items[middle]) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    low
}

impl<T: Clone> Clone for Chunks<T> {
    fn clone(&self) -> Self {
        Self { chunks: self.chunks.clone(), len: self.len, recent: AtomicUsize::new(0) }
    }
}

impl<T> Default for Chunks<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: PartialEq> PartialEq for Chunks<T> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<T: Eq> Eq for Chunks<T> {}

impl<T: Debug> Debug for Chunks<T> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.debug_list().entries(self.iter()).finish()
    }
}
