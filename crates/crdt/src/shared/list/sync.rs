//! How a list is read from a tree, and how its changes are written.
//!
//! A row's node holds its first position. A move is a register below that node, so no number of
//! moves can double a row. A row that several replicas have restored has several instances, whose
//! contents are merged.

use alloc::vec::Vec;
use core::{mem, slice};

use super::{List, Shared};
use crate::{
    document::{
        Tree, Visit,
        chunks::Chunks,
        dots::{Dot, Dots, Span, mix},
        marks::Marks,
        nodes::{Form, Node},
        position::Position,
        reader::Reader,
        unknown,
        visit::{Kind, Step},
        writer::Writer,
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
        let mut rows = Vec::new();
        let stale = if let Some(touched) = self.marks.touched(visit, writer.edit) {
            let present = touched.iter().filter_map(|node| self.row(node.origin));
            rows.extend(present.map(|row| (row.id, row.position.clone())));
            touched.iter().collect()
        } else {
            rows = lasting_positions(&self.order, &self.marks, visit, writer);
            visit.nodes(writer.tree.children())
        };
        for node in stale.into_iter().filter(|node| self.find(node.origin).is_err()) {
            for instance in writer.tree.instances(node.origin).filter(|it| visit.owns(it)) {
                unknown::remove::<T>(instance.dot, visit, writer);
            }
        }
        for (id, position) in rows {
            let ids = [position.id()];
            let instances = Instances::find(visit, writer.tree, position.id());
            let parents = instances.as_ref().map_or(&ids[..], Instances::dots);
            match &instances {
                Some(it) if !self.was_sorted && it.position(writer.tree) == position => {}
                Some(_) => {
                    writer.assign(parents, Kind::Move as u32, Form::Value, &position.encode());
                }
                None => {
                    let bytes = position.encode().into();
                    writer.add(Node::new(ids[0], visit.parents[0], visit.label, Form::Row, bytes));
                }
            }
            if let Some(row) = self.row_mut(id) {
                row.value.visit(visit.enter(&ids, parents, false));
                unknown::write(&mut row.value, parents, writer);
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
        // A row is read once, however many instances it has.
        let mut merged = Dots::default();
        for node in nodes {
            if merged.span_count() > 0 && merged.contains(node.origin) {
                continue;
            }
            let instances = if is_whole && !reader.tree.has_copies() {
                Some(Instances { first: node, all: Vec::new() })
            } else {
                Instances::find(visit, reader.tree, node.origin)
            };
            let Some(instances) = instances else {
                self.take(node.origin);
                continue;
            };
            if instances.dots().len() > 1 {
                merged.insert(Span::of(node.origin));
            }
            self.read_row(visit, reader, &instances);
        }
    }

    fn read_row(&mut self, visit: Visit<'_>, reader: &Reader<'_>, instances: &Instances<'_>) {
        let id = instances.first.origin;
        let parents = instances.dots();
        let digest = instances.digest();
        let position = instances.position(reader.tree);
        let read = |value: &mut T, is_whole| {
            value.visit(visit.enter(&[id], parents, is_whole));
            unknown::attach(value, parents, reader);
        };

        let Some(row) = self.row_mut(id) else {
            let mut value = T::empty();
            read(&mut value, true);
            self.put(position, digest, value);
            return;
        };
        read(&mut row.value, row.instances != digest);
        row.instances = digest;
        if row.position != position {
            if let Some(value) = self.take(id) {
                self.put(position, digest, value);
            }
        }
    }
}

/// The nodes that stand for one row.
struct Instances<'a> {
    first: &'a Node,
    /// The dots of all instances in ascending order. Nearly every row has only one, and then this
    /// is empty, to save an allocation.
    all: Vec<Dot>,
}

impl<'a> Instances<'a> {
    fn find(visit: Visit<'_>, tree: &'a Tree, id: Dot) -> Option<Self> {
        let mut nodes = tree.instances(id).filter(|node| visit.owns(node));
        let first = nodes.next()?;
        let mut all: Vec<_> = nodes.map(|node| node.dot).collect();
        if !all.is_empty() {
            // The copies are in order, but the original may belong anywhere among them.
            all.insert(all.partition_point(|dot| dot.is_before(first.dot)), first.dot);
        }
        Some(Self { first, all })
    }

    fn dots(&self) -> &[Dot] {
        if self.all.is_empty() { slice::from_ref(&self.first.dot) } else { &self.all }
    }

    /// A hash of the dots, which is 0 for a row that has only its original.
    fn digest(&self) -> u64 {
        if self.dots() == [self.first.origin] {
            return 0;
        }
        self.dots().iter().fold(1, |hash, dot| mix(hash, dot.digest()))
    }

    /// The position in the winner of the row's moves, or else in the row itself.
    fn position(&self, tree: &Tree) -> Position {
        let mut winner = None::<&Node>;
        for &dot in self.dots() {
            for node in tree.children().field(dot, Kind::Move as u32) {
                if winner.is_none_or(|winner| winner.rank() < node.rank()) {
                    winner = Some(node);
                }
            }
        }
        Position::decode(&winner.unwrap_or(self.first).value, self.first.origin)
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
        Instances::find(visit, writer.tree, id).is_some() || marks.has_allocated(writer.edit, id)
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
