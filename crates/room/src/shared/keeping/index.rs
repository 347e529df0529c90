//! The pieces that one store has, as far as this page knows, and the choice of those that the next write replaces.

use alloc::vec::Vec;
use core::cmp::Reverse;

use seesaw_protocol::kept::PieceId;

use crate::shared::limits::{
    LOOSE_PIECES, MERGED_BYTES, SLACK_BYTES, SMALL_PIECE_BYTES, TAKE_OVER_BYTES,
};
use crate::shared::value::{State, Value};

/// The result of reading a piece.
#[derive(Debug)]
pub(super) enum Content<D> {
    Merged(Merged<D>),
    /// The piece failed to decrypt, so it may be deleted.
    Forged,
    /// This page could not decode or merge the piece. Another page may be able to, so the piece must stay.
    Unreadable,
}

/// A piece that is merged into the state.
#[derive(Debug)]
pub(super) struct Merged<D> {
    pub(super) delta: D,
    /// The length of the plaintext, or the weight if that is more.
    pub(super) size: usize,
    /// The delta's [weight](Value::weigh).
    weight: usize,
    /// Whether this page has written the piece, and has yet to split it.
    pub(super) awaits_split: bool,
}

impl<D> Merged<D> {
    /// `bytes` is the length of the plaintext. `is_own` says that this page has written the piece.
    pub(super) fn new<V: Value<Delta = D>>(delta: D, bytes: usize, is_own: bool) -> Self {
        let weight = V::weigh(&delta);
        let awaits_split = is_own && V::is_oversized(&delta);
        Self { delta, size: bytes.max(weight), weight, awaits_split }
    }
}

/// The oldest piece comes first.
#[derive(Debug, Default)]
pub(super) struct PieceIndex<D>(Vec<(PieceId, Content<D>)>);

impl<D: State> PieceIndex<D> {
    pub(super) fn ids(&self) -> Vec<PieceId> {
        self.0.iter().map(|(id, _)| *id).collect()
    }

    pub(super) fn insert(&mut self, id: PieceId, content: Content<D>) {
        self.remove(id);
        self.0.push((id, content));
    }

    /// Removes a piece, and returns its delta if it was merged.
    pub(super) fn remove(&mut self, id: PieceId) -> Option<D> {
        let position = self.0.iter().position(|(other, _)| *other == id)?;
        match self.0.remove(position) {
            (_, Content::Merged(piece)) => Some(piece.delta),
            _ => None,
        }
    }

    pub(super) fn merged(&self) -> impl DoubleEndedIterator<Item = (PieceId, &Merged<D>)> {
        self.0.iter().filter_map(|(id, content)| match content {
            Content::Merged(piece) => Some((*id, piece)),
            Content::Forged | Content::Unreadable => None,
        })
    }

    /// The deltas of these pieces, as far as they were merged.
    pub(super) fn deltas<'a>(&'a self, ids: &'a [PieceId]) -> impl Iterator<Item = &'a D> {
        self.merged().filter(|(id, _)| ids.contains(id)).map(|(_, piece)| &piece.delta)
    }

    /// The join of these pieces.
    pub(super) fn join(&self, ids: &[PieceId]) -> D {
        let mut deltas = self.deltas(ids);
        let mut joined = deltas.next().cloned().unwrap_or_default();
        for delta in deltas {
            joined.merge(delta);
        }
        joined
    }

    /// The total weight of the pieces that were merged.
    pub(super) fn weight(&self) -> usize {
        self.merged().map(|(_, piece)| piece.weight).sum()
    }

    /// Whether the pieces are far larger than a state of this size.
    pub(super) fn is_bloated(&self, state_bytes: usize) -> bool {
        is_bloated(self.merged().map(|(_, piece)| piece.size).sum(), state_bytes)
    }

    /// For a state that is not split: chooses the pieces that the next write joins into its new piece. `state_bytes`
    /// is the size of the state, and `wants_all` asks for all pieces that can be replaced.
    pub(super) fn to_compact(&self, state_bytes: usize, wants_all: bool) -> Vec<PieceId> {
        let pieces = self.largest_first();
        let chosen = if state_bytes > MERGED_BYTES {
            // A single piece with the whole state could exceed a store's size limit, so compact nothing.
            &[]
        } else if wants_all || self.is_bloated(state_bytes) {
            &pieces[..]
        } else {
            worth_joining(&pieces)
        };
        chosen.iter().map(|(_, id)| *id).collect()
    }

    /// For a state that is split: chooses the pieces whose live data the next write takes over, if its changes have
    /// this weight. The new piece stays small. Only pieces for which `is_free` holds are chosen.
    pub(super) fn to_take_over<V: Value<Delta = D>>(
        &self,
        value: &V,
        changes_weight: usize,
        is_free: impl Fn(PieceId) -> bool,
    ) -> Vec<PieceId> {
        let mut chosen = Vec::new();
        let mut space = SMALL_PIECE_BYTES.saturating_sub(changes_weight);

        // A value that is overwritten again and again stays in a tiny piece, which each write replaces.
        let excess = (self.weight() + changes_weight).saturating_sub(value.weight());
        if excess > 0 {
            let mut allowance = TAKE_OVER_BYTES.min(space);
            for (id, piece) in self.merged().rev().filter(|(id, _)| is_free(*id)) {
                if piece.weight > excess + allowance {
                    // Too much of this piece would be left, even if it held all the removed data.
                    continue;
                }
                let Some(pruned) = value.prune(&piece.delta, allowance) else { continue };
                let live_weight = V::weigh(&pruned);
                if live_weight < piece.weight {
                    chosen.push(id);
                    allowance -= live_weight;
                    space -= live_weight;
                }
            }
        }

        for (size, id) in self.loose(|id| is_free(id) && !chosen.contains(&id)) {
            let Some(rest) = space.checked_sub(size) else { break };
            space = rest;
            chosen.push(id);
        }
        chosen
    }

    /// If many free pieces are less than half full, returns those to join with their sizes, the smallest first.
    pub(super) fn loose(&self, is_free: impl Fn(PieceId) -> bool) -> Vec<(usize, PieceId)> {
        let mut loose = self.largest_first();
        loose.retain(|&(Reverse(size), id)| size < SMALL_PIECE_BYTES / 2 && is_free(id));
        worth_joining(&loose).iter().rev().map(|&(Reverse(size), id)| (size, id)).collect()
    }

    /// The pieces that may be replaced, with their sizes.
    fn largest_first(&self) -> Vec<(Reverse<usize>, PieceId)> {
        let mut pieces = Vec::new();
        for (id, content) in &self.0 {
            let piece = match content {
                Content::Merged(piece) => (Reverse(piece.size), *id),
                Content::Forged => (Reverse(0), *id),
                Content::Unreadable => continue,
            };
            pieces.insert(pieces.partition_point(|other| *other < piece), piece);
        }
        pieces
    }
}

/// Whether pieces with so many bytes are mostly outdated or repeated.
pub(super) const fn is_bloated(total_bytes: usize, state_bytes: usize) -> bool {
    total_bytes > 2 * state_bytes + SLACK_BYTES
}

/// Of many pieces, the largest first, returns the small ones.
///
/// A piece stays if it is larger than all smaller pieces together. Each byte is then rewritten only a few times, so the
/// cost of saving a change stays close to the size of the change.
fn worth_joining(pieces: &[(Reverse<usize>, PieceId)]) -> &[(Reverse<usize>, PieceId)] {
    if pieces.len() < LOOSE_PIECES {
        return &[];
    }
    let mut smaller_bytes: usize = pieces.iter().map(|(Reverse(bytes), _)| bytes).sum();
    let large = pieces.iter().take_while(|(Reverse(bytes), _)| {
        smaller_bytes -= bytes;
        *bytes > smaller_bytes
    });
    &pieces[large.count()..]
}

#[cfg(test)]
mod tests {
    use delta_crdt::Max;

    use super::*;
    use crate::shared::value::Plain;

    fn index(pieces: u8, bytes: usize) -> PieceIndex<Max<u8>> {
        let content = |id| Content::Merged(Merged::new::<Plain<_>>(Max::new(id), bytes, false));
        PieceIndex((0..pieces).map(|id| ([id; 16], content(id))).collect())
    }

    #[test]
    fn a_full_room_is_joined_unless_no_store_would_take_its_state_as_one_piece() {
        let index = index(2, 1);
        assert_eq!(index.to_compact(MERGED_BYTES, true), index.ids());
        assert!(index.to_compact(seesaw_protocol::kept::PIECE_BYTES, true).is_empty());
    }

    #[test]
    fn pieces_that_are_mostly_outdated_are_all_joined() {
        let index = index(3, SLACK_BYTES);

        assert!(index.to_compact(SLACK_BYTES, false).is_empty());
        assert_eq!(index.to_compact(SLACK_BYTES - 1, false), index.ids());
    }
}
