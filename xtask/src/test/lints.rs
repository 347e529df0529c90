//! Checks of Rust that run nothing: rustfmt, clippy, rustdoc, and a compilation for Windows.
//!
//! Each release of Rust brings new lints, and may format code that rustfmt has left alone before. Neither must fail the
//! run of somebody who has changed nothing. So lints and formatting are errors only with the `rust-version` of
//! `Cargo.toml`, which CI uses.

use std::process::Command;

use anyhow::Result;
use which::which;
use xtask_play::{process::run_quietly, progress::Step, rust, workspace::Workspace};

use crate::{packages::find_or_install, suite::Suite};

const OWN_VERSION: &str = env!("CARGO_PKG_RUST_VERSION");

const WINDOWS_TARGET: &str = "x86_64-pc-windows-gnu";

/// The C compiler for that target, which the libraries for cryptography need, and Debian's package of it.
const MINGW_GCC: &str = "x86_64-w64-mingw32-gcc";
const MINGW_PACKAGE: &str = "gcc-mingw-w64-x86-64-win32";

/// Checks the formatting of all packages.
pub(super) fn format(step: &Step, workspace: &Workspace) -> Result<()> {
    check_format(step, workspace.cargo("fmt --all --check"), &rust::version()?)
}

/// Runs clippy on all packages for this machine, and on the app for the browser.
pub(super) fn clippy(suite: &mut Suite<'_>, workspace: &Workspace) {
    let clippy = suite.quiet("clippy is installed", |step| {
        rust::ensure_lint_tools(step).and_then(|()| rust::ensure_wasm_target(step))
    });
    for (name, packages, targets) in [
        ("clippy", "--workspace", "--all-targets"),
        // `--all-targets` skips the end-to-end tests, because only `--test end_to_end` runs them.
        ("clippy for the end-to-end tests", "--workspace", "--test end_to_end"),
        (
            "clippy for the browser",
            "--package seesaw --package seesaw-yew --package tutorial",
            "--all-targets --target wasm32-unknown-unknown",
        ),
    ] {
        suite.quiet(name, |step| {
            clippy.get()?;
            lint(step, |level| workspace.cargo(&format!("clippy {packages} {targets} -- {level}")))
        });
    }
}

/// Builds the documentation. Private and hidden items are documented too, and links to them are allowed.
pub(super) fn rustdoc(step: &Step, workspace: &Workspace) -> Result<()> {
    let with_hidden =
        if cfg!(unix) { Some(rust::rustdoc_of_hidden_items(&workspace.scratch())?) } else { None };
    lint(step, |level| {
        // With the examples, the dependencies have the features with which clippy has checked them.
        let targets = "--workspace --lib --bins --examples";
        let mut doc = workspace.cargo(&format!("doc {targets} --no-deps --document-private-items"));
        doc.env("RUSTDOCFLAGS", format!("{level} -A rustdoc::private_intra_doc_links"));
        if let Some(rustdoc) = with_hidden {
            doc.env("RUSTDOC", rustdoc);
        }
        doc
    })
}

/// Checks that all targets of all packages compile for Windows.
pub(super) fn check_for_windows(step: &Step, workspace: &Workspace) -> Result<()> {
    let advice = format!("{MINGW_GCC} is missing: install mingw-w64");
    find_or_install(step, || which(MINGW_GCC).ok(), MINGW_PACKAGE, &advice)?;
    rust::ensure_target(step, WINDOWS_TARGET)?;
    let line = format!("check --workspace --all-targets --target {WINDOWS_TARGET}");
    run_quietly(step, workspace.cargo(&line)).map(drop)
}

fn check_format(step: &Step, rustfmt: Command, version: &str) -> Result<()> {
    let Err(error) = run_quietly(step, rustfmt) else { return Ok(()) };
    if is_own(version) {
        return Err(error);
    }
    step.warn(format!(
        "{error:#}\nFormatting is an error only with Rust {OWN_VERSION}; this is {version}."
    ));
    Ok(())
}

/// Runs the command that `with_level` makes from the compiler's flags for the level of lints.
fn lint(step: &Step, with_level: impl FnOnce(&str) -> Command) -> Result<()> {
    let version = rust::version()?;
    let output = run_quietly(step, with_level(level(&version)))?;
    if let Some(first) = output.find("warning: ") {
        let warnings = &output[first..];
        step.warn(format!(
            "{warnings}Lints are errors only with Rust {OWN_VERSION}; this is {version}."
        ));
    }
    Ok(())
}

/// The cap also holds for new lints that are errors by default.
fn level(version: &str) -> &'static str {
    if is_own(version) { "-D warnings" } else { "--cap-lints warn" }
}

fn is_own(version: &str) -> bool {
    version.split('.').take(2).eq(OWN_VERSION.split('.').take(2))
}

#[cfg(test)]
mod tests {
    use xtask_play::progress;

    use super::*;

    #[test]
    fn a_newer_rustfmt_that_objects_does_not_fail_the_run() {
        let workspace = Workspace::load().unwrap();
        let check_with = |version| {
            let failing = workspace.cargo("no-such-command");
            progress::step("format", |step| check_format(step, failing, version))
        };

        assert!(check_with(OWN_VERSION).is_err());
        assert!(check_with("1.999.0").is_ok());
    }

    #[test]
    fn lints_are_errors_with_the_version_that_ci_installs_and_with_no_newer_one() {
        let counts: serde_json::Value = include_str!("../../counts.json").parse().unwrap();
        assert_eq!(level(counts["rustc"].as_str().unwrap()), "-D warnings");
        for newer in ["1.999.0-nightly", &format!("{OWN_VERSION}0.0")] {
            assert_eq!(level(newer), "--cap-lints warn");
        }
    }
}
