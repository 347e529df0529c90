//! Reads a table of names and counts, as spreadsheets and other services save it as CSV.

use std::collections::{BTreeMap, HashSet};

use ::counter::{Correction, CounterName};
use csv::ReaderBuilder;
use percent_encoding::percent_decode_str;
use url::Url;

use super::limits::LARGEST_VALUE;
use super::problem::Problem;
use crate::system::text_file;

/// The recognized headings of the two columns, ignoring case, spaces and punctuation. Earlier entries take priority.
const NAME_HEADINGS: [&str; 8] =
    ["name", "counter", "path", "pagepath", "pagepathandscreenclass", "url", "pageurl", "page"];
const COUNT_HEADINGS: [&str; 7] =
    ["count", "value", "views", "pageviews", "hits", "visits", "visitors"];

/// The candidate cell delimiters. On a tie the later one wins, because a comma may be part of a number.
const DELIMITERS: [u8; 4] = *b",|;\t";

/// The characters that group the digits of a number.
const GROUPING: [char; 8] = [',', '.', ' ', '\u{a0}', '\u{202f}', '\u{2009}', '\'', '’'];

/// A row that is neither empty nor a comment.
struct Row {
    line: u64,
    cells: Vec<String>,
}

/// The columns of a table.
#[derive(Clone, Copy)]
struct Columns {
    name: usize,
    count: usize,
    /// The number of columns.
    width: usize,
}

/// Parses a table into corrections. `allowed` parses a counter's name, and fails if the server does not allow it.
pub(super) fn read(
    bytes: &[u8],
    allowed: impl Fn(&str) -> Result<CounterName, Problem>,
) -> Result<BTreeMap<CounterName, Correction>, Problem> {
    let text = text_file::decode(bytes).ok_or(Problem::Encoding)?;
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let fit = |it: &u8| rows(&text, *it).take(1_000).filter(|row| row.cells.len() > 1).count();
    let delimiter = DELIMITERS.into_iter().max_by_key(fit).unwrap_or(b',');
    let name_of = |cell: &str| allowed(page_name(cell).as_deref().unwrap_or(cell));
    let (mut corrections, mut spellings, mut known) = (BTreeMap::new(), HashSet::new(), None);
    for row in rows(&text, delimiter) {
        let at_line = |cause: String| Problem::Row { line: row.line, cause };
        if let Some(columns) = row.as_header() {
            known = Some(columns);
            continue;
        }
        if known.is_none() {
            known = row.as_first(|cell| name_of(cell).is_ok()).map_err(at_line)?;
        }
        let Some(columns) = known else { continue };
        let (cell, correction) = row.read(columns).map_err(at_line)?;
        let name = name_of(cell).map_err(|problem| at_line(problem.to_string()))?;
        let is_first = spellings.insert(cell.to_owned());
        // Other services count `/a` and `/a/` separately, so different spellings of one name are summed.
        let sum = match (corrections.get(&name), correction) {
            (None, _) => Some(correction),
            (Some(Correction::Set(held)), Correction::Set(more)) if is_first => {
                held.checked_add(more).map(Correction::Set)
            }
            _ => None,
        };
        let twice = || at_line(format!("`{cell}` is in an earlier line too; keep one of them"));
        corrections.insert(name, sum.ok_or_else(twice)?);
    }
    if corrections.is_empty() { Err(Problem::NoRows) } else { Ok(corrections) }
}

fn rows(text: &str, delimiter: u8) -> impl Iterator<Item = Row> {
    let mut reader = ReaderBuilder::new();
    reader.has_headers(false).flexible(true).delimiter(delimiter);
    // Reading a `str` in memory can't fail with an I/O or encoding error.
    let records = reader.from_reader(text.as_bytes()).into_records().map_while(Result::ok);
    records.filter_map(|record| {
        let (line, start) = record.position().map(|it| (it.line(), it.byte()))?;
        // The reported position is before any empty lines that precede the record.
        let empty = text.bytes().skip(start.try_into().ok()?).take_while(|it| *it == b'\n').count();
        let mut cells: Vec<_> = record.iter().map(|cell| cell.trim().to_owned()).collect();
        cells.truncate(cells.iter().rposition(|cell| !cell.is_empty())? + 1);
        (!cells[0].starts_with('#')).then_some(Row { line: line + empty as u64, cells })
    })
}

impl Row {
    /// The columns, if this row has their headings.
    fn as_header(&self) -> Option<Columns> {
        let is = |cell: &str, heading: &str| {
            let letters = cell.chars().filter(|it| it.is_alphanumeric());
            letters.map(|it| it.to_ascii_lowercase()).eq(heading.chars())
        };
        let find = |headings: &[&str]| {
            headings.iter().find_map(|it| self.cells.iter().position(|cell| is(cell, it)))
        };
        let width = self.cells.len();
        Some(Columns { name: find(&NAME_HEADINGS)?, count: find(&COUNT_HEADINGS)?, width })
    }

    /// Infers the columns from this row, taken as the first of a table without recognized headings. `None` if the row
    /// is a title or has unknown headings.
    fn as_first(&self, is_name: impl Fn(&str) -> bool) -> Result<Option<Columns>, String> {
        let cells = &self.cells;
        let filled: Vec<_> = (0..cells.len()).filter(|at| !cells[*at].is_empty()).collect();
        let is_count = |at: usize| correction(&cells[at]).is_some();
        let (name, count) = match filled[..] {
            _ if !filled.iter().any(|at| is_count(*at) || is_name(&cells[*at])) => return Ok(None),
            [count, name] if is_count(count) && !is_count(name) => (name, count),
            [name, count] => (name, count),
            _ => {
                return Err("the row is not a name and a count; in a wider table, give these \
                            columns the headings `name` and `count`"
                    .into());
            }
        };
        Ok(Some(Columns { name, count, width: cells.len() }))
    }

    /// Returns the row's name cell and the correction for that counter.
    fn read(&self, Columns { name, count, width }: Columns) -> Result<(&str, Correction), String> {
        if self.cells.len() > width {
            return Err("the row has more cells than the first; put quotes around a name or a \
                        number that contains the separator"
                .into());
        }
        let [name, count] = [name, count].map(|at| self.cells.get(at).map_or("", String::as_str));
        let wrong = || {
            format!(
                "the count `{count}` of `{name}` is neither a whole number of at most 15 digits nor `retire`"
            )
        };
        Ok((name, correction(count).ok_or_else(wrong)?))
    }
}

/// Parses a count or `retire`. Counts are whole numbers, so a separator before three digits groups thousands. A
/// separator before one or two final digits starts decimals, which must be zero.
fn correction(cell: &str) -> Option<Correction> {
    if cell.eq_ignore_ascii_case("retire") {
        return Some(Correction::Retire);
    }
    let (sign, cell) = cell.strip_prefix(['-', '−']).map_or((1, cell), |rest| (-1, rest));
    let whole = [".0", ".00", ",0", ",00"].iter().find_map(|zeros| cell.strip_suffix(zeros));
    let whole = whole.unwrap_or(cell);
    let separator = whole.chars().find(|it| GROUPING.contains(it)).unwrap_or(',');
    let groups: Vec<_> = whole.split(separator).collect();
    let is_grouped = match groups[..] {
        // India groups all but the last three digits in twos.
        [first, ref middle @ .., last] => {
            (1..=3).contains(&first.len())
                && !first.starts_with('0')
                && middle.iter().all(|group| (2..=3).contains(&group.len()))
                && last.len() == 3
        }
        _ => true,
    };
    let number: i64 = groups.concat().parse().ok()?;
    (is_grouped && (0..=LARGEST_VALUE).contains(&number)).then(|| Correction::Set(sign * number))
}

/// If `text` is a page's path or URL, returns the counter name that `<seesaw-counter>` uses for the page's visits.
/// `pageName` in `embed.js` follows the same rule.
fn page_name(text: &str) -> Option<String> {
    let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    let path = url.as_ref().map_or(text, Url::path).strip_prefix('/')?.split(['?', '#']).next()?;
    let decoded = percent_decode_str(path).decode_utf8().ok();
    let decoded = decoded.filter(|decoded| !decoded.contains(char::is_control));
    let parts = decoded.as_deref().unwrap_or(path).split('/');
    let mut parts: Vec<_> = parts.filter(|part| !part.is_empty()).collect();
    parts.pop_if(|last| ["index.html", "index.htm", "index.php"].contains(last));
    Some(format!("page-/{}", parts.join("/")))
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    fn read(bytes: &[u8]) -> Result<String, String> {
        let allowed = |text: &str| {
            let name = CounterName::from_text(text).ok();
            name.filter(|it| it.as_str().starts_with("page-")).ok_or_else(|| Problem::unknown(text))
        };
        let corrections = super::read(bytes, allowed).map_err(|problem| problem.to_string())?;
        Ok(corrections.iter().map(|(name, it)| format!("{name} {it:?}; ")).collect())
    }

    #[test]
    fn a_table_is_read_as_spreadsheets_and_other_services_save_it() {
        for table in [
            "/茶,1234\npage-a,7\n",
            "Name,Count\n/茶/,\"1,234\"\n\"page-a\", 7.0\n",
            "sep=;\nOld views;\n;\nSeite;Aufrufe;\n/茶;1.234;\npage-a;7,00;\n",
            "1\u{a0}234\t/%E8%8C%B6\n7\tpage-a\n",
            "# Export, 2024\nVisitors,Page path,Title,Views\n1,/茶?a=b,\"x,\ny\",1000\n\
             2,https://a.example/茶/,,234\n3,page-a,,7\n",
        ] {
            for (form, bytes) in text_file::saved_forms(table) {
                if form != "with spaces around each line" {
                    let expected = "page-/茶 Set(1234); page-a Set(7); ";
                    assert_eq!(read(&bytes).as_deref(), Ok(expected), "{form}: {table}");
                }
            }
        }
        assert_eq!(read(b"/a,Retire\n/b,-2").as_deref(), Ok("page-/a Retire; page-/b Set(-2); "));
    }

    #[test]
    fn a_doubtful_table_is_refused_with_its_line_and_its_cause() {
        for count in ["", "1.5", "0.123", "1.2E+06", "1,234.567", "12x", "--1", "1000000000000000"]
        {
            let error = read(format!("name;count\n\n/a;{count}").as_bytes()).expect_err(count);
            assert!(error.starts_with(&format!("line 3: the count `{count}`")), "{error}");
        }
        for (table, cause) in [
            (&b"/a,12x\n/b,1"[..], "line 1: the count `12x`"),
            (b"pgae-a,1\n/b,1", "line 1: there is no counter of the name `pgae-a`"),
            (b"/a,1\n/b,1,234", "line 2: the row has more cells"),
            (b"/a,1,2", "headings `name` and `count`"),
            (b"/a,1\r/a,1", "line 2: `/a` is in an earlier line"),
            (b"/caf\xe9,1", "CSV UTF-8"),
            (b"name,count\n", "no row"),
        ] {
            assert!(read(table).is_err_and(|it| it.contains(cause)), "{:?}", read(table));
        }
    }

    #[test]
    fn the_element_and_a_table_name_a_page_alike() {
        let (paths, names): (Vec<_>, Vec<_>) = [
            ("/", "page-/"),
            ("/index.html?a=b#c", "page-/"),
            ("/a//b/?utm_source=x", "page-/a/b"),
            ("https://a.example/a/index.html", "page-/a"),
            ("/%e8%8c%b6%20の,本/", "page-/茶 の,本"),
            ("/100%/%E8%8C%B6", "page-/100%/茶"),
            ("/caf%E9", "page-/caf%E9"),
            ("/a%0Ab", "page-/a%0Ab"),
        ]
        .into_iter()
        .unzip();
        assert_eq!(paths.iter().filter_map(|it| page_name(it)).collect::<Vec<_>>(), names);
        let script = format!(
            "const HTMLElement = class {{}}, customElements = {{ get: () => true }};
             const document = {{ currentScript: {{}} }}, location = new URL('http://b.example');
             {}
             console.log({paths:?}.map(pageName).join('\\n'));",
            include_str!("embed.js")
        );
        // The stories in browsers need Node.js anyway.
        let Ok(output) = Command::new("node").args(["-e", &script]).output() else { return };
        assert_eq!(String::from_utf8_lossy(&output.stdout).lines().collect::<Vec<_>>(), names);
    }
}
