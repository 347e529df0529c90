//! Compiles the app's WebAssembly modules, and has wasm-bindgen write their JavaScript.

use std::{
    env,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::Result;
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

/// The compiler's flags for [`Profile::Plain`], which builds quickly but must still run smoothly on phones. A cargo
/// profile would have its own target folder, for which all macros would be compiled again.
const QUICK_BUILD_FLAGS: [&str; 3] =
    ["-Copt-level=z", "-Cdebug-assertions=off", "-Cstrip=debuginfo"];

/// Cargo's variable for flags that are meant for the browser's target.
const USER_FLAGS_VARIABLE: &str = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS";

/// How much work goes into the size of the app.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    /// None: the build is as quick as possible.
    Plain,
    /// Every optimisation that makes the app smaller.
    Released,
}

impl Profile {
    /// Cargo for the browser in this profile, with a `command` such as `build`.
    pub fn cargo(self, workspace: &Workspace, command: &str) -> Command {
        let user_flags = env::var(USER_FLAGS_VARIABLE).unwrap_or_default();
        let mut flags: Vec<_> = user_flags
            .split_whitespace()
            .chain(WITHOUT_REFERENCE_TYPES)
            .map(str::to_owned)
            .collect();
        let profile = match self {
            Self::Plain => {
                flags.extend(QUICK_BUILD_FLAGS.map(str::to_owned));
                "dev"
            }
            Self::Released => {
                flags.extend(path_remapping_flags());
                "wasm"
            }
        };

        let line = format!("{command} --profile {profile} --target {WASM_TARGET}");
        let mut cargo = workspace.cargo(&line);
        // This replaces `RUSTFLAGS` and the flags in cargo's configuration. Those are meant for this machine's
        // processor and linker, and the browser's linker refuses them.
        cargo.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
        cargo
    }

    /// The module that cargo writes for a program.
    pub(super) fn wasm_path(self, workspace: &Workspace, program: &str) -> PathBuf {
        let folder = match self {
            Self::Plain => "debug",
            Self::Released => "wasm",
        };
        workspace.target().join(WASM_TARGET).join(folder).join(format!("{program}.wasm"))
    }
}

/// Compiles the modules that `page` names, and returns their paths. They are programs of the root package.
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
    let mut cargo = profile.cargo(workspace, "build");
    let mut modules = Vec::new();
    for asset in page.assets().filter(|asset| matches!(asset.kind, Kind::App | Kind::Module)) {
        cargo.args(["--bin", asset.program()?]);
        modules.push(profile.wasm_path(workspace, asset.program()?));
    }
    if will_be_split {
        cargo.args(["--features", "seesaw/split"]);
    }
    run_quietly(step, cargo)?;
    Ok(modules)
}

/// wasm-bindgen, set up to turn `wasm` into `NAME_bg.wasm` and the JavaScript module `NAME.js`.
#[expect(clippy::missing_panics_doc, reason = "a new `Bindgen` has no target yet")]
pub fn bindgen(wasm: &Path, name: &str) -> Bindgen {
    let mut bindgen = Bindgen::new();
    bindgen.web(true).expect("no other target was chosen");
    bindgen.input_path(wasm).out_name(name).typescript(false).omit_default_module_path(false);
    bindgen
}

/// The compiler's flags that keep the path of cargo's registry on this machine out of the app's panic messages.
/// Cargo's own `trim-paths` is not stable yet.
fn path_remapping_flags() -> impl Iterator<Item = String> {
    let cargo_home = match env::var_os("CARGO_HOME") {
        Some(folder) => PathBuf::from(folder),
        None => env::home_dir().map(|home| home.join(".cargo")).unwrap_or_default(),
    };
    // A folder or entry that can't be read is ignored.
    let registries = fs::read_dir(cargo_home.join("registry/src")).into_iter().flatten().flatten();
    registries.map(|registry| format!("--remap-path-prefix={}=", registry.path().display()))
}
