//! A state as the page shows it.

use core::cmp::Ordering;

use super::Id;

/// What the numbers of a column are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Column {
    /// N.
    Decrements,
    /// P.
    Increments,
    /// One signed number.
    Net,
    /// 1 if the element is in the set, else 0. `Removed` and `Added` use the same encoding.
    Member,
    Removed,
    Added,
}

/// What a row is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Label {
    Replica(Id),
    /// A node's reservation for this client. The row has no numbers.
    Slot(Id),
    /// An amount that a client is handing over.
    Token,
}

/// Rows of numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Table {
    pub(crate) columns: &'static [Column],
    pub(crate) rows: Vec<(Label, Vec<i64>)>,
}

impl Table {
    /// The sum of a column; `None` if the table does not have it.
    pub(crate) fn sum(&self, column: Column) -> Option<i64> {
        let at = self.columns.iter().position(|it| *it == column)?;
        Some(self.rows.iter().filter_map(|(_, cells)| cells.get(at)).sum())
    }

    /// How an entry differs from that of an earlier table. A row that is missing there counts as zeros.
    pub(crate) fn change(&self, before: &Self, label: Label, at: usize) -> Ordering {
        if self.columns != before.columns {
            return Ordering::Equal;
        }
        self.cell(label, at).cmp(&before.cell(label, at))
    }

    fn cell(&self, label: Label, at: usize) -> i64 {
        let row = self.rows.iter().find(|(it, _)| *it == label);
        row.and_then(|(_, cells)| cells.get(at).copied()).unwrap_or(0)
    }
}
