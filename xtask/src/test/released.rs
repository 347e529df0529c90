//! Checks today's code against the last [`Release`]: the code in its [documents] still works, and its [bots] and pages
//! work with today's server and say so when they meet today's.

mod bots;
mod documents;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use xtask_play::{
    app,
    process::{capture, command},
    program::{self, BOT, Build, Program, SERVER},
    progress::Step,
    workspace::Workspace,
};

use self::bots::Route;
use crate::{
    e2e::Setup,
    e2e_tests,
    invariants::version,
    release::{AS_TESTED, Release},
    suite::Suite,
};

/// Checks all that needs no browser.
pub(super) fn check(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.quiet("the released documents' code", |step| {
        documents::check(step, workspace, Release::find(workspace)?.upgraded_sources()?.path())
    });
    let programs = suite.quiet("today's server and bot", |step| {
        Ok([build(step, workspace, SERVER)?, build(step, workspace, BOT)?])
    });
    suite.quiet("--version", |_| {
        for program in programs.get()? {
            check_version(workspace, program)?;
        }
        Ok(())
    });

    let released =
        suite.quiet("the released bot", |step| Release::find(workspace)?.program(step, BOT));
    suite.quiet("released bots on today's server", |_| {
        let [server, _] = programs.get()?;
        for route in [Route::Direct, Route::Relay] {
            bots::play(server, released.get()?, route).with_context(|| format!("{route:?}"))?;
        }
        Ok(())
    });
    suite.quiet("bots of both versions", |_| {
        let [server, today] = programs.get()?;
        bots::refuse(server, released.get()?, today).context("the released bot hosts")?;
        bots::refuse(server, today, released.get()?).context("today's bot hosts")
    });
}

/// Runs the end-to-end tests in which the release meets today's code.
pub(super) fn check_pages(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.tests("released pages and nodes beside today's", |list| {
        app::build_plain(workspace)?;
        let setup = Setup::obtain(workspace, program::build(workspace, SERVER, Build::Tested)?)?;
        e2e_tests::prepare(workspace, &setup, &[e2e_tests::TWO_VERSIONS])?.run(list)
    });
}

fn build(step: &Step, workspace: &Workspace, (_, name): Program) -> Result<PathBuf> {
    let cargo = workspace.cargo(&format!("build {AS_TESTED} --bin {name}"));
    let mut built = program::executables(step, cargo, |built| built.target.name == name)?;
    built.pop().with_context(|| format!("cargo has not said where {name} is"))
}

/// Checks that `--version` prints the version with which the changelog begins.
fn check_version(workspace: &Workspace, program: &Path) -> Result<()> {
    let output = capture(command(program, "--version"))?;
    let (name, printed) = output.trim().split_once(' ').context("it prints no version")?;
    match version::compare(name, printed, &version::of_changelog(workspace)?) {
        Some(violation) => bail!(violation),
        None => Ok(()),
    }
}
