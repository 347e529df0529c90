//! A folder that is filled with the contents of a package.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use fs_err as fs;

use tempfile::TempDir;
use xtask_play::{
    files::{files_below, permit},
    process::{capture, command},
};

/// The documents in every package, beside the pages in `docs`.
const DOCUMENTS: [&str; 10] = [
    "README.md",
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "SECURITY.md",
    "LICENSE-MIT",
    "LICENSE-APACHE",
    "static/fredoka-licence",
    "deploy/nginx.conf",
    "deploy/nats/hub.conf",
    "deploy/nats/leaf.conf",
];

/// The permissions of a file that everybody may read, and of a program or a folder.
pub(super) const READABLE: u32 = 0o644;
pub(super) const EXECUTABLE: u32 = 0o755;

/// The folder, which is removed when this is dropped. The permissions in it do not depend on the user's umask.
pub(super) struct Tree(TempDir);

impl Tree {
    pub(super) fn new() -> Result<Self> {
        Ok(Self(tempfile::tempdir()?))
    }

    pub(super) fn root(&self) -> &Path {
        self.0.path()
    }

    /// Adds a file under a relative `name`.
    pub(super) fn write(&self, name: &str, contents: impl AsRef<[u8]>, mode: u32) -> Result<()> {
        let file = self.root().join(name);
        fs::create_dir_all(file.parent().context("a file has no name")?)?;
        fs::write(&file, contents)?;
        for folder in file.ancestors().skip(1).filter(|folder| folder.starts_with(self.root())) {
            permit(folder, EXECUTABLE)?;
        }
        permit(&file, mode)
    }

    /// Adds a copy of `source`.
    pub(super) fn copy(&self, name: &str, source: impl Into<PathBuf>, mode: u32) -> Result<()> {
        self.write(name, fs::read(source.into())?, mode)
    }

    /// Adds the manual to `folder`. It has the layout of the `repository`, so that the links between its pages work.
    pub(super) fn copy_manual(&self, folder: &str, repository: &Path) -> Result<()> {
        let mut files = files_below(&repository.join("docs"))?;
        files.retain(|file| file.extension().is_some_and(|extension| extension == "md"));
        files.extend(DOCUMENTS.map(|name| repository.join(name)));
        for file in files {
            let name = format!("{folder}/{}", file.strip_prefix(repository)?.display());
            self.copy(&name, file, READABLE)?;
        }
        Ok(())
    }

    /// Adds the script by which `shell` completes the options of `program`.
    pub(super) fn complete(&self, name: &str, program: &Path, shell: &str) -> Result<()> {
        self.write(name, capture(command(program, &format!("--completions {shell}")))?, READABLE)
    }
}
