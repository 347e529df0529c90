//! The pieces that one store has, as far as this page knows, and the choice of those to compact.

use alloc::vec::Vec;
use core::cmp::Reverse;

use seesaw_protocol::kept::PieceId;

use super::piece;
use crate::shared::limits::{LOOSE_PIECES, MERGED_BYTES, SLACK_BYTES};
use crate::shared::value::State;

/// The result of reading a piece.
#[derive(Debug)]
pub(super) enum Content {
    /// The piece is merged into the state. It has its plaintext, and its
    /// [weight](crate::shared::Value::weigh).
    Merged { bytes: Vec<u8>, weight: usize },
    /// The piece failed to decrypt, so it may be deleted.
    Forged,
    /// This page could not decode or merge the piece. Another page may be able to, so the piece must stay.
    Unreadable,
}

#[derive(Debug, Default)]
pub(super) struct PieceIndex(Vec<(PieceId, Content)>);

impl PieceIndex {
    pub(super) fn ids(&self) -> Vec<PieceId> {
        self.0.iter().map(|(id, _)| *id).collect()
    }

    pub(super) fn insert(&mut self, id: PieceId, content: Content) {
        self.remove(id);
        self.0.push((id, content));
    }

    pub(super) fn remove(&mut self, id: PieceId) {
        self.0.retain(|(other, _)| *other != id);
    }

    /// The delta of a piece that was merged.
    pub(super) fn delta<D: State>(&self, id: PieceId) -> Option<D> {
        match self.0.iter().find(|(other, _)| *other == id)? {
            (_, Content::Merged { bytes, .. }) => piece::decode(bytes).map(|(_, delta)| delta),
            _ => None,
        }
    }

    /// The total weight of the pieces that were merged.
    pub(super) fn weight(&self) -> usize {
        let weight = |(_, content): &(PieceId, Content)| match content {
            Content::Merged { weight, .. } => *weight,
            Content::Forged | Content::Unreadable => 0,
        };
        self.0.iter().map(weight).sum()
    }

    /// Chooses the pieces that the next write joins into its new piece. `state_bytes` is the size of the state, and
    /// `wants_all` asks for all pieces that can be replaced.
    pub(super) fn to_compact(&self, state_bytes: usize, wants_all: bool) -> Vec<PieceId> {
        let sort_key = |(id, content): &(PieceId, Content)| match content {
            Content::Merged { bytes, .. } => Some((Reverse(bytes.len()), *id)),
            Content::Forged => Some((Reverse(0), *id)),
            Content::Unreadable => None,
        };
        // The pieces that may be replaced, largest first.
        let mut pieces = Vec::new();
        for piece in self.0.iter().filter_map(sort_key) {
            pieces.insert(pieces.partition_point(|other| *other < piece), piece);
        }
        let total_bytes: usize = pieces.iter().map(|(Reverse(bytes), _)| bytes).sum();

        // How many of the largest pieces stay as they are.
        let untouched_count = if state_bytes > MERGED_BYTES {
            // A single piece with the whole state could exceed a store's size limit, so compact nothing.
            pieces.len()
        } else if wants_all || total_bytes > 2 * state_bytes + SLACK_BYTES {
            0
        } else if pieces.len() < LOOSE_PIECES {
            pieces.len()
        } else {
            // A piece stays if it is larger than all smaller pieces together. Each byte is then rewritten only a few
            // times, so the cost of saving a change stays close to the size of the change.
            let mut smaller_bytes = total_bytes;
            let large = pieces.iter().take_while(|(Reverse(bytes), _)| {
                smaller_bytes -= bytes;
                *bytes > smaller_bytes
            });
            large.count()
        };
        pieces[untouched_count..].iter().map(|(_, id)| *id).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_room_is_joined_unless_no_store_would_take_its_state_as_one_piece() {
        let piece = |id| ([id; 16], Content::Merged { bytes: [id].into(), weight: 1 });
        let index = PieceIndex([1, 2].map(piece).into());
        assert_eq!(index.to_compact(MERGED_BYTES, true), index.ids());
        assert!(index.to_compact(seesaw_protocol::kept::PIECE_BYTES, true).is_empty());
    }

    #[test]
    fn pieces_that_are_mostly_outdated_are_all_joined() {
        let bytes = || alloc::vec![0; SLACK_BYTES];
        let piece = |id| ([id; 16], Content::Merged { bytes: bytes(), weight: 1 });
        let index = PieceIndex([1, 2, 3].map(piece).into());

        assert!(index.to_compact(SLACK_BYTES, false).is_empty());
        assert_eq!(index.to_compact(SLACK_BYTES - 1, false), index.ids());
    }
}
