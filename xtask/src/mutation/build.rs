//! Builds the tests in a copy of the workspace that contains all mutants.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use anyhow::{Result, bail};
use cargo_metadata::{Message, diagnostic::Diagnostic, diagnostic::DiagnosticLevel};
use fs_err as fs;
use xtask_play::{
    files, files::update, process::capture, process::command, progress::Step, workspace::Workspace,
};

use super::{schema::Schema, sources::Source};

/// Cargo's arguments to build the tests that may kill mutants: all tests of these packages.
const CARGO: &str = "test --no-run --message-format json --tests --package delta-crdt --package game \
    --package seesaw-room --package practice --package session-tests --package session-bench --package simulation \
    --config profile.dev.debug=false --config profile.dev.package.sha2.opt-level=3";

/// The result of a build.
pub(super) struct Build {
    /// The test programs, keyed by `<package folder>/<target name>`.
    pub(super) programs: BTreeMap<String, PathBuf>,
    /// The numbers of the mutants that don't compile.
    pub(super) unviable: BTreeSet<usize>,
}

/// Builds the tests in `folder`. Each mutant that the compiler rejects is left out of the next attempt.
///
/// # Errors
/// The compiler rejects something that is no mutant, or a file can't be copied.
pub(super) fn build(
    step: &Step,
    workspace: &Workspace,
    folder: &Path,
    sources: &[Source],
) -> Result<Build> {
    let copy = folder.join("workspace");
    copy_unmutated(workspace.root(), &copy, sources)?;
    // With the same mutants left out as before, the files stay as they are and cargo has nothing to do.
    let cache = folder.join("unviable.json");
    let paths: Vec<_> = sources.iter().map(|source| workspace.root().join(&source.path)).collect();
    let fingerprint = files::fingerprint(include_str!("operators.rs"), &paths)?;
    let cached = fs::read(&cache).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
    let mut unviable: BTreeSet<usize> = match cached {
        Some((of, unviable)) if String::eq(&of, &fingerprint) => unviable,
        _ => BTreeSet::new(),
    };
    loop {
        step.note(&format!("{} mutants don't compile", unviable.len()));
        let schemata = write_schemata(&copy, sources, &unviable)?;
        let mut cargo = workspace.cargo(CARGO);
        let output =
            cargo.current_dir(&copy).env("CARGO_TARGET_DIR", folder.join("target")).output()?;
        let (programs, errors) = read_messages(&output.stdout)?;
        if output.status.success() {
            fs::write(cache, serde_json::to_vec(&(fingerprint, &unviable))?)?;
            return Ok(Build { programs, unviable });
        }
        let rejected: Vec<_> =
            errors.iter().filter_map(|error| culprit(error, &schemata)).collect();
        if rejected.is_empty() {
            let errors: String = errors.into_iter().filter_map(|error| error.rendered).collect();
            bail!("the tests don't compile\n{errors}{}", String::from_utf8_lossy(&output.stderr));
        }
        unviable.extend(rejected);
    }
}

/// Copies the files of the repository that are not mutated, deletes those that it no longer has, and adds the
/// switch.
fn copy_unmutated(root: &Path, copy: &Path, sources: &[Source]) -> Result<()> {
    let switch = copy.join("crates/crdt/src/switch.rs");
    for file in files::files_below(copy)? {
        if file != switch && !root.join(file.strip_prefix(copy)?).exists() {
            fs::remove_file(file)?;
        }
    }
    let mut git = command("git", "ls-files --cached --others --exclude-standard");
    git.current_dir(root);
    for path in capture(git)?.lines() {
        if root.join(path).is_file() && sources.iter().all(|source| source.path != path) {
            update(&copy.join(path), &fs::read(root.join(path))?)?;
        }
    }
    update(&switch, include_bytes!("switch.rs"))
}

/// Writes the mutated files, and returns them by their path.
fn write_schemata<'a>(
    copy: &Path,
    sources: &'a [Source],
    unviable: &BTreeSet<usize>,
) -> Result<BTreeMap<&'a Path, Schema>> {
    let mut schemata = BTreeMap::new();
    for source in sources {
        let mut text = source.text.clone();
        for keyword in &source.found.const_keywords {
            text.replace_range(keyword.clone(), &" ".repeat(keyword.len()));
        }
        if source.path == "crates/crdt/src/lib.rs" {
            text += "pub mod switch;\n";
        }
        let viable: Vec<_> = source.mutants().filter(|(it, _)| !unviable.contains(it)).collect();
        let schema = Schema::new(&text, &viable, source.switch);
        update(&copy.join(&source.path), schema.text.as_bytes())?;
        schemata.insert(Path::new(&source.path), schema);
    }
    Ok(schemata)
}

/// The test programs and the errors that cargo reports.
fn read_messages(output: &[u8]) -> Result<(BTreeMap<String, PathBuf>, Vec<Diagnostic>)> {
    let (mut programs, mut errors) = (BTreeMap::new(), Vec::new());
    for message in Message::parse_stream(output) {
        match message? {
            Message::CompilerArtifact(built) => {
                let folder = built.manifest_path.parent().and_then(|folder| folder.file_name());
                let own = if built.target.is_lib() { "lib" } else { &built.target.name };
                let name = format!("{}/{own}", folder.unwrap_or_default());
                programs.extend(built.executable.map(|program| (name, program.into())));
            }
            Message::CompilerMessage(it) if it.message.level == DiagnosticLevel::Error => {
                errors.push(it.message);
            }
            _ => {}
        }
    }
    Ok((programs, errors))
}

/// The mutant that causes an error. If the two branches of a switch differ in type, the error is at the original
/// branch. So the compiler's notes count too, and the outermost mutant that any of them points at is chosen.
fn culprit(error: &Diagnostic, schemata: &BTreeMap<&Path, Schema>) -> Option<usize> {
    let mutants = error.spans.iter().filter_map(|span| {
        let range = span.byte_start as usize..span.byte_end as usize;
        schemata.get(Path::new(&span.file_name))?.mutant_at(&range)
    });
    mutants.min()
}
