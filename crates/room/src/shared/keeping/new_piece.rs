//! A piece that is being put together from changes, and from the live data of the pieces that it replaces.

use alloc::vec::Vec;

use delta_crdt::Lattice;
use seesaw_protocol::kept::PieceId;

use super::index::Merged;
use super::piece;
use crate::shared::value::Value;

pub(super) struct NewPiece<'a, V: Value> {
    /// The state of the store with this piece. Only what that state has removed is dropped.
    state: &'a V::Delta,
    delta: V::Delta,
    /// The sum of the [sizes](Value::size_of) of the parts of `delta`.
    size: usize,
    replaces: Vec<PieceId>,
    /// The total length of the replaced pieces.
    freed_bytes: usize,
}

impl<'a, V: Value> NewPiece<'a, V> {
    pub(super) fn new(state: &'a V::Delta, changes: V::Delta) -> Self {
        Self {
            state,
            size: V::size_of(&changes),
            delta: changes,
            replaces: Vec::new(),
            freed_bytes: 0,
        }
    }

    pub(super) const fn delta(&self) -> &V::Delta {
        &self.delta
    }

    pub(super) const fn size(&self) -> usize {
        self.size
    }

    pub(super) fn replaces(&self) -> &[PieceId] {
        &self.replaces
    }

    pub(super) fn shrinks_store(&self) -> bool {
        piece::max_len(&self.delta) <= self.freed_bytes
    }

    pub(super) fn add(&mut self, changes: &V::Delta) {
        self.size += V::size_of(changes);
        self.delta.merge(changes);
    }

    /// Takes over the live data of an `old` piece, unless the new piece would grow beyond `max_size`. Returns whether it
    /// has done so.
    pub(super) fn take(&mut self, old: &Merged<V::Delta>, max_size: usize) -> bool {
        if self.replaces.contains(&old.id) {
            return false;
        }

        // Values that the new piece has already take no space.
        let space = max_size.saturating_sub(self.size);
        let is_copy = V::overlaps(&self.delta, &old.delta);
        let limit = if is_copy { usize::MAX } else { space };
        let Some(live) = V::prune(self.state, &old.delta, limit) else { return false };
        let addition = if is_copy { V::missing(&self.delta, &live) } else { Some(live) };
        if let Some(addition) = addition {
            if V::weigh(&addition) > space {
                return false;
            }
            self.add(&addition);
        }

        self.replaces.push(old.id);
        self.freed_bytes += old.bytes;
        true
    }

    /// [Takes](Self::take) each of these pieces that fits.
    pub(super) fn fill<'b>(
        &mut self,
        pieces: impl IntoIterator<Item = &'b Merged<V::Delta>>,
        max_size: usize,
    ) where
        V::Delta: 'b,
    {
        for piece in pieces {
            self.take(piece, max_size);
        }
    }

    /// The piece's content, and the pieces that it replaces.
    pub(super) fn finish(self) -> (V::Delta, Vec<PieceId>) {
        (self.delta, self.replaces)
    }
}

// A derived implementation would require `V: Clone`.
impl<V: Value> Clone for NewPiece<'_, V> {
    fn clone(&self) -> Self {
        Self { delta: self.delta.clone(), replaces: self.replaces.clone(), ..*self }
    }
}
