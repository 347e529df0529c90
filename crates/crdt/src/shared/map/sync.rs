//! How a map is read from a tree, and how its changes are written.

use alloc::vec::Vec;
use core::mem;

use serde::{Serialize, de::DeserializeOwned};

use super::{
    Entry, Map, Shared,
    insertions::{Removed, shown},
};
use crate::{
    document::{
        Visit,
        chunks::Chunks,
        nodes::{ByDot, Node},
        reader::Reader,
        unknown,
        visit::{Kind, Step},
        writer::Writer,
    },
    error::Error,
    shared::value::{decode, encode_key},
};

impl<K: Ord + Serialize + DeserializeOwned, V: Shared> Shared for Map<K, V> {
    fn empty() -> Self {
        Self::new()
    }

    fn visit(&mut self, visit: Visit<'_>) {
        let visit = visit.kind(Kind::Map);
        match visit.step {
            Step::Stamp(edit) => self.marks.stamp(visit, edit),
            Step::Write(writer) if visit.is_too_deep() => {
                if !self.is_empty() {
                    writer.fail(Error::TooLarge);
                }
            }
            Step::Write(writer) => {
                let marks = mem::take(&mut self.marks);
                match marks.touched(visit, writer.edit) {
                    Some(touched) => self.write_touched(visit, writer, touched),
                    None => self.write_all(visit, writer),
                }
                self.marks = marks;
            }
            Step::Read(reader) => self.read(visit, reader),
            Step::Fields(show) => show(visit.label, Kind::Map, &mut self.unknown),
            Step::Describe(shape) => shape.add_collection::<V>(visit),
        }
    }
}

impl<K: Ord + Serialize + DeserializeOwned, V: Shared> Map<K, V> {
    fn write_touched(&mut self, visit: Visit<'_>, writer: &Writer<'_>, touched: &ByDot) {
        let mut removed = Removed::default();
        for node in touched.iter() {
            let Some(in_tree) = visit.node(writer.tree, node.dot) else { continue };
            let Some(key) = decode(node) else { continue };
            if self.entry_of(&key, node).is_none() {
                removed.add(key, in_tree);
            }
        }
        removed.write::<V>(visit, writer);

        for node in touched.iter() {
            let Some(entry) = decode(node).and_then(|key| self.entry_of(&key, node)) else {
                continue;
            };
            if entry.dots[0] != node.dot {
                continue;
            }
            if visit.node(writer.tree, node.dot).is_none() {
                removed.write_insertion(visit, writer, node.dot, &entry.key, &node.value);
            }
            entry.write_value(visit, writer, &removed);
        }
    }

    fn write_all(&mut self, visit: Visit<'_>, writer: &Writer<'_>) {
        let nodes = visit.nodes(writer.tree.children());
        let mut kept = ByDot::default();
        // A value that lacks an insertion of its key is inserted afresh. If some insertions stayed,
        // an undo would take them for later writes of others, and not bring the rest back.
        for node in &nodes {
            let at = decode::<K>(node).and_then(|key| self.find(&key).ok());
            let entry = at.and_then(|at| self.entries.get_mut(at));
            if let Some(entry) = entry.filter(|it| it.dots.binary_search(&node.dot).is_err()) {
                entry.dots.clear();
            }
        }
        let mut removed = Removed::default();
        for node in nodes {
            // A key that this type can't read belongs to another version of the type, and stays.
            let Some(key) = decode(node) else { continue };
            if self.entry_of(&key, node).is_some() {
                kept.insert(node.clone());
            } else {
                removed.add(key, node);
            }
        }
        removed.write::<V>(visit, writer);

        for entry in self.entries.iter_mut() {
            let Entry { key, dots, .. } = entry;
            let is_key = |node: &Node| decode::<K>(node).as_ref() == Some(key);
            dots.retain(|&dot| kept.get(dot).is_some_and(is_key));
            if dots.is_empty() {
                let Some(bytes) = encode_key(key) else { return writer.fail(Error::Encoding) };
                dots.push(writer.allocate());
                removed.write_insertion(visit, writer, dots[0], key, &bytes);
            }
            entry.write_value(visit, writer, &removed);
        }
    }

    /// The entry of a key, if it has this insertion.
    fn entry_of(&mut self, key: &K, node: &Node) -> Option<&mut Entry<K, V>> {
        let entry = self.entries.get_mut(self.find(key).ok()?)?;
        entry.dots.binary_search(&node.dot).is_ok().then_some(entry)
    }

    /// Reads all insertions first, so that a value is read once, however many its key has.
    fn read(&mut self, visit: Visit<'_>, reader: &Reader<'_>) {
        let marks = mem::take(&mut self.marks);
        let (is_whole, nodes) = marks.stale(visit, reader);
        if is_whole {
            self.entries = Chunks::new();
            self.unreadable = ByDot::new();
        }
        // The keys, each with whether its insertions have changed.
        let mut stale = Chunks::<(K, bool)>::new();
        for node in nodes {
            let Some((key, has_changed)) = self.read_insertion(visit, reader, node) else {
                reader.report_unreadable(node);
                if visit.node(reader.tree, node.dot).is_some() {
                    self.unreadable.insert(node.clone());
                } else {
                    self.unreadable.remove(node.dot);
                }
                continue;
            };
            let at = stale.seek(&|(other, _)| *other < key);
            match stale.get_mut(at) {
                Some((other, had_changed)) if *other == key => *had_changed |= has_changed,
                _ => _ = stale.insert(at, (key, has_changed)),
            }
        }
        for (key, has_changed) in stale.iter() {
            let Ok(at) = self.find(key) else { continue };
            let Some(entry) = self.entries.get_mut(at) else { continue };
            let parents = shown(reader.tree, &entry.dots);
            if parents.len() < entry.dots.len() {
                // What is reported as unreadable must not depend on whether an insertion once showed.
                let hidden = entry.dots.iter().filter(|dot| parents.binary_search(dot).is_err());
                let hidden: Vec<_> = hidden.copied().collect();
                V::empty().visit(visit.enter(&hidden, &hidden, true));
            }
            // Equal keys can differ, for example in case. All replicas show the same one.
            let first = parents.first().and_then(|&dot| reader.tree.nodes().get(dot));
            if let Some(key) = first.and_then(decode) {
                entry.key = key;
                entry.value.visit(visit.enter(&entry.dots, &parents, *has_changed));
                unknown::attach(&mut entry.value, &parents, reader);
            } else {
                self.entries.remove(at);
            }
        }
    }

    /// Adds or removes one dot of an entry. Returns the key, and whether the dots have changed.
    fn read_insertion(
        &mut self,
        visit: Visit<'_>,
        reader: &Reader<'_>,
        node: &Node,
    ) -> Option<(K, bool)> {
        let key = decode(node)?;
        let at = match self.find(&key) {
            Ok(at) => at,
            Err(at) => {
                let key = decode(node)?;
                self.entries.insert(at, Entry { key, dots: Vec::new(), value: V::empty() })
            }
        };
        let dots = &mut self.entries.get_mut(at)?.dots;
        match (dots.binary_search(&node.dot), visit.node(reader.tree, node.dot)) {
            (Ok(index), None) => _ = dots.remove(index),
            (Err(index), Some(_)) => dots.insert(index, node.dot),
            _ => return Some((key, false)),
        }
        Some((key, true))
    }
}

impl<K: Ord, V: Shared> Entry<K, V> {
    fn write_value(&mut self, visit: Visit<'_>, writer: &Writer<'_>, removed: &Removed<'_, K>) {
        let first = writer.edit.unspent();
        let parents = shown(writer.tree, &self.dots);
        unknown::write(&mut self.value, &parents, writer);
        self.value.visit(visit.enter(&self.dots, &parents, false));
        removed.guard::<V>(visit, writer, &self.key, first);
    }
}
