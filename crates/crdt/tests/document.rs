//! The types that are edited in place, their document and its tree.

mod backup;
mod board;
mod changed_types;
mod concurrency;
mod conflict_model;
mod conflicts;
mod counters;
mod editing;
mod export;
mod missing_deltas;
mod model;
mod order;
mod plain_rust;
mod released;
mod resets;
mod restore_model;
mod restored_rows;
mod restored_size;
mod sizes;
pub(crate) mod trees;
mod undo;
mod undo_conflicts;
mod undo_groups;
mod undo_groups_with_friends;
mod undo_instances;
mod undo_model;
mod unknown_fields;
mod values;
mod without_undo;

use std::fmt::Debug;

use delta_crdt::document::{Document, Tree};
use delta_crdt::{Error, List, Register, RowId, Shared};
use proptest::prelude::ProptestConfig;
use serde::Serialize;
use serde::de::DeserializeOwned;

const NO_LIMIT: usize = usize::MAX;

#[derive(Shared, Clone, Debug, Default, PartialEq)]
struct Shopping {
    title: Register<String>,
    items: List<Item>,
}

#[derive(Shared, Clone, Debug, Default, PartialEq)]
struct Item {
    text: Register<String>,
    is_done: Register<bool>,
}

fn item(text: &str) -> Item {
    Item { text: text.into(), is_done: false.into() }
}

fn texts(list: &Shopping) -> Vec<&str> {
    list.items.iter().map(|(_, item)| item.text.get().as_str()).collect()
}

/// A document with its writer.
#[derive(Clone)]
struct Page<T> {
    document: Document<T>,
    writer: u64,
    /// The delta of the last edit.
    delta: Tree,
}

impl<T: Shared> Page<T> {
    fn new(writer: u64) -> Self {
        Self { document: Document::default(), writer, delta: Tree::default() }
    }

    /// A page that has seen nothing yet of the document with this id.
    fn in_room(room: u8, writer: u64) -> Self {
        let mut page = Self::new(writer);
        page.document.set_id([room; 16]);
        page
    }

    /// Another page, maybe of another type, that has loaded this page's state.
    fn fork<U: Shared>(&self, writer: u64) -> Page<U> {
        let mut page = Page::new(writer);
        page.merge(self.tree());
        page
    }

    fn state(&self) -> &T {
        self.document.state()
    }

    fn tree(&self) -> &Tree {
        self.document.tree()
    }

    fn try_edit<R>(&mut self, limit: usize, edit: impl FnOnce(&mut T) -> R) -> Result<R, Error> {
        let (result, delta) = self.document.edit(self.writer, limit, |state| Ok(edit(state)))?;
        self.delta = delta;
        Ok(result)
    }

    fn edit<R>(&mut self, edit: impl FnOnce(&mut T) -> R) -> R {
        self.try_edit(NO_LIMIT, edit).expect("the edit is valid")
    }

    fn amend<R>(&mut self, edit: impl FnOnce(&mut T) -> R) -> R {
        let amended = self.document.amend(self.writer, NO_LIMIT, |it| Ok::<_, Error>(edit(it)));
        let (result, delta) = amended.expect("the edit is valid");
        self.delta = delta;
        result
    }

    fn edit_without_undo<R>(&mut self, edit: impl FnOnce(&mut T) -> R) -> R {
        let edit = |state: &mut T| Ok::<_, Error>(edit(state));
        let edited = self.document.edit_without_undo(self.writer, NO_LIMIT, edit);
        let (result, delta) = edited.expect("the edit is valid");
        self.delta = delta;
        result
    }

    fn undo(&mut self) -> bool {
        let delta = self.document.undo(self.writer, NO_LIMIT).expect("there is no limit");
        delta.map(|delta| self.delta = delta).is_some()
    }

    fn redo(&mut self) -> bool {
        let delta = self.document.redo(self.writer, NO_LIMIT).expect("there is no limit");
        delta.map(|delta| self.delta = delta).is_some()
    }

    fn restore(&mut self, backup: &[u8]) {
        self.delta = self.document.restore(self.writer, NO_LIMIT, backup).expect("it is a backup");
    }

    fn merge(&mut self, delta: &Tree) -> Option<Tree> {
        self.document.merge(&sent(delta), NO_LIMIT).expect("there is no limit")
    }

    /// Fetches what this page lacks, and returns how many bytes that took both ways.
    fn pull<U: Shared>(&mut self, other: &Page<U>) -> usize {
        let summary = self.tree().summary();
        let delta = other.tree().delta_since(&sent(&summary));
        self.merge(&delta);
        bytes(&summary).len() + bytes(&delta).len()
    }

    fn sync<U: Shared>(&mut self, other: &mut Page<U>) {
        self.pull(other);
        other.pull(self);
        assert_eq!(self.tree(), other.tree());
    }
}

/// A page with these items, and their ids.
fn shopping<const N: usize>(texts: [&str; N]) -> (Page<Shopping>, [RowId; N]) {
    let mut page = Page::<Shopping>::new(1);
    let ids = page.edit(|list| texts.map(|text| list.items.push(item(text))));
    (page, ids)
}

/// The state with its ids and without its conflicts. A restore drops conflicts, and an undo makes
/// copies of all that it brings back, after which a copy that had lost is a conflict.
fn winners(state: &impl Debug) -> String {
    format!("{state:?}")
}

fn bytes(value: &impl Serialize) -> Vec<u8> {
    postcard::to_allocvec(value).expect("a vector has space")
}

fn sent<T: Serialize + DeserializeOwned>(value: &T) -> T {
    postcard::from_bytes(&bytes(value)).expect("what was encoded decodes")
}

/// For properties whose cases are whole histories. `PROPTEST_CASES` overrides the number.
fn long_cases() -> ProptestConfig {
    ProptestConfig::with_cases(32)
}

/// Numbers that follow from a seed (SplitMix64).
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let bits = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((bits ^ (bits >> 31)) % bound as u64).expect("it is below the bound")
    }

    /// One of the rows, or the id of no row.
    fn row<T>(&mut self, list: &List<T>) -> RowId {
        list.ids().nth(self.below(list.len().max(1))).unwrap_or_default()
    }
}
