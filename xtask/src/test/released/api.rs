//! Checks that the released public API is still there. It writes a [program] that uses every released item, and lets
//! the compiler check that program against today's libraries.
//!
//! Written by hand because cargo-semver-checks and cargo-public-api report an item as removed when it has moved to
//! another crate and is re-exported. The compiler follows re-exports and aliases, as it does for a user's program.

mod names;
mod program;
mod syntax;
#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    process::Command,
};

use anyhow::{Context, Result, anyhow, ensure};
use cargo_metadata::{Artifact, Message, semver::Version};
use rustdoc_types::Crate;
use xtask_play::{
    files,
    process::{capture_with_progress, command, run_quietly},
    progress::Step,
    workspace::Workspace,
};

use crate::release::build;

/// Checks the `released` libraries, which are given by the names of their packages.
///
/// # Errors
/// A released package is gone, or the program does not compile.
pub(super) fn check(
    step: &Step,
    workspace: &Workspace,
    released: &BTreeMap<String, Crate>,
) -> Result<()> {
    for name in released.keys() {
        let exists = workspace.packages().iter().any(|package| *package.name == *name);
        ensure!(exists, "the released package {name} is gone");
    }
    let source = workspace.scratch().join("released_api.rs");
    files::update(&source, program::write(&released.values().collect::<Vec<_>>()).as_bytes())?;
    let mut rustc = compiler(&source);
    add_libraries(&mut rustc, check_libraries(step, workspace)?);
    let outcome = run_quietly(step, rustc).map_err(|error| {
        // The first line is the command, which names hundreds of libraries.
        let message = error.to_string();
        anyhow!("{}", message.split_once('\n').map_or(&*message, |(_, errors)| errors))
    });
    outcome.map(drop).context("a program written against the release no longer compiles")
}

/// The command that checks a library's `source`, and writes the library's metadata beside it.
fn compiler(source: &Path) -> Command {
    let mut rustc =
        command("rustc", "--edition 2024 --crate-type lib --emit metadata --cap-lints allow");
    rustc.arg(source).arg("--out-dir").arg(source.parent().expect("a file is in a folder"));
    rustc
}

/// Checks today's libraries, and returns what cargo has made of them and of their dependencies.
fn check_libraries(step: &Step, workspace: &Workspace) -> Result<Vec<Artifact>> {
    let line = "check --lib --message-format json-render-diagnostics";
    let messages = capture_with_progress(step, build::cargo(workspace, None, line))?;
    let artifacts =
        Message::parse_stream(messages.as_bytes()).filter_map(|message| match message {
            Ok(Message::CompilerArtifact(artifact)) => Some(artifact),
            _ => None,
        });
    Ok(artifacts.collect())
}

/// Lets the program name every library. Of a dependency with several versions, it gets the newest.
fn add_libraries(rustc: &mut Command, mut artifacts: Vec<Artifact>) {
    artifacts.retain(|artifact| !artifact.target.is_custom_build());
    artifacts.sort_by_key(|it| Version::parse(it.package_id.repr.rsplit('@').next()?).ok());
    let mut libraries = BTreeMap::new();
    let mut folders = BTreeSet::new();
    for artifact in &artifacts {
        folders.extend(artifact.filenames.iter().filter_map(|file| file.parent()));
        // Libraries for build scripts and macros are compiled, not only checked, and so have further files.
        if let [file] = &*artifact.filenames
            && file.extension() == Some("rmeta")
            // A macro of this workspace is checked too, but the compiler can't load the result.
            && !artifact.target.is_proc_macro()
        {
            libraries.insert(&artifact.target.name, file);
        }
    }
    rustc.args(folders.iter().map(|folder| format!("-Ldependency={folder}")));
    rustc.args(libraries.iter().map(|(name, file)| format!("--extern={name}={file}")));
}
