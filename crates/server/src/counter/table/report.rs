//! What an import does with each row, and the answer that tells the owner.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use ::counter::{Correction, CounterName};
use serde::Serialize;

use super::columns::Columns;
use super::rows::Row;
use crate::counter::limits::LARGEST_VALUE;

/// The account of a file. Each row is either in a counter or skipped.
#[derive(Default)]
pub(crate) struct Report {
    tables: Vec<Table>,
    counters: BTreeMap<CounterName, (Correction, Vec<u64>)>,
    skipped: LinesByReason,
    notes: LinesByReason,
}

type LinesByReason = BTreeMap<String, Vec<u64>>;

impl Report {
    pub(super) fn begin_table(&mut self, from_line: u64, headings: &Row<'_>, columns: Columns) {
        let column = |at| Column { number: at + 1, heading: headings.cell(at).to_owned() };
        self.tables.push(Table {
            from_line,
            name: column(columns.name),
            count: column(columns.count),
        });
    }

    pub(super) fn skip(&mut self, line: u64, reason: String) {
        self.skipped.entry(reason).or_default().push(line);
    }

    /// Tells the owner something about a row that counts.
    pub(super) fn note(&mut self, line: u64, reason: String) {
        self.notes.entry(reason).or_default().push(line);
    }

    /// Whether a table above the present one has this counter.
    pub(super) fn has_earlier(&self, name: &CounterName) -> bool {
        let both = self.counters.get(name).zip(self.tables.last());
        both.is_some_and(|((_, lines), table)| lines[0] < table.from_line)
    }

    /// Adds a row to its counter. The error says why it does not go with an earlier one.
    pub(super) fn add(
        &mut self,
        line: u64,
        name: CounterName,
        new: Correction,
    ) -> Result<(), String> {
        let (held, lines) = match self.counters.entry(name) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                entry.insert((new, vec![line]));
                return Ok(());
            }
        };
        match (held, new) {
            (Correction::Retire, Correction::Retire) => {}
            (Correction::Set(sum), Correction::Set(more)) => {
                *sum += more;
                if sum.abs() > LARGEST_VALUE {
                    return Err(format!("the sum with line {} has more than 15 digits", lines[0]));
                }
            }
            _ => return Err(format!("this row and line {} set and retire one counter", lines[0])),
        }
        lines.push(line);
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.counters.is_empty()
    }

    pub(crate) fn corrections(&self) -> BTreeMap<CounterName, Correction> {
        self.counters.iter().map(|(name, (correction, _))| (name.clone(), *correction)).collect()
    }

    pub(crate) fn json(&self, dry_run: bool) -> String {
        let counters = self.counters.iter().map(|(name, (correction, lines))| {
            let value =
                if let Correction::Set(it) = correction { Some(it.to_string()) } else { None };
            Counter { name, value, lines }
        });
        let counters: Vec<_> = counters.collect();
        let set = counters.iter().filter(|it| it.value.is_some()).count();
        let added = counters.iter().filter(|it| it.lines.len() > 1);
        let added = added.map(|it| Lines {
            reason: format!("these rows all mean `{}`", it.name),
            lines: it.lines,
        });
        let answer = Answer {
            dry_run,
            set,
            retired: counters.len() - set,
            columns: &self.tables,
            skipped: in_order(&self.skipped),
            notes: in_order(&self.notes),
            added: added.collect(),
            counters,
        };
        serde_json::to_string(&answer).expect("texts and numbers can be serialized")
    }
}

fn in_order(all: &LinesByReason) -> Vec<Lines<'_>> {
    let mut all: Vec<_> =
        all.iter().map(|(reason, lines)| Lines { reason: reason.clone(), lines }).collect();
    all.sort_by_key(|it| it.lines);
    all
}

/// `Import` in `openapi.json`.
#[derive(Serialize)]
struct Answer<'a> {
    dry_run: bool,
    set: usize,
    retired: usize,
    columns: &'a [Table],
    skipped: Vec<Lines<'a>>,
    notes: Vec<Lines<'a>>,
    added: Vec<Lines<'a>>,
    counters: Vec<Counter<'a>>,
}

#[derive(Serialize)]
struct Table {
    from_line: u64,
    name: Column,
    count: Column,
}

#[derive(Serialize)]
struct Column {
    number: usize,
    heading: String,
}

#[derive(Serialize)]
struct Lines<'a> {
    reason: String,
    lines: &'a [u64],
}

#[derive(Serialize)]
struct Counter<'a> {
    name: &'a CounterName,
    /// `None` if it is retired.
    value: Option<String>,
    lines: &'a [u64],
}
