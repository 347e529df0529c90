//! The pieces that one store has, as far as this page knows.

use alloc::vec::Vec;
use core::mem::take;

use seesaw_protocol::kept::PieceId;

use crate::shared::limits::{CROWDED_BYTES, CROWDED_PIECES, SLACK_BYTES, SMALL_PIECE_BYTES};
use crate::shared::value::{State, Value};

/// A piece that is merged into the state.
#[derive(Debug)]
pub(super) struct Merged<D> {
    pub(super) id: PieceId,
    pub(super) delta: D,
    /// The length of the plaintext.
    pub(super) bytes: usize,
    /// The delta's [weight](Value::weigh).
    pub(super) weight: usize,
    /// Whether it is this page's work to join the piece with others, and to purge what the piece has removed.
    pub(super) is_own: bool,
    /// Whether this page has just written the piece, and has yet to split it.
    pub(super) awaits_split: bool,
}

impl<D> Merged<D> {
    pub(super) fn new<V: Value<Delta = D>>(
        id: PieceId,
        delta: D,
        bytes: usize,
        is_own: bool,
    ) -> Self {
        Self { id, weight: V::weigh(&delta), delta, bytes, is_own, awaits_split: false }
    }

    fn size(&self) -> usize {
        self.bytes.max(self.weight)
    }
}

/// Why a piece is not merged into the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flaw {
    /// The piece failed to decrypt, so it may be deleted.
    Forged,
    /// This page could not decode or merge the piece. Another page may be able to, so the piece must stay.
    Unreadable,
}

#[derive(Debug, Default)]
pub(super) struct PieceIndex<D> {
    /// The oldest piece comes first.
    merged: Vec<Merged<D>>,
    /// These are listed so that the store does not send them again.
    flawed: Vec<(PieceId, Flaw)>,
    /// The join of the merged pieces.
    stored: D,
}

/// Following the store.
impl<D: State> PieceIndex<D> {
    /// Records a confirmed write of this page.
    pub(super) fn replace(&mut self, old: &[PieceId], new: Merged<D>) {
        self.remove(old);
        self.stored.merge(&new.delta);
        self.merged.push(new);
    }

    pub(super) fn add_flawed(&mut self, id: PieceId, flaw: Flaw) {
        self.flawed.push((id, flaw));
    }

    /// Records the `new` pieces of a response, whose join is `arrived`, and the pieces that are `gone`. Returns the data
    /// that the store has lost, which is the content of those pieces that no other piece has.
    pub(super) fn update<V: Value<Delta = D>>(
        &mut self,
        new: Vec<Merged<D>>,
        arrived: Option<&D>,
        gone: &[PieceId],
    ) -> Option<D> {
        match arrived {
            // A copy opens a large room faster than a merge.
            Some(arrived) if self.merged.is_empty() => self.stored.clone_from(arrived),
            Some(arrived) => _ = self.stored.merge(arrived),
            None => {}
        }
        let vanished = self.remove(gone);
        self.merged.extend(new);

        let is_replaced =
            |old: &Merged<D>| arrived.is_some_and(|new| V::missing(new, &old.delta).is_none());
        if vanished.iter().all(is_replaced) {
            return None;
        }
        // The first parts of a split piece have arrived earlier, so only all pieces together can tell.
        let before = take(&mut self.stored);
        for piece in &self.merged {
            self.stored.merge(&piece.delta);
        }
        V::missing(&self.stored, &before)
    }

    pub(super) fn mark_all_unreadable(&mut self) {
        let flawed = Vec::from_iter(self.ids().into_iter().map(|id| (id, Flaw::Unreadable)));
        *self = Self { flawed, ..Self::default() };
    }

    pub(super) fn cancel_splits(&mut self) {
        for piece in &mut self.merged {
            piece.awaits_split = false;
        }
    }

    /// Removes these pieces, and returns those of them that were merged.
    fn remove(&mut self, ids: &[PieceId]) -> Vec<Merged<D>> {
        self.flawed.retain(|(id, _)| !ids.contains(id));
        self.merged.extract_if(.., |piece| ids.contains(&piece.id)).collect()
    }
}

/// What a plan asks.
impl<D> PieceIndex<D> {
    pub(super) fn ids(&self) -> Vec<PieceId> {
        let flawed = self.flawed.iter().map(|(id, _)| *id);
        self.pieces().map(|piece| piece.id).chain(flawed).collect()
    }

    pub(super) const fn len(&self) -> usize {
        self.merged.len() + self.flawed.len()
    }

    /// The state that a newcomer would get from the store.
    pub(super) const fn stored(&self) -> &D {
        &self.stored
    }

    /// The merged pieces, the oldest first.
    pub(super) fn pieces(&self) -> impl Iterator<Item = &Merged<D>> {
        self.merged.iter()
    }

    pub(super) fn get(&self, id: PieceId) -> Option<&Merged<D>> {
        self.pieces().find(|piece| piece.id == id)
    }

    pub(super) fn largest_first(&self) -> Vec<&Merged<D>> {
        largest_first(self.pieces())
    }

    pub(super) fn forged(&self) -> impl Iterator<Item = PieceId> {
        self.flawed.iter().filter(|(_, flaw)| *flaw == Flaw::Forged).map(|(id, _)| *id)
    }

    pub(super) fn awaiting_split(&self) -> Option<&Merged<D>> {
        self.pieces().find(|piece| piece.awaits_split)
    }

    pub(super) fn is_all_own(&self) -> bool {
        self.pieces().all(|piece| piece.is_own)
    }

    /// The [weight](Value::weigh) of all merged pieces.
    pub(super) fn weight(&self) -> usize {
        self.pieces().map(|piece| piece.weight).sum()
    }

    /// Whether the pieces are mostly outdated or repeated, given the size of the state.
    pub(super) fn is_bloated(&self, state_bytes: usize) -> bool {
        self.pieces().map(Merged::size).sum::<usize>() > 2 * state_bytes + SLACK_BYTES
    }

    /// Whether the store is on its way to the limits of a room.
    pub(super) fn is_crowded(&self) -> bool {
        let bytes: usize = self.pieces().map(|piece| piece.bytes).sum();
        self.len() >= CROWDED_PIECES || bytes >= CROWDED_BYTES
    }

    /// The pieces that are less than half full.
    pub(super) fn loose(&self) -> impl Iterator<Item = &Merged<D>> {
        self.pieces().filter(|piece| piece.weight < SMALL_PIECE_BYTES / 2)
    }

    /// This page's own loose pieces that are worth joining, the smallest first.
    ///
    /// A piece stays if it is larger than all smaller pieces together. Each byte is then rewritten only a few times, so
    /// the cost of saving a change stays close to the size of the change.
    pub(super) fn own_worth_joining(&self) -> Vec<&Merged<D>> {
        let pieces = largest_first(self.loose().filter(|piece| piece.is_own));
        let mut smaller: usize = pieces.iter().map(|piece| piece.size()).sum();
        let mut staying = 0;
        for piece in &pieces {
            smaller -= piece.size();
            if piece.size() <= smaller {
                break;
            }
            staying += 1;
        }
        pieces[staying..].iter().rev().copied().collect()
    }
}

/// Sorts by insertion, because the standard library's sort would add kilobytes to a page's download.
fn largest_first<'a, D>(pieces: impl Iterator<Item = &'a Merged<D>>) -> Vec<&'a Merged<D>> {
    let mut sorted: Vec<&Merged<D>> = Vec::new();
    for piece in pieces {
        sorted.insert(sorted.partition_point(|other| other.size() >= piece.size()), piece);
    }
    sorted
}
