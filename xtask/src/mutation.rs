//! Mutation testing with [cargo-mutants](https://mutants.rs): it changes the code in one place at a time, and looks for
//! a test that fails. Its settings are in `.cargo/mutants.toml`.

// Write a test that fails for each survivor, or explain in `xtask/survivors.toml` why no test can.
// Choose a part of the project, because a run over all of it would take days:
//
//     cargo xtask mutate --quick --in-diff main    # the lines that differ from this commit
//     cargo xtask mutate room/src/election         # the mutants whose file or name contains this text
//     cargo xtask mutate --quick -- --iterate      # the mutants that the last run has not caught

use std::{collections::BTreeMap, process::Command};

use anstream::println;
use anyhow::{Context, Result, ensure};
use clap::Args;
use fs_err as fs;
use xtask_play::{
    files::update,
    process::{capture, command},
    progress::step,
    tools::{CARGO_MUTANTS, Toolbox},
    workspace::Workspace,
};

const SURVIVORS: &str = "xtask/survivors.toml";

const MUTATED: &str = "--package delta-crdt --package seesaw-room --package game";

/// The packages whose tests may catch a mutant.
const TESTED: &str = "delta-crdt seesaw-room game practice sessions micro simulation";

/// Property tests try the same cases in every run, and stop at the first failure.
const PROPTEST: [(&str, &str); 3] = [
    ("PROPTEST_RNG_SEED", "1"),
    ("PROPTEST_MAX_SHRINK_ITERS", "0"),
    ("PROPTEST_DISABLE_FAILURE_PERSISTENCE", "1"),
];

#[derive(Args)]
pub(crate) struct Options {
    /// Try only the mutants whose file or name contains one of these strings
    filters: Vec<String>,
    /// Try only the mutants in the lines that `git diff COMMIT` shows
    #[arg(long, value_name = "COMMIT", num_args = 0..=1, default_missing_value = "HEAD")]
    in_diff: Option<String>,
    /// Run only the tests of the mutant's own package, without optimisation
    #[arg(long)]
    quick: bool,
    /// Skip the mutants that xtask/survivors.toml explains
    #[arg(long)]
    unexplained: bool,
    /// Options of cargo-mutants, such as --list
    #[arg(last = true)]
    options: Vec<String>,
}

/// Tries the mutants.
///
/// # Errors
/// A mutant survives without a reason, a reason has no mutant, or the tests fail without a mutant.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    let tools = step("cargo-mutants", |step| Toolbox::obtain(step, &workspace, &[&CARGO_MUTANTS]))?;
    let cargo_mutants = |line: &str| -> Result<Command> {
        let mut mutants = tools.command("cargo-mutants", &format!("mutants {MUTATED} {line}"))?;
        workspace.prepare(&mut mutants);
        Ok(mutants)
    };
    let explained = explained(&fs::read_to_string(workspace.root().join(SURVIVORS))?)?;
    let all = capture(cargo_mutants("--list --colors=never")?)?;
    let stale = without(explained.lines(), &all).join("\n");
    ensure!(stale.is_empty(), "{SURVIVORS} explains mutants that no longer exist:\n{stale}");

    let mut mutants = cargo_mutants("--output")?;
    fs::create_dir_all(workspace.scratch())?;
    mutants.arg(workspace.scratch()).envs(PROPTEST).args(options.arguments(&all, &explained)?);
    if let Some(commit) = &options.in_diff {
        let mut git =
            command("git", "diff --no-color --no-ext-diff --src-prefix=a/ --dst-prefix=b/");
        git.arg(commit).current_dir(workspace.root());
        let diff = workspace.scratch().join("mutants.diff");
        update(&diff, capture(git)?.as_bytes())?;
        mutants.arg("--in-diff").arg(diff);
    }
    let status = mutants.args(&options.options).status()?;
    if status.success() {
        return Ok(());
    }
    // Status 2 means that a mutant has survived. Status 3 means that a mutant made a test hang, which counts as caught.
    ensure!(matches!(status.code(), Some(2 | 3)), "cargo-mutants failed ({status})");
    let missed = fs::read_to_string(workspace.scratch().join("mutants.out/missed.txt"))?;
    let open = without(missed.lines(), &explained).join("\n");
    ensure!(open.is_empty(), "write a test for each, or explain it in {SURVIVORS}:\n{open}");
    println!("{SURVIVORS} explains every survivor.");
    Ok(())
}

impl Options {
    /// The arguments that select the tests, and the mutants among `all`.
    fn arguments(&self, all: &str, explained: &str) -> Result<Vec<String>> {
        let mut arguments = if self.quick {
            vec!["--profile=dev".to_owned()]
        } else {
            // Unlike `--test-package`, this also applies to the run without a mutant, which sets the time limit.
            TESTED.split(' ').map(|package| format!("--cargo-arg=--package={package}")).collect()
        };
        for text in &self.filters {
            ensure!(all.contains(text), "no mutant has `{text}` in its file or name");
            arguments.push(format!("--re={}", regex_syntax::escape(text)));
        }
        if !self.filters.is_empty() {
            // cargo-mutants does not apply `--re` to the mutants that delete a field.
            let named =
                all.lines().filter(|mutant| self.filters.iter().any(|text| mutant.contains(text)));
            arguments.extend(named.map(|mutant| format!("--file={}", file_and_name(mutant).0)));
            arguments.dedup();
        }
        if self.unexplained {
            for (file, name) in explained.lines().map(file_and_name) {
                arguments.push(format!("--exclude-re=^{file}:.* {}$", regex_syntax::escape(name)));
            }
        }
        Ok(arguments)
    }
}

/// A line `FILE: NAME` for each reason in the text of [`SURVIVORS`].
fn explained(survivors: &str) -> Result<String> {
    let files: BTreeMap<String, BTreeMap<String, Vec<String>>> =
        toml::from_str(survivors).with_context(|| format!("can't read {SURVIVORS}"))?;
    let mut lines = String::new();
    for (file, names) in files {
        for (name, reasons) in names {
            ensure!(reasons.iter().all(|it| !it.trim().is_empty()), "`{name}` lacks a reason");
            lines += &format!("{file}: {name}\n").repeat(reasons.len());
        }
    }
    Ok(lines)
}

/// Takes a mutant apart, and omits its line and column, which every edit changes.
fn file_and_name(mutant: &str) -> (&str, &str) {
    let (place, name) = mutant.split_once(": ").unwrap_or_default();
    (place.split(':').next().unwrap_or(place), name)
}

/// The mutants that remain when each line of `others` cancels one mutant of the same file and name.
fn without<'a>(mutants: impl Iterator<Item = &'a str>, others: &str) -> Vec<&'a str> {
    let mut others: Vec<_> = others.lines().map(file_and_name).collect();
    let remains = |mutant: &&str| {
        let same = others.iter().position(|other| *other == file_and_name(mutant));
        same.map(|at| others.swap_remove(at)).is_none()
    };
    mutants.filter(remains).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_explains_one_survivor_of_its_file_in_whichever_line() {
        let explained = explained("['a.rs']\n'delete ! in A::f' = ['It is unused.']").unwrap();
        let missed =
            ["b.rs:1:2", "a.rs:3:4", "a.rs:5:6"].map(|at| format!("{at}: delete ! in A::f"));
        assert_eq!(without(missed.join("\n").lines(), &explained), [&missed[0], &missed[2]]);
    }

    #[test]
    fn a_survivor_needs_a_file_and_a_reason() {
        assert!(explained("'delete ! in f' = ['It is unused.']").is_err());
        assert!(explained("['a.rs']\n'delete ! in f' = [' ']").is_err());
        assert!(explained(include_str!("../survivors.toml")).is_ok());
    }
}
