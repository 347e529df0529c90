//! How a state is stored as several small trees, called *pieces*, so that a removal rewrites only the piece
//! that held the removed value.
//!
//! The trees that these functions return remove only what `self` has removed, so any subset of them can be merged.

use super::{NODE_BYTES, SPAN_BYTES, Tree};
use crate::document::{
    dots::{Dot, Dots, Span},
    nodes::Node,
};

#[doc(hidden)]
impl Tree {
    /// Returns whether `piece` holds a value that this tree has removed or overwritten, or whose parent it has removed.
    pub fn outdates(&self, piece: &Self) -> bool {
        // A page asks this of every piece before each purge. So both trees are walked side by side, in the order of
        // their dots, which is several times faster than a search for each node.
        for span in piece.seen.spans() {
            let seen = self.seen.span_of(span.first());
            let mut live = self.nodes.within(span);
            for node in piece.nodes.within(span) {
                let is_seen =
                    seen.is_some_and(|it| it.contains(node.dot)) || self.seen.contains(node.dot);
                let is_outdated = if is_seen {
                    !live.any(|it| it.dot == node.dot)
                } else {
                    self.is_removed(node.parent)
                };
                if is_outdated {
                    return true;
                }
            }
        }
        false
    }

    /// Returns whether both trees hold one of the same values.
    pub fn overlaps(&self, other: &Self) -> bool {
        let mut candidates = other.seen.spans().flat_map(|span| self.nodes.within(span));
        candidates.any(|node| other.nodes.get(node.dot).is_some())
    }

    /// Returns a tree with this tree's removals and none of its values, if it removes anything.
    pub fn removals(&self) -> Option<Self> {
        if self.seen.count() == self.nodes.len() as u64 {
            return None;
        }
        let mut removals = Self::default();
        self.add_removals(Dot::ROOT, Dot::END, &mut removals);
        Some(removals)
    }

    /// Returns the part of `delta` that would change this tree in a merge, if there is one.
    pub fn missing(&self, delta: &Self) -> Option<Self> {
        let mut missing = Self::default();
        for span in delta.seen.without(&self.seen) {
            missing.see(span);
            for node in delta.nodes.within(span) {
                missing.push(node.clone());
            }
        }
        for node in delta.seen.spans().flat_map(|span| self.nodes.within(span)) {
            if delta.nodes.get(node.dot) != Some(node) {
                missing.see(Span::of(node.dot));
            }
        }
        (!missing.is_empty()).then_some(missing)
    }

    /// Returns `piece` without what this state has removed, or `None` if its [size](Self::size) would
    /// exceed `limit`.
    pub fn prune(&self, piece: &Self, limit: usize) -> Option<Self> {
        let live = || piece.nodes.iter().filter(|node| !self.is_removed(node.dot));
        let mut left = limit;
        for node in live() {
            left = left.checked_sub(size_of_node(node))?;
        }

        let mut pruned = Self { seen: self.close_gaps(&piece.seen), ..Self::default() };
        if pruned.seen.span_count() * SPAN_BYTES > left {
            return None;
        }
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

    /// Returns the next part of an [oversized](Self::is_oversized) piece that this state has merged, and whether that
    /// part is the last. It has about `limit` bytes, and lacks what this state has removed.
    ///
    /// The part leaves out what the `others` have, as far as they are not oversized. So any page can go on with a split.
    pub fn next_part(&self, oversized: &Self, others: &[&Self], limit: usize) -> (Self, bool) {
        let mut covered = Dots::default();
        for piece in others.iter().filter(|piece| !piece.is_oversized(limit)) {
            // A piece that still holds a removed value does not record its removal.
            let mut outdated = Dots::default();
            for node in piece.nodes.iter().filter(|node| self.is_removed(node.dot)) {
                outdated.insert(Span::of(node.dot));
            }
            for span in piece.seen.without(&outdated) {
                covered.insert(span);
            }
        }

        let mut part = Self::default();
        for span in oversized.seen.without(&covered) {
            if part.size() >= limit {
                return (part, false);
            }
            for node in self.nodes.within(span) {
                if part.node_bytes > 0 && part.size() + size_of_node(node) > limit {
                    part.see(Span { end: node.dot.number, ..span });
                    return (part, false);
                }
                part.push(node.clone());
            }
            part.see(span);
        }
        (part, true)
    }

    /// Returns `dots` with each gap between two spans that this state has removed entirely. A piece that has overwritten
    /// scattered values would otherwise keep a span for each of them for ever.
    fn close_gaps(&self, dots: &Dots) -> Dots {
        let mut closed = dots.clone();
        for (before, after) in dots.spans().zip(dots.spans().skip(1)) {
            if before.writer != after.writer {
                continue;
            }
            let gap = Span { start: before.end, end: after.start, ..before };
            let is_seen = self.seen.span_of(gap.first()).is_some_and(|seen| gap.end <= seen.end);
            if is_seen && self.nodes.within(gap).next().is_none() {
                closed.insert(gap);
            }
        }
        closed
    }
}

fn size_of_node(node: &Node) -> usize {
    NODE_BYTES + node.value.len()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::document::nodes::Form;

    const fn dot(writer: u64, number: u32) -> Dot {
        Dot { writer, number }
    }

    /// The dots of two writers, each with its parent.
    const NODES: [(Dot, Dot); 5] = [
        (dot(1, 1), Dot::ROOT),
        (dot(1, 2), dot(1, 1)),
        (dot(1, 3), Dot::ROOT),
        (dot(1, 4), dot(1, 3)),
        (dot(2, 1), dot(1, 3)),
    ];

    /// The tree in which each digit of `number`, in base 3, says whether a node is unseen, removed or live.
    fn tree(mut number: u32) -> Tree {
        let mut tree = Tree::default();
        for (dot, parent) in NODES {
            let digit = number % 3;
            number /= 3;
            if digit >= 1 {
                tree.see(Span::of(dot));
            }
            if digit == 2 {
                tree.push(Node::new(dot, parent, 0, Form::Value, [].into()));
            }
        }
        tree
    }

    #[test]
    fn a_piece_is_outdated_by_the_removal_of_a_node_or_of_an_unseen_nodes_parent() {
        let trees: [Tree; 243] = core::array::from_fn(|it| tree(it.try_into().unwrap()));
        for state in &trees {
            let is_gone = |node: &Node| {
                let is_orphan = !state.seen.contains(node.dot) && state.is_removed(node.parent);
                is_orphan || state.is_removed(node.dot)
            };
            for piece in &trees {
                let expected = piece.nodes.iter().any(is_gone);
                assert_eq!(state.outdates(piece), expected, "{state:?} and {piece:?}");
            }
        }
    }
}
