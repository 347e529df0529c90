//! A state with `#[derive(Shared)]`, which is edited in place.
//!
//! Pages with different versions of the type can share a room, because each carries along the fields that it does not
//! know. The fields don't show which version is newer, since a field may have been added or removed. But a page gets
//! the newest code when it is loaded. So the state has a note of a type and of when a page of that type was loaded.

use alloc::borrow::Cow;
use alloc::sync::Arc;
use core::fmt;
use core::mem::replace;

use crdt::document::{Document, Tree};
use crdt::{Lattice, Shared};
use protocol::peer::DecodeError;

use super::{Author, Edit, Value};
use crate::shared::error::Error;
use crate::shared::{frame, limits};

/// A document, and what its page knows about other versions of the type.
pub struct Edited<T: Shared> {
    document: Document<T>,
    fingerprint: Option<u64>,
    /// A page replaces a note only once, so two pages with wrong clocks can't take turns for ever.
    has_replaced_note: bool,
}

impl<T: Shared> Default for Edited<T> {
    fn default() -> Self {
        Self { document: Document::default(), fingerprint: None, has_replaced_note: false }
    }
}

impl<T: Shared> fmt::Debug for Edited<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.document.tree().fmt(f)
    }
}

impl<T: Shared> Edited<T> {
    fn fingerprint(&mut self) -> u64 {
        *self.fingerprint.get_or_insert_with(Document::<T>::fingerprint)
    }

    /// The time comes first, because of two notes that were written at once the greater one wins.
    fn write_note(&mut self, by: Author) -> Tree {
        let note = [by.loaded_ms.to_be_bytes(), self.fingerprint().to_be_bytes()];
        self.document.set_note(by.writer, note.as_flattened())
    }

    /// The time and the fingerprint in the state's note.
    fn note(&self) -> Option<(u64, u64)> {
        let (loaded_ms, rest) = self.document.note()?.split_first_chunk()?;
        Some((u64::from_be_bytes(*loaded_ms), u64::from_be_bytes(*rest.first_chunk()?)))
    }
}

impl<T: Shared> Value for Edited<T> {
    type State = T;
    type Delta = Tree;

    const HAS_SUMMARIES: bool = true;

    fn state(&self) -> &T {
        self.document.state()
    }

    fn encoded(&mut self) -> Arc<[u8]> {
        frame::encode(self.document.tree()).into()
    }

    fn size(&self) -> usize {
        self.document.tree().size()
    }

    /// The summary makes a hash needless.
    fn hash(&mut self) -> u64 {
        0
    }

    fn opening(&mut self, _: u64) -> Arc<[u8]> {
        frame::encode(&self.document.tree().summary()).into()
    }

    fn lacking(&self, summary: &[u8]) -> Result<Tree, DecodeError> {
        Ok(self.document.tree().delta_since(&frame::decode(summary)?))
    }

    fn merge<'a>(
        &mut self,
        delta: &'a Tree,
        _: usize,
        limit: usize,
    ) -> Result<Option<Cow<'a, Tree>>, Error> {
        Ok(self.document.merge(delta, limit)?.map(Cow::Owned))
    }

    fn absorb(known: &mut Tree, delta: Tree) -> Option<Tree> {
        known.absorb(&delta)
    }

    fn edit(&mut self, by: Author, edit: Edit<'_, T>) -> Result<Option<Tree>, Error> {
        let ((), mut delta) = self.document.edit(by.writer, limits::STATE_BYTES, edit)?;
        if delta.is_empty() {
            return Ok(None);
        } else if self.note().is_none() {
            delta.merge(&self.write_note(by));
        }
        Ok(Some(delta))
    }

    fn review(&mut self, by: Author, now_ms: u64, report: &mut dyn FnMut(Error)) -> Option<Tree> {
        if self.document.has_unreadable() {
            report(Error::Unreadable);
        }
        let (loaded_ms, _) = self.note().filter(|(_, theirs)| *theirs != self.fingerprint())?;
        // A note from the future shows only that its page's clock was wrong.
        let is_newer = (by.loaded_ms..now_ms + limits::CLOCK_SKEW_MS).contains(&loaded_ms);
        if is_newer || replace(&mut self.has_replaced_note, true) {
            report(Error::Outdated);
            return None;
        }
        Some(self.write_note(by))
    }
}
