//! Checks that the library could be published: cargo packages its crates, and each example builds from those packages
//! outside the repository. Nothing is published.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use cargo_metadata::Package;
use fs_err as fs;

use crate::{
    example::Project,
    process::{capture, command, run_quietly},
    progress::Step,
    workspace::Workspace,
};

/// What each package contains besides its code.
const DOCUMENTS: [&str; 3] = ["README.md", "LICENSE-APACHE", "LICENSE-MIT"];

/// Packages every crate that may be published, and builds the examples.
pub(super) fn check(step: &Step, workspace: &Workspace) -> Result<()> {
    let mut packages = workspace.packages();
    packages.retain(|package| package.publish.is_none());
    let target = workspace.scratch().join("package");
    // Cargo's own verification would compile each package for this machine. The examples compile them for a browser.
    let mut cargo = workspace.cargo("package --no-verify --allow-dirty --target-dir");
    cargo.arg(&target).args(packages.iter().map(|it| format!("--package={}", it.name)));
    run_quietly(step, cargo)?;
    for example in fs::read_dir(workspace.root().join("examples"))? {
        let example = example?.path();
        if example.join("Cargo.toml").is_file() {
            let project = Project::copy(workspace, &example)?;
            project.depend_on_version(env!("CARGO_PKG_VERSION"))?;
            for package in &packages {
                let folder = unpack(package, &target, project.folder())?;
                project.patch(&package.name, &folder)?;
            }
            project.compile(step).with_context(|| example.display().to_string())?;
        }
    }
    Ok(())
}

/// Unpacks a package of cargo's `target` folder into `project`, and returns the name of the new folder.
fn unpack(package: &Package, target: &Path, project: &Path) -> Result<String> {
    let name = format!("{}-{}", package.name, package.version);
    // `-m` dates the files now, so that cargo does not reuse what it built from an earlier package.
    let mut tar = command("tar", "-xzmf");
    tar.arg(target.join(format!("package/{name}.crate"))).current_dir(project);
    capture(tar)?;
    for document in DOCUMENTS {
        ensure!(project.join(&name).join(document).is_file(), "{name} lacks {document}");
    }
    Ok(name)
}
