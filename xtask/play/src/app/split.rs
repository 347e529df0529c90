//! Cuts the app's WebAssembly into two parts: the first pages, and the game. `src/app/second_part.rs` marks the function
//! at which it is cut, and ADR 0008 says why.
//!
//! wasm-split-cli moves the functions and data that only the marked function reaches into a module of their own, which
//! uses the memory and the function table of the first part.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use fs_err as fs;

use super::compile::bindgen;
use crate::{
    files::{files_below, has_extension},
    process::run_quietly,
    progress::Step,
    tools::{SHRINKING, Toolbox},
};

/// Our script that loads the second part, and the name under which the first part imports it.
const LOADER: &str = include_str!("../../../../static/second-part.js");
const LOADER_NAME: &str = "__wasm_split.js";

/// Whether the tools for splitting are installed. They include wasm-opt: without it, the parts together would be much
/// larger than the unsplit module.
pub(super) fn is_possible(tools: &Toolbox) -> bool {
    SHRINKING.iter().all(|tool| tools.has(tool))
}

/// Cuts `wasm`, which the compiler wrote. The first part and its JavaScript go into `folder` under `name`, as
/// wasm-bindgen names them. Returns the second part, which is beside them.
///
/// # Errors
/// A tool fails, or there are not exactly two parts.
pub(super) fn split(
    step: &Step,
    tools: &Toolbox,
    wasm: &Path,
    name: &str,
    folder: &Path,
) -> Result<PathBuf> {
    let scratch = tempfile::tempdir()?;
    let mut wasm_split =
        tools.command("wasm-split-cli", &format!("--target web --out-name {name}"))?;
    wasm_split.arg(wasm).arg(scratch.path());
    run_quietly(step, wasm_split)?;
    let mut parts = files_below(scratch.path())?;
    parts.retain(|file| has_extension(file, &["wasm"]));
    ensure!(parts.len() == 2, "the app was not cut into two parts: {parts:?}");

    let first_part = scratch.path().join(format!("{name}.wasm"));
    bindgen(&first_part, name)
        .keep_lld_exports(true)
        .omit_default_module_path(true)
        .generate(folder)?;

    // Bundle the loader into the script. As a separate file, it would cost the first page a round trip.
    fs::write(folder.join(LOADER_NAME), LOADER)?;
    let line = format!("{name}.js --bundle --format=esm --allow-overwrite --outfile={name}.js");
    let mut esbuild = tools.command("esbuild", &line)?;
    esbuild.current_dir(folder);
    run_quietly(step, esbuild)?;
    fs::remove_file(folder.join(LOADER_NAME))?;

    let second_part = folder.join("game.wasm");
    fs::copy(scratch.path().join("split_game.wasm"), &second_part)?;
    Ok(second_part)
}
