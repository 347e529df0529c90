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
    collections::BTreeMap,
    env::consts::EXE_SUFFIX,
    io::Write,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, bail};
use cargo_metadata::{MetadataCommand, Target};
use fs_err as fs;
use rustdoc_types::{Crate, FORMAT_VERSION};
use serde_json::Value;
use tempfile::{NamedTempFile, TempDir};
use xtask_play::{
    files,
    process::{capture, command, run_quietly},
    program::BOT,
    progress::{Skip, Step},
    rust, tools,
    workspace::Workspace,
};

use crate::example::Project;

/// The commit of version 0.1.13. Each release keeps the API of the releases before it.
const COMMIT: &str = "b7b7e7ed7fc5c1a02f735cb7f22d148323cf30bc";

/// Makes the rustdoc of [`rust::rustdoc_of_hidden_items`] write JSON.
pub(crate) const AS_JSON: &str = "--output-format=json";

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

    /// Rustdoc's description of each released library with its hidden items, by the name of its package.
    ///
    /// # Errors
    /// The libraries can't be documented, or a [`Skip`] if this Rust describes them in another format.
    pub(crate) fn libraries(&self, step: &Step) -> Result<BTreeMap<String, Crate>> {
        let cached = self.cache.join("api.json");
        if !cached.exists() {
            self.write_to_cache(&cached, &serde_json::to_vec(&self.document(step)?)?)?;
        }
        Ok(serde_json::from_slice(&fs::read(cached)?)?)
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

    /// Documents the libraries of the product: the app's, and those in `crates/`.
    fn document(&self, step: &Step) -> Result<BTreeMap<String, Crate>> {
        let sources = self.unpack()?;
        let manifest = sources.path().join("Cargo.toml");
        let mut doc = build::cargo(self.workspace, Some(&manifest), "doc --lib --no-deps");
        doc.env("RUSTDOC", rust::rustdoc_of_hidden_items(sources.path())?);
        doc.env("RUSTDOCFLAGS", AS_JSON);
        run_quietly(step, doc)?;
        let metadata = MetadataCommand::new().manifest_path(&manifest).no_deps().exec()?;
        let crates = metadata.workspace_root.join("crates");
        let mut libraries = BTreeMap::new();
        for package in metadata.workspace_packages() {
            // The library that re-exports a macro covers it.
            let is_macro = package.targets.iter().any(Target::is_proc_macro);
            if package.manifest_path.starts_with(&crates) && !is_macro || *package.name == "seesaw"
            {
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
    fn write_to_cache(&self, path: &Path, content: &[u8]) -> Result<()> {
        let mut file = NamedTempFile::new_in(&self.cache)?;
        file.write_all(content)?;
        files::permit(file.path(), 0o755)?;
        file.persist(path)?;
        Ok(())
    }
}

/// Reads a file that rustdoc wrote with [`AS_JSON`].
///
/// # Errors
/// It can't be read, or a [`Skip`] if it has another format than `rustdoc-types` reads.
pub(crate) fn read_description(file: &Path) -> Result<Crate> {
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
