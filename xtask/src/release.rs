//! The last release, and what is built from its commit. The results are stored in the cache of the tools, because a
//! commit never changes.

// To make a release:
//
// 1. Push a tag with the version in `Cargo.toml`, such as `v0.2.0` for version 0.2.0. A workflow then publishes a
//    GitHub release with the packages for each system, together with the container image. If a job fails, the release
//    stays a draft until you re-run that job. After the first release, check in the settings of the image's GitHub
//    package that it is public.
// 2. Write the hash of the released commit in two places: the release's heading in `CHANGELOG.md`, and the constant
//    `COMMIT` here.
// 3. Raise the version in `Cargo.toml`, also in its dependencies on the library's crates, and start a section for that
//    version in `CHANGELOG.md`.

pub(crate) mod build;

use std::{
    env::consts::EXE_SUFFIX,
    io::Write,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, bail};
use fs_err as fs;
use tempfile::{NamedTempFile, TempDir};
use xtask_play::{
    files,
    process::{capture, command},
    program::BOT,
    progress::{Skip, Step},
    rust, tools,
    workspace::Workspace,
};

use crate::example::Project;

/// The commit of version 0.1.13. Each release keeps the API of the releases before it.
const COMMIT: &str = "b7b7e7ed7fc5c1a02f735cb7f22d148323cf30bc";

/// The last release.
pub(crate) struct Release<'a> {
    workspace: &'a Workspace,
    cache: PathBuf,
}

impl<'a> Release<'a> {
    /// Looks the release up in the repository's history.
    ///
    /// # Errors
    /// A [`Skip`] if git or the commit is missing, as in an archive or a shallow clone.
    pub(crate) fn find(workspace: &'a Workspace) -> Result<Self> {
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
    pub(crate) fn bot(&self, step: &Step) -> Result<PathBuf> {
        let cached = self.cache.join(format!("{}{EXE_SUFFIX}", BOT.1));
        if !cached.exists() {
            let sources = self.unpack()?;
            let manifest = sources.path().join("Cargo.toml");
            // Cargo writes both bots to the same path. Today's bot is put back, because the caller may have its path.
            let built = build::program(step, self.workspace, Some(&manifest), BOT)?;
            self.write_to_cache(&cached, &fs::read(built)?)?;
            build::program(step, self.workspace, None, BOT)?;
        }
        Ok(cached)
    }

    /// Builds each released example twice, and returns a folder with a folder for each: `released.html` has the
    /// released crates, and `today.html` has today's.
    ///
    /// # Errors
    /// An example does not compile with one of them.
    pub(crate) fn examples(&self, step: &Step) -> Result<PathBuf> {
        let sources = self.unpack()?;
        let build = |name: &str, root: &Path, sites: &Path| -> Result<()> {
            for example in ["shared-counter", "shopping-list"] {
                let folder = sources.path().join("examples").join(example);
                let project = Project::copy(self.workspace, &folder)?;
                project.depend_on_path(&root.join("crates/yew"))?;
                project.bundle(&project.compile(step)?, name, &sites.join(example))?;
            }
            Ok(())
        };

        let cached = self.cache.join("examples");
        if !cached.exists() {
            let fresh = TempDir::new_in(&self.cache)?;
            build("released", sources.path(), fresh.path())?;
            fs::rename(fresh.keep(), &cached)?;
        }

        let sites = self.workspace.scratch().join("released-examples");
        files::copy_below(&cached, &sites)?;
        build("today", self.workspace.root(), &sites)
            .context("a released example does not compile with today's crates")?;
        Ok(sites)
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
    fn write_to_cache(&self, path: &Path, content: &[u8]) -> Result<()> {
        let mut file = NamedTempFile::new_in(&self.cache)?;
        file.write_all(content)?;
        files::permit(file.path(), 0o755)?;
        file.persist(path)?;
        Ok(())
    }
}

fn git(workspace: &Workspace, line: &str) -> Command {
    let mut git = command("git", line);
    git.current_dir(workspace.root());
    git
}
