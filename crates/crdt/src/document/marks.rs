//! How a collection remembers what an edit did to it.
//!
//! Before a closure gets `&mut` to a value, the value's collections are *stamped* with the edit and
//! with their place. A collection that has this stamp afterwards differs from the tree only in the
//! rows that it marked. Any other collection was assigned, swapped or cloned, and is compared whole.

use alloc::{boxed::Box, sync::Arc};
use core::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use super::{
    dots::{Dot, Dots, Span},
    nodes::{ByDot, Node},
    visit::{Step, Visit},
};

/// One edit. Its address is its identity, and it hands out the dots.
pub(crate) struct Edit {
    writer: u64,
    /// Whose runs of rows the edit continues.
    pub(crate) author: u64,
    /// `u32::MAX` when the edit has ended, or the writer has no number left.
    next: AtomicU32,
    has_missed_row: AtomicBool,
}

impl Edit {
    pub(crate) fn new(writer: u64, author: u64, next: u32) -> Arc<Self> {
        Arc::new(Self { writer, author, next: next.into(), has_missed_row: false.into() })
    }

    pub(crate) fn allocate(&self) -> Option<Dot> {
        let number = self.next.fetch_update(Relaxed, Relaxed, |next| next.checked_add(1)).ok()?;
        Some(Dot { writer: self.writer, number })
    }

    /// The first dot that was not handed out.
    pub(crate) fn unspent(&self) -> Dot {
        Dot { writer: self.writer, number: self.next.load(Relaxed) }
    }

    /// Ends the edit, and returns the first dot that it did not hand out.
    pub(crate) fn close(&self) -> Dot {
        Dot { writer: self.writer, number: self.next.swap(u32::MAX, Relaxed) }
    }

    pub(crate) fn has_missed_row(&self) -> bool {
        self.has_missed_row.load(Relaxed)
    }
}

/// The stamp of a collection, if it has one. A clone has none.
#[derive(Default)]
pub(crate) struct Marks(Option<Box<Stamp>>);

struct Stamp {
    edit: Arc<Edit>,
    place: u64,
    /// The rows or keys that may have changed, or `None` for all. Only dots and values are set.
    touched: Option<ByDot>,
    /// The dots that the edit handed to this collection.
    allocated: Dots,
}

impl Marks {
    pub(crate) const fn new() -> Self {
        Self(None)
    }

    pub(crate) fn stamp(&mut self, visit: Visit<'_>, edit: &Arc<Edit>) {
        let place = visit.place();
        match &mut self.0 {
            Some(stamp) if Arc::ptr_eq(&stamp.edit, edit) => {
                if stamp.place != place {
                    (stamp.place, stamp.touched) = (place, None);
                }
            }
            _ => {
                let touched = (!visit.is_whole).then(ByDot::default);
                let (edit, allocated) = (Arc::clone(edit), Dots::default());
                self.0 = Some(Box::new(Stamp { edit, place, touched, allocated }));
            }
        }
    }

    /// The author of the edit. Outside an edit, any number will do.
    pub(crate) fn author(&self) -> u64 {
        self.0.as_ref().map_or(0, |stamp| stamp.edit.author)
    }

    /// Whether the collection marks single rows.
    pub(crate) fn is_tracking(&self) -> bool {
        self.0.as_ref().is_some_and(|stamp| stamp.touched.is_some())
    }

    /// Marks the row or key with these dots, and returns the walk that stamps its value.
    pub(crate) fn touch<'a>(&'a mut self, dots: &'a [Dot], key: &[u8]) -> Option<Visit<'a>> {
        let stamp = self.0.as_mut()?;
        let mut is_first = false;
        if let Some(touched) = &mut stamp.touched {
            let value = Arc::<[u8]>::from(key);
            for &dot in dots {
                let node = Node { dot, parent: Dot::ROOT, label: 0, value: Arc::clone(&value) };
                is_first = touched.insert(node) && !stamp.allocated.contains(dot);
            }
        }
        Some(Visit::root(Step::Stamp(&stamp.edit), false).enter(dots, !is_first))
    }

    pub(crate) fn touch_all(&mut self) {
        if let Some(stamp) = &mut self.0 {
            stamp.touched = None;
        }
    }

    /// Returns a dot for a new row or key, unless the collection is outside an edit.
    pub(crate) fn allocate(&mut self) -> Option<Dot> {
        let stamp = self.0.as_mut()?;
        let dot = stamp.edit.allocate();
        match dot {
            Some(dot) => stamp.allocated.insert(Span::of(dot)),
            None => stamp.touched = None,
        }
        dot
    }

    pub(crate) fn has_allocated(&self, edit: &Arc<Edit>, dot: Dot) -> bool {
        self.of(edit).is_some_and(|stamp| stamp.allocated.contains(dot))
    }

    /// Makes the edit fail with `Error::Gone`. Returns false if there is no edit to tell.
    pub(crate) fn report_missed_row(&self) -> bool {
        self.0.as_ref().is_some_and(|stamp| {
            stamp.edit.has_missed_row.store(true, Relaxed);
            stamp.edit.unspent().number < u32::MAX
        })
    }

    /// The only rows or keys in which the collection may differ from the tree, if they are known.
    pub(crate) fn touched(&self, visit: Visit<'_>, edit: &Arc<Edit>) -> Option<&ByDot> {
        self.of(edit).filter(|stamp| stamp.place == visit.place())?.touched.as_ref()
    }

    fn of(&self, edit: &Arc<Edit>) -> Option<&Stamp> {
        self.0.as_deref().filter(|stamp| Arc::ptr_eq(&stamp.edit, edit))
    }
}

impl Clone for Marks {
    fn clone(&self) -> Self {
        Self::new()
    }
}
