//! Lets a test report that this machine lacks what it needs.
//!
//! Rust's test harness can't skip a test at run time, and counts one that returns early as passed. So such a test adds
//! itself to a list, which `cargo xtask test` shows in its closing table, and which must stay empty with `--strict`.

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::path::Path;
use std::{env, thread};

/// The environment variable that names the file of the list.
pub const LIST: &str = "SKIPPED_TESTS_LIST";

/// Reports that the current test is skipped. Call it on the test's own thread, which has the test's name.
///
/// # Panics
/// If the report can't be written, so that the test does not pass unnoticed.
pub fn because(reason: &str) {
    let thread = thread::current();
    let test = thread.name().unwrap_or("a test");
    // The harness shows the output of `println!` only if a test fails.
    writeln!(io::stdout().lock(), "\nSKIPPED {test}: {reason}").expect("standard output is open");
    if let Some(list) = env::var_os(LIST) {
        append(list.as_ref(), test, reason).expect("the list is writable");
    }
}

/// Adds an entry to a list, in one write, because several processes share the file.
///
/// # Errors
/// The file can't be written.
pub fn append(list: &Path, name: &str, reason: &str) -> io::Result<()> {
    let line = format!("{name}\t{}\n", reason.replace('\n', " "));
    OpenOptions::new().create(true).append(true).open(list)?.write_all(line.as_bytes())
}

/// The names and reasons in the text of a list.
pub fn entries(list: &str) -> impl Iterator<Item = (&str, &str)> {
    list.lines().filter_map(|line| line.split_once('\t'))
}
