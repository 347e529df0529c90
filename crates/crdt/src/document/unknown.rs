//! Lets a row or key take along what another version of its type has written into it.
//!
//! A value that is taken out and inserted again gets new nodes. Without this, only the fields that
//! this version knows would get them.
//!
//! That works only if the value becomes a new row or key of the same type. So a document that knows
//! its type to be outdated refuses an edit that puts a part of such a value anywhere else, or that
//! removes unknown nodes and adds others, which may be the row rebuilt from its plain values.

use alloc::{sync::Arc, vec::Vec};
use core::{any::type_name, cell::RefCell};

use super::{
    copy::{self, Identity},
    dots::{Dot, Span},
    nodes::{ByDot, ByParent, Node},
    reader::{Purpose, Reader, Scope},
    visit::{Kind, Shared, Step, Unknown, UnknownNodes, Visit},
    writer::Writer,
};
use crate::error::Error;

/// Hands a value that was just read the nodes of its row or key that it does not show.
pub(crate) fn attach<T: Shared>(value: &mut T, parents: &[Dot], reader: &Reader<'_>) {
    // Most structs have fewer fields, and growing costs more than allocating.
    let known = RefCell::new(Vec::with_capacity(8));
    for_fields(value, &|label, kind, held| {
        *held = Unknown::NONE;
        known.borrow_mut().push((label, kind));
    });
    let nodes = find(parents, &known.into_inner(), reader);
    if nodes.len() > 0 {
        if let Purpose::FindUnknown(all) = reader.purpose {
            for node in nodes.iter() {
                all.borrow_mut().insert(node.clone());
            }
        }
        let nodes = UnknownNodes { parent: parents[0], type_name: type_name::<T>(), nodes };
        let unknown = Unknown(Some(Arc::new(nodes)));
        for_fields(value, &|_, _, held| held.clone_from(&unknown));
    }
}

/// Writes what a value has taken along, if its row or key is new and has the same type.
pub(crate) fn write<T: Shared>(value: &mut T, parents: &[Dot], writer: &Writer<'_>) {
    let is_new = parents[0] != Dot::ROOT && writer.tree.nodes().get(parents[0]).is_none();
    let first = RefCell::new(None);
    for_fields(value, &|_, _, held| match &held.0 {
        Some(held) if is_new && held.type_name == type_name::<T>() => {
            first.borrow_mut().get_or_insert_with(|| Arc::clone(held));
        }
        Some(held) if writer.is_outdated && !parents.contains(&held.parent) => {
            writer.fail(Error::Outdated);
        }
        _ => {}
    });
    if let Some(held) = first.into_inner() {
        copy_into(parents[0], &held.nodes, writer);
    }
}

fn copy_into(parent: Dot, nodes: &ByDot, writer: &Writer<'_>) {
    // Under their origins, the instances of a write are copied only once.
    let mut writes = ByParent::default();
    for node in nodes.iter() {
        let parent = nodes.get(node.parent).map_or(Dot::ROOT, |parent| parent.origin);
        writes.insert(&Node { dot: node.origin, parent, ..node.clone() });
        writer.unknown_copied.borrow_mut().insert(node.clone());
    }
    for top in writes.below(Span::of(Dot::ROOT)) {
        copy::write(writer, top, &writes, parent, Identity::New);
    }
}

/// Removes a row or key whose value is a `T`, and notes the unknown nodes at any depth below it.
pub(crate) fn remove<T: Shared>(dot: Dot, visit: Visit<'_>, writer: &Writer<'_>) {
    writer.remove(dot);
    if writer.is_outdated {
        let reader = Reader {
            tree: writer.tree,
            scope: Scope::All,
            unreadable: &RefCell::default(),
            purpose: Purpose::FindUnknown(&writer.unknown_removed),
        };
        read::<T>(&[dot], visit, &reader);
    }
}

/// Refuses to replace the insertions of a key if that loses what their value, a `T`, does not show.
/// The new value, whose nodes begin at the dot `first`, may have taken that along.
pub(crate) fn guard_replacement<T: Shared>(
    insertions: &[Dot],
    first: Dot,
    visit: Visit<'_>,
    writer: &Writer<'_>,
) {
    let unreadable = RefCell::default();
    let partial = RefCell::default();
    let purpose = Purpose::FindPartial(&partial);
    let reader = Reader { tree: writer.tree, scope: Scope::All, unreadable: &unreadable, purpose };
    read::<T>(insertions, visit, &reader);

    let is_lost = |node: &Node| !writer.has_rewritten(node, first);
    if unreadable.borrow().iter().any(is_lost) {
        writer.fail(Error::Unreadable);
    } else if writer.is_outdated && partial.borrow().iter().any(is_lost) {
        writer.fail(Error::Outdated);
    }
}

/// Reads the value of a row or key for what the reader collects.
fn read<'a, T: Shared>(parents: &[Dot], mut visit: Visit<'a>, reader: &'a Reader<'a>) {
    let mut value = T::empty();
    visit.step = Step::Read(reader);
    value.visit(visit.enter(parents, parents, true));
    attach(&mut value, parents, reader);
}

/// The root never moves, so its fields hold nothing, not even after an edit has taken them from a row.
pub(crate) fn detach(root: &mut impl Shared) {
    for_fields(root, &|_, _, held| *held = Unknown::NONE);
}

/// The labels of the fields of a type.
pub(super) fn labels<T: Shared>() -> Vec<u32> {
    let labels = RefCell::new(Vec::new());
    for_fields(&mut T::empty(), &|label, _, _| labels.borrow_mut().push(label));
    labels.into_inner()
}

fn for_fields(value: &mut impl Shared, act: &dyn Fn(u32, Kind, &mut Unknown)) {
    value.visit(Visit::root(Step::Fields(act), false));
}

/// The unknown fields, and the keys that a known set or map can't read.
fn find(parents: &[Dot], known: &[(u32, Kind)], reader: &Reader<'_>) -> ByDot {
    let index = reader.tree.children();
    let unreadable = reader.unreadable.borrow();
    let mut nodes = ByDot::default();
    for &parent in parents {
        let mut children = index.fields_from(parent, 0);
        while let Some(node) = children.next() {
            let is_unknown = match known.iter().find(|(label, _)| *label == node.label) {
                None => node.label != Kind::Move as u32,
                Some((_, Kind::Map)) if unreadable.len() > 0 => unreadable.get(node.dot).is_some(),
                Some(&(label, Kind::Map | Kind::List)) if label < u32::MAX => {
                    // The cost of an edit must not follow the length of a collection.
                    children = index.fields_from(parent, label + 1);
                    false
                }
                Some(_) => false,
            };
            if is_unknown {
                copy::gather(node, index, &mut nodes);
            }
        }
    }
    nodes
}
