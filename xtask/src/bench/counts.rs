//! Compares counts of instructions and allocations, which are the same in every run, with committed ones.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use serde::{Deserialize, Serialize};
use xtask_play::{
    program::{Build, STATIC_TARGET, build},
    progress::{self, Skip},
    rust,
    workspace::Workspace,
};

use super::{
    callgrind,
    crdt::{self, OURS},
};
use crate::dist;

/// The committed counts, in the repository.
const FILE: &str = "xtask/counts.json";

/// How far a count may be from the committed one, in percent.
const TOLERANCE: u64 = 2;

/// How to commit other counts.
const ACCEPT: &str =
    "`cargo xtask bench --short --accept` writes the new counts into xtask/counts.json";

/// Instructions and allocations, by what was done.
type Counts = BTreeMap<String, u64>;

#[derive(Serialize, Deserialize)]
struct Committed {
    /// The compiler's version, which decides how many instructions there are. CI installs this version.
    rustc: String,
    counts: Counts,
}

/// Counts, and compares the counts with the committed ones, or commits them.
///
/// # Errors
/// A count differs. It is a [`Skip`] if nothing can be compared on this machine.
pub(crate) fn check(workspace: &Workspace, accept: bool) -> Result<()> {
    ensure!(dist::IS_NATIVE, Skip("the committed counts are those of Linux on x86-64".to_owned()));
    let file = workspace.root().join(FILE);
    let rustc = rust::version()?;
    if accept {
        let committed = Committed { rustc, counts: count(workspace)? };
        return Ok(fs::write(file, serde_json::to_string_pretty(&committed)? + "\n")?);
    }
    let committed: Committed = serde_json::from_str(&fs::read_to_string(file)?)?;
    let theirs = committed.rustc;
    ensure!(
        theirs == rustc,
        Skip(format!("the committed counts are those of Rust {theirs}, not {rustc}; {ACCEPT}"))
    );
    let differences = differences(&committed.counts, &count(workspace)?);
    ensure!(differences.is_empty(), "{}\n{ACCEPT}", differences.join("\n"));
    Ok(())
}

fn count(workspace: &Workspace) -> Result<Counts> {
    progress::step("valgrind and Rust's static target", |step| {
        let obtained =
            callgrind::obtain(step).and_then(|_| rust::ensure_target(step, STATIC_TARGET));
        obtained.map_err(|error| Skip(format!("{error:#}")).into())
    })?;
    let mut counts = Counts::new();
    for ((operation, replicas), row) in crdt::count_instructions(workspace, &[OURS], Build::Static)?
    {
        counts.insert(format!("{operation}, {replicas} replicas: instructions"), row[OURS]);
    }
    let session = build(workspace, ("micro", "session"), Build::Static)?;
    for operation in callgrind::operations(&session)? {
        let (instructions, allocations) = callgrind::count(&session, &[&operation])?;
        let allocations = allocations.trim().parse().context("it prints its allocations")?;
        counts.insert(format!("{operation}: instructions"), instructions);
        counts.insert(format!("{operation}: allocations"), allocations);
    }
    Ok(counts)
}

/// A line for each count that differs from the committed count by more than the tolerance. A missing count is zero.
fn differences(committed: &Counts, counts: &Counts) -> Vec<String> {
    let names: BTreeSet<&String> = committed.keys().chain(counts.keys()).collect();
    let difference = |name: &String| {
        let before = committed.get(name).copied().unwrap_or(0);
        let now = counts.get(name).copied().unwrap_or(0);
        let differs = now.abs_diff(before) * 100 > before * TOLERANCE;
        differs.then(|| format!("{name}: {now} in place of {before}"))
    };
    names.into_iter().filter_map(difference).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_count_may_differ_by_two_percent_in_both_directions() {
        let counts =
            |press, merge: &str| Counts::from([("press".into(), press), (merge.into(), 1)]);
        assert_eq!(differences(&counts(1_000, "a"), &counts(1_020, "a")), [""; 0]);
        assert_eq!(
            differences(&counts(1_000, "a"), &counts(979, "b")),
            ["a: 0 in place of 1", "b: 1 in place of 0", "press: 979 in place of 1000"]
        );
    }
}
