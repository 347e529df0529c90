//! Checks that the library could be published: cargo packages its crates, and each example builds from those packages
//! outside the repository. Nothing is published.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use cargo_metadata::Package;
use fs_err as fs;
use xtask_play::{
    process::{capture, command, run_quietly},
    progress::Step,
    workspace::Workspace,
};

use crate::example::Project;

/// What each package contains besides its code.
const DOCUMENTS: [&str; 3] = ["README.md", "LICENSE-APACHE", "LICENSE-MIT"];

/// The version of every package.
const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The archives that cargo has made of all crates that may be published.
pub(super) struct Packages<'a> {
    packages: Vec<&'a Package>,
    folder: PathBuf,
}

/// Builds each example from the packages.
pub(super) fn check(step: &Step, workspace: &Workspace) -> Result<()> {
    let packages = Packages::make(step, workspace)?;
    for example in fs::read_dir(workspace.root().join("examples"))? {
        let example = example?.path();
        if example.join("Cargo.toml").is_file() {
            let project = Project::copy(workspace, &example)?;
            project.depend_on_version(VERSION)?;
            packages.stand_in_for_registry(project.folder())?;
            project.compile(step).with_context(|| example.display().to_string())?;
        }
    }
    Ok(())
}

impl<'a> Packages<'a> {
    /// Runs `cargo package`, without its verification, which would compile each package for this machine.
    pub(super) fn make(step: &Step, workspace: &'a Workspace) -> Result<Self> {
        let mut packages = workspace.packages();
        packages.retain(|package| package.publish.is_none());
        let target = workspace.scratch().join("package");
        let mut cargo = workspace.cargo("package --no-verify --allow-dirty --target-dir");
        cargo.arg(&target).args(packages.iter().map(|it| format!("--package={}", it.name)));
        run_quietly(step, cargo)?;
        Ok(Self { packages, folder: target.join("package") })
    }

    /// Unpacks the package `name` into a new folder below `parent`, and returns that folder's name.
    pub(super) fn unpack(&self, name: &str, parent: &Path) -> Result<String> {
        let name = format!("{name}-{VERSION}");
        // `-m` dates the files now, so that cargo does not reuse what it built from an earlier package.
        let mut tar = command("tar", "-xzmf");
        tar.arg(self.folder.join(format!("{name}.crate"))).current_dir(parent);
        capture(tar)?;
        for document in DOCUMENTS {
            ensure!(parent.join(&name).join(document).is_file(), "{name} lacks {document}");
        }
        Ok(name)
    }

    /// Unpacks the packages into the folder of a `project`, and lets its manifest take them in place of the registry's.
    pub(super) fn stand_in_for_registry(&self, project: &Path) -> Result<()> {
        let path = project.join("Cargo.toml");
        let mut manifest = fs::read_to_string(&path)?;
        for name in self.packages.iter().map(|package| &package.name) {
            // The project may be one of the packages.
            if !project.ends_with(format!("{name}-{VERSION}")) {
                let folder = self.unpack(name, project)?;
                manifest += &format!("\n[patch.crates-io.{name}]\npath = \"{folder}\"\n");
            }
        }
        Ok(fs::write(path, manifest)?)
    }
}
