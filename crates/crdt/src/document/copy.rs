//! Writes nodes again under new dots, without knowing their types.

use alloc::vec;

use super::{
    dots::{Dot, Span},
    nodes::{ByDot, ByParent, Form, Node},
    writer::Writer,
};
use crate::error::Error;

/// Whether the copies of rows and keys stand for their originals.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Identity {
    /// They return to where they were.
    Same,
    /// They go to another place, and the originals may stay. Values and shares still keep their
    /// origins, which decide the winner of a register and the sum of a counter.
    New,
}

/// Adds a node, and all that is below it in `index`, to `nodes`.
pub(super) fn gather(top: &Node, index: &ByParent, nodes: &mut ByDot) {
    let mut waiting = vec![top];
    while let Some(node) = waiting.pop() {
        if nodes.insert(node.clone()) {
            waiting.extend(index.below(Span::of(node.dot)));
        }
    }
}

/// Copies `top`, and all that is below it in `index`, into `parent`.
pub(super) fn write(
    writer: &Writer<'_>,
    top: &Node,
    index: &ByParent,
    parent: Dot,
    identity: Identity,
) {
    // Siblings get their dots in order, so that the same one of equal keys is the first.
    let mut queue = vec![(top, parent)];
    let mut copied = 0;
    while let Some(&(node, parent)) = queue.get(copied) {
        copied += 1;
        let dot = writer.allocate();
        let queued = queue.len();
        queue.extend(index.below(Span::of(node.dot)).map(|child| (child, dot)));
        if queue.len() > index.len() {
            // A faulty replica has made origins that lead in a circle.
            return writer.fail(Error::TooLarge);
        }

        let is_parent = queue.len() > queued || matches!(node.form, Form::Row | Form::Key);
        let origin = if identity == Identity::New && is_parent { dot } else { node.origin };
        writer.add(Node { dot, origin, parent, ..node.clone() });
    }
}
