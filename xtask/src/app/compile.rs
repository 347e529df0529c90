//! Compiles the app's WebAssembly modules, and has wasm-bindgen write their JavaScript.

use std::{
    env,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result};
use fs_err as fs;
use wasm_bindgen_cli_support::Bindgen;

use super::page::{Kind, Page};
use crate::{
    process::{capture, run_quietly},
    progress::Step,
    rust::WASM_TARGET,
    workspace::Workspace,
};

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

/// The compiler's flags to avoid reference types, which Chromium before 96 lacks. The standard library is compiled with
/// them, and wasm-bindgen uses them if the module lists them, so the linker gets an explicit list of features.
const WITHOUT_REFERENCE_TYPES: &str = "-Ctarget-feature=-reference-types -Clink-arg=--no-check-features \
    -Clink-arg=--features=bulk-memory,multivalue,mutable-globals,nontrapping-fptoint,sign-ext";

/// How much work goes into the size of the app.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Profile {
    /// None: the build is as quick as possible.
    Plain,
    /// Every optimisation that makes the app smaller.
    Released,
}

impl Profile {
    /// Cargo for the browser in this profile, with a `command` such as `build`.
    ///
    /// # Errors
    /// There is no compiler.
    pub(crate) fn cargo(self, workspace: &Workspace, command: &str) -> Result<Command> {
        let users = env::var("RUSTFLAGS").unwrap_or_default();
        let mut flags = format!("{users} {WITHOUT_REFERENCE_TYPES}");
        if self == Self::Released {
            // wasm-opt orders functions by their names, and with these names that order compresses best.
            flags += " -Csymbol-mangling-version=v0";
            flags += &short_path_flags();
            flags += &size_flags(&llvm_help(workspace)?);
        }
        let line = format!("{command} --profile {} --target {WASM_TARGET}", self.name());
        let mut cargo = workspace.cargo(&line);
        cargo.env("RUSTFLAGS", flags);
        Ok(cargo)
    }

    /// The module that cargo writes for a program.
    pub(super) fn module(self, workspace: &Workspace, program: &str) -> PathBuf {
        workspace.target().join(WASM_TARGET).join(self.name()).join(format!("{program}.wasm"))
    }

    /// The profile's name in `Cargo.toml`.
    const fn name(self) -> &'static str {
        match self {
            Self::Plain => "wasm-plain",
            Self::Released => "wasm",
        }
    }
}

/// Compiles the modules that `page` names, and returns their paths. One run of cargo builds all of them, so that they
/// share their dependencies.
///
/// # Errors
/// A module does not compile.
pub(super) fn modules(
    step: &Step,
    workspace: &Workspace,
    page: &Page,
    profile: Profile,
    will_be_split: bool,
) -> Result<Vec<PathBuf>> {
    let (mut cargo, mut modules) = (profile.cargo(workspace, "build")?, Vec::new());
    for asset in page.assets().filter(|asset| matches!(asset.kind, Kind::App | Kind::Module)) {
        let manifest = workspace.root().join(asset.source()).join("Cargo.toml");
        let package = workspace.packages().into_iter().find(|it| it.manifest_path == manifest);
        let package = package.with_context(|| format!("{} is missing", manifest.display()))?;
        cargo.args(["--package", &package.name, "--bin", asset.program()?]);
        modules.push(profile.module(workspace, asset.program()?));
    }
    if will_be_split {
        cargo.args(["--features", "seesaw/split"]);
    }
    run_quietly(step, cargo)?;
    Ok(modules)
}

/// wasm-bindgen, set up to turn `wasm` into `NAME_bg.wasm` and the JavaScript module `NAME.js`.
pub(crate) fn bindgen(wasm: &Path, name: &str) -> Bindgen {
    let mut bindgen = Bindgen::new();
    bindgen.web(true).expect("no other target was chosen");
    bindgen.input_path(wasm).out_name(name).typescript(false).omit_default_module_path(false);
    bindgen
}

/// The text in which the compiler's LLVM lists its options.
fn llvm_help(workspace: &Workspace) -> Result<String> {
    let mut rustc = Command::new("rustc");
    rustc.current_dir(workspace.root()).arg("-Cllvm-args=--help-hidden");
    capture(rustc)
}

/// The compiler's flags for the [`LLVM_OPTIONS`] that `help` lists. These options are unstable, and the app must also
/// build with a compiler that lacks some of them.
fn size_flags(help: &str) -> String {
    let is_listed = |name| help.split([' ', '=']).any(|word| word == name);
    let listed = LLVM_OPTIONS.into_iter().filter(|&(name, _)| is_listed(name));
    listed.map(|(name, value)| format!(" -Cllvm-args={name}={value}")).collect()
}

/// The compiler's flags that shorten the file names in panic messages. Without them the app would contain the path
/// of cargo's registry on this machine. Cargo's own `trim-paths` is not stable yet.
fn short_path_flags() -> String {
    let mut flags = " --remap-path-prefix=crates=".to_owned();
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
