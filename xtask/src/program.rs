//! Builds programs of this workspace.

use std::{env, path::PathBuf};

use anyhow::Result;

use crate::{process::run_quietly, progress, workspace::Workspace};

/// A package, and the name of its program.
pub(crate) type Program = (&'static str, &'static str);

/// The server, which contains what is in `dist`.
pub(crate) const SERVER: Program = ("server", "seesaw-server");

/// The bots with connections of their own.
pub(crate) const BOT: Program = ("bot", "seesaw-bot");

/// Lets two browsers play a round.
pub(crate) const ROUND: Program = ("e2e", "round");

/// The target of a [static](Build::Static) build.
pub(crate) const STATIC_TARGET: &str = "x86_64-unknown-linux-musl";

/// How a program is built.
#[derive(Clone, Copy)]
pub(crate) enum Build {
    /// Not optimised, and with no more dependencies than it needs: the quickest from nothing.
    Debug,
    /// Not optimised, with the features that the tests of the workspace give its dependencies. After the tests
    /// were built, nothing is compiled again.
    Tested,
    Release,
    /// Optimised, and linked with musl, so that a program runs the same instructions on every machine. `glibc` would
    /// pick variants of its functions by processor.
    Static,
}

/// Builds a program, and returns its path.
///
/// # Errors
/// It does not compile.
pub(crate) fn build(
    workspace: &Workspace,
    (package, program): (&str, &str),
    build: Build,
) -> Result<PathBuf> {
    let alone = |options: &str| format!("{options} --package {package}");
    let (options, folder) = match build {
        Build::Debug => (alone(""), "debug".to_owned()),
        // A test among the targets brings in the features of all development dependencies.
        Build::Tested => ("--workspace --test stories".to_owned(), "debug".to_owned()),
        Build::Release => (alone("--release"), "release".to_owned()),
        Build::Static => (
            alone(&format!("--release --target {STATIC_TARGET}")),
            format!("{STATIC_TARGET}/release"),
        ),
    };
    progress::step(program, |step| {
        let line = format!("build {options} --bin {program}");
        run_quietly(step, workspace.cargo(&line)).map(drop)
    })?;
    Ok(workspace.target().join(folder).join(format!("{program}{}", env::consts::EXE_SUFFIX)))
}
