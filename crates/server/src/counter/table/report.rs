//! Records what an import does with each row, and writes the response for the owner. The response can be twenty times
//! as long as the file, so it is streamed and never held in memory.

use std::collections::BTreeMap;
use std::io::{self, Write};

use serde::{Serialize, Serializer};
use string_interner::{DefaultStringInterner, DefaultSymbol};
use world_counter::{Correction, CounterName};

use super::columns::Columns;
use super::lines::{Group, LinesByText};
use super::remarks::{Reason, Remark, Remarks};
use super::rows::Row;
use crate::counter::limits::LARGEST_VALUE;

/// The result of reading a file. Each row either contributes to a counter or is skipped.
#[derive(Default)]
pub(crate) struct Report {
    tables: Vec<Table>,
    headings: DefaultStringInterner,
    /// The lines of each counter, by its name.
    names: LinesByText,
    /// The sum of each counter and whether it is retired, by the number of its name. A list of [`Correction`]s would
    /// take nearly twice the memory.
    sums: Vec<i64>,
    is_retired: Vec<bool>,
    /// The number of counters in the file's earlier tables.
    earlier: usize,
    /// How many sums are not zero.
    needed: usize,
    skipped: Remarks,
    notes: Remarks,
}

/// A table that is read, with the number and the heading of its two columns.
struct Table {
    from_line: u32,
    name: (usize, DefaultSymbol),
    count: (usize, DefaultSymbol),
}

impl Report {
    pub(super) fn begin_table(&mut self, from_line: u32, headings: &Row<'_>, columns: Columns) {
        let mut column = |at: usize| (at + 1, self.headings.get_or_intern(headings.cell(at)));
        self.tables.push(Table {
            from_line,
            name: column(columns.name),
            count: column(columns.count),
        });
        self.earlier = self.sums.len();
    }

    pub(super) fn skip(&mut self, line: u32, reason: Reason) {
        self.skipped.add(line, reason);
    }

    /// Adds a note for the owner about an imported row.
    pub(super) fn note(&mut self, line: u32, reason: Reason) {
        self.notes.add(line, reason);
    }

    /// Whether a table above the present one has this counter.
    pub(super) fn has_earlier(&self, name: &CounterName) -> bool {
        self.names.number_of(name.as_str()).is_some_and(|number| number < self.earlier)
    }

    /// Adds a row to its counter. The error says how the row conflicts with an earlier row.
    pub(super) fn add(
        &mut self,
        line: u32,
        name: &CounterName,
        new: Correction,
    ) -> Result<(), String> {
        let number = self.names.add(name.as_str(), line);
        if number == self.sums.len() {
            self.sums.push(0);
            self.is_retired.push(new == Correction::Retire);
        }
        let first = || self.names.first_line_of(number);
        if self.is_retired[number] != (new == Correction::Retire) {
            return Err(format!("this row and line {} set and retire one counter", first()));
        }
        let Correction::Set(more) = new else { return Ok(()) };
        let before = self.sums[number];
        let sum = before + more;
        if sum.abs() > LARGEST_VALUE {
            return Err(format!("the sum with line {} has more than 15 digits", first()));
        }
        self.sums[number] = sum;
        self.needed = self.needed + usize::from(sum != 0) - usize::from(before != 0);
        Ok(())
    }

    /// How many counters must exist for the rows so far.
    pub(super) const fn needed_counters(&self) -> usize {
        self.needed
    }

    /// Sorts the report after the last row. Returns `None` if the file had no data row.
    pub(super) fn finish(mut self) -> Option<Self> {
        self.names.sort_by_text();
        self.skipped.finish();
        self.notes.finish();
        (!self.sums.is_empty()).then_some(self)
    }

    /// The corrections for the node.
    ///
    /// `counted` returns the node's own copy of a name if that counter has counts, so a repeated import takes no memory
    /// for names. Rows that retire or zero a counter without counts are omitted: they change nothing, and no limit
    /// bounds their number.
    pub(crate) fn corrections(
        &self,
        counted: impl Fn(&CounterName) -> Option<CounterName>,
    ) -> BTreeMap<CounterName, Correction> {
        let correction = |Group { number, text, .. }| {
            let name = CounterName::from_text(text).expect("it was added as a name");
            let sum = self.sums[number];
            let correction =
                if self.is_retired[number] { Correction::Retire } else { Correction::Set(sum) };
            match counted(&name) {
                Some(stored_name) => Some((stored_name, correction)),
                None if sum != 0 => Some((name, correction)),
                None => None,
            }
        };
        self.names.groups().filter_map(correction).collect()
    }

    /// Writes the response, which is `Import` in `openapi.json`.
    pub(crate) fn write_json(&self, dry_run: bool, out: impl Write) -> io::Result<()> {
        let column = |(number, heading)| Column {
            number,
            heading: self.headings.resolve(heading).expect("this interner made the symbol"),
        };
        let table = |table: &Table| TableColumns {
            from_line: table.from_line,
            name: column(table.name),
            count: column(table.count),
        };
        let retired = self.is_retired.iter().filter(|it| **it).count();
        let answer = Answer {
            dry_run,
            set: self.sums.len() - retired,
            retired,
            columns: List(|| self.tables.iter().map(table)),
            skipped: List(|| self.skipped.in_order()),
            notes: List(|| self.notes.in_order()),
            added: List(|| self.names.groups().filter_map(added_together)),
            counters: List(|| self.names.groups().map(|lines| self.counter(lines))),
        };
        Ok(serde_json::to_writer(out, &answer)?)
    }

    fn counter<'a>(&self, lines: Group<'a>) -> Counter<'a> {
        let value = (!self.is_retired[lines.number]).then(|| self.sums[lines.number].to_string());
        Counter { name: lines.text, value, lines }
    }
}

fn added_together(lines: Group<'_>) -> Option<Remark<'_>> {
    let has_several = lines.lines().len() > 1;
    has_several.then(|| Remark { reason: format!("these rows all mean `{}`", lines.text), lines })
}

/// Serializes the items of an iterator as a list, without collecting them.
struct List<F>(F);

impl<F: Fn() -> I, I: Iterator<Item: Serialize>> Serialize for List<F> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0())
    }
}

#[derive(Serialize)]
struct Answer<Tables, Skipped, Notes, Added, Counters> {
    dry_run: bool,
    set: usize,
    retired: usize,
    columns: Tables,
    skipped: Skipped,
    notes: Notes,
    added: Added,
    counters: Counters,
}

#[derive(Serialize)]
struct TableColumns<'a> {
    from_line: u32,
    name: Column<'a>,
    count: Column<'a>,
}

#[derive(Serialize)]
struct Column<'a> {
    number: usize,
    heading: &'a str,
}

#[derive(Serialize)]
struct Counter<'a> {
    name: &'a str,
    /// `None` if it is retired.
    value: Option<String>,
    lines: Group<'a>,
}
