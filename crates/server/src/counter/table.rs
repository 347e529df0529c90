//! Reads a table of names and counts, as spreadsheets and other services save it as CSV.

mod columns;
mod count;
mod layout;
mod lines;
mod options;
mod page;
mod remarks;
mod report;
mod rows;

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};

use world_counter::CounterName;

use self::columns::Columns;
use self::layout::{Kind, Layout};
pub(super) use self::options::Options;
use self::page::{Keep, Page, shortened};
use self::remarks::Wording;
use self::report::Report;
use self::rows::{Row, delimiter, rows};
use super::limits::{ROW_BYTES, ROW_CELLS};
use super::problem::Problem;
use crate::system::text_file;

/// Parses a counter's name, and fails if the server does not allow it.
type Allowed<'a> = &'a dyn Fn(&str) -> Result<CounterName, Problem>;

/// Fails if the server has no space for this many counters.
type CheckCapacity<'a> = &'a dyn Fn(usize) -> Result<(), Problem>;

/// Parses a CSV file into a report. The whole file is refused at the first row that is invalid or ambiguous, or that
/// needs more counters than the server can hold.
pub(super) fn read(
    bytes: Vec<u8>,
    options: &Options,
    allowed: Allowed<'_>,
    check_capacity: CheckCapacity<'_>,
) -> Result<Report, Problem> {
    let Options { choice, keep, .. } = options;
    let text = with_plain_lines(&text_file::decode(&bytes).ok_or(Problem::Encoding)?);
    drop(bytes);
    let delimiter = delimiter(&text);
    let is_name =
        |cell: &str| Page::read(cell, keep).is_some() || allowed(&shortened(cell)).is_ok();
    let mut layout = Layout::new(choice, &is_name, rows(&text, delimiter));
    let mut import = Import { keep, allowed, seen: SeenRows::default(), report: Report::default() };
    for row in rows(&text, delimiter) {
        let line = row.line;
        let at_line = |cause| Problem::row(line, cause);
        if row.is_too_long {
            return Err(at_line(format!(
                "the row is longer than {} MB, or has more than {ROW_CELLS} cells; a table is CSV with a row on each \
                 line, and with all quotes closed",
                ROW_BYTES / 1_000_000
            )));
        }
        match layout.take(&row).map_err(at_line)? {
            Kind::Skipped(reason) => import.report.skip(line, reason),
            Kind::First(columns) => {
                import.report.begin_table(line, layout.headings(), columns);
                if let Some(others) = choice.passed_over(layout.headings(), &row, columns) {
                    import.report.note(line, Wording::PassedOver.about(others));
                }
                import.add(row, columns).map_err(at_line)?;
            }
            Kind::Further(columns) => import.add(row, columns).map_err(at_line)?,
        }
        check_capacity(import.report.needed_counters())?;
    }
    import.report.finish().ok_or(Problem::NoRows)
}

/// Ends each line with `\n`. Also drops the byte order marks that remain where several exports were concatenated.
fn with_plain_lines(text: &str) -> String {
    let mut plain = String::with_capacity(text.len() + 1);
    for line in text.lines().flat_map(|line| line.split('\r')) {
        plain.extend(line.split('\u{feff}'));
        plain.push('\n');
    }
    plain
}

/// Collects the data rows into a report.
struct Import<'a> {
    keep: &'a Keep,
    allowed: Allowed<'a>,
    seen: SeenRows,
    report: Report,
}

/// Detects duplicate rows. It maps the hash of a row's cells, excluding the count, to the row's line number. Storing
/// the cells themselves would take several times the memory.
///
/// Even with the longest table, fewer than one import in a million has a hash collision. That import is refused, and a
/// retry succeeds, because it hashes with another key.
#[derive(Default)]
struct SeenRows {
    lines: BTreeMap<u64, u32>,
    key: RandomState,
}

impl SeenRows {
    /// Adds a row. If an earlier row has the same cells, returns the line of that row.
    fn insert(&mut self, row: &Row<'_>) -> Option<u32> {
        self.lines.insert(self.key.hash_one(&row.cells), row.line)
    }
}

impl Import<'_> {
    fn add(&mut self, mut row: Row<'_>, columns: Columns) -> Result<(), String> {
        let line = row.line;
        let cell = row.cell(columns.name);
        let count = row.cell(columns.count);
        let correction = count::correction(count).ok_or_else(|| {
            format!("the count `{count}` of `{cell}` is neither a whole number of at most 15 digits nor `retire`")
        })?;
        let page = Page::read(cell, self.keep);
        let whole = page.as_ref().map_or(cell, |page| &page.name);
        let name = (self.allowed)(&shortened(whole)).map_err(|problem| problem.to_string())?;
        if self.report.has_earlier(&name) {
            self.report.skip(line, "an earlier table has this counter".into());
            return Ok(());
        }
        if name.as_str() != whole {
            self.report.note(line, "the name is cut, as the element cuts it".into());
        }
        if count::may_be_rounded(count) {
            self.report.note(line, "the count has an exponent, and may have been rounded".into());
        }
        for part in page.iter().flat_map(Page::omitted) {
            self.report.note(line, Wording::IgnoredPart.about(part));
        }
        // Several rows for one page are added up only if they differ in more than the count, for example in a date.
        // Otherwise the second row may be a duplicate or a correction of the first.
        let cell = cell.to_owned();
        row.cells.remove(columns.count);
        if let Some(earlier) = self.seen.insert(&row) {
            return Err(format!(
                "`{cell}` is in line {earlier} too; if both count, add a column that tells them apart, such as a date"
            ));
        }
        self.report.add(line, &name, correction)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn report(query: &str, bytes: &[u8]) -> Result<Report, String> {
        let allowed = |text: &str| {
            let name = CounterName::from_text(text).ok();
            name.filter(|it| it.as_str().starts_with("page-")).ok_or_else(|| Problem::unknown(text))
        };
        let report = Options::read(query)
            .and_then(|it| super::read(bytes.to_vec(), &it, &allowed, &|_| Ok(())));
        report.map_err(|problem| problem.to_string())
    }

    fn values(report: &Report) -> String {
        report
            .corrections(|name| Some(name.clone()))
            .iter()
            .map(|(name, it)| format!("{name} {it:?}; "))
            .collect()
    }

    fn answer(report: &Report) -> Value {
        let mut json = Vec::new();
        report.write_json(false, &mut json).expect("a vector takes everything");
        serde_json::from_slice(&json).expect("the answer is JSON")
    }

    fn read(bytes: &[u8]) -> Result<String, String> {
        Ok(values(&report("", bytes)?))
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
        let joined = "\u{feff}\"Page\",Views\r\n/a,1\r\n\u{feff}\"Page\",Views\r\n/b,2\r\n";
        assert_eq!(read(joined.as_bytes()).as_deref(), Ok("page-/a Set(1); page-/b Set(2); "));
        assert_eq!(read(b"/a,Retire\n/b,-2").as_deref(), Ok("page-/a Retire; page-/b Set(-2); "));
    }

    #[test]
    fn each_row_of_an_export_counts_or_is_skipped_with_a_reason() {
        for (query, table) in [
            ("", "Title,Views,URL\n\"#1 tea of the year\",1200,/a\n# a comment\n#2 tea,7,/b"),
            ("", "#,Page,Views\n1,/a,1200\n2,/b,7"),
            ("", "Page,Views,Value\n/a,1.200E+03,0.00\n/b,7,0.00"),
            ("", "Name,URL,Views\nTea,/a,1200\nViews,/b,7"),
            ("", "name,value,p,n\npage-/a,1200,1201,1\npage-/b,7,7,0"),
            ("", "Page\tViews\tTitle\n/a\t1200\t\"Tea\" is best\n/b\t7\t12\" pots"),
            (
                "",
                "# GA\nPage path,Views\n,1210,Grand total\n/a,1200\n(not set),3\n/b,7\nTotal,1210",
            ),
            ("", "Page,Pageviews\n/a,1200\n/b,7\n,1207\n\nDay Index,Pageviews\n1/2/24,1207\n,1207"),
            ("", "Nth day,Views\n0000,5\n\nSite,https://a.example\nPage,Views\n/a,1200\n/b,7"),
            ("", "Page,Views\n/a,1200\n/b,7\n\nLanding page,Sessions\n/a,5\n\nPage,Visitors\n/c,1"),
            ("", "Page,Views\n/a,1200\n\nDevice,Page,Views\nphone,/a,900\nphone,/b,7"),
            ("", "Seite;Aufrufe\n/a;1200\n\nSeite;Aufrufe\n/b;7\nSumme;1207"),
            (
                "",
                "date,page,visitors,pageviews\n2024-01-01,/a,1,600\n2024-01-02,/a,1,600\n2024-01-02,/b,1,7",
            ),
            ("count_column=aufrufe", "Seite;Nutzer;Aufrufe\n;3;1207\n/a;1;1200\n/b;2;7"),
            ("name_column=頁&count_column=回数", "元,頁,回数\n/x,/a,1200\n/x,/b,7"),
            ("count_column=2024", "Page,2023,2024\n/a,1,1200\n/b,2024,7"),
            ("count_column=Visitors", "Page,Views,Visitors\n/a,1,1200\n/b,2,7"),
            (
                "",
                "Views,Page\n1200,/a\n# 3,/c\n7,/b\n1207,grand total\n\n% of views,Source\n3,bing",
            ),
            ("count_column=%23+of+views", "# of views,Page,Users\n1200,/a,1\n7,/b,2"),
            ("", "Page,Views\n/a,1200\n\nname,value\npage-/b,7"),
            ("name_column=2&count_column=3", "2,/a,1200\n3,/b,7"),
        ] {
            let report = report(query, table.as_bytes()).expect(table);
            assert_eq!(values(&report), "page-/a Set(1200); page-/b Set(7); ", "{table}");
            let answer = answer(&report);
            let groups =
                ["counters", "skipped"].iter().flat_map(|it| answer[it].as_array().unwrap());
            let lines = groups.flat_map(|group| group["lines"].as_array().unwrap());
            let mut lines: Vec<_> = lines.filter_map(Value::as_u64).collect();
            lines.sort_unstable();
            let filled = (1..).zip(table.lines()).filter(|(_, text)| !text.is_empty());
            assert_eq!(lines, filled.map(|(line, _)| line).collect::<Vec<_>>(), "{table}");
        }
    }

    #[test]
    fn the_widest_row_of_a_spreadsheet_and_a_long_cell_are_read() {
        for rest in [
            ",\"1,0\"".repeat(ROW_CELLS - 2),
            ",".repeat(100_000),
            format!(",{}", "茶".repeat(300_000)),
        ] {
            let table = format!("Page,Views{rest}\n/a,10{rest}\n\n\n/b,7{rest}\n\n");
            assert_eq!(read(table.as_bytes()).as_deref(), Ok("page-/a Set(10); page-/b Set(7); "));
        }
    }

    #[test]
    fn a_row_beyond_a_limit_is_refused_and_never_ends_the_table_in_silence() {
        for row in [
            "\"1,234\",".repeat(100_000),
            ",".repeat(ROW_BYTES + 1),
            "\n".repeat(2 * ROW_BYTES),
            "茶".repeat(ROW_BYTES),
            format!("x{}", "茶".repeat(ROW_BYTES)),
            format!("/b,1,\"{}", "x\n".repeat(ROW_BYTES)),
        ] {
            let error = read(format!("/a,1\n{row}\n/c,1").as_bytes()).unwrap_err();
            assert!(error.contains("longer than 1 MB"), "{error}");
        }
    }

    #[test]
    fn a_refusal_is_short_and_keeps_its_advice() {
        let error = read(format!("/a{}", ",1".repeat(10_000)).as_bytes()).unwrap_err();
        assert!(error.len() < 1_100, "{}", error.len());
        assert!(error.contains("choose with `?count_column=`"), "{error}");
    }

    #[test]
    fn of_several_columns_with_counts_the_likeliest_is_taken_and_the_others_are_noted() {
        for (table, passed_over) in [
            ("name,value,hits\n/a,10,99", "`hits` (3)"),
            ("Views,Counter,Value\n99,/a,10", "`Views` (1)"),
            ("name,value,count\n/a,99,10", "`value` (2)"),
            ("name,visits,value\n/a,99,10", "`visits` (2)"),
            ("Page,Count,Views\n/a,10,99", "`Views` (3)"),
            ("Page,Hits,Views,Count\n/a,98,99,10", "`Hits` (2), `Views` (3)"),
            ("Page,Views,Value\n/a,10,99", "`Value` (3)"),
            ("Name,URL,Value,Views\nTea,/a,99,10", "`Value` (3)"),
            ("Page,Hits,Pageviews\n/a,99,10", "`Hits` (2)"),
            ("Page,Views,Views\n/a,10,99", "`Views` (3)"),
            ("Page,Visitors,Visits\n/a,99,10", "`Visitors` (2)"),
            ("Page,Value,Visitors\n/a,99,10", "`Value` (2)"),
            ("Page,Total views,Visitors\n/a,10,99", "`Visitors` (3)"),
            ("url,visits,page_view_count\n/a,99,10", "`visits` (2)"),
            ("url,nb_visits,visitors,nb_hits\n/a,98,99,10", "`visitors` (3)"),
            ("Page,Visitors,No. of page views (all time)\n/a,99,10", "`Visitors` (2)"),
            ("Page,Views per user,Visitors\n/a,99,10", "`Views per user` (2)"),
            ("Page,Aufrufe,Visitors\n/a,99,10", "`Aufrufe` (2)"),
        ] {
            let report = report("", table.as_bytes()).expect(table);
            assert_eq!(values(&report), "page-/a Set(10); ", "{table}");
            let note = answer(&report)["notes"][0]["reason"].to_string();
            assert!(note.contains(&format!("not taken from {passed_over};")), "{table}: {note}");
        }
        for (query, table) in [
            ("", "Page,Views,Seconds\n/a,10,99"),
            ("", "Page,Visitors,Title\n/a,10,Tea"),
            ("", "Page,Total views,Users\n/a,10,99"),
            ("count_column=hits", "name,value,hits\n/a,99,10"),
        ] {
            let report = report(query, table.as_bytes()).expect(table);
            assert_eq!(values(&report), "page-/a Set(10); ", "{table}");
            assert_eq!(answer(&report)["notes"], json!([]), "{table}");
        }
    }

    #[test]
    fn reading_ends_at_the_first_counter_without_space() {
        let allowed = |text: &str| CounterName::from_text(text).map_err(|_| Problem::NoRows);
        let check_capacity = |counters| if counters > 2 { Err(Problem::Stopping) } else { Ok(()) };
        let read =
            |table: &str| super::read(table.into(), &Options::default(), &allowed, &check_capacity);
        assert!(matches!(read("/a,1\n/b,1\n/c,1\n/d,wrong"), Err(Problem::Stopping)));
        let report = read("/a,1\n/a/,2\n/b,1\n/b/,-1\n/c,0\n/d,retire\n/e,retire\n/f,1").unwrap();
        let changed = report.corrections(|name| (name.as_str() == "page-/d").then(|| name.clone()));
        let changed: Vec<_> = changed.keys().map(CounterName::as_str).collect();
        assert_eq!(changed, ["page-/a", "page-/d", "page-/f"]);
    }

    #[test]
    fn a_doubtful_table_is_refused_with_its_line_and_its_cause() {
        for (table, cause) in [
            (&b"/a,12x\n/b,1"[..], "line 1: the count `12x`"),
            (b"name;count\n\n/a;", "line 3: the count ``"),
            (b"Title,URL,Views\n#1,/a,n/a\nB,/b,1", "line 2: the count `n/a`"),
            (b"Views,Page\n#N/A,/a\n2,/b", "line 2: the count `#N/A`"),
            (b"pgae-a,1\n/b,1", "line 1: there is no counter of the name `pgae-a`"),
            (b"/b,1\nwrold,1", "line 2: there is no counter of the name `wrold`"),
            (b"/a,1\n/b,1,234", "line 2: the row has more cells"),
            (b"Title,URL,Views\nA,/a,1\nTea, Green,/b,2", "line 3: the row has more cells"),
            (b"/a,1,2", "`1` (2), `2` (3); choose with `?count_column=`"),
            (b"Page,Views 2023,Views 2024\n/a,1,2", "`Views 2023` (2), `Views 2024` (3); choose"),
            (b"Page,Clicks,Value\n/a,1,0.00", "`Clicks` (2), `Value` (3); choose"),
            (b"Seite,Nutzer,Aufrufe\n/a,1,2", "`Nutzer` (2), `Aufrufe` (3); choose"),
            (
                b"url\tviews\tt\n/a\t1\t\"Tea is best\n/b\t2\tx\n",
                "line 2: a cell begins with a quote",
            ),
            (b"url,views,t\n/a,1,\"Tea\n/b,2,12\"\n/c,3,x", "line 2: a cell begins with a quote"),
            (b"/a,1\nSection,Blog\n/b,2", "line 3: line 2 looks like the headings"),
            (b"/a,1\r/a,1", "line 2: `/a` is in line 1 too"),
            (b"/a,1\n/a/,retire", "line 2: this row and line 1"),
            (b"/a,9e14\n/a/,9e14", "line 2: the sum"),
            (b"/caf\xe9,1", "CSV UTF-8"),
            (b"name,count\n", "no row"),
        ] {
            assert!(read(table).is_err_and(|it| it.contains(cause)), "{cause}: {:?}", read(table));
        }
        for (query, cause) in [
            ("count_column=Hits", "not found among `Page` (1), `Views` (2)"),
            ("count_column=1", "not found"),
            ("name_column=0", "not found"),
            ("keep=", "`%23`"),
            ("dry_run=perhaps", "neither"),
            ("dry", "`dry_run`"),
        ] {
            assert!(
                report(query, b"Page,Views\n/a,1").is_err_and(|it| it.contains(cause)),
                "{query}"
            );
        }
    }
}
