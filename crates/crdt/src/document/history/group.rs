//! The records that one undo takes back.
//!
//! The edits of a group usually share [one record](Record::join). But that record can't say that a
//! friend had written into a row which the group added, once the group has replaced that write.
//! So the edit that replaces it begins another record. An undo reverts the records one by one: the
//! friend's write returns first, and then keeps its row.

use alloc::vec::Vec;

use super::Record;
use crate::document::{
    tree::{Diff, Tree},
    writer::Intent,
};

/// The last record is reverted first.
#[derive(Clone, Debug, Default)]
pub(in crate::document) struct Group(Vec<Record>);

impl Group {
    /// Adds the edit that has made `tree`.
    pub(super) fn add_edit(&mut self, diff: Diff, intent: Intent, tree: &Tree) {
        let can_join = self.0.last().is_some_and(|last| last.can_join(&diff, tree));
        let earlier = if can_join { self.0.pop() } else { None };
        let mut record = Record::new(diff, intent, tree);
        if let Some(earlier) = earlier {
            record = earlier.join(record);
        }
        self.push(record);
    }

    pub(in crate::document) fn push(&mut self, record: Record) {
        // Nearly every group has one record, and a vector would make space for four.
        self.0.reserve_exact(1);
        self.0.push(record);
    }

    /// The records in the order in which they are reverted.
    pub(in crate::document) fn records(&self) -> impl Iterator<Item = &Record> {
        self.0.iter().rev()
    }

    /// The size limit for reverting this group, where edits have `limit`.
    pub(in crate::document) fn limit(&self, limit: usize) -> usize {
        self.records().fold(limit, |limit, record| record.limit(limit))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn bytes(&self) -> usize {
        self.records().map(Record::bytes).sum()
    }
}
