//! Writes nodes again under new dots, without knowing their types.
//!
//! Two things depend on dots. The greatest dot of a register wins, so the copies keep their order.
//! And a counter counts one share of each writer, so shares must keep different writers. They go to
//! [aliases](Writer::alias).

use alloc::{vec, vec::Vec};

use super::{
    dots::{Dot, Span},
    nodes::{ByDot, ByParent, Node},
    varint,
    writer::Writer,
};

/// The dot of each original with that of its copy, in the order of the originals.
pub(super) struct Copies(Vec<(Dot, Dot)>);

impl Copies {
    pub(super) fn of(&self, original: Dot) -> Option<Dot> {
        self.index(original).map(|index| self.0[index].1)
    }

    fn index(&self, original: Dot) -> Option<usize> {
        self.0.binary_search_by_key(&original, |(dot, _)| *dot).ok()
    }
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

/// Adds copies of the nodes to the delta. The topmost ones go below `new_parent`, if there is one.
/// The copies of fallbacks are fallbacks, and so are those of the `hidden` nodes.
pub(super) fn write(
    writer: &Writer<'_>,
    nodes: &ByDot,
    hidden: &ByDot,
    new_parent: Option<Dot>,
) -> Copies {
    let is_fallback = |node: &Node| node.dot.is_fallback() || hidden.get(node.dot).is_some();
    let mut copies = Copies(Vec::new());
    for node in nodes.iter() {
        let copy = if is_fallback(node) { writer.allocate_fallback() } else { writer.allocate() };
        copies.0.push((node.dot, copy));
    }
    let mut fields = ByParent::default();
    for node in nodes.iter() {
        let parent = match new_parent {
            Some(new_parent) if nodes.get(node.parent).is_none() => new_parent,
            _ => node.parent,
        };
        fields.insert(&Node { parent, ..node.clone() });
    }
    let sorted: Vec<_> = fields.iter().collect();
    for field in sorted.chunk_by(|one, next| (one.parent, one.label) == (next.parent, next.label)) {
        if field.iter().all(|node| may_be_share(node) && !is_fallback(node)) {
            keep_shares_apart(writer, field, nodes, &mut copies);
        }
    }
    for node in sorted {
        let dot = copies.of(node.dot).unwrap_or(node.dot);
        let parent = copies.of(node.parent).unwrap_or(node.parent);
        writer.add(dot, parent, node.label, &node.value);
    }
    copies
}

fn may_be_share(node: &Node) -> bool {
    let mut bytes = &*node.value;
    varint::take(&mut bytes).is_some() && bytes.is_empty()
}

/// Gives each share in the copy of a field a writer that has no other node there.
fn keep_shares_apart(writer: &Writer<'_>, field: &[&Node], originals: &ByDot, copies: &mut Copies) {
    let is_copied = originals.get(field[0].parent).is_some();
    let staying = writer.tree.children().field(field[0].parent, field[0].label);
    let staying = staying.filter(|node| !is_copied && !writer.removes(node.dot));
    let taken: Vec<_> = staying.map(|node| node.dot.writer).collect();
    let is_free = |id: &u64| taken.binary_search(id).is_err();
    let owner = |node: &Node| (node.dot.writer, originals.get(node.dot).map(|it| it.parent));
    let shares: Vec<_> = field.chunk_by(|one, next| owner(one) == owner(next)).collect();
    if shares.len() == 1 && is_free(&writer.edit.unspent().writer) {
        return;
    }
    for (share, alias) in shares.into_iter().zip((writer.alias()..).filter(is_free)) {
        for node in share {
            if let Some(index) = copies.index(node.dot) {
                copies.0[index].1 = writer.allocate_as(alias);
            }
        }
    }
}
