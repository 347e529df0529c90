//! The last release, and what is built from its commit. The results are stored in the cache of the tools, because a
//! commit never changes.

// To make a release:
//
// 1. Push a tag with the version in `Cargo.toml`, such as `v0.2.0` for version 0.2.0. A workflow then publishes a
//    GitHub release with the packages for each system, together with the container image. If a job fails, the release
//    stays a draft until you re-run that job. After the first release, check in the settings of the image's GitHub
//    package that it is public.
// 2. Write the hash of the released commit in two places: the release's heading in `CHANGELOG.md`, and the constant
//    `COMMIT` here. Empty `xtask/upgrade.patch`, apart from its introduction.
// 3. Raise the version in `Cargo.toml`, also in its dependencies on the library's crates, and start a section for that
//    version in `CHANGELOG.md`.

use std::{
    env::{self, consts::EXE_SUFFIX},
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, bail};
use fs_err as fs;
use tempfile::TempDir;
use xtask_play::{
    files,
    process::{capture, command, run_quietly},
    program::{BOT, Program, SERVER, executables},
    progress::{Skip, Step},
    rust, tools,
    workspace::Workspace,
};

use crate::example::Project;

/// The commit of version 0.1.17.
const COMMIT: &str = "43d6183c924679f62de96ef1dd2206255289d77c";

/// The changelog's steps for users of the library, applied to the release's examples and documents.
const UPGRADE: &str = "xtask/upgrade.patch";

/// Selects the whole workspace and one small example. The example brings in the features of all development
/// dependencies, so cargo reuses the dependencies that it has compiled for the tests.
pub(crate) const AS_TESTED: &str = "--profile test --workspace --example two_replicas";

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

    /// The path of the released [`SERVER`] or [`BOT`].
    ///
    /// # Errors
    /// They can't be built.
    pub(crate) fn program(&self, step: &Step, (_, name): Program) -> Result<PathBuf> {
        let folder = self.cached("programs", |sources, folder| {
            let line = format!("build --locked {AS_TESTED} --bin {} --bin {}", SERVER.1, BOT.1);
            for built in executables(step, self.cargo(sources, &line), |it| it.target.is_bin())? {
                fs::copy(&built, folder.join(built.file_name().context("it has no name")?))?;
            }
            Ok(())
        })?;
        Ok(folder.join(format!("{name}{EXE_SUFFIX}")))
    }

    /// The folder with the plain build of the released game.
    ///
    /// # Errors
    /// It can't be built.
    pub(crate) fn app(&self, step: &Step) -> Result<PathBuf> {
        self.cached("app", |sources, folder| {
            run_quietly(step, self.cargo(sources, "xtask app --plain"))?;
            files::copy_below(&sources.join("dist"), folder)
        })
    }

    /// The folder with the released service workers: the game's `sw.js`, and the shopping list's `offline.js`.
    ///
    /// # Errors
    /// A file can't be read or written.
    pub(crate) fn workers(&self) -> Result<PathBuf> {
        self.cached("workers", |sources, folder| {
            let worker = fs::read_to_string(sources.join("examples/shopping-list/offline.js"))?;
            let settings = fs::read_to_string(sources.join("static/sw-settings.js"))?;
            fs::write(folder.join("sw.js"), settings + &worker)?;
            Ok(fs::write(folder.join("offline.js"), worker)?)
        })
    }

    /// Builds each released example twice, and returns a folder with a folder for each: `released.html` has the
    /// released crates, and `today.html` has today's, after the changelog's steps.
    ///
    /// # Errors
    /// An example does not compile with one of them.
    pub(crate) fn examples(&self, step: &Step) -> Result<PathBuf> {
        let build = |name: &str, sources: &Path, library: &Path, sites: &Path| -> Result<()> {
            for example in ["mini-game", "shared-counter", "shopping-list"] {
                let folder = sources.join("examples").join(example);
                let project = Project::copy(self.workspace, &folder)?;
                project.depend_on_path(&library.join("crates/yew"))?;
                project.bundle(&project.compile(step)?, name, &sites.join(example))?;
            }
            Ok(())
        };
        let released =
            self.cached("examples", |sources, sites| build("released", sources, sources, sites))?;

        let sites = self.workspace.scratch().join("released-examples");
        files::copy_below(&released, &sites)?;
        build("today", self.upgraded_sources()?.path(), self.workspace.root(), &sites)
            .context("a released example does not compile with today's crates")?;
        Ok(sites)
    }

    /// The released sources in a temporary folder, after the changelog's steps.
    ///
    /// # Errors
    /// The patch does not fit the release.
    pub(crate) fn upgraded_sources(&self) -> Result<TempDir> {
        let sources = self.unpack()?;
        let mut apply = command("git", "apply --allow-empty");
        apply.arg(self.workspace.root().join(UPGRADE)).current_dir(sources.path());
        // Below another repository, git would skip the patch's files in silence.
        apply.env("GIT_CEILING_DIRECTORIES", env::temp_dir());
        capture(apply)?;
        Ok(sources)
    }

    /// The folder `name` of the cache. If it is missing, `fill` gets the released sources and an empty folder, which
    /// takes that name only when it is complete.
    fn cached(&self, name: &str, fill: impl FnOnce(&Path, &Path) -> Result<()>) -> Result<PathBuf> {
        let cached = self.cache.join(name);
        if !cached.exists() {
            let fresh = TempDir::new_in(&self.cache)?;
            fill(self.unpack()?.path(), fresh.path())?;
            fs::rename(fresh.keep(), &cached)?;
        }
        Ok(cached)
    }

    /// Cargo for the released `sources`. It shares today's compiled dependencies, but has a target folder of its own, so
    /// that its programs do not replace today's.
    fn cargo(&self, sources: &Path, line: &str) -> Command {
        let mut cargo = self.workspace.cargo(line);
        cargo.current_dir(sources);
        cargo.env("CARGO_TARGET_DIR", sources.join("target"));
        cargo.env("CARGO_BUILD_BUILD_DIR", self.workspace.target());
        cargo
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
}

fn git(workspace: &Workspace, line: &str) -> Command {
    let mut git = command("git", line);
    git.current_dir(workspace.root());
    git
}
