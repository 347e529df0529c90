//! The edits that a document can undo and redo.

mod record;

use alloc::collections::VecDeque;

pub(super) use record::Record;

use super::tree::{Diff, Tree};

/// The memory of all records: several times a full room's state. The oldest records make way, but
/// never the latest.
const MAX_BYTES: usize = 4 << 20;

/// The maximum number of records, because each takes some memory besides its nodes.
const MAX_RECORDS: usize = 1_000;

#[derive(Clone, Copy)]
pub(super) enum Direction {
    Undo,
    Redo,
}

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    /// A stack for each direction, whose back is reverted next.
    stacks: [VecDeque<Record>; 2],
    bytes: usize,
}

impl History {
    pub(super) fn last(&self, direction: Direction) -> Option<&Record> {
        self.stacks[direction as usize].back()
    }

    fn pop(&mut self, direction: Direction) -> Option<Record> {
        let record = self.stacks[direction as usize].pop_back()?;
        self.bytes -= record.bytes();
        Some(record)
    }

    pub(super) fn record_edit(&mut self, record: Record) {
        // After a new edit, nothing can be redone.
        while self.pop(Direction::Redo).is_some() {}
        self.push(Direction::Undo as usize, record);
    }

    /// The last record was reverted, and `diff` is what that did to `tree`.
    pub(super) fn record_reversal(&mut self, direction: Direction, diff: Diff, tree: &Tree) {
        let Some(reverted) = self.pop(direction) else { return };
        // A reversal without an effect leaves nothing to take back.
        if diff.is_news() {
            self.push(1 - direction as usize, reverted.into_inverse(diff, tree));
        }
    }

    fn push(&mut self, stack: usize, record: Record) {
        self.bytes += record.bytes();
        let [done, undone] = &mut self.stacks;
        while self.bytes > MAX_BYTES || done.len() + undone.len() >= MAX_RECORDS {
            let Some(oldest) = done.pop_front().or_else(|| undone.pop_front()) else { break };
            self.bytes -= oldest.bytes();
        }
        self.stacks[stack].push_back(record);
    }
}
