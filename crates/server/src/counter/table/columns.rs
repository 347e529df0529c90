//! Decides which columns of a table hold the names and the counts. If that is ambiguous, the owner must choose.

use super::count::is_count;
use super::rows::Row;

/// The known headings of a name column, normalized by [`key`]. Earlier ones take priority.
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

/// The known headings for page views, which are what `<seesaw-counter>` counts. Earlier ones take priority.
const COUNTS: [&str; 5] = ["count", "views", "pageviews", "screenpageviews", "hits"];

/// Fallback headings, for a table without a column of page views. Earlier ones take priority.
const OTHER_COUNTS: [&str; 3] = ["visits", "visitors", "value"];

/// The words that may stand around `view` or `hit` in a heading without changing what is counted, as in `Total views`
/// or `view_count`. A plural's `s` is one of them.
const FILLERS: [&str; 12] =
    ["total", "all", "time", "number", "num", "no", "nb", "sum", "of", "page", "count", "s"];

/// The columns that the owner has chosen, each by its heading or by its one-based number.
#[derive(Debug, Default)]
pub(super) struct Choice {
    pub(super) name: Option<String>,
    pub(super) count: Option<String>,
}

/// The zero-based positions of a table's name column and count column.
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

    /// Whether a row has a heading that unambiguously marks a column of counts.
    pub(super) fn has_count(&self, row: &Row<'_>) -> bool {
        has_heading(row, self.count.as_deref(), &COUNTS)
            || (self.count.is_none() && !own_names(row).is_empty() && !values(row).is_empty())
    }

    /// Lists the other candidates for the count column, for a note to the owner. Returns `None` if there are none, or
    /// if the owner has chosen the column.
    pub(super) fn passed_over(
        &self,
        headings: &Row<'_>,
        first: &Row<'_>,
        columns: Columns,
    ) -> Option<String> {
        let is_stand_in = headed(headings, &OTHER_COUNTS).contains(&columns.count);
        let mut rivals = [
            headed(headings, &COUNTS),
            headings.find(means_views),
            headed(headings, &OTHER_COUNTS),
            // The views may be under a heading that is not known here, for example in another language.
            if is_stand_in { first.find(is_count) } else { Vec::new() },
        ]
        .concat();
        rivals.retain(|at| ![columns.name, columns.count].contains(at));
        rivals.sort_unstable();
        rivals.dedup();
        if self.count.is_some() || rivals.is_empty() {
            return None;
        }
        Some(listed(headings, &rivals))
    }

    /// Finds the name column and the count column from a table's headings, which may be empty, and its `first` data
    /// row. The error lists the candidates, and says how to choose.
    pub(super) fn columns(
        &self,
        headings: &Row<'_>,
        first: &Row<'_>,
        is_name: impl Fn(&str) -> bool,
    ) -> Result<Columns, String> {
        let titles = if headings.cells.is_empty() { first } else { headings };
        let width = titles.cells.len();
        let one = |role: &str, found: Vec<usize>| {
            let (cause, candidates) = match found[..] {
                [column] => return Ok(column),
                [] => {
                    (format!("the column of the {role}s is not found among"), titles.find(|_| true))
                }
                _ => (format!("several columns could have the {role}s:"), found),
            };
            Err(format!(
                "{cause} {}; choose with `?{role}_column=` and a heading or a number",
                listed(titles, &candidates)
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
    let known = by_priority(headings, &NAMES);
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
    // Next to the heading `name` or `counter`, a `value` is a count. Next to a page, it may be an amount of money.
    let own_values = if own_names(headings).contains(&name) { values(headings) } else { vec![] };
    let sure = [headed(headings, &["count"]), own_values, by_priority(headings, &COUNTS)].concat();
    let views = headings.find(means_views);
    let numbers = first.find(is_count);
    let mut others = by_priority(headings, &OTHER_COUNTS);
    if let Some(column) = sure.first() {
        vec![*column]
    } else if views.len() == 1 {
        views
    } else if headings.filled() <= 2 && first.filled() == 2 {
        first.find(|_| true)
    } else if numbers.len() > 1 && others == values(headings) {
        numbers
    } else {
        others.truncate(1);
        others
    }
}

/// The columns headed `name` or `counter`, as in the server's own lists of counters.
fn own_names(headings: &Row<'_>) -> Vec<usize> {
    headed(headings, &["name", "counter"])
}

fn values(headings: &Row<'_>) -> Vec<usize> {
    headed(headings, &["value"])
}

/// Whether a heading is `view` or `hit` with nothing but [`FILLERS`] around it.
fn means_views(heading: &str) -> bool {
    let is_filling = |mut rest: &str| {
        while let Some(shorter) = FILLERS.iter().find_map(|filler| rest.strip_prefix(filler)) {
            rest = shorter;
        }
        rest.is_empty()
    };
    let key: String = key(heading).collect();
    let around = ["view", "hit"].iter().find_map(|word| key.split_once(word));
    // A column that is headed just `View` usually holds links, not numbers.
    around.is_some_and(|it| it != ("", "") && is_filling(it.0) && is_filling(it.1))
}

/// Formats columns for a message to the owner, each with its heading and its number.
fn listed(titles: &Row<'_>, columns: &[usize]) -> String {
    let named = columns.iter().map(|at| format!("`{}` ({})", titles.cell(*at), at + 1));
    named.collect::<Vec<_>>().join(", ")
}

/// The columns that have one of these headings, in the order of `keys`.
fn by_priority(headings: &Row<'_>, keys: &[&str]) -> Vec<usize> {
    keys.iter().flat_map(|key| headed(headings, &[key])).collect()
}

/// The columns that match the owner's choice `word`. A number such as `2024` is tried as a heading first, and then as a
/// column number.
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

/// The columns whose normalized heading is one of `keys`. A path such as `/page` never counts as a heading.
fn headed(row: &Row<'_>, keys: &[&str]) -> Vec<usize> {
    row.find(|cell| !cell.starts_with('/') && keys.iter().any(|it| key(cell).eq(it.chars())))
}

/// Normalizes a heading: lowercases it, and drops spaces and punctuation.
fn key(heading: &str) -> impl Iterator<Item = char> {
    heading.chars().filter(|it| it.is_alphanumeric()).flat_map(char::to_lowercase)
}
