//! A state with `#[derive(Shared)]`, which is edited in place.
//!
//! Pages with different versions of the type can share a room, because each carries along the fields that it does not
//! know. The fields don't show which version is newer, since a field may have been added or removed. So the state holds
//! the [`VersionStamp`] of the newest page. That is the page with the highest version number. Among equal numbers it is
//! the page that was loaded last, because a page usually gets the newest code when it is loaded.
//!
//! The time of a load is only a guess at the code's age. It decides which page is asked to reload. A page without a
//! version number guards the fields that it does not know, even if it was loaded last.

use alloc::borrow::Cow;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use delta_crdt::document::{Document, Tree};
use delta_crdt::{Lattice, Shared};
use seesaw_protocol::kept::ROOM_BYTES;
use seesaw_protocol::peer::DecodeError;

use super::{Author, Direction, Edit, UndoStep, Value};
use crate::shared::error::Error;
use crate::shared::{frame, limits};

/// A document, and what its page knows about other versions of the type.
pub struct Edited<T: Shared> {
    document: Document<T>,
    /// The cached fingerprint of the type `T`.
    fingerprint: Option<u64>,
    /// Whether this page has replaced a stamp with the same version number. It does so only once.
    has_replaced_stamp: bool,
}

/// Identifies the code that a page runs. It is stored as the document's *note*. Of concurrent stamps the greatest wins,
/// so the order of the fields matters.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct VersionStamp {
    version: u32,
    loaded_ms: u64,
    fingerprint: u64,
}

impl VersionStamp {
    /// The version comes last, because pages of 0.1.5 neither write nor read it.
    fn encode(&self) -> Vec<u8> {
        let head = [self.loaded_ms, self.fingerprint].map(u64::to_be_bytes);
        let version = self.version.to_be_bytes();
        let tail: &[u8] = if self.version == 0 { &[] } else { &version };
        [head.as_flattened(), tail].concat()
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
        Self { document: Document::default(), fingerprint: None, has_replaced_stamp: false }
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

    /// Records this page as the newest one, and returns the delta of that change.
    fn write_version_stamp(&mut self, Author { writer, loaded_ms, version }: Author) -> Tree {
        let stamp = VersionStamp { version, loaded_ms, fingerprint: self.fingerprint() };
        self.document.set_note(writer, &stamp.encode())
    }

    /// Returns the delta to send for an edit, if the edit has changed anything.
    fn finish_edit(&mut self, author: Author, mut delta: Tree) -> Option<Tree> {
        if delta.is_empty() {
            return None;
        }
        if self.newest_version_stamp().is_none() {
            // The room's first edit records which version has made it.
            let stamp = self.write_version_stamp(author);
            delta.merge(&stamp);
        }
        Some(delta)
    }

    /// The version stamp of the newest page, if any page has written one.
    fn newest_version_stamp(&self) -> Option<VersionStamp> {
        self.document.notes().filter_map(VersionStamp::decode).max()
    }
}

impl<T: Shared> Value for Edited<T> {
    type State = T;
    type Delta = Tree;

    const HAS_SUMMARIES: bool = true;

    fn state(&self) -> &T {
        self.document.state()
    }

    fn copy(&self) -> Self {
        let mut copy = Self::default();
        copy.document.merge(self.document.tree(), usize::MAX).expect("the merge has no limit");
        copy
    }

    fn encoded(&mut self) -> Arc<[u8]> {
        frame::encode(self.document.tree()).into()
    }

    fn size(&self) -> usize {
        self.document.tree().size()
    }

    fn as_delta(&self) -> &Tree {
        self.document.tree()
    }

    fn size_of(delta: &Tree) -> usize {
        delta.size()
    }

    fn weigh(delta: &Tree) -> usize {
        delta.node_bytes()
    }

    fn missing(known: &Tree, delta: &Tree) -> Option<Tree> {
        known.missing(delta)
    }

    const CAN_SPLIT: bool = true;

    fn outdates(by: &Tree, piece: &Tree) -> bool {
        by.outdates(piece)
    }

    fn overlaps(one: &Tree, other: &Tree) -> bool {
        one.overlaps(other)
    }

    fn removals(delta: &Tree) -> Option<Tree> {
        delta.removals()
    }

    fn prune(state: &Tree, piece: &Tree, limit: usize) -> Option<Tree> {
        state.prune(piece, limit)
    }

    fn is_oversized(piece: &Tree) -> bool {
        piece.is_oversized(limits::SMALL_PIECE_BYTES)
    }

    fn next_part(state: &Tree, oversized: &Tree, others: &[&Tree]) -> (Tree, bool) {
        state.next_part(oversized, others, limits::SMALL_PIECE_BYTES)
    }

    /// A constant, because these pages compare their states by exchanging summaries, and ignore the hash.
    fn hash(&mut self) -> u64 {
        0
    }

    /// The first payload for a peer: a summary of this page's state, which the peer answers with what is missing here.
    fn opening(&mut self, _: u64) -> Arc<[u8]> {
        frame::encode(&self.document.tree().summary()).into()
    }

    /// The part of this page's state that is missing from the peer that sent `summary`.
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

    fn edit(
        &mut self,
        author: Author,
        step: UndoStep,
        edit: Edit<'_, T>,
    ) -> Result<Option<Tree>, Error> {
        self.document.set_author(author.member());
        let limit = limits::STATE_BYTES;
        let ((), delta) = match step {
            UndoStep::New => self.document.edit(author.writer, limit, edit)?,
            UndoStep::Last => self.document.amend(author.writer, limit, edit)?,
            UndoStep::None => self.document.edit_without_undo(author.writer, limit, edit)?,
        };
        Ok(self.finish_edit(author, delta))
    }

    fn guard_unknown_data(&mut self) {
        self.document.mark_outdated();
    }

    fn set_room_hash(&mut self, hash: [u8; 16]) {
        self.document.set_id(hash);
    }

    fn backup(&self) -> Vec<u8> {
        self.document.backup()
    }

    fn restore(&mut self, author: Author, backup: &[u8]) -> Result<Option<Tree>, Error> {
        // Merges can make a state larger than an edit may, so this is the limit of the largest state that a page opens.
        let delta = self.document.restore(author.writer, ROOM_BYTES, backup)?;
        // Even an empty delta is a change for the page, which now has a step to undo.
        Ok(Some(self.finish_edit(author, delta).unwrap_or_default()))
    }

    fn revert(&mut self, author: Author, direction: Direction) -> Result<Option<Tree>, Error> {
        Ok(match direction {
            Direction::Undo => self.document.undo(author.writer, limits::STATE_BYTES)?,
            Direction::Redo => self.document.redo(author.writer, limits::STATE_BYTES)?,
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

    /// Compares this page's version of the application with the newest one that the state records. If this page is
    /// older, reports [`Error::Outdated`]. If it is newer, records its own version and returns that delta. Also reports
    /// data that this page's type can't read.
    fn review(
        &mut self,
        author: Author,
        now_ms: u64,
        report: &mut dyn FnMut(Error),
    ) -> Option<Tree> {
        if self.document.has_unreadable() {
            report(Error::Unreadable);
        }

        let stamp = self.newest_version_stamp()?;
        let is_outdated = if stamp.version != author.version {
            stamp.version > author.version
        } else if stamp.fingerprint == self.fingerprint() {
            // Both pages have the same version and the same type.
            return None;
        } else {
            // Only the types differ, so the page that was loaded later is the newer one. A load time in the future
            // shows only that the other page's clock is wrong. This page replaces a stamp of its own version only once,
            // or two pages with wrong clocks could overwrite each other's stamps for ever.
            let since_this_load = author.loaded_ms..now_ms + limits::MAX_CLOCK_SKEW_MS;
            let must_yield = since_this_load.contains(&stamp.loaded_ms) || self.has_replaced_stamp;
            if !must_yield {
                self.has_replaced_stamp = true;
            }
            must_yield
        };

        if is_outdated {
            self.guard_unknown_data();
            report(Error::Outdated);
            return None;
        }
        Some(self.write_version_stamp(author))
    }
}
