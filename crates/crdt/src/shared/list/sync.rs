//! How a list is read from a tree, and how its changes are written.
//!
//! A row's node holds its first position. A move is a register below that node, so no number of
//! moves can double a row.

use alloc::vec::Vec;
use core::mem;

use super::{List, Shared};
use crate::{
    document::{
        Tree, Visit,
        chunks::Chunks,
        dots::Dot,
        marks::Marks,
        nodes::Node,
        position::Position,
        reader::Reader,
        unknown,
        visit::{Kind, Step},
        writer::{Role, Writer},
    },
    error::Error,
};

impl<T: Shared> Shared for List<T> {
    fn empty() -> Self {
        Self::new()
    }

    fn visit(&mut self, visit: Visit<'_>) {
        let visit = visit.kind(Kind::List);
        match visit.step {
            Step::Stamp(edit) => self.marks.stamp(visit, edit),
            Step::Write(writer) if self.has_missed_row => writer.fail(Error::Gone),
            Step::Write(writer) if visit.is_too_deep() => {
                if !self.is_empty() {
                    writer.fail(Error::TooLarge);
                }
            }
            Step::Write(writer) => self.write(visit, writer),
            Step::Read(reader) => self.read(visit, reader),
            Step::Fields(show) => show(visit.label, Kind::List, &mut self.unknown),
            Step::Describe(shape) => shape.add_collection::<T>(visit),
        }
    }
}

impl<T: Shared> List<T> {
    fn write(&mut self, visit: Visit<'_>, writer: &Writer<'_>) {
        writer.declare(visit.label, Role::Row);
        let mut rows = Vec::new();
        let stale = if let Some(touched) = self.marks.touched(visit, writer.edit) {
            let present = touched.iter().filter_map(|node| self.row(node.dot));
            rows.extend(present.map(|row| (row.id, row.position.clone())));
            touched.iter().collect()
        } else {
            rows = lasting_positions(&self.order, &self.marks, visit, writer);
            visit.nodes(writer.tree.children())
        };
        for node in stale {
            if self.find(node.dot).is_err() && visit.node(writer.tree, node.dot).is_some() {
                unknown::remove::<T>(node.dot, visit, writer);
            }
        }
        for (id, position) in rows {
            write_position(visit, writer, &position, self.was_sorted);
            if let Some(row) = self.row_mut(id) {
                row.value.visit(visit.enter(&[position.id()], false));
                unknown::write(&mut row.value, &[position.id()], writer);
            }
        }
    }

    fn read(&mut self, visit: Visit<'_>, reader: &Reader<'_>) {
        let marks = mem::take(&mut self.marks);
        let (is_whole, nodes) = marks.stale(visit, reader);
        if is_whole {
            *self = Self::new();
        }
        // These describe the edit that has just ended, and must not affect the next edit.
        self.blank.take();
        self.has_missed_row = false;
        self.was_sorted = false;
        for node in nodes {
            let id = node.dot;
            let node = if is_whole { Some(node) } else { visit.node(reader.tree, id) };
            let position = node.map(|node| read_position(reader.tree, node));
            match (self.row_mut(id), position) {
                (Some(row), Some(position)) => {
                    row.value.visit(visit.enter(&[id], false));
                    unknown::attach(&mut row.value, &[id], reader);
                    if row.position != position {
                        self.reposition(position);
                    }
                }
                (None, Some(position)) => {
                    let mut value = T::empty();
                    value.visit(visit.enter(&[id], true));
                    unknown::attach(&mut value, &[id], reader);
                    self.put(position, value);
                }
                (_, None) => _ = self.take(id),
            }
        }
    }

    fn reposition(&mut self, position: Position) {
        if let Some(value) = self.take(position.id()) {
            self.put(position, value);
        }
    }
}

/// Pairs the id of each row with its position in the tree. A row that the tree does not have in
/// this list, and that this edit did not add to it, gets a new id there.
fn lasting_positions(
    order: &Chunks<Position>,
    marks: &Marks,
    visit: Visit<'_>,
    writer: &Writer<'_>,
) -> Vec<(Dot, Position)> {
    let mut lasting = order.iter().filter(|position| {
        let id = position.id();
        visit.node(writer.tree, id).is_some() || marks.has_allocated(writer.edit, id)
    });
    let mut next = lasting.next();
    let mut rows = Vec::<(Dot, Position)>::new();
    for position in order.iter() {
        let in_tree = if next == Some(position) {
            next = lasting.next();
            position.clone()
        } else {
            let last = rows.last().map(|(_, last)| last);
            Position::between(last, next, writer.allocate(), writer.edit.author)
        };
        rows.push((position.id(), in_tree));
    }
    rows
}

fn write_position(visit: Visit<'_>, writer: &Writer<'_>, position: &Position, is_move: bool) {
    let id = position.id();
    match visit.node(writer.tree, id) {
        Some(row) if !is_move && read_position(writer.tree, row) == *position => {}
        Some(_) => writer.assign(&[id], Kind::Move as u32, Some(&position.encode())),
        None => writer.add(id, visit.parents[0], visit.label, &position.encode()),
    }
}

fn read_position(tree: &Tree, row: &Node) -> Position {
    Position::decode(&Position::node(row, tree.children()).value, row.dot)
}
