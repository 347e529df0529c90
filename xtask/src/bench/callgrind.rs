//! Counts instructions with callgrind. A measured program runs the operation that its arguments name inside a function
//! called `measured`.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use which::which;
use xtask_play::{
    process::{capture, command},
    progress::Step,
};

use crate::packages::find_or_install;

/// Debian's package, and its program.
const VALGRIND: &str = "valgrind";

/// Counts what happens in functions with this name.
const OPTIONS: &str = "--tool=callgrind --callgrind-out-file=/dev/null --collect-atstart=no \
                       --toggle-collect=*measured*";

/// Finds or installs valgrind.
///
/// # Errors
/// It is missing and can't be installed.
pub(crate) fn obtain(step: &Step) -> Result<PathBuf> {
    find_or_install(
        step,
        || which(VALGRIND).ok(),
        VALGRIND,
        "valgrind is missing: install the package valgrind",
    )
}

/// The names of the operations that the program can run.
pub(super) fn operations(program: &Path) -> Result<Vec<String>> {
    Ok(capture(command(program, ""))?.lines().map(str::to_owned).collect())
}

/// Returns the number of instructions, and what the program printed.
pub(super) fn count(program: &Path, arguments: &[&str]) -> Result<(u64, String)> {
    let mut valgrind = command(VALGRIND, OPTIONS);
    let output = valgrind.arg(program).args(arguments).output().context("can't start valgrind")?;
    let said = String::from_utf8_lossy(&output.stderr);
    // The count of a program that failed is incomplete.
    anyhow::ensure!(output.status.success(), "{arguments:?}: {said}");
    let collected = collected(&said).with_context(|| format!("{arguments:?}: {said}"))?;
    Ok((collected, String::from_utf8_lossy(&output.stdout).into_owned()))
}

/// Parses the number of instructions from callgrind's output.
fn collected(said: &str) -> Option<u64> {
    let line = said.lines().find_map(|line| line.split_once("Collected : "))?;
    line.1.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_instructions_are_read_from_what_callgrind_says() {
        let said = "==12== Events    : Ir\n==12== Collected : 31548\n==12== \n";
        assert_eq!(collected(said), Some(31_548));
        assert_eq!(collected("valgrind: no such program"), None);
    }
}
