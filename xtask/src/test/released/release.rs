//! The last release, and what is built from its commit. The results are kept in the cache of the tools, because a
//! commit never changes.

use std::{
    collections::BTreeMap,
    env::consts::EXE_SUFFIX,
    io::Write,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, bail};
use cargo_metadata::MetadataCommand;
use fs_err as fs;
use rustdoc_types::{Crate, FORMAT_VERSION};
use serde_json::Value;
use tempfile::{NamedTempFile, TempDir};

use super::build;
use crate::{
    files,
    process::{capture, command, run_quietly},
    program::BOT,
    progress::{Skip, Step},
    rust, tools,
    workspace::Workspace,
};

/// The commit of version 0.1.4. Each release keeps the API of the releases before it.
const COMMIT: &str = "c16008af7ea6a28796fea7bca0d7d588562131a2";

/// A rustdoc that writes JSON. Only rustdoc may see the variable that allows this: build scripts watch the variable,
/// so cargo would compile most dependencies again.
const JSON_RUSTDOC: &str =
    "#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec rustdoc \"$@\" -Z unstable-options --output-format json\n";

/// The last release.
pub(super) struct Release<'a> {
    workspace: &'a Workspace,
    cache: PathBuf,
}

impl<'a> Release<'a> {
    /// Looks the release up in the repository's history.
    ///
    /// # Errors
    /// A [`Skip`] if git or the commit is missing, as in an archive or a shallow clone.
    pub(super) fn find(workspace: &'a Workspace) -> Result<Self> {
        if capture(git(workspace, &format!("cat-file -e {COMMIT}"))).is_err() {
            bail!(Skip(format!("git's history lacks the released commit {COMMIT:.8}")));
        }
        let name = format!("release-{COMMIT:.8}-{}-{}", rust::version()?, rust::host()?);
        let cache = tools::cache()?.join(name);
        fs::create_dir_all(&cache)?;
        Ok(Self { workspace, cache })
    }

    /// The path of the released `seesaw-bot`.
    ///
    /// # Errors
    /// It can't be built.
    pub(super) fn bot(&self, step: &Step) -> Result<PathBuf> {
        let kept = self.cache.join(format!("{}{EXE_SUFFIX}", BOT.1));
        if !kept.exists() {
            let sources = self.unpack()?;
            let manifest = sources.path().join("Cargo.toml");
            // Cargo writes both bots to the same path. Today's bot is put back, because the caller may have its path.
            let built = build::program(step, self.workspace, Some(&manifest), BOT)?;
            self.keep(&kept, &fs::read(built)?)?;
            build::program(step, self.workspace, None, BOT)?;
        }
        Ok(kept)
    }

    /// Rustdoc's description of each released library, by the name of its package.
    ///
    /// # Errors
    /// The libraries can't be documented, or a [`Skip`] if this Rust describes them in another format.
    pub(super) fn libraries(&self, step: &Step) -> Result<BTreeMap<String, Crate>> {
        let kept = self.cache.join("libraries.json");
        if !kept.exists() {
            self.keep(&kept, &serde_json::to_vec(&self.document(step)?)?)?;
        }
        Ok(serde_json::from_slice(&fs::read(kept)?)?)
    }

    /// Documents the libraries of the product: the app's, and those in `crates/`.
    fn document(&self, step: &Step) -> Result<BTreeMap<String, Crate>> {
        let sources = self.unpack()?;
        let manifest = sources.path().join("Cargo.toml");
        let mut doc = build::cargo(self.workspace, Some(&manifest), "doc --lib --no-deps");
        doc.env("RUSTDOC", json_rustdoc(sources.path())?).env_remove("RUSTDOCFLAGS");
        run_quietly(step, doc)?;
        let metadata = MetadataCommand::new().manifest_path(&manifest).no_deps().exec()?;
        let crates = metadata.workspace_root.join("crates");
        let mut libraries = BTreeMap::new();
        for package in metadata.workspace_packages() {
            if package.manifest_path.starts_with(&crates) || *package.name == "seesaw" {
                let library = package.targets.iter().find(|it| it.is_lib() || it.is_rlib());
                let name = &library.context("each package of the product has a library")?.name;
                let json = self.workspace.target().join(format!("doc/{name}.json"));
                libraries.insert(package.name.to_string(), read_description(&json)?);
            }
        }
        Ok(libraries)
    }

    /// Writes the released sources into a temporary folder.
    fn unpack(&self) -> Result<TempDir> {
        let folder = tempfile::tempdir()?;
        let archive = folder.path().join("release.tar");
        let mut git = git(self.workspace, &format!("archive {COMMIT} --output"));
        git.arg(&archive);
        capture(git)?;
        // `-m` dates the files now, so that cargo does not reuse what it built from another commit of that version.
        let mut tar = command("tar", "-xmf release.tar");
        tar.current_dir(folder.path());
        capture(tar)?;
        Ok(folder)
    }

    /// Writes a file of the cache in one step, so that an interrupted run leaves no half of it.
    fn keep(&self, path: &Path, content: &[u8]) -> Result<()> {
        let mut file = NamedTempFile::new_in(&self.cache)?;
        file.write_all(content)?;
        files::permit(file.path(), 0o755)?;
        file.persist(path)?;
        Ok(())
    }
}

/// Writes [`JSON_RUSTDOC`] into `folder`, and returns its path.
///
/// # Errors
/// It can't be written, or a [`Skip`] on a system without `sh`.
pub(super) fn json_rustdoc(folder: &Path) -> Result<PathBuf> {
    if !cfg!(unix) {
        bail!(Skip("it needs a Unix shell".to_owned()));
    }
    let path = folder.join("json-rustdoc");
    fs::write(&path, JSON_RUSTDOC)?;
    files::permit(&path, 0o755)?;
    Ok(path)
}

/// Reads a file that [`json_rustdoc`] wrote.
///
/// # Errors
/// It can't be read, or a [`Skip`] if it has another format than `rustdoc-types` reads.
pub(super) fn read_description(file: &Path) -> Result<Crate> {
    let json: Value = serde_json::from_slice(&fs::read(file)?)?;
    let format = &json["format_version"];
    if *format != FORMAT_VERSION {
        bail!(Skip(format!("rustdoc writes format {format}, not {FORMAT_VERSION}")));
    }
    Ok(serde_json::from_value(json)?)
}

fn git(workspace: &Workspace, line: &str) -> Command {
    let mut git = command("git", line);
    git.current_dir(workspace.root());
    git
}
