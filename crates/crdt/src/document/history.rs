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
    /// Whether the next edit joins the last record.
    is_step_open: bool,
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

    /// Gives the next edit a record of its own.
    pub(super) fn end_step(&mut self) {
        self.is_step_open = false;
    }

    pub(super) fn record_edit(&mut self, mut record: Record) {
        // After a new edit, nothing can be redone.
        while self.pop(Direction::Redo).is_some() {}
        let open = if self.is_step_open { self.pop(Direction::Undo) } else { None };
        if let Some(earlier) = open {
            record = earlier.join(record);
        }
        self.push(Direction::Undo as usize, record);
        self.is_step_open = true;
    }

    /// Records a change as a step that it shares with no edit.
    pub(super) fn record_alone(&mut self, record: Record) {
        self.end_step();
        self.record_edit(record);
        self.end_step();
    }

    /// The last record was reverted, and `diff` is what that did to `tree`.
    pub(super) fn record_reversal(&mut self, direction: Direction, diff: Diff, tree: &Tree) {
        self.end_step();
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
