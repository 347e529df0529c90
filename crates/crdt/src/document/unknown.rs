//! Lets a row or key take along what another version of its type has written into it.
//!
//! A value that is taken out and inserted again gets new nodes. Without this, only the fields that
//! this version knows would get them.

use alloc::{sync::Arc, vec::Vec};
use core::{any::type_name, cell::RefCell};

use super::{
    copy,
    dots::Dot,
    nodes::ByDot,
    reader::Reader,
    visit::{Kind, Shared, Step, Unknown, Visit},
    writer::Writer,
};

/// Hands a value that was just read the nodes of its row or key that it does not show.
pub(crate) fn attach<T: Shared>(value: &mut T, parents: &[Dot], reader: &Reader<'_>) {
    let known = RefCell::new(Vec::new());
    for_fields(value, &|label, kind, held| {
        *held = Unknown::NONE;
        known.borrow_mut().push((label, kind));
    });
    let nodes = find(parents, &known.into_inner(), reader);
    if nodes.len() > 0 {
        let unknown = Unknown(Some(Arc::new((type_name::<T>(), nodes))));
        for_fields(value, &|_, _, held| held.clone_from(&unknown));
    }
}

/// Writes what a value has taken along below its new row or key. A field that comes from a value of
/// another type brings nothing.
pub(crate) fn write<T: Shared>(value: &mut T, parent: Dot, writer: &Writer<'_>) {
    let first = RefCell::new(None);
    for_fields(value, &|_, _, held| {
        if let Some(held) = held.0.as_ref().filter(|held| held.0 == type_name::<T>()) {
            first.borrow_mut().get_or_insert_with(|| Arc::clone(held));
        }
    });
    if let Some(held) = first.into_inner() {
        copy::write(writer, &held.1, Some(parent));
    }
}

fn for_fields(value: &mut impl Shared, act: &dyn Fn(u32, Kind, &mut Unknown)) {
    value.visit(Visit::root(Step::Fields(act), false));
}

/// The unknown fields, and the keys that a known set or map can't read.
fn find(parents: &[Dot], known: &[(u32, Kind)], reader: &Reader<'_>) -> ByDot {
    let (index, unreadable) = (reader.tree.children(), reader.unreadable.borrow());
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
