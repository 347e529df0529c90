//! Runs tests or measurements one after the other. A failed step does not end the run: only the steps that
//! need its [`Product`] are skipped, and the summary names every failure.
//!
//! Written by hand because a test runner such as `cargo nextest` runs tests, but neither linters
//! nor builds, and task runners stop at the first failure or ignore what a step needs.

use std::{
    collections::BTreeSet,
    path::Path,
    time::{Duration, Instant},
};

use anstream::{eprintln, println};
use anyhow::{Result, bail, ensure};
use xtask_play::{
    process::run_quietly,
    progress::{self, Skip, Step, seconds},
    workspace::Workspace,
};

/// The steps that ran so far.
pub(crate) struct Suite<'a> {
    workspace: &'a Workspace,
    rows: Vec<Row>,
}

/// The value that a step returned, or the reason why there is none.
#[derive(Clone)]
pub(crate) struct Product<T>(Result<T, Skip>);

struct Row {
    name: String,
    outcome: Outcome,
}

enum Outcome {
    Passed(Duration),
    Failed(Duration),
    Skipped(Skip),
}

impl<'a> Suite<'a> {
    pub(crate) fn new(workspace: &'a Workspace) -> Self {
        Self { workspace, rows: Vec::new() }
    }

    /// A step that runs cargo with the arguments in `line` and shows its output only if it fails.
    pub(crate) fn cargo(&mut self, name: &str, needs: &[&Product<()>], line: &str) -> Product<()> {
        let cargo = self.workspace.cargo(line);
        self.quiet(name, |step| {
            for need in needs {
                need.get()?;
            }
            run_quietly(step, cargo).map(drop)
        })
    }

    /// A step that shows one line of progress. It is skipped if `work` returns a [`Skip`], as
    /// [`Product::get`] does.
    pub(crate) fn quiet<T>(
        &mut self,
        name: &str,
        work: impl FnOnce(&Step) -> Result<T>,
    ) -> Product<T> {
        let started = Instant::now();
        let result = progress::step(name, work);
        self.record(name, started, result)
    }

    /// A step that prints its own output, below a heading.
    pub(crate) fn open<T>(&mut self, name: &str, work: impl FnOnce() -> Result<T>) -> Product<T> {
        println!("\n── {name}");
        let started = Instant::now();
        let result = work();
        self.record(name, started, result)
    }

    /// Like [`open`](Self::open), for a step that runs tests. `work` gets the path of a [list](harness::skip) of those
    /// that are skipped, and each of them gets a row of its own.
    pub(crate) fn tests(&mut self, name: &str, work: impl FnOnce(&Path) -> Result<()>) {
        let mut listed = String::new();
        self.open(name, || {
            let list = tempfile::NamedTempFile::new()?;
            let result = work(list.path());
            listed = fs_err::read_to_string(list.path())?;
            result
        });
        for (name, reason) in harness::skip::entries(&listed).collect::<BTreeSet<_>>() {
            let outcome = Outcome::Skipped(Skip(reason.to_owned()));
            self.rows.push(Row { name: name.to_owned(), outcome });
        }
    }

    /// The names of the steps and tests that did not run, with the reasons.
    pub(crate) fn skipped(&self) -> impl Iterator<Item = (&str, &str)> {
        self.rows.iter().filter_map(|row| match &row.outcome {
            Outcome::Skipped(Skip(reason)) => Some((row.name.as_str(), reason.as_str())),
            Outcome::Passed(_) | Outcome::Failed(_) => None,
        })
    }

    /// Like [`finish`](Self::finish), for a run that must skip nothing.
    ///
    /// # Errors
    /// A step failed, or something was skipped.
    pub(crate) fn finish_strictly(self) -> Result<()> {
        let is_complete = self.skipped().next().is_none();
        self.finish()?;
        ensure!(is_complete, "this run must skip nothing");
        Ok(())
    }

    /// Prints the table of all steps.
    ///
    /// # Errors
    /// A step failed; the error names all that did.
    pub(crate) fn finish(self) -> Result<()> {
        println!("\n{}", self.summary());
        if let count @ 1.. = self.skipped().count() {
            println!("\nSkipped, and so not passed: {count}, marked with `-` above.");
        }
        let failed = self.rows.iter().filter(|row| matches!(row.outcome, Outcome::Failed(_)));
        let failed: Vec<_> = failed.map(|row| row.name.as_str()).collect();
        if !failed.is_empty() {
            bail!("{} of {} steps failed: {}", failed.len(), self.rows.len(), failed.join(", "));
        }
        Ok(())
    }

    fn summary(&self) -> String {
        // The names of tests are too long to align.
        let ran = self.rows.iter().filter(|row| !matches!(row.outcome, Outcome::Skipped(_)));
        let width = ran.map(|row| row.name.chars().count()).max().unwrap_or_default();
        let line = |row: &Row| match &row.outcome {
            Outcome::Passed(time) => format!("✓ {:width$}  {}", row.name, seconds(*time)),
            Outcome::Failed(time) => format!("✗ {:width$}  {}  FAILED", row.name, seconds(*time)),
            Outcome::Skipped(skip) => format!("- {:width$}  {skip}", row.name),
        };
        self.rows.iter().map(line).collect::<Vec<_>>().join("\n")
    }

    fn record<T>(&mut self, name: &str, started: Instant, result: Result<T>) -> Product<T> {
        let time = started.elapsed();
        let (outcome, product) = match result {
            Ok(value) => (Outcome::Passed(time), Ok(value)),
            Err(error) => match error.downcast::<Skip>() {
                Ok(skip) => {
                    println!("- {name} · {skip}");
                    (Outcome::Skipped(skip.clone()), Err(skip))
                }
                Err(error) => {
                    eprintln!("error: {name} failed: {error:#}");
                    (Outcome::Failed(time), Err(Skip(format!("it needs \"{name}\", which failed"))))
                }
            },
        };
        self.rows.push(Row { name: name.to_owned(), outcome });
        Product(product)
    }
}

impl<T> Product<T> {
    /// The value.
    ///
    /// # Errors
    /// A [`Skip`] with the reason why there is none. The step that returns it is skipped for the
    /// same reason.
    pub(crate) fn get(&self) -> Result<&T> {
        self.0.as_ref().map_err(|skip| skip.clone().into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_step_skips_only_the_steps_that_need_it() {
        let workspace = Workspace::load().unwrap();
        let mut suite = Suite::new(&workspace);
        let tools = suite.quiet("tools", |_| bail!("no network") as Result<u32>);
        let build = suite.open("build", || tools.get().map(drop));
        suite.cargo("browser tests", &[&build], "no-such-command");
        suite.quiet("format", |_| Ok(()));
        suite.cargo("no such command", &[], "no-such-command");

        let summary = suite.summary();
        let lines: Vec<_> = summary.lines().collect();
        assert!(lines[0].starts_with("✗ tools"), "{summary}");
        assert!(lines[0].ends_with("FAILED"), "{summary}");
        for line in &lines[1..3] {
            assert!(line.starts_with('-'), "{summary}");
            assert!(line.ends_with("skipped: it needs \"tools\", which failed"), "{summary}");
        }
        assert!(lines[3].starts_with("✓ format"), "{summary}");

        let error = suite.finish().unwrap_err().to_string();
        assert_eq!(error, "2 of 5 steps failed: tools, no such command");
    }

    #[test]
    fn a_test_that_was_skipped_is_listed_once_and_fails_a_strict_run() {
        let workspace = Workspace::load().unwrap();
        let mut suite = Suite::new(&workspace);
        suite.tests("unit", |list| {
            harness::skip::append(list, "nodes::join", "no\nNATS")?;
            Ok(harness::skip::append(list, "nodes::join", "no NATS")?)
        });
        let summary = suite.summary();
        assert_eq!(summary.split_once('\n').unwrap().1, "- nodes::join  skipped: no NATS");
        assert!(suite.finish_strictly().is_err());
    }

    #[test]
    fn a_step_that_can_not_run_here_is_no_failure() {
        let workspace = Workspace::load().unwrap();
        let mut suite = Suite::new(&workspace);
        suite.quiet("advisories", |_| Err(Skip("no network".to_owned()).into()) as Result<()>);
        assert_eq!(suite.summary(), "- advisories  skipped: no network");
        suite.finish().unwrap();
    }
}
