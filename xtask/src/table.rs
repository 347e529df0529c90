//! The tables of all measurements. A program that measures prints each of its tables as a line of JSON.

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A measured table. A cell is a text, a number, or null where nothing was measured.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Table {
    pub(crate) columns: Vec<String>,
    pub(crate) rows: Vec<Vec<Value>>,
}

impl Table {
    /// The tables of the first run, with each number replaced by its median over all runs.
    pub(crate) fn medians(runs: &[Vec<Self>]) -> Vec<Self> {
        let mut tables = runs.first().cloned().unwrap_or_default();
        for (table, Self { rows, .. }) in tables.iter_mut().enumerate() {
            for (row, cells) in rows.iter_mut().enumerate() {
                for (column, cell) in cells.iter_mut().enumerate() {
                    let number =
                        |run: &Vec<Self>| run.get(table)?.rows.get(row)?.get(column)?.as_f64();
                    if let Some(median) = harness::percentile(runs.iter().filter_map(number), 50) {
                        *cell = median.into();
                    }
                }
            }
        }
        tables
    }

    /// The table in Markdown, with numbers on the right.
    pub(crate) fn markdown(&self) -> String {
        let line = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
        let rule = (0..self.columns.len()).map(|column| {
            let is_text = self.rows.iter().any(|row| row.get(column).is_some_and(Value::is_string));
            if is_text { "---" } else { "---:" }.to_owned()
        });
        let head = [self.columns.clone(), rule.collect()];
        let rows = self.rows.iter().map(|row| row.iter().map(text).collect());
        head.into_iter().chain(rows).map(line).collect()
    }
}

fn text(cell: &Value) -> String {
    match cell {
        Value::String(text) => text.clone(),
        cell => cell.as_f64().map_or_else(|| "–".to_owned(), digits),
    }
}

/// Formats a whole number exactly, and any other with two decimals below 10, one below 100, and none above.
fn digits(number: f64) -> String {
    match number.abs() {
        size if size < 9.995 && size.fract() != 0.0 => format!("{number:.2}"),
        size if size < 99.95 && size.fract() != 0.0 => format!("{number:.1}"),
        _ => with_commas(&format!("{number:.0}")),
    }
}

/// The digits with a comma between thousands.
fn with_commas(digits: &str) -> String {
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_number_has_a_median_of_its_own() {
        let run = |[one, other]: [f64; 2]| {
            vec![Table {
                columns: Vec::new(),
                rows: vec![vec!["a".into(), one.into(), other.into()]],
            }]
        };
        let medians = Table::medians(&[[9.0, 1.0], [2.0, 7.0], [1.0, 3.0]].map(run));
        assert_eq!(medians[0].rows, run([2.0, 3.0])[0].rows);
    }

    #[test]
    fn a_line_of_json_becomes_markdown() {
        let line =
            r#"{"columns":["what","ms","bytes"],"rows":[["a",1.234,1234567],["b",12345.6,null]]}"#;
        let table: Table = serde_json::from_str(line).unwrap();
        let expected = "| what | ms | bytes |\n| --- | ---: | ---: |\n\
                        | a | 1.23 | 1,234,567 |\n| b | 12,346 | – |\n";
        assert_eq!(table.markdown(), expected);
    }
}
