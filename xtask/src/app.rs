//! Builds what is served: the app, by trunk and the steps after it, and the server that carries it.
//!
//! Trunk runs wasm-opt and wasm-bindgen each time. [`build`] therefore compares a fingerprint of
//! what trunk reads with that of the last build, so that a second `cargo xtask play` takes seconds.

use std::{
    env,
    fs::File,
    path::{Path, PathBuf},
    process::Command,
};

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
    shrink, split,
    tools::{self, Toolbox},
    workspace::Workspace,
};

/// The cargo profile in which the app is compiled; `index.html` names it for trunk.
const PROFILE: &str = "wasm";

/// The package with Ed25519 for pages whose browser does not offer it. Trunk knows nothing of it: an
/// app that is served over https works without.
const ED25519: &str = "seesaw-ed25519";

/// The name of its files in `dist`, which `static/keys.js` knows.
const ED25519_FILES: &str = "ed25519";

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

/// Installs the build tools and builds the app in release into `dist/`, unless it is up to date.
///
/// # Errors
/// A tool is missing, the app does not compile, or a tool fails.
pub(crate) fn build(workspace: &Workspace) -> Result<()> {
    progress::step("Rust's browser target", rust::ensure_wasm_target)?;
    let tools =
        progress::step("build tools", |step| Toolbox::obtain(step, workspace, &tools::BUILD))?;
    progress::step("app", |step| build_with(step, workspace, &tools))
}

/// Builds the app, and the server in release with the app inside it. Returns the server's path.
///
/// # Errors
/// Those of [`build`]; the server does not compile.
pub(crate) fn build_server(workspace: &Workspace) -> Result<PathBuf> {
    build(workspace)?;
    program::build(workspace, SERVER, Build::Release)
}

fn build_with(step: &Step, workspace: &Workspace, tools: &Toolbox) -> Result<()> {
    let _lock = lock(step, workspace)?;
    // wasm-opt orders functions by their names. In this order they compress best.
    let users = env::var("RUSTFLAGS").unwrap_or_default();
    let flags = with_short_paths(format!("{users} -C symbol-mangling-version=v0"));
    let flags = flags + &size_flags(&llvm_help(workspace)?);
    let features = if split::is_possible(tools) { split::FEATURE } else { "" };
    // Trunk repeats this command, which then has nothing to do.
    let line = format!("build --profile {PROFILE} --target {WASM_TARGET} --bin {APP} --features");
    let mut compile = workspace.cargo(&line);
    compile.arg(features);
    compile.env("RUSTFLAGS", &flags);
    run_quietly(step, compile)?;
    let ed25519 = Ed25519::compile(step, workspace, &flags)?;

    let stamp = workspace.scratch().join("app-stamp");
    if fs::read_to_string(&stamp).unwrap_or_default() == current(workspace, tools)? {
        step.outcome("unchanged");
        return Ok(());
    }
    let mut trunk = trunk(workspace, tools)?;
    trunk.arg("--features").arg(features).env("RUSTFLAGS", &flags);
    run_quietly(step, trunk)?;
    if !features.is_empty() {
        let scratch = workspace.scratch().join("split");
        split::split(step, tools, &compiled(workspace, APP), &scratch, &workspace.dist())?;
    }
    step.note("shrinking");
    shrink::shrink(step, tools, &workspace.dist())?;
    first_styles::inline(&workspace.dist())?;
    ed25519.write(step, tools, &workspace.dist())?;
    step.note("compressing");
    compress::compress_below(&workspace.dist())?;
    Ok(fs::write(stamp, current(workspace, tools)?)?)
}

/// The WebAssembly module [`ED25519`], compiled.
struct Ed25519(PathBuf);

impl Ed25519 {
    /// Compiles it with the `flags` of the app: with others, cargo would compile what both depend on
    /// again each time.
    fn compile(step: &Step, workspace: &Workspace, flags: &str) -> Result<Self> {
        let line = format!("build --profile {PROFILE} --target {WASM_TARGET} --package {ED25519}");
        let mut compile = workspace.cargo(&line);
        compile.env("RUSTFLAGS", flags);
        run_quietly(step, compile)?;
        Ok(Self(compiled(workspace, &ED25519.replace('-', "_"))))
    }

    /// Writes the module and its JavaScript into `dist`.
    fn write(&self, step: &Step, tools: &Toolbox, dist: &Path) -> Result<()> {
        let line = format!("--target web --no-typescript --out-name {ED25519_FILES}");
        let mut bindgen = tools.command("wasm-bindgen", &line)?;
        bindgen.arg("--out-dir").arg(dist).arg(&self.0);
        run_quietly(step, bindgen)?;
        let wasm = dist.join(format!("{ED25519_FILES}_bg.wasm"));
        shrink::shrink_module(step, tools, &wasm, &dist.join(format!("{ED25519_FILES}.js")))
    }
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

/// The run of trunk with the pinned tools.
fn trunk(workspace: &Workspace, tools: &Toolbox) -> Result<Command> {
    let mut trunk = tools.command("trunk", "build --skip-version-check")?;
    trunk.current_dir(workspace.root());
    // Without `--release`, trunk does not run wasm-opt, which `shrink` does.
    trunk.args(["--cargo-profile", PROFILE]);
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
fn current(workspace: &Workspace, tools: &Toolbox) -> Result<String> {
    let root = workspace.root();
    let versions: Vec<_> = tools.installed.iter().map(|tool| (tool.name, &tool.version)).collect();
    let wasm = compiled(workspace, APP);
    let sources = ["index.html", "Trunk.toml", "static"].map(|name| root.join(name));
    let ed25519 = compiled(workspace, &ED25519.replace('-', "_"));
    let mut paths = vec![wasm, ed25519, env::current_exe()?, workspace.dist()];
    paths.extend(sources);
    fingerprint(versions, &paths)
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
