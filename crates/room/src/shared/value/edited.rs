//! A state with `#[derive(Shared)]`, which is edited in place.
//!
//! Pages with different versions of the type can share a room, because each carries along the fields that it does not
//! know. The fields don't show which version is newer, since a field may have been added or removed. So the state has a
//! [`Note`] of the newest page. That is the page with the highest version number. Among equal numbers it is the page that
//! was loaded last, because a page usually gets the newest code when it is loaded.

use alloc::borrow::Cow;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::mem::replace;

use crdt::document::{Document, Tree};
use crdt::{Lattice, Shared};
use protocol::peer::DecodeError;

use super::{Author, Direction, Edit, Value};
use crate::shared::error::Error;
use crate::shared::{frame, limits};

/// A document, and what its page knows about other versions of the type.
pub struct Edited<T: Shared> {
    document: Document<T>,
    fingerprint: Option<u64>,
    /// A page replaces a note of its own version only once, so two pages with wrong clocks can't take turns for ever.
    has_replaced_note: bool,
}

/// Describes a page. Of concurrent notes, the greatest counts.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Note {
    version: u32,
    loaded_ms: u64,
    fingerprint: u64,
}

impl Note {
    /// The version comes last, because pages of 0.1.5 neither write nor read it.
    fn encode(&self) -> Vec<u8> {
        let known = [self.loaded_ms, self.fingerprint].map(u64::to_be_bytes);
        let version = self.version.to_be_bytes();
        [known.as_flattened(), if self.version == 0 { &[] } else { &version }].concat()
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (loaded_ms, rest) = bytes.split_first_chunk()?;
        let (fingerprint, rest) = rest.split_first_chunk()?;
        Some(Self {
            version: rest.first_chunk().copied().map_or(0, u32::from_be_bytes),
            loaded_ms: u64::from_be_bytes(*loaded_ms),
            fingerprint: u64::from_be_bytes(*fingerprint),
        })
    }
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

    fn write_note(&mut self, Author { writer, loaded_ms, version }: Author) -> Tree {
        let note = Note { version, loaded_ms, fingerprint: self.fingerprint() };
        self.document.set_note(writer, &note.encode())
    }

    fn note(&self) -> Option<Note> {
        self.document.notes().filter_map(Note::decode).max()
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
        self.document.set_author(by.writer >> 32);
        let ((), mut delta) = self.document.edit(by.writer, limits::STATE_BYTES, edit)?;
        if delta.is_empty() {
            return Ok(None);
        } else if self.note().is_none() {
            delta.merge(&self.write_note(by));
        }
        Ok(Some(delta))
    }

    fn revert(&mut self, by: Author, direction: Direction) -> Result<Option<Tree>, Error> {
        Ok(match direction {
            Direction::Undo => self.document.undo(by.writer, limits::STATE_BYTES)?,
            Direction::Redo => self.document.redo(by.writer, limits::STATE_BYTES)?,
        })
    }

    fn can_revert(&self, direction: Direction) -> bool {
        match direction {
            Direction::Undo => self.document.can_undo(),
            Direction::Redo => self.document.can_redo(),
        }
    }

    fn clear_history(&mut self) {
        self.document.clear_history();
    }

    fn review(&mut self, by: Author, now_ms: u64, report: &mut dyn FnMut(Error)) -> Option<Tree> {
        if self.document.has_unreadable() {
            report(Error::Unreadable);
        }
        let note = self.note()?;
        let is_outdated = if note.version != by.version {
            note.version > by.version
        } else if note.fingerprint == self.fingerprint() {
            return None;
        } else {
            // A note from the future shows only that its page's clock was wrong.
            (by.loaded_ms..now_ms + limits::CLOCK_SKEW_MS).contains(&note.loaded_ms)
                || replace(&mut self.has_replaced_note, true)
        };
        if is_outdated {
            self.document.mark_outdated();
            report(Error::Outdated);
            return None;
        }
        Some(self.write_note(by))
    }
}
