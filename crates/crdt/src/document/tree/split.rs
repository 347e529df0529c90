//! How a state is stored as several small trees, called *pieces*, so that a removal rewrites only the piece
//! that held the removed value.
//!
//! In all of these functions, `self` is the state. The trees that they return remove only what the state has
//! removed, so any subset of them can be merged.

use alloc::vec::Vec;

use super::{NODE_BYTES, SPAN_BYTES, Tree};
use crate::document::{
    dots::{Dots, Span},
    nodes::Node,
};

#[doc(hidden)]
impl Tree {
    /// Returns whether `piece` holds a value that this state has removed or overwritten.
    pub fn outdates(&self, piece: &Self) -> bool {
        piece.nodes.iter().any(|node| self.is_removed(node.dot))
    }

    /// Returns `piece` without what this state has removed, or `None` if its [size](Self::size) would
    /// exceed `limit`.
    pub fn prune(&self, piece: &Self, limit: usize) -> Option<Self> {
        let live = || piece.nodes.iter().filter(|node| !self.is_removed(node.dot));
        let mut left = limit.checked_sub(piece.seen.span_count() * SPAN_BYTES)?;
        for node in live() {
            left = left.checked_sub(size_of_node(node))?;
        }

        let mut pruned = Self { seen: piece.seen.clone(), ..Self::default() };
        for node in live() {
            pruned.push(node.clone());
        }
        Some(pruned)
    }

    /// Returns whether the values take more than `limit` without the largest, which no split can shorten.
    pub fn is_oversized(&self, limit: usize) -> bool {
        if self.node_bytes <= limit {
            return false;
        }
        let largest = self.nodes.iter().map(size_of_node).max().unwrap_or(0);
        self.node_bytes - largest > limit
    }

    /// Returns new pieces of about `limit` bytes that replace the `old` ones, without what this state has
    /// removed. Each comes with the indices of the old pieces that can go once it and those before it are
    /// stored. An old piece that this state has not merged is not replaced.
    ///
    /// The content of an [oversized](Self::is_oversized) piece is left out as far as the pieces that are
    /// `staying` have it. So a split that was interrupted goes on where it stopped.
    pub fn split(&self, old: &[&Self], staying: &[&Self], limit: usize) -> Vec<(Self, Vec<usize>)> {
        let mut stored = Dots::default();
        if old.iter().any(|piece| piece.is_oversized(limit)) {
            // An outdated piece has seen a removed value too, but does not say that it is removed.
            let reliable =
                staying.iter().filter(|it| !it.is_oversized(limit) && !self.outdates(it));
            for span in reliable.flat_map(|piece| piece.seen.spans()) {
                stored.insert(span);
            }
        }

        let mut dots = Dots::default();
        let mut last_spans = Vec::new();
        for (index, piece) in old.iter().enumerate() {
            if !piece.seen.without(&self.seen).is_empty() {
                continue;
            }
            let spans = if piece.is_oversized(limit) {
                piece.seen.without(&stored)
            } else {
                piece.seen.spans().collect()
            };
            last_spans.push((index, spans.last().copied()));
            for span in spans {
                dots.insert(span);
            }
        }

        let mut new: Vec<_> =
            self.cut(&dots, limit).into_iter().map(|it| (it, Vec::new())).collect();
        for (index, last_span) in last_spans {
            let last_dot = last_span.map(|span| Span { start: span.end - 1, ..span }.first());
            // The new pieces are in the order of their dots.
            let completes = |piece: &Self| last_dot.is_none_or(|dot| piece.seen.contains(dot));
            if let Some((_, replaced)) = new.iter_mut().find(|(piece, _)| completes(piece)) {
                replaced.push(index);
            }
        }
        new
    }

    /// Cuts the part of this state that has these dots into at least one piece.
    fn cut(&self, dots: &Dots, limit: usize) -> Vec<Self> {
        let mut pieces = Vec::new();
        let mut piece = Self::default();
        for mut span in dots.spans() {
            if piece.size() >= limit {
                pieces.push(core::mem::take(&mut piece));
            }
            for node in self.nodes.within(span) {
                if piece.node_bytes > 0 && piece.size() + size_of_node(node) > limit {
                    piece.see(Span { end: node.dot.number, ..span });
                    span.start = node.dot.number;
                    pieces.push(core::mem::take(&mut piece));
                }
                piece.push(node.clone());
            }
            piece.see(span);
        }
        pieces.push(piece);
        pieces
    }
}

fn size_of_node(node: &Node) -> usize {
    NODE_BYTES + node.value.len()
}
