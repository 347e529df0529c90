//! Builds the app into `dist/`, from the description in `index.html` that trunk reads too.
//!
//! xtask bundles the app itself, because compiling trunk and wasm-bindgen's command takes several times as long as
//! compiling the game. A build is skipped if nothing that it reads has changed.
//!
//! | module | job |
//! | --- | --- |
//! | `page` | reads the `data-trunk` elements of `index.html` |
//! | `compile` | compiles the WebAssembly modules that they name |
//! | `bundle` | writes the page and its files |
//! | `split`, `shrink`, `compress` | make the released app smaller, without changing what it does |

mod browserslist;
mod bundle;
pub mod compile;
pub mod compress;
mod page;
mod shrink;
mod split;

use std::{env, fs::File, path::PathBuf};

use anyhow::{Context, Result};
use fs_err as fs;

use self::{bundle::Bundle, compile::Profile, page::Page};
use crate::{
    files::{copy_below, fingerprint},
    program::{self, Build, SERVER},
    progress::{self, Step},
    rust,
    tools::{self, Toolbox},
    workspace::Workspace,
};

/// Builds the app as it is released, with the tools that make it small.
///
/// # Errors
/// The app does not compile, or a tool fails.
pub fn build(workspace: &Workspace) -> Result<()> {
    progress::step("Rust's browser target", rust::ensure_wasm_target)?;
    let obtain = |step: &Step| Toolbox::obtain(step, workspace, &tools::SHRINKING);
    let tools = progress::step("build tools", obtain)?;
    progress::step("app", |step| build_with(step, workspace, &tools, Profile::Released))
}

/// Builds the app quickly and without any tool. It is several times as large as the released one, which nobody
/// notices in a local network.
///
/// # Errors
/// The app does not compile.
pub fn build_plain(workspace: &Workspace) -> Result<()> {
    progress::step("Rust's browser target", rust::ensure_wasm_target)?;
    progress::step("app", |step| build_with(step, workspace, &Toolbox::default(), Profile::Plain))
}

/// Builds the app, and the server in release with the app inside it. Returns the server's path.
///
/// # Errors
/// Those of [`build`]; the server does not compile.
pub fn build_server(workspace: &Workspace) -> Result<PathBuf> {
    build(workspace)?;
    program::build(workspace, SERVER, Build::Release)
}

/// Compiles the app, and bundles it into `dist/` unless all inputs are the same as at the last build.
fn build_with(step: &Step, workspace: &Workspace, tools: &Toolbox, profile: Profile) -> Result<()> {
    let _lock = lock(step, workspace)?;
    let page = Page::read(&workspace.root().join("index.html"))?;
    let modules = compile::modules(step, workspace, &page, profile, split::is_possible(tools))?;

    // `dist/` itself is among the inputs, because `trunk serve` writes to it too.
    let mut inputs = vec![env::current_exe()?, workspace.dist()];
    inputs.extend(
        [
            "index.html",
            "Trunk.toml",
            "static",
            "crates/yew/js",
            "examples/shopping-list/offline.js",
        ]
        .map(|name| workspace.root().join(name)),
    );
    inputs.extend(modules);
    let versions: Vec<_> = tools.installed.iter().map(|tool| (tool.name, &tool.version)).collect();
    let fingerprint_file = workspace.scratch().join("app-stamp");
    if fs::read_to_string(&fingerprint_file).unwrap_or_default() == fingerprint(&versions, &inputs)?
    {
        step.outcome("unchanged");
        return Ok(());
    }

    let staging = tempfile::tempdir_in(workspace.scratch())?;
    Bundle { step, workspace, tools, profile, folder: staging.path() }.write(&page)?;
    step.note("compressing");
    compress::compress_below(staging.path(), profile == Profile::Released)?;

    if workspace.dist().exists() {
        fs::remove_dir_all(workspace.dist())?;
    }
    // The target folder may be on another file system, so the files are copied.
    copy_below(staging.path(), &workspace.dist())?;
    // The fingerprint is computed again, because `dist/` has changed.
    fs::write(fingerprint_file, fingerprint(&versions, &inputs)?)?;
    Ok(())
}

/// Waits until no other process builds the app. The lock is held until the returned file is dropped.
fn lock(step: &Step, workspace: &Workspace) -> Result<File> {
    fs::create_dir_all(workspace.scratch())?;
    let file = File::create(workspace.scratch().join("app-lock"))?;
    step.note("waiting for another build of the app");
    file.lock().context("can't lock the app's folder")?;
    Ok(file)
}
