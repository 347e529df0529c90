//! What the replication needs of a state. There are two kinds: a [`Plain`] lattice, and an [`Edited`] struct.

mod edited;
mod plain;

use alloc::borrow::Cow;
use alloc::sync::Arc;
use alloc::vec::Vec;

use delta_crdt::Lattice;
use delta_crdt::document::{self, Root};
use seesaw_protocol::peer::DecodeError;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::error::Error;
pub use edited::Edited;
pub use plain::Plain;

/// A lattice that a room can share. Every type with these traits is one.
///
/// Each page begins with the default value, which should be the empty state. A clone must be independent of its
/// original: if both share their data, as with `Rc<RefCell<_>>` or a `yrs` document, no change is ever sent or saved.
///
/// Values travel in the format of [postcard], which does not describe itself. So `flatten`, `untagged` and
/// `skip_serializing_if` of serde don't work.
pub trait State: Lattice + Default + Clone + Serialize + DeserializeOwned {}

impl<T: Lattice + Default + Clone + Serialize + DeserializeOwned> State for T {}

/// A type that a room can share: one with `#[derive(Shared)]`, one of the types of its fields, or a [`State`].
#[diagnostic::on_unimplemented(
    message = "a room can't share `{Self}`",
    note = "put `#[derive(Shared)]` on the struct"
)]
pub trait Shareable {
    #[doc(hidden)]
    type Value: Value<State = Self>;
}

impl<T: Root<Form: Form<T>>> Shareable for T {
    type Value = <T::Form as Form<T>>::Value;
}

/// Chooses the kind of [`Value`]. Two blanket implementations of [`Shareable`] would overlap.
pub trait Form<T> {
    /// The kind.
    type Value: Value<State = T>;
}

impl<T: State> Form<T> for document::Plain {
    type Value = Plain<T>;
}

impl<T: delta_crdt::Shared> Form<T> for document::Derived {
    type Value = Edited<T>;
}

/// This page as the author of changes.
#[derive(Clone, Copy, Debug)]
pub struct Author {
    /// A number under which no other page has ever written. Its upper half is the same for all pages of a member.
    pub(super) writer: u64,
    /// When the page was loaded, in milliseconds since 1970.
    pub(super) loaded_ms: u64,
    /// The version of the application, or 0 if it states none.
    pub(super) version: u32,
}

impl Author {
    /// The part of the writer that identifies the member across reloads.
    const fn member(self) -> u64 {
        self.writer >> 32
    }
}

/// Whether to undo or redo an edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Back.
    Undo,
    /// Forwards again.
    Redo,
}

/// The step of the history to which an edit belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UndoStep {
    /// A step that begins with this edit.
    New,
    /// The step of the edit before it.
    Last,
    /// No step, so that no undo takes the edit back.
    None,
}

/// The function of an application that makes a change.
pub type Edit<'a, T> = &'a mut dyn FnMut(&mut T) -> Result<(), Error>;

/// The owner of a state. Only edits and merges change the state.
pub trait Value: Default {
    /// What the application sees.
    type State;
    /// What travels and is stored. A whole state is a delta too.
    type Delta: State;

    /// Whether two pages begin with summaries, and then send each other only what is lacking.
    const HAS_SUMMARIES: bool;

    /// The state.
    fn state(&self) -> &Self::State;

    /// A value with the same state, and without a history.
    #[must_use]
    fn copy(&self) -> Self;

    /// The whole state as an encoded delta.
    fn encoded(&mut self) -> Arc<[u8]>;

    /// About the length of [`encoded`](Self::encoded), without the work of encoding.
    fn size(&self) -> usize;

    /// The whole state as a delta.
    fn as_delta(&self) -> &Self::Delta;

    /// About the length of a delta's encoding.
    fn size_of(delta: &Self::Delta) -> usize;

    /// The part of a delta's [size](Self::size_of) that its values take.
    fn weigh(delta: &Self::Delta) -> usize {
        Self::size_of(delta)
    }

    /// A delta with at least the part of `delta` that `known` lacks, if it lacks any.
    fn missing(known: &Self::Delta, delta: &Self::Delta) -> Option<Self::Delta>;

    /// Whether a state can be stored in small pieces. The next six functions are those of [`Tree`](document::Tree).
    /// Their defaults are for a lattice about whose deltas nothing is known.
    const CAN_SPLIT: bool = false;

    /// Whether a piece is known to hold data that `_by` has removed.
    fn outdates(_by: &Self::Delta, _piece: &Self::Delta) -> bool {
        false
    }

    /// Whether two pieces are known to hold some of the same data.
    fn overlaps(_: &Self::Delta, _: &Self::Delta) -> bool {
        false
    }

    /// What a delta is known to remove, without what it adds.
    fn removals(_: &Self::Delta) -> Option<Self::Delta> {
        None
    }

    /// A piece without the data that `_state` has removed, if that is at most `limit` long.
    fn prune(_state: &Self::Delta, piece: &Self::Delta, limit: usize) -> Option<Self::Delta> {
        (Self::size_of(piece) <= limit).then(|| piece.clone())
    }

    /// Whether a piece is worth splitting.
    fn is_oversized(_: &Self::Delta) -> bool {
        false
    }

    /// The next small part of an oversized piece that the `_others` lack, and whether it is the last.
    fn next_part(
        _state: &Self::Delta,
        oversized: &Self::Delta,
        _others: &[&Self::Delta],
    ) -> (Self::Delta, bool) {
        (oversized.clone(), true)
    }

    /// The hash that a page sends when it subscribes, so that a peer with the same state need not send that state.
    fn hash(&mut self) -> u64;

    /// The first payload for a peer that has subscribed with this hash. That is a summary of this page's state if
    /// [`HAS_SUMMARIES`](Self::HAS_SUMMARIES), and otherwise a delta with all that the peer may lack.
    fn opening(&mut self, peers_hash: u64) -> Arc<[u8]>;

    /// The part of this page's state that is missing from the peer that sent `summary`.
    ///
    /// # Errors
    ///
    /// The bytes are not a summary.
    fn lacking(&self, summary: &[u8]) -> Result<Self::Delta, DecodeError>;

    /// Merges a delta whose encoding is `bytes` long. If the state has changed, returns a delta with what was new.
    ///
    /// # Errors
    ///
    /// The state would grow beyond `limit`, and stays as it is.
    fn merge<'a>(
        &mut self,
        delta: &'a Self::Delta,
        bytes: usize,
        limit: usize,
    ) -> Result<Option<Cow<'a, Self::Delta>>, Error>;

    /// Makes a change of this page, and returns its delta if anything has changed. `edit` gets the state itself if that
    /// is edited in place, and otherwise an empty delta to fill in. Only a state that is edited in place has a history.
    ///
    /// # Errors
    ///
    /// The edit has failed or is refused. The state stays as it is.
    fn edit(
        &mut self,
        by: Author,
        step: UndoStep,
        edit: Edit<'_, Self::State>,
    ) -> Result<Option<Self::Delta>, Error>;

    /// Undoes or redoes an edit of this page, and returns the delta if there was one.
    ///
    /// # Errors
    ///
    /// The state would be too large, and stays as it is.
    fn revert(&mut self, _: Author, _: Direction) -> Result<Option<Self::Delta>, Error> {
        Ok(None)
    }

    /// Whether there is an edit to undo or redo.
    fn can_revert(&self, _: Direction) -> bool {
        false
    }

    /// Clears the history of edits to undo or redo.
    fn clear_history(&mut self) {}

    /// From now on, refuses with [`Error::Outdated`] every edit that could lose data which this type does not know.
    fn guard_unknown_data(&mut self) {}

    /// Names the room, so that a restore can tell the room's own backups from others.
    fn set_room_hash(&mut self, _: [u8; 16]) {}

    /// The state as bytes for [`restore`](Self::restore). Only a state that is edited in place has backups.
    fn backup(&self) -> Vec<u8> {
        Vec::new()
    }

    /// Replaces the state with a backup, and returns the delta, which may be empty.
    ///
    /// # Errors
    ///
    /// The backup is invalid or too large. The state stays as it is.
    fn restore(&mut self, _: Author, _backup: &[u8]) -> Result<Option<Self::Delta>, Error> {
        Err(Error::InvalidBackup)
    }

    /// After a merge: checks whether another version of the application has written the state, and reports any mismatch
    /// to the callback. If this page records itself as the newest version, returns the delta of that change.
    fn review(&mut self, _: Author, _now_ms: u64, _: &mut dyn FnMut(Error)) -> Option<Self::Delta> {
        None
    }
}
