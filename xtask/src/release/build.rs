//! Runs cargo on today's workspace or on the sources of a release, without compiling their dependencies twice.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result};
use xtask_play::{
    program::{Program, executables},
    progress::Step,
    workspace::Workspace,
};

/// Selects the whole workspace and one small example. The example brings in the features of all development
/// dependencies, so cargo reuses the dependencies that it has compiled for the tests and the lints.
const AS_TESTED: &str = "--workspace --example two_replicas";

/// Builds a program of the workspace that has this `manifest`, or of today's workspace.
pub(crate) fn program(
    step: &Step,
    workspace: &Workspace,
    manifest: Option<&Path>,
    (_, name): Program,
) -> Result<PathBuf> {
    let cargo = cargo(workspace, manifest, &format!("build --profile test --bin {name}"));
    let mut built = executables(step, cargo, |built| built.target.name == name)?;
    built.pop().with_context(|| format!("cargo has not said where {name} is"))
}

/// Cargo for the workspace that has this `manifest`, or for today's workspace. Both use today's target folder, so that
/// they share the compiled dependencies.
pub(crate) fn cargo(workspace: &Workspace, manifest: Option<&Path>, line: &str) -> Command {
    let mut cargo = workspace.cargo(&format!("{line} {AS_TESTED}"));
    if let Some(manifest) = manifest {
        cargo.arg("--locked").arg("--manifest-path").arg(manifest);
        cargo.arg("--target-dir").arg(workspace.target());
    }
    cargo
}
