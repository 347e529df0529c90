//! How two replicas find what one of them lacks, without sending a state.

use alloc::vec::Vec;

use super::Tree;
use crate::document::dots::{Dot, Dots, Span};

/// The most runs in a summary. A run takes about 11 bytes, and a removal is answered with the gaps
/// in one run. At the 30,000 nodes of a full state, both come to about a kilobyte.
pub(super) const MAX_RUNS: usize = 128;

/// The fewest nodes in a run but the last. Their gaps cost about as much as another run.
const MIN_RUN_NODES: usize = 16;

/// A short description of a [`Tree`], from which another replica computes what that tree lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    pub(super) seen: Dots,
    pub(super) runs: Vec<Run>,
}

/// The nodes from one dot up to the start of the next run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Run {
    pub(super) start: Dot,
    /// The exclusive or of the digests of the nodes' dots.
    pub(super) hash: u64,
}

impl Tree {
    /// Describes the tree for [`delta_since`](Self::delta_since) at another replica.
    pub fn summary(&self) -> Summary {
        let run_nodes = self.nodes.len().div_ceil(MAX_RUNS).max(MIN_RUN_NODES);
        let mut runs = Vec::<Run>::new();
        for (index, node) in self.nodes.iter().enumerate() {
            match runs.last_mut() {
                Some(run) if index % run_nodes != 0 => run.hash ^= node.dot.digest(),
                _ => runs.push(Run { start: node.dot, hash: node.dot.digest() }),
            }
        }
        Summary { seen: self.seen.clone(), runs }
    }

    /// Returns a delta that has the same effect on the summarised tree as the whole of `self`.
    ///
    /// The delta of two equal trees is empty. Otherwise it may repeat some removals.
    pub fn delta_since(&self, summary: &Summary) -> Self {
        let mut delta = Self::default();
        for span in self.seen.without(&summary.seen) {
            delta.see(span);
        }
        let mut runs = summary.runs.clone();
        let mut started = 0;
        for node in self.nodes.iter() {
            while runs.get(started).is_some_and(|run| !node.dot.is_before(run.start)) {
                started += 1;
            }
            if !summary.seen.contains(node.dot) {
                delta.push(node.clone());
            } else if let Some(run) = runs[..started].last_mut() {
                run.hash ^= node.dot.digest();
            }
        }
        for (index, run) in runs.iter().enumerate().filter(|(_, run)| run.hash != 0) {
            self.add_removals(
                run.start,
                runs.get(index + 1).map_or(Dot::END, |it| it.start),
                &mut delta,
            );
        }
        delta
    }

    /// Adds to `delta` the dots in `start..end` that are seen and have no node.
    pub(super) fn add_removals(&self, start: Dot, end: Dot, delta: &mut Self) {
        for mut span in self.seen.spans_from(start).take_while(|it| it.first().is_before(end)) {
            if span.contains(start) {
                span.start = start.number;
            }
            if span.contains(end) {
                span.end = end.number;
            }
            for node in self.nodes.within(span) {
                delta.see(Span { end: node.dot.number, ..span });
                span.start = node.dot.number + 1;
            }
            delta.see(span);
        }
    }
}
