//! Decides which columns of a table have the names and the counts. Where that is in doubt, the owner must choose.

use super::count::is_count;
use super::rows::Row;

/// The headings of names, as [`key`] spells them. Earlier ones take priority.
const NAMES: [&str; 10] = [
    "name",
    "counter",
    "path",
    "pagepath",
    "pagepathandscreenclass",
    "pagepathquerystring",
    "url",
    "pageurl",
    "pagelocation",
    "page",
];

/// The headings of what `<seesaw-counter>` counts.
const COUNTS: [&str; 5] = ["count", "views", "pageviews", "screenpageviews", "hits"];

/// The headings that stand in where a table has none of [`COUNTS`].
const OTHER_COUNTS: [&str; 3] = ["value", "visits", "visitors"];

/// The columns that the owner has named, each by its heading or by its number from 1.
#[derive(Debug, Default)]
pub(super) struct Choice {
    pub(super) name: Option<String>,
    pub(super) count: Option<String>,
}

/// The columns of a table, from 0.
#[derive(Clone, Copy)]
pub(super) struct Columns {
    pub(super) name: usize,
    pub(super) count: usize,
    /// The number of columns.
    pub(super) width: usize,
}

impl Choice {
    /// Whether a row has known or chosen headings for both columns.
    pub(super) fn has_both(&self, row: &Row<'_>) -> bool {
        self.has_name(row)
            && (self.has_count(row)
                || (self.count.is_none() && !headed(row, &OTHER_COUNTS).is_empty()))
    }

    pub(super) fn has_name(&self, row: &Row<'_>) -> bool {
        has_heading(row, self.name.as_deref(), &NAMES)
    }

    /// Whether a row has a heading that surely stands above counts.
    pub(super) fn has_count(&self, row: &Row<'_>) -> bool {
        has_heading(row, self.count.as_deref(), &COUNTS)
    }

    /// The columns of the table with these headings, which may be empty, and this first row. The error lists the
    /// candidates, and says how to choose.
    pub(super) fn columns(
        &self,
        headings: &Row<'_>,
        first: &Row<'_>,
        is_name: impl Fn(&str) -> bool,
    ) -> Result<Columns, String> {
        let titles = if headings.cells.is_empty() { first } else { headings };
        let width = titles.cells.len();
        let one = |role: &str, found: Vec<usize>| {
            let (cause, listed) = match found[..] {
                [column] => return Ok(column),
                [] => {
                    (format!("the column of the {role}s is not found among"), titles.find(|_| true))
                }
                _ => (format!("several columns could have the {role}s:"), found),
            };
            let listed: Vec<_> =
                listed.iter().map(|at| format!("`{}` ({})", titles.cell(*at), at + 1)).collect();
            Err(format!(
                "{cause} {}; choose with `?{role}_column=` and a heading or a number",
                listed.join(", ")
            ))
        };
        let chosen = |it: &Option<String>| it.as_deref().map(|it| chosen(headings, it, width));
        let name =
            one("name", chosen(&self.name).unwrap_or_else(|| names(headings, first, is_name)))?;
        let mut counts = chosen(&self.count).unwrap_or_else(|| counts(headings, first, name));
        counts.retain(|count| *count != name);
        Ok(Columns { name, count: one("count", counts)?, width })
    }
}

/// The columns that could have the names.
fn names(headings: &Row<'_>, first: &Row<'_>, is_name: impl Fn(&str) -> bool) -> Vec<usize> {
    let known: Vec<_> = NAMES.iter().flat_map(|it| headed(headings, &[it])).collect();
    if let Some(column) = known.iter().find(|at| is_name(first.cell(**at))).or(known.first()) {
        return vec![*column];
    }
    match first.find(|_| true)[..] {
        [count, name] if is_count(first.cell(count)) && !is_count(first.cell(name)) => vec![name],
        [name, _] => vec![name],
        _ => first.find(|cell| is_name(cell) && !is_count(cell)),
    }
}

/// The columns that could have the counts.
fn counts(headings: &Row<'_>, first: &Row<'_>, name: usize) -> Vec<usize> {
    let (sure, others) = (headed(headings, &COUNTS), headed(headings, &OTHER_COUNTS));
    let numbers = first.find(is_count);
    // A counter's value is its count, but a page's value may be money.
    let is_vague = others == headed(headings, &["value"])
        && !headed(headings, &["name", "counter"]).contains(&name);
    if !sure.is_empty() {
        sure
    } else if headings.filled() <= 2 && first.filled() == 2 {
        first.find(|_| true)
    } else if numbers.len() > 1 && (others.is_empty() || is_vague) {
        numbers
    } else {
        others
    }
}

/// The columns that the owner's word means. A heading such as `2024` comes before a column's number.
fn chosen(headings: &Row<'_>, word: &str, width: usize) -> Vec<usize> {
    let number = word.parse::<usize>().ok().filter(|number| (1..=width).contains(number));
    let meanings = [
        headings.find(|cell| cell == word),
        headed(headings, &[&key(word).collect::<String>()]),
        number.map(|number| number - 1).into_iter().collect(),
    ];
    meanings.into_iter().find(|columns| !columns.is_empty()).unwrap_or_default()
}

fn has_heading(row: &Row<'_>, chosen: Option<&str>, known: &[&str]) -> bool {
    match chosen.filter(|word| !is_count(word)) {
        Some(word) => !headed(row, &[&key(word).collect::<String>()]).is_empty(),
        None => !headed(row, known).is_empty(),
    }
}

/// The columns that have one of these headings. The path `/page` is no heading.
fn headed(row: &Row<'_>, keys: &[&str]) -> Vec<usize> {
    row.find(|cell| !cell.starts_with('/') && keys.iter().any(|it| key(cell).eq(it.chars())))
}

/// A heading without case, spaces and punctuation.
fn key(heading: &str) -> impl Iterator<Item = char> {
    heading.chars().filter(|it| it.is_alphanumeric()).flat_map(char::to_lowercase)
}
