//! Builds programs of this workspace.

use std::{path::PathBuf, process::Command};

use anyhow::{Context, Result};
use cargo_metadata::{Artifact, Message};

use crate::{
    process::capture_with_progress,
    progress::{self, Step},
    workspace::{USUAL_PACKAGES, Workspace},
};

/// A package, and the name of its program.
pub type Program = (&'static str, &'static str);

/// The server, which contains what is in `dist`.
pub const SERVER: Program = ("server", "seesaw-server");

/// The bots with connections of their own.
pub const BOT: Program = ("bot", "seesaw-bot");

/// Lets two browsers play a round.
pub const ROUND: Program = ("e2e", "round");

/// The target of a [static](Build::Static) build.
pub const STATIC_TARGET: &str = "x86_64-unknown-linux-musl";

/// How a program is built.
#[derive(Clone, Copy)]
pub enum Build {
    /// Not optimised, and with no more dependencies than it needs: the quickest clean build.
    Debug,
    /// Not optimised, with the features that the workspace gives its dependencies, so that the tests reuse them.
    Played,
    /// With the profile of the tests, and the features that they give its dependencies. After the tests
    /// were built, nothing is compiled again.
    Tested,
    /// Optimised.
    Release,
    /// Optimised, and linked with musl, so that a program runs the same instructions on every machine. `glibc` would
    /// pick variants of its functions by processor.
    Static,
}

/// Builds a program, and returns its path.
///
/// # Errors
/// It does not compile.
pub fn build(
    workspace: &Workspace,
    (package, program): (&str, &str),
    build: Build,
) -> Result<PathBuf> {
    let alone = |options: &str| format!("{options} --package {package}");
    let options = match build {
        Build::Debug => alone(""),
        Build::Played => USUAL_PACKAGES.to_owned(),
        // A test among the targets brings in the features of all development dependencies.
        Build::Tested => format!("{USUAL_PACKAGES} --profile test --test end_to_end"),
        Build::Release => alone("--release"),
        Build::Static => alone(&format!("--release --target {STATIC_TARGET}")),
    };
    progress::step(program, |step| {
        let cargo = workspace.cargo(&format!("build {options} --bin {program}"));
        let mut built = executables(step, cargo, |built| built.target.name == program)?;
        built.pop().with_context(|| format!("cargo has not said where {program} is"))
    })
}

/// Runs a build, and returns the paths of the wanted programs. Only cargo knows them, because they depend on the
/// user's configuration, such as `build.target`.
///
/// # Errors
/// The build fails.
pub fn executables(
    step: &Step,
    mut cargo: Command,
    is_wanted: impl Fn(&Artifact) -> bool,
) -> Result<Vec<PathBuf>> {
    cargo.args(["--message-format", "json-render-diagnostics"]);
    let messages = capture_with_progress(step, cargo)?;
    let programs = Message::parse_stream(messages.as_bytes()).filter_map(|message| match message {
        Ok(Message::CompilerArtifact(built)) if is_wanted(&built) => built.executable,
        _ => None,
    });
    Ok(programs.map(Into::into).collect())
}
