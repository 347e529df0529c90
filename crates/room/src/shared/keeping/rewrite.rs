//! Replaces pieces that hold removed data, or that are oversized, with small ones. Each takes one request.
//!
//! A rewrite must not store a removal before the value that has taken the removed one's place. So rewrites are planned
//! while a request leaves nothing unsent, and begin once that request has succeeded. They hold the state of that moment,
//! all of which the store then has, so later changes can be written in between.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use seesaw_protocol::kept::PieceId;

use super::index::{Merged, PieceIndex, is_bloated};
use crate::shared::value::{State, Value};

/// A piece to add, and the pieces that it and those before it replace.
#[derive(Debug)]
pub(super) struct Rewrite<D> {
    pub(super) delta: D,
    pub(super) replaced: Vec<PieceId>,
    /// Whether it counts towards the [rate of purges](super::purge). The split of a page's own write does not, because
    /// it is no larger than that write.
    pub(super) is_purge: bool,
}

/// The rewrites that remain, in the order in which they must be stored.
#[derive(Debug, Default)]
pub(super) struct Rewrites<D>(VecDeque<Rewrite<D>>);

impl<D: State> Rewrites<D> {
    /// Plans the split of this page's oversized pieces. If it `may_purge`, also plans to replace all pieces that hold
    /// removed data. The pieces that are `leaving` are being replaced already.
    pub(super) fn plan<V: Value<Delta = D>>(
        index: &PieceIndex<D>,
        leaving: &[PieceId],
        value: &V,
        may_purge: bool,
    ) -> Self {
        // A write with large changes has no space to join the loose pieces.
        let loose = index.loose(|id| !leaving.contains(&id));
        let is_due = |(id, piece): &(PieceId, &Merged<D>)| {
            let is_loose = loose.iter().any(|(_, other)| other == id);
            piece.awaits_split || (may_purge && (is_loose || value.outdates(&piece.delta)))
        };
        let pieces = index.merged().filter(|(id, _)| !leaving.contains(id));
        let (mut old, mut staying): (Vec<_>, Vec<_>) = pieces.partition(is_due);
        if may_purge && is_bloated(staying.iter().map(|(_, it)| it.size).sum(), value.size()) {
            old.append(&mut staying);
        }
        if old.is_empty() {
            return Self::default();
        }

        let is_purge = old.iter().any(|(_, piece)| !piece.awaits_split);
        let [old_deltas, staying_deltas] = [&old, &staying]
            .map(|pieces| Vec::from_iter(pieces.iter().map(|(_, piece)| &piece.delta)));
        let mut rewrites = VecDeque::new();
        for (delta, indices) in value.split(&old_deltas, &staying_deltas) {
            let replaced = indices.into_iter().map(|index| old[index].0).collect();
            rewrites.push_back(Rewrite { delta, replaced, is_purge });
        }
        Self(rewrites)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether a remaining rewrite replaces this piece.
    pub(super) fn replaces(&self, id: PieceId) -> bool {
        self.0.iter().any(|rewrite| rewrite.replaced.contains(&id))
    }

    pub(super) fn pop(&mut self) -> Option<Rewrite<D>> {
        self.0.pop_front()
    }
}
