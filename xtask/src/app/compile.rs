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
use crate::{process::run_quietly, progress::Step, rust::WASM_TARGET, workspace::Workspace};

/// The compiler's flags to avoid reference types, which Chromium before 96 lacks. The standard library is compiled with
/// them, and wasm-bindgen uses them if the module lists them, so the linker gets an explicit list of features.
const WITHOUT_REFERENCE_TYPES: [&str; 3] = [
    "-Ctarget-feature=-reference-types",
    "-Clink-arg=--no-check-features",
    "-Clink-arg=--features=bulk-memory,multivalue,mutable-globals,nontrapping-fptoint,sign-ext",
];

/// Cargo's variable for flags that are meant for the browser's target.
const USERS_FLAGS: &str = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS";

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
    pub(crate) fn cargo(self, workspace: &Workspace, command: &str) -> Command {
        let users = env::var(USERS_FLAGS).unwrap_or_default();
        let flags = users.split_whitespace().chain(WITHOUT_REFERENCE_TYPES);
        let mut flags: Vec<_> = flags.map(str::to_owned).collect();
        if self == Self::Released {
            flags.extend(without_local_paths());
        }
        let line = format!("{command} --profile {} --target {WASM_TARGET}", self.name());
        let mut cargo = workspace.cargo(&line);
        // This replaces `RUSTFLAGS` and the flags in cargo's configuration. Those are meant for this machine's
        // processor and linker, and the browser's linker refuses them.
        cargo.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
        cargo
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
    let (mut cargo, mut modules) = (profile.cargo(workspace, "build"), Vec::new());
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

/// The compiler's flags that keep the path of cargo's registry on this machine out of the app's panic messages.
/// Cargo's own `trim-paths` is not stable yet.
fn without_local_paths() -> impl Iterator<Item = String> {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(env::home_dir()?.join(".cargo"))).unwrap_or_default();
    let registries = fs::read_dir(home.join("registry/src")).into_iter().flatten().flatten();
    registries.map(|registry| format!("--remap-path-prefix={}=", registry.path().display()))
}
