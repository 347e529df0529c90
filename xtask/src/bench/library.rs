//! Builds the two pages of `bench/library`: a list with our library, and the same list with Yjs.

use std::{path::PathBuf, process::Command};

use anyhow::Result;
use xtask_play::{
    process::run_quietly,
    progress::Step,
    tools::{ESBUILD, Toolbox, YJS},
    trunk,
    workspace::Workspace,
};

use crate::example::Project;

/// Builds the pages, and passes their paths to the `program` that measures them.
///
/// # Errors
/// A tool can't be installed, or a page does not build.
pub(super) fn build_for(step: &Step, workspace: &Workspace, program: &mut Command) -> Result<()> {
    let toolbox = Toolbox::obtain(step, workspace, &[&ESBUILD, &YJS])?;
    let packages = toolbox.packages(&YJS)?;
    let bundle = workspace.scratch().join("yjs.js");
    let mut esbuild =
        toolbox.command("esbuild", "bench/library/yjs.js --bundle --minify --format=esm")?;
    esbuild.current_dir(workspace.root()).env("NODE_PATH", packages);
    esbuild.arg(format!("--outfile={}", bundle.display()));
    run_quietly(step, esbuild)?;
    program
        .env("YJS_BUNDLE", bundle)
        .env("YJS_SIGNALLING", packages.join("y-webrtc/bin/server.js"))
        .env("SEESAW_EXAMPLE", build_ours(step, workspace)?);
    Ok(())
}

/// Returns the page's `dist` folder. The target folder is that of the examples, which have the same dependencies.
fn build_ours(step: &Step, workspace: &Workspace) -> Result<PathBuf> {
    let project = Project::copy(workspace, &workspace.root().join("bench/library"))?;
    project.depend_on_path(&workspace.root().join("crates/yew"))?;
    let scratch = workspace.scratch();
    let dist = scratch.join("library");
    let mut trunk = trunk::command(step, workspace, project.folder())?;
    trunk.args(["build", "--release", "--dist"]).arg(&dist);
    trunk.env("CARGO_TARGET_DIR", scratch.join("example/target"));
    run_quietly(step, trunk).map(|_| dist)
}
