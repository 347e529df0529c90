//! Mutation testing of `crdt`, `room` and `game`: changes the code in one place at a time, and looks for a test that
//! fails. `xtask/survivors.toml` explains each mutant that survives.
//!
//! `cargo-mutants` builds the tests anew for each mutant, which would take days here. This command builds them
//! once, and runs only the tests that reach a mutant.

// Write a test that fails for a survivor, or explain why no test can. `cargo xtask test` runs no mutants.
//
//     cargo xtask mutate room/src/election        # those whose file or name contains this text
//     cargo xtask mutate --quick --unexplained    # while you write tests for survivors

mod build;
mod operators;
mod schema;
mod sources;
mod trials;

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    sync::Mutex,
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use fs_err as fs;
use xtask_play::{progress::step, workspace::Workspace};

use self::{sources::Source, trials::Test};

/// The file that explains the survivors.
const SURVIVORS: &str = "xtask/survivors.toml";

#[derive(Args)]
pub(crate) struct Options {
    /// Try only the mutants whose file or name contains one of these texts
    filters: Vec<String>,
    /// Leave out the tests that take more than a second. Explained mutants never get these tests
    #[arg(long)]
    quick: bool,
    /// Leave out the mutants that xtask/survivors.toml explains
    #[arg(long)]
    unexplained: bool,
}

/// A mutant that is to be tried.
struct Candidate {
    number: usize,
    name: String,
    line: usize,
    is_explained: bool,
}

/// Tries the mutants, and prints those that survive without an explanation.
///
/// # Errors
/// There is such a mutant; the tests don't compile, or fail without a mutant.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    let folder = workspace.scratch().join("mutation");
    let sources = Source::read_all(workspace.root())?;
    let explained = explained(&fs::read_to_string(workspace.root().join(SURVIVORS))?)?;
    let build =
        step("build the mutants", |step| build::build(step, &workspace, &folder, &sources))?;
    let longest = if options.quick { trials::QUICK } else { Duration::MAX };
    let tests = step("run each test", |step| Test::survey(step, &build.programs, longest))?;
    let mut candidates = Vec::new();
    for source in &sources {
        for (number, mutant) in source.mutants().filter(|(it, _)| !build.unviable.contains(it)) {
            let name = source.full_name(mutant);
            let is_explained = explained.contains(&name);
            candidates.push(Candidate { number, name, line: mutant.line, is_explained });
        }
    }
    candidates.retain(|candidate| options.selects(candidate));
    let killers = Killers::load(&folder.join("killers.json"));
    let verdicts = step("try each mutant", |step| {
        trials::on_all_cores(step, &candidates, |candidate| {
            let is_quick = options.quick || candidate.is_explained;
            let tests = tests.iter().filter(|test| test.is_quick() || !is_quick);
            let is_killed = killers.kill(candidate, tests.collect())?;
            let Candidate { name, line, .. } = candidate;
            match (is_killed, candidate.is_explained) {
                (false, false) => println!("survives: {name} (line {line})"),
                (true, true) => println!("killed, and needs no explanation: {name}"),
                _ => {}
            }
            Ok((is_killed, candidate.is_explained))
        })
    })?;
    let count = |verdict| verdicts.iter().filter(|&&it| it == verdict).count();
    let (explained, unexplained) = (count((false, true)), count((false, false)));
    let (all, killed) = (verdicts.len(), verdicts.len() - explained - unexplained);
    println!("{all} mutants: {killed} killed, {explained} explained, {unexplained} unexplained");
    ensure!(unexplained == 0, "write a test for each survivor, or explain it in {SURVIVORS}");
    Ok(())
}

impl Options {
    fn selects(&self, candidate: &Candidate) -> bool {
        let is_named = self.filters.iter().any(|text| candidate.name.contains(text));
        (is_named || self.filters.is_empty()) && !(self.unexplained && candidate.is_explained)
    }
}

/// The short form, for the test command: checks that every mutant which [`SURVIVORS`] explains exists.
///
/// # Errors
/// One does not, or a file can't be read.
pub(crate) fn check_document(workspace: &Workspace) -> Result<()> {
    let mut stale = explained(&fs::read_to_string(workspace.root().join(SURVIVORS))?)?;
    for source in Source::read_all(workspace.root())? {
        for (_, mutant) in source.mutants() {
            stale.remove(&source.full_name(mutant));
        }
    }
    let stale = Vec::from_iter(stale).join("\n");
    ensure!(
        stale.is_empty(),
        "{SURVIVORS} explains mutants of code that has changed. Remove them, and run \
         `cargo xtask mutate FILE`:\n{stale}"
    );
    Ok(())
}

/// The full names of the mutants in the text of [`SURVIVORS`].
fn explained(survivors: &str) -> Result<BTreeSet<String>> {
    let files: BTreeMap<String, BTreeMap<String, String>> =
        toml::from_str(survivors).with_context(|| format!("can't read {SURVIVORS}"))?;
    let mut names = BTreeSet::new();
    for (file, reasons) in files {
        for (name, reason) in reasons {
            ensure!(!reason.trim().is_empty(), "{SURVIVORS} gives no reason for {name}");
            names.insert(format!("{file}: {name}"));
        }
    }
    Ok(names)
}

/// The name of the test that last killed each mutant, by the mutant's name. It is saved in a file for the next run.
struct Killers {
    file: Box<Path>,
    by_mutant: Mutex<BTreeMap<String, String>>,
}

impl Killers {
    fn load(file: &Path) -> Self {
        let saved = fs::read(file).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
        Self { file: file.into(), by_mutant: Mutex::new(saved.unwrap_or_default()) }
    }

    /// Runs tests until one kills the mutant, and returns whether one did. Its last killer runs first.
    fn kill(&self, mutant: &Candidate, mut tests: Vec<&Test>) -> Result<bool> {
        let lock = || self.by_mutant.lock().expect("no thread panics while it has the lock");
        let last = lock().get(&mutant.name).cloned();
        tests.retain(|test| test.reaches(mutant.number));
        tests.sort_by_key(|test| Some(&test.name) != last.as_ref());
        for test in tests {
            if test.kills(mutant.number)? {
                let mut by_mutant = lock();
                by_mutant.insert(mutant.name.clone(), test.name.clone());
                fs::write(&self.file, serde_json::to_vec_pretty(&*by_mutant)?)?;
                return Ok(true);
            }
        }
        Ok(false)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_survivor_is_named_by_its_table_and_its_key() {
        let names = explained("['a.rs']\n'f: return 1' = 'It does anyway.'").unwrap();
        assert_eq!(names, BTreeSet::from(["a.rs: f: return 1".to_owned()]));
    }

    #[test]
    fn a_survivor_needs_a_file_and_a_reason() {
        assert!(explained("'f: return 1' = 'It does anyway.'").is_err());
        assert!(explained("['a.rs']\n'f: return 1' = ' '").is_err());
    }
}
