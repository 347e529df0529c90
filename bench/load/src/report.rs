//! The output: tables that `cargo xtask bench` reads.

use serde_json::{Value, json};

/// Prints a table as a line of JSON. Each row is a list of cells, which are texts, numbers or null.
pub(crate) fn print_table(columns: &[&str], rows: &[Value]) {
    println!("{}", json!({ "columns": columns, "rows": rows }));
}

/// The median of a value of all measurements.
pub(crate) fn median<T>(measured: &[T], value: impl Fn(&T) -> f64) -> f64 {
    harness::percentile(measured.iter().map(value), 50).unwrap_or_default()
}
