//! The edit that is running, which all collections of a state share.

use alloc::sync::Arc;
use core::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use super::dots::Dot;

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

    /// Makes the edit fail with `Error::Gone`. Returns false if the edit has ended.
    pub(crate) fn report_missed_row(&self) -> bool {
        self.has_missed_row.store(true, Relaxed);
        self.unspent().number < u32::MAX
    }

    pub(crate) fn has_missed_row(&self) -> bool {
        self.has_missed_row.load(Relaxed)
    }
}
