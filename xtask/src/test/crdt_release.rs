//! Checks that `delta-crdt` could be published as it is: it compiles without the standard library and
//! with the oldest versions of its dependencies that it allows, and its public API is the one that is
//! listed in `public-api.txt`.

use anyhow::{Result, bail, ensure};
use fs_err as fs;
use serde::Deserialize;
use xtask_play::{
    process::{capture, run_quietly},
    progress::{Skip, Step},
    rust,
    tools::{CARGO_PUBLIC_API, Toolbox},
    workspace::Workspace,
};

use super::packaged::Packages;
use crate::suite::Suite;

const PACKAGE: &str = "delta-crdt";

/// A target without a standard library.
const NO_STD_TARGET: &str = "wasm32v1-none";

/// The version of rustdoc's JSON that the pinned cargo-public-api reads. Each Rust release may have
/// another.
const RUSTDOC_FORMAT: u32 = 57;

/// Allows the options of rustdoc and cargo that are not stable yet.
const UNSTABLE: (&str, &str) = ("RUSTC_BOOTSTRAP", "1");

/// The part of rustdoc's JSON that says how to read the rest.
#[derive(Deserialize)]
struct RustdocJson {
    format_version: u32,
}

pub(super) fn check(suite: &mut Suite<'_>, workspace: &Workspace) {
    let target = suite.quiet("target without std", |step| rust::ensure_target(step, NO_STD_TARGET));
    suite.cargo(
        "delta-crdt without std",
        &[&target],
        &format!("check --package {PACKAGE} --all-features --target {NO_STD_TARGET}"),
    );
    suite.quiet("delta-crdt with the oldest dependencies", |step| {
        check_oldest_dependencies(step, workspace)
    });
    suite.quiet("delta-crdt's public API", |step| check_public_api(step, workspace));
}

/// Unpacks the package as it would be published, and compiles it with the oldest versions of its
/// direct dependencies.
fn check_oldest_dependencies(step: &Step, workspace: &Workspace) -> Result<()> {
    let packages = Packages::make(step, workspace)?;
    let unpacked = tempfile::tempdir()?;
    let folder = unpacked.path().join(packages.unpack(PACKAGE, unpacked.path())?);
    packages.stand_in_for_registry(&folder)?;
    let manifest = folder.join("Cargo.toml");
    // A workspace of its own, without our lock file.
    fs::write(&manifest, fs::read_to_string(&manifest)? + "\n[workspace]\n")?;
    fs::remove_file(manifest.with_file_name("Cargo.lock"))?;
    for line in ["update -Zdirect-minimal-versions", "check --all-features"] {
        let mut cargo = workspace.cargo(line);
        cargo.arg("--manifest-path").arg(&manifest).env(UNSTABLE.0, UNSTABLE.1);
        cargo.env("CARGO_TARGET_DIR", workspace.scratch().join("oldest-dependencies"));
        run_quietly(step, cargo)?;
    }
    Ok(())
}

/// Compares the public API with its list.
fn check_public_api(step: &Step, workspace: &Workspace) -> Result<()> {
    let folder = workspace.scratch().join("public-api");
    let mut rustdoc = workspace.cargo(&format!("rustdoc --package {PACKAGE} --lib --all-features"));
    // With a target of our own, the path of the output does not depend on `build.target`.
    let host = rust::host()?;
    rustdoc.args(["--target", &host, "--target-dir"]).arg(&folder).env(UNSTABLE.0, UNSTABLE.1);
    rustdoc.args(["--", "-Z", "unstable-options", "--output-format", "json"]);
    run_quietly(step, rustdoc)?;
    let json = folder.join(host).join("doc/delta_crdt.json");
    let RustdocJson { format_version } = serde_json::from_str(&fs::read_to_string(&json)?)?;
    if format_version != RUSTDOC_FORMAT {
        ensure!(
            std::env::var_os("CI").is_none(),
            "rustdoc writes format {format_version}: set RUSTDOC_FORMAT, and a cargo-public-api that reads it"
        );
        bail!(Skip(format!("rustdoc writes format {format_version}, not {RUSTDOC_FORMAT}")));
    }
    let tools = Toolbox::obtain(step, workspace, &[&CARGO_PUBLIC_API])?;
    let mut public_api = tools.command("cargo-public-api", "public-api -ss --rustdoc-json")?;
    public_api.arg(&json).current_dir(workspace.root());
    let found = capture(public_api)?;
    let list = workspace.root().join("crates/crdt/public-api.txt");
    let listed = fs::read_to_string(&list)?;
    ensure!(
        found == listed,
        "the public API differs from {}. If that is intended, update the file as crates/crdt/README.md \
         says.\n{}",
        list.display(),
        difference(&listed, &found)
    );
    Ok(())
}

/// The lines that are in one text only.
fn difference(listed: &str, found: &str) -> String {
    let only = |one: &str, other: &str, sign: char| -> String {
        let missing = one.lines().filter(|line| !other.lines().any(|known| known == *line));
        missing.map(|line| format!("{sign} {line}\n")).collect()
    };
    only(listed, found, '-') + &only(found, listed, '+')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_difference_names_lines_that_went_and_came() {
        assert_eq!(difference("a\nb\n", "b\nc\n"), "- a\n+ c\n");
    }
}
