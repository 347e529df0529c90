//! Measured numbers: their statistics, and how tests and measuring programs print them.

use std::io::{self, Write as _};

use anstream::println;
use anyhow::Result;
use serde_json::{Value, json};

/// The number that `percent` % of the numbers do not exceed (the nearest rank), or NaN if there are none.
#[must_use]
pub fn percentile(numbers: &[f64], percent: usize) -> f64 {
    harness::percentile(numbers.iter().copied(), percent).unwrap_or(f64::NAN)
}

/// Prints a table as a line of JSON, which `cargo xtask bench` reads. Each row is a list of cells, which
/// are strings, numbers or null.
pub fn print_table(columns: &[&str], rows: &[Value]) {
    println!("{}", json!({ "columns": columns, "rows": rows }));
}

/// Prints a measurement, also when the test passes: the test harness captures `println!` only.
///
/// # Errors
/// If standard output is closed.
pub fn print_measurement(text: &str) -> Result<()> {
    Ok(writeln!(io::stdout().lock(), "\nmeasured: {text}")?)
}
