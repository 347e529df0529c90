//! Builds what is served: the app, by trunk and the steps after it, and the server that carries it.
//!
//! Trunk runs wasm-opt and wasm-bindgen each time. [`build`] therefore compares a fingerprint of
//! what trunk reads with that of the last build, so that a second `cargo xtask play` takes seconds.

use std::{env, fs::File, path::PathBuf, process::Command};

use anyhow::{Context, Result};
use fs_err as fs;

use crate::{
    compress,
    files::fingerprint,
    first_styles,
    process::{capture, run_quietly},
    program::{self, Build, SERVER},
    progress::{self, Step},
    rust::{self, WASM_TARGET},
    shrink::{self, OTHER_MODULES},
    split,
    tools::{self, Tool, Toolbox},
    workspace::Workspace,
};

/// The cargo profile in which the app is compiled; `index.html` names it for trunk.
const PROFILE: &str = "wasm";

/// The variable that tells the server's `build.rs` and the hook in `Trunk.toml` that xtask builds the app.
pub(crate) const APP_IS_BUILT: &str = "SEESAW_APP_IS_BUILT";

/// The app's binary.
const APP: &str = "seesaw-app";

/// Options of LLVM that make the app smaller. The first three copy and fill memory by one instruction in place of
/// several loads and stores. The others leave out optimisations that add code to save time: loop strength
/// reduction, and partial redundancy elimination.
const LLVM_OPTIONS: [(&str, &str); 6] = [
    ("--max-store-memcpy", "1"),
    ("--max-store-memmove", "1"),
    ("--max-store-memset", "1"),
    ("--disable-lsr", "true"),
    ("--enable-pre", "false"),
    ("--enable-load-pre", "false"),
];

/// The compiler's flags for WebAssembly without reference types, which Chromium before 96 lacks. The standard library
/// is compiled with that feature, and wasm-bindgen uses it if the module lists it. So the linker is given the list.
const WITHOUT_REFERENCE_TYPES: &str = "-Ctarget-feature=-reference-types -Clink-arg=--no-check-features \
    -Clink-arg=--features=bulk-memory,multivalue,mutable-globals,nontrapping-fptoint,sign-ext";

/// How much work goes into the size of the app.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Finish {
    /// None: it is several times as large, which nobody notices in a local network.
    Plain,
    /// As it is released.
    Small,
}

/// Installs the build tools and builds the app as it is released into `dist/`, unless it is up to date.
///
/// # Errors
/// A tool is missing, the app does not compile, or a tool fails.
pub(crate) fn build(workspace: &Workspace) -> Result<()> {
    build_finished(workspace, &tools::BUILD, Finish::Small)
}

/// Like [`build`], without the tools and the steps that only make the app smaller.
///
/// # Errors
/// Those of [`build`].
pub(crate) fn build_plain(workspace: &Workspace) -> Result<()> {
    build_finished(workspace, &tools::ESSENTIAL, Finish::Plain)
}

/// Builds the app, and the server in release with the app inside it. Returns the server's path.
///
/// # Errors
/// Those of [`build`]; the server does not compile.
pub(crate) fn build_server(workspace: &Workspace) -> Result<PathBuf> {
    build(workspace)?;
    program::build(workspace, SERVER, Build::Release)
}

fn build_finished(workspace: &Workspace, tools: &[&Tool], finish: Finish) -> Result<()> {
    progress::step("Rust's browser target", rust::ensure_wasm_target)?;
    let tools = progress::step("build tools", |step| Toolbox::obtain(step, workspace, tools))?;
    progress::step("app", |step| build_with(step, workspace, &tools, finish))
}

fn build_with(step: &Step, workspace: &Workspace, tools: &Toolbox, finish: Finish) -> Result<()> {
    let _lock = lock(step, workspace)?;
    // wasm-opt orders functions by their names. In this order they compress best.
    let users = env::var("RUSTFLAGS").unwrap_or_default();
    let flags = with_short_paths(format!(
        "{users} -C symbol-mangling-version=v0 {WITHOUT_REFERENCE_TYPES}"
    ));
    let flags = flags + &size_flags(&llvm_help(workspace)?);
    let features = if split::is_possible(tools) { split::FEATURE } else { "" };
    // Trunk repeats these commands, which then have nothing to do.
    let others = OTHER_MODULES
        .map(|name| (format!("--package seesaw-{name} --bin {name} --no-default-features"), ""));
    for (selection, features) in [(format!("--bin {APP}"), features)].into_iter().chain(others) {
        let line = format!("build --profile {PROFILE} --target {WASM_TARGET} {selection}");
        let mut compile = workspace.cargo(&line);
        compile.args(["--features", features]).env("RUSTFLAGS", &flags);
        run_quietly(step, compile)?;
    }

    let stamp = workspace.scratch().join("app-stamp");
    if fs::read_to_string(&stamp).unwrap_or_default() == current(workspace, tools, finish)? {
        step.outcome("unchanged");
        return Ok(());
    }
    // Without `--release`, trunk does not run wasm-opt, which `shrink` does.
    let mut trunk = trunk(workspace, tools, &format!("build --cargo-profile {PROFILE}"))?;
    trunk.arg("--features").arg(features).env("RUSTFLAGS", &flags);
    run_quietly(step, trunk)?;
    if !features.is_empty() {
        let scratch = workspace.scratch().join("split");
        split::split(step, tools, &compiled(workspace, APP), &scratch, &workspace.dist())?;
    }
    if finish == Finish::Small {
        step.note("shrinking");
        shrink::shrink(step, tools, &workspace.dist())?;
        first_styles::inline(&workspace.dist())?;
    }
    step.note("compressing");
    compress::compress_below(&workspace.dist(), finish == Finish::Small)?;
    Ok(fs::write(stamp, current(workspace, tools, finish)?)?)
}

/// The WebAssembly that cargo wrote.
fn compiled(workspace: &Workspace, name: &str) -> PathBuf {
    workspace.target().join(WASM_TARGET).join(PROFILE).join(format!("{name}.wasm"))
}

/// Waits until no other process builds the app: two runs of trunk would use the same folders.
fn lock(step: &Step, workspace: &Workspace) -> Result<File> {
    fs::create_dir_all(workspace.scratch())?;
    let file = File::create(workspace.scratch().join("app-lock"))?;
    step.note("waiting for another build of the app");
    file.lock().context("can't lock the app's folder")?;
    Ok(file)
}

/// Trunk with the pinned tools and the arguments in `line`, which are separated by spaces.
///
/// # Errors
/// There is no trunk.
pub(crate) fn trunk(workspace: &Workspace, tools: &Toolbox, line: &str) -> Result<Command> {
    let mut trunk = tools.command("trunk", &format!("--skip-version-check {line}"))?;
    workspace.prepare(&mut trunk);
    // Some systems set it to 1, but trunk accepts only true or false.
    trunk.env_remove("NO_COLOR");
    Ok(trunk)
}

/// The text in which the compiler's LLVM lists its options.
fn llvm_help(workspace: &Workspace) -> Result<String> {
    let mut rustc = Command::new("rustc");
    rustc.current_dir(workspace.root()).arg("-Cllvm-args=--help-hidden");
    capture(rustc)
}

/// The compiler's flags for those of [`LLVM_OPTIONS`] that `help` lists. They are not stable, and the app must
/// also build with a compiler that lacks one.
fn size_flags(help: &str) -> String {
    let is_listed = |name| help.split([' ', '=']).any(|word| word == name);
    let listed = LLVM_OPTIONS.into_iter().filter(|&(name, _)| is_listed(name));
    listed.map(|(name, value)| format!(" -Cllvm-args={name}={value}")).collect()
}

/// The compiler's `flags`, with more that shorten the file names in panic messages. Without them the app
/// would contain the path of cargo's registry on this machine. Cargo's own `trim-paths` is not stable
/// yet.
fn with_short_paths(mut flags: String) -> String {
    flags.push_str(" --remap-path-prefix=crates=");
    let home = env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(env::home_dir()?.join(".cargo"))).unwrap_or_default();
    let registries = fs::read_dir(home.join("registry/src")).into_iter().flatten().flatten();
    for registry in registries {
        let folder = registry.path().display().to_string();
        // Flags are separated by spaces.
        if !folder.contains(' ') {
            flags.push_str(&format!(" --remap-path-prefix={folder}="));
        }
    }
    flags
}

/// A fingerprint of all that `dist/` is made of, and of `dist/` itself, which `trunk serve` also
/// writes to. The steps after trunk are part of this program.
fn current(workspace: &Workspace, tools: &Toolbox, finish: Finish) -> Result<String> {
    let root = workspace.root();
    let versions: Vec<_> = tools.installed.iter().map(|tool| (tool.name, &tool.version)).collect();
    let wasm = compiled(workspace, APP);
    let sources = ["index.html", "Trunk.toml", "static"].map(|name| root.join(name));
    let mut paths = vec![wasm, env::current_exe()?, workspace.dist()];
    paths.extend(OTHER_MODULES.map(|name| compiled(workspace, name)));
    paths.extend(sources);
    fingerprint((versions, finish), &paths)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_options_that_llvm_knows_are_passed() {
        let help =
            "  --max-store-memcpy=<uint>  - Override\n  --enable-precise  - Another option\n";
        assert_eq!(size_flags(help), " -Cllvm-args=--max-store-memcpy=1");
    }
}
