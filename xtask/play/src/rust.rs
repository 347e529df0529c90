//! The parts of the Rust toolchain beyond the compiler: the libraries for other targets, clippy and
//! rustfmt. They are obtained from rustup where it is installed.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};

use crate::{
    files,
    process::{capture, command, run_quietly},
    progress::{Skip, Step},
};

/// The target that the app is compiled for.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// A script that runs rustdoc with unstable options, so that it ignores `#[doc(hidden)]`. Only rustdoc may see
/// `RUSTC_BOOTSTRAP`: build scripts watch that variable, so cargo would compile most dependencies again.
const RUSTDOC: &str = "#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec rustdoc \"$@\" -Z unstable-options --document-hidden-items\n";

/// The version of the compiler, such as `1.95.0`.
///
/// # Errors
/// There is no compiler.
pub fn version() -> Result<String> {
    let output = capture(command("rustc", "--version"))?;
    Ok(output.split(' ').nth(1).unwrap_or_default().to_owned())
}

/// The target of this machine, such as `x86_64-unknown-linux-gnu`.
///
/// # Errors
/// There is no compiler.
pub fn host() -> Result<String> {
    Ok(capture(command("rustc", "--print host-tuple"))?.trim().to_owned())
}

/// Writes [`RUSTDOC`] into `folder`, and returns its path.
///
/// # Errors
/// It can't be written, or a [`Skip`] on a system without `sh`.
pub fn rustdoc_of_hidden_items(folder: &Path) -> Result<PathBuf> {
    if !cfg!(unix) {
        bail!(Skip("it needs a Unix shell".to_owned()));
    }
    let path = folder.join("rustdoc-of-hidden-items");
    files::update(&path, RUSTDOC.as_bytes())?;
    files::permit(&path, 0o755)?;
    Ok(path)
}

/// Adds the browser's target if it is missing.
///
/// # Errors
/// Those of [`ensure_target`].
pub fn ensure_wasm_target(step: &Step) -> Result<()> {
    ensure_target(step, WASM_TARGET)
}

/// Adds the standard library for `target` if it is missing.
///
/// # Errors
/// It is missing, and rustup is missing too or can't download it.
pub fn ensure_target(step: &Step, target: &str) -> Result<()> {
    let folder = capture(command("rustc", &format!("--print target-libdir --target {target}")))?;
    if !Path::new(folder.trim()).is_dir() {
        run_quietly(step, command("rustup", &format!("target add {target}"))).with_context(
            || {
                format!(
                    "this Rust has no standard library for {target}: run `rustup target add {target}` \
                     (https://rustup.rs), or install your system's package of that library"
                )
            },
        )?;
    }
    Ok(())
}

/// Adds clippy and rustfmt if they are missing; rustup's minimal profile does not include them.
///
/// # Errors
/// One is missing, and rustup is missing too or can't download it.
pub fn ensure_lint_tools(step: &Step) -> Result<()> {
    for (component, program) in [("clippy", "cargo-clippy"), ("rustfmt", "rustfmt")] {
        if capture(command(program, "--version")).is_err() {
            run_quietly(step, command("rustup", &format!("component add {component}")))
                .with_context(|| format!("{component} is missing; install it"))?;
        }
    }
    Ok(())
}
