//! The edits that a document can undo and redo.

mod group;
mod record;
mod stepless;

use alloc::collections::VecDeque;

pub(super) use group::Group;
pub(super) use record::Record;
use stepless::Stepless;

use super::{
    tree::{Diff, Tree},
    writer::Intent,
};

/// The memory of all groups: several times a full room's state. The oldest groups make way, but
/// never the latest.
const MAX_BYTES: usize = 4 << 20;

/// The maximum number of groups, because each takes some memory besides its nodes.
const MAX_GROUPS: usize = 1_000;

#[derive(Clone, Copy)]
pub(super) enum Direction {
    Undo,
    Redo,
}

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    /// A stack for each direction, whose back is reverted next.
    stacks: [VecDeque<Group>; 2],
    bytes: usize,
    /// Whether the next edit joins the last group.
    is_group_open: bool,
    pub(super) stepless: Stepless,
}

impl History {
    pub(super) fn last(&self, direction: Direction) -> Option<&Group> {
        self.stacks[direction as usize].back()
    }

    /// Makes the next edit begin a group.
    pub(super) fn end_group(&mut self) {
        self.is_group_open = false;
    }

    /// Records the edit that has made `tree`.
    pub(super) fn record_edit(&mut self, diff: Diff, intent: Intent, tree: &Tree) {
        let open = if self.is_group_open { self.pop(Direction::Undo) } else { None };
        let mut group = open.unwrap_or_default();
        group.add_edit(diff, intent, tree);
        self.push_change(group);
        self.is_group_open = true;
    }

    /// Records a change that shares its group with no edit.
    pub(super) fn record_alone(&mut self, record: Record) {
        let mut group = Group::default();
        group.push(record);
        self.push_change(group);
        self.end_group();
    }

    /// The last group was reverted, and `inverse` takes that back.
    pub(super) fn record_reversal(&mut self, direction: Direction, inverse: Group) {
        self.end_group();
        self.pop(direction);
        if !inverse.is_empty() {
            self.push(1 - direction as usize, inverse);
        }
    }

    fn push_change(&mut self, group: Group) {
        // After a new change, nothing can be redone.
        while self.pop(Direction::Redo).is_some() {}
        self.push(Direction::Undo as usize, group);
    }

    fn push(&mut self, stack: usize, group: Group) {
        self.bytes += group.bytes();
        let [done, undone] = &mut self.stacks;
        while self.bytes > MAX_BYTES || done.len() + undone.len() >= MAX_GROUPS {
            let Some(oldest) = done.pop_front().or_else(|| undone.pop_front()) else { break };
            self.bytes -= oldest.bytes();
        }
        self.stacks[stack].push_back(group);
    }

    fn pop(&mut self, direction: Direction) -> Option<Group> {
        let group = self.stacks[direction as usize].pop_back()?;
        self.bytes -= group.bytes();
        Some(group)
    }
}
