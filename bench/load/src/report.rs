//! The output: tables that `cargo xtask bench` reads.

use std::time::Duration;

use anstream::println;
use serde_json::{Value, json};

/// Prints a table as a line of JSON. Each row is a list of cells, which are strings, numbers or null.
pub(crate) fn print_table(columns: &[&str], rows: &[Value]) {
    println!("{}", json!({ "columns": columns, "rows": rows }));
}

/// The median of a value of all measurements.
pub(crate) fn median<T>(measured: &[T], value: impl Fn(&T) -> f64) -> f64 {
    harness::percentile(measured.iter().map(value), 50).unwrap_or_default()
}

/// A percentile of times in milliseconds, or zero if nothing was measured.
pub(crate) fn percentile_ms(times: &[Duration], percent: usize) -> f64 {
    harness::percentile_ms(times, percent).unwrap_or_default()
}
