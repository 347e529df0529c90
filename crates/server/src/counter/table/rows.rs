//! Splits a text into rows and cells.

use std::io::Read;

use csv::{ReaderBuilder, StringRecord};

use crate::counter::limits::{ROW_BYTES, ROW_CELLS};

/// The candidate cell delimiters. On a tie the later one wins, because a comma may be part of a number.
const DELIMITERS: [u8; 4] = *b",|;\t";

/// How many rows decide which delimiter a text has.
const SAMPLE_ROWS: usize = 1_000;

/// A row that is not empty.
#[derive(Clone, Default)]
pub(super) struct Row<'a> {
    pub(super) line: u32,
    /// The trimmed cells, without trailing empty ones.
    pub(super) cells: Vec<String>,
    /// Whether an empty row or a comment is above it.
    pub(super) follows_gap: bool,
    /// Whether an unclosed quote has swallowed further cells or lines.
    pub(super) has_open_quote: bool,
    /// Whether the row exceeds [`ROW_BYTES`] or [`ROW_CELLS`]. It is then cut, and no further row is read.
    pub(super) is_too_long: bool,
    text: &'a str,
    delimiter: char,
}

impl<'a> Row<'a> {
    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }

    /// The columns whose cells are not empty and pass a test.
    pub(super) fn find(&self, test: impl Fn(&str) -> bool) -> Vec<usize> {
        (0..self.cells.len())
            .filter(|at| !self.cell(*at).is_empty() && test(self.cell(*at)))
            .collect()
    }

    /// How many cells are not empty.
    pub(super) fn filled(&self) -> usize {
        self.cells.iter().filter(|cell| !cell.is_empty()).count()
    }

    /// Whether the row begins with `#`. It is then a comment, or has a page title that begins that way.
    pub(super) fn has_hash(&self) -> bool {
        self.cell(0).starts_with('#')
    }

    /// Splits each line of a multi-line row without regard to quotes, and yields the line's cell in `column`. Yields
    /// nothing for a row of one line.
    pub(super) fn unquoted(&self, column: usize) -> impl Iterator<Item = &'a str> {
        let text = if self.text.contains('\n') { self.text } else { "" };
        text.lines().filter_map(move |line| line.split(self.delimiter).nth(column).map(str::trim))
    }
}

/// Guesses the delimiter: the candidate that splits the most rows into several cells.
pub(super) fn delimiter(text: &str) -> u8 {
    let is_divided = |row: &Row<'_>| row.cells.len() > 1 && !row.has_hash();
    let fit = |it: &u8| rows(text, *it).take(SAMPLE_ROWS).filter(is_divided).count();
    DELIMITERS.into_iter().max_by_key(fit).unwrap_or(b',')
}

/// The rows of a text whose lines end with `\n`.
pub(super) fn rows(text: &str, delimiter: u8) -> impl Iterator<Item = Row<'_>> {
    let mut builder = ReaderBuilder::new();
    builder.has_headers(false).flexible(true).delimiter(delimiter);
    let mut reader = builder.from_reader(text.as_bytes().take(0));
    let mut record = StringRecord::new();
    let delimiter = char::from(delimiter);
    let mut is_gap = false;
    let mut is_too_long = false;
    let all = std::iter::from_fn(move || {
        let offset = |byte| usize::try_from(byte).expect("the text is in memory");
        let start = reader.position().clone();
        if is_too_long || offset(start.byte()) == text.len() {
            return None;
        }
        // The reader would otherwise split the whole row before its length is known. The limit may cut a character.
        reader.get_mut().set_limit(ROW_BYTES as u64 + 1);
        let is_cut = reader.read_record(&mut record).is_err();
        let end = text.floor_char_boundary(offset(reader.position().byte()));
        let text = &text[offset(start.byte())..end];
        let empty_lines = text.bytes().take_while(|byte| *byte == b'\n').count();
        let empty_at_end = record.iter().rev().take_while(|cell| cell.trim().is_empty()).count();
        let width = record.len() - empty_at_end;
        is_too_long = is_cut || text.len() > ROW_BYTES || width > ROW_CELLS;
        let line = start.line() + empty_lines as u64;
        let row = Row {
            line: line.try_into().expect("a table has fewer lines than bytes"),
            cells: record
                .iter()
                .take(width.min(ROW_CELLS))
                .map(|cell| cell.trim().to_owned())
                .collect(),
            follows_gap: is_gap || empty_lines > 0,
            has_open_quote: has_open_quote(&record, text, delimiter),
            is_too_long,
            text: text.trim_matches('\n'),
            delimiter,
        };
        is_gap = row.cells.is_empty() || row.has_hash();
        Some(row)
    });
    all.filter(|row| row.is_too_long || !row.cells.is_empty())
}

/// The `csv` crate accepts unbalanced quotes. So this checks that each cell with a delimiter or a line break appears
/// properly quoted in the row's `text`. Each search begins where the last one ended.
fn has_open_quote(record: &StringRecord, mut text: &str, delimiter: char) -> bool {
    for cell in record.iter().filter(|cell| cell.contains([delimiter, '\n'])) {
        // Spaces at the cell's end may be inside or outside its quotes.
        let opening = format!("\"{}", cell.trim_end_matches(' ').replace('"', "\"\""));
        let after_closing = |(at, _): (usize, &str)| {
            text[at + opening.len()..].trim_start_matches(' ').strip_prefix('"')
        };
        match text.match_indices(&opening).find_map(after_closing) {
            Some(rest) => text = rest,
            None => return true,
        }
    }
    false
}
