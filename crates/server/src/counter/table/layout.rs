//! Separates a file's data rows from everything else in it: titles, comments, headings, totals and other tables.

use super::columns::{Choice, Columns};
use super::count::is_count;
use super::remarks::{Reason, Wording};
use super::rows::Row;

const OPEN_QUOTE: &str =
    "a cell begins with a quote that takes in further cells or rows; close or remove it";

/// What a row is.
pub(super) enum Kind {
    /// The first data row of a table.
    First(Columns),
    Further(Columns),
    /// A row that is not imported, with the reason.
    Skipped(Reason),
}

/// The part of the file to which the previous row belonged.
#[derive(Clone, Copy)]
enum Place {
    /// Above the first data row of a table.
    Above,
    Within(Columns),
    /// In an unrelated table, which begins at `line` and is skipped. `is_apart` says whether a gap or known headings
    /// clearly separate it from the imported table, whose columns are `read`.
    Other {
        line: u32,
        is_apart: bool,
        read: Columns,
    },
}

/// Classifies the rows of a file, which must be passed in order.
pub(super) struct Layout<'a> {
    choice: &'a Choice,
    /// Whether a cell is a page's address or the name of a counter.
    is_name: &'a dyn Fn(&str) -> bool,
    /// The line number of the first row with known headings, or 0 if there is no such row.
    known_from: u32,
    headings: Row<'a>,
    place: Place,
}

impl<'a> Layout<'a> {
    pub(super) fn new(
        choice: &'a Choice,
        is_name: &'a dyn Fn(&str) -> bool,
        mut rows: impl Iterator<Item = Row<'a>>,
    ) -> Self {
        let known_from = rows.find(|row| is_known(choice, row)).map_or(0, |row| row.line);
        Self { choice, is_name, known_from, headings: Row::default(), place: Place::Above }
    }

    /// The headings of the table that is read; empty if it has none.
    pub(super) const fn headings(&self) -> &Row<'a> {
        &self.headings
    }

    /// Classifies the next row. The error says why the row is malformed or ambiguous.
    pub(super) fn take(&mut self, row: &Row<'a>) -> Result<Kind, String> {
        if row.has_open_quote {
            return Err(OPEN_QUOTE.into());
        }
        if is_known(self.choice, row) || row.cells == self.headings.cells {
            return Ok(self.take_headings(row));
        }
        match self.place {
            Place::Above => self.take_above(row),
            Place::Within(columns) => self.take_within(row, columns),
            Place::Other { line, is_apart: false, read } if (self.is_name)(row.cell(read.name)) => {
                Err(format!(
                    "line {line} looks like the headings of another table; remove it, or put an empty line above it to skip that table"
                ))
            }
            Place::Other { line, .. } => Ok(other_table(line)),
        }
    }

    fn take_headings(&mut self, row: &Row<'a>) -> Kind {
        match self.place {
            Place::Within(read) | Place::Other { read, .. } if row.cells == self.headings.cells => {
                self.place = Place::Within(read);
            }
            Place::Within(read) | Place::Other { read, .. } if !self.choice.has_count(row) => {
                self.place = Place::Other { line: row.line, is_apart: true, read };
                return other_table(row.line);
            }
            _ => {
                self.place = Place::Above;
                self.headings = row.clone();
            }
        }
        Kind::Skipped("headings".into())
    }

    fn take_above(&mut self, row: &Row<'a>) -> Result<Kind, String> {
        let names = row.find(self.is_name);
        let counts = row.find(is_count);
        let is_below_known = (1..row.line).contains(&self.known_from);
        let is_whole = !names.is_empty() && !counts.is_empty();
        let is_first = if row.line < self.known_from {
            is_whole && row.filled() == 2
        } else if row.has_hash() {
            is_whole || (!names.is_empty() && row.cells.len() <= self.headings.cells.len())
        } else {
            // A row with a misspelt name also begins the table, so that it is refused rather than silently skipped.
            let is_misspelt = |cell: &str| !is_label(cell) && cell.contains(char::is_alphabetic);
            !names.is_empty()
                || (!counts.is_empty()
                    && !row.find(is_misspelt).is_empty()
                    && !self.choice.has_name(row))
        };
        if is_first {
            // If the supposed headings have fewer cells than this row, they were only a title.
            if !is_below_known && self.headings.cells.len() < row.cells.len() && counts.len() < 2 {
                self.headings = Row::default();
            }
            let columns = self.choice.columns(&self.headings, row, self.is_name)?;
            return Ok(match self.take_within(row, columns)? {
                Kind::Further(_) => {
                    self.place = Place::Within(columns);
                    Kind::First(columns)
                }
                skipped => skipped,
            });
        }
        if is_comment(row) {
            return Ok(Kind::Skipped("a comment".into()));
        }
        let may_be_headings =
            counts.is_empty() || self.choice.has_name(row) || self.headings.cells.is_empty();
        if !is_below_known && may_be_headings && row.filled() > 1 {
            self.headings = row.clone();
        }
        let reason = if is_below_known {
            "no cell names a page or a counter"
        } else {
            "a title, headings or another row above the table"
        };
        Ok(Kind::Skipped(reason.into()))
    }

    fn take_within(&mut self, row: &Row<'a>, columns: Columns) -> Result<Kind, String> {
        if row.unquoted(columns.name).filter(|cell| (self.is_name)(cell)).count() > 1 {
            return Err(OPEN_QUOTE.into());
        }
        let name = row.cell(columns.name);
        // A leading `#` does not always comment a row out: a page title or a spreadsheet's `#N/A` begins with one too.
        let is_out = columns.name == 0
            || (columns.count == 0 && is_count(row.cell(0).trim_start_matches(['#', ' '])));
        if row.has_hash() && (is_out || row.find(self.is_name).is_empty()) {
            return Ok(Kind::Skipped("a comment".into()));
        }
        let has_name = (self.is_name)(name);
        // A missing or an extra separator moves the name to another column.
        let is_shifted = || row.cells.len() != columns.width && !row.find(self.is_name).is_empty();
        if !has_name && !is_shifted() {
            let is_word = |cell: &str| {
                cell.contains(char::is_alphabetic) && !cell.starts_with('(') && !is_count(cell)
            };
            let has_only_words = row.filled() > 1 && row.find(is_word).len() == row.filled();
            if has_only_words && (row.follows_gap || is_label(name)) {
                self.place =
                    Place::Other { line: row.line, is_apart: row.follows_gap, read: columns };
                return Ok(other_table(row.line));
            }
            if name.is_empty() {
                return Ok(Kind::Skipped("the name is empty, as in a row of totals".into()));
            }
            if is_label(name) || row.filled() == 1 {
                return Ok(Kind::Skipped(Wording::NoName.about(name)));
            }
        }
        if row.cells.len() > columns.width {
            return Err("the row has more cells than the first; put quotes around a name or a \
                        number that contains the separator"
                .into());
        }
        Ok(Kind::Further(columns))
    }
}

fn other_table(line: u32) -> Kind {
    Kind::Skipped(Wording::OtherTable.about(line.to_string()))
}

/// Whether a row has known or chosen headings, and no path.
fn is_known(choice: &Choice, row: &Row<'_>) -> bool {
    choice.has_both(row)
        && (!is_comment(row) || choice.count.as_deref() == Some(row.cell(0)))
        && row.find(|cell| cell.starts_with('/') || cell.contains("://")).is_empty()
}

/// Whether a row is a comment. A lone `#` beside other cells is not a comment, but the heading of a column of row
/// numbers.
fn is_comment(row: &Row<'_>) -> bool {
    row.has_hash() && (row.cell(0) != "#" || row.filled() == 1)
}

/// Whether a cell is a label that reports use, such as `Grand total` or `(not set)`, rather than a misspelt name or
/// path.
fn is_label(cell: &str) -> bool {
    let is_like_name = cell.starts_with(|it: char| it.is_ascii_lowercase() || it.is_ascii_digit())
        || cell.contains(['/', '-', '_']);
    !is_like_name || cell.starts_with('(') || cell.trim_end_matches('s').ends_with("total")
}
