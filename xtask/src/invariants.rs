//! The invariants of the design that a program can check: what each package may depend on, that all packages forbid
//! `unsafe`, that only the app and its shell know the browser, and that the changelog begins with the packages' version.
//!
//! Each check takes its subject as a value and returns a sentence for each violation, so that its
//! tests can give it a broken repository.

mod dependencies;
mod features;
mod manifests;
mod sources;
pub(crate) mod version;

use anyhow::{Result, bail};
use xtask_play::workspace::Workspace;

/// The crates without a clock, a source of randomness, a socket or a thread of their own.
const SANS_IO: [&str; 8] = [
    "delta-crdt",
    "seesaw-proof",
    "seesaw-protocol",
    "seesaw-room",
    "game",
    "broker",
    "world-counter",
    "practice",
];

/// Checks all invariants.
///
/// # Errors
/// An invariant is violated, or can't be checked.
pub(crate) fn check(workspace: &Workspace) -> Result<()> {
    let mut violations = dependencies::check_arrows(&workspace.packages());
    violations.extend(dependencies::check_sans_io(workspace)?);
    violations.extend(features::check(workspace)?);
    violations.extend(manifests::check(workspace)?);
    violations.extend(sources::check(workspace)?);
    violations.extend(version::check(workspace)?);
    if !violations.is_empty() {
        bail!("{}", violations.join("\n"));
    }
    Ok(())
}
