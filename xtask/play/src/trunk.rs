//! Runs trunk in its pinned version. Trunk would download wasm-bindgen and wasm-opt from GitHub, which many networks
//! can't reach, so this module obtains them as [tools](crate::tools). Compiling wasm-bindgen's command takes minutes,
//! so `bin/bindgen-stand-in.rs` takes its place where the versions fit.

use std::{
    env::{self, consts},
    ffi::OsString,
    path::Path,
    process::Command,
};

use anyhow::{Context, Result, ensure};
use cargo_metadata::MetadataCommand;
use fs_err as fs;

use crate::{
    arguments, files,
    process::{capture, hand_over},
    program,
    progress::{self, Step},
    rust::{self, WASM_TARGET},
    tools::{BINARYEN, Compile, Installed, TRUNK, Toolbox, WASM_BINDGEN},
    trunk_hook,
    workspace::{APP_IS_BUILT, Workspace},
};

/// Runs trunk with these arguments in place of this process, on the game or on the project that `--config` names.
pub(crate) fn run(args: &[OsString]) -> Result<()> {
    let workspace = Workspace::load()?;
    trunk_hook::check_port(args)?;
    let (working_folder, config) =
        match arguments::option_value(args, &["--config"], "TRUNK_CONFIG") {
            Some(config) => (env::current_dir()?, fs::canonicalize(config)?),
            None => (workspace.root().to_owned(), workspace.root().to_owned()),
        };
    // `--config` names either the project's folder or a file in it.
    let project = match config.parent() {
        Some(parent) if config.is_file() => parent,
        _ => &config,
    };

    let mut trunk = progress::step("trunk", |step| {
        let mut tools = obtain_tools(step, &workspace, project)?;
        // Only a release needs wasm-opt, and the project's configuration may ask for a release too.
        let mut show_config = trunk_command(&tools, &workspace, project)?;
        show_config.args(["config", "show", "--config"]).arg(&config);
        if is_release(args, &capture(show_config)?) {
            add_wasm_opt(step, &workspace, &mut tools);
        }
        trunk_command(&tools, &workspace, project)
    })?;
    trunk.args(args).current_dir(working_folder);
    hand_over(trunk).context("can't run trunk")
}

/// Trunk in the folder `project`, with the tools that a release needs there.
///
/// # Errors
/// The folder has no project that uses wasm-bindgen, or a tool can't be installed.
pub fn command(step: &Step, workspace: &Workspace, project: &Path) -> Result<Command> {
    let mut tools = obtain_tools(step, workspace, project)?;
    add_wasm_opt(step, workspace, &mut tools);
    trunk_command(&tools, workspace, project)
}

/// Finds or installs the tools that every build needs: trunk, and wasm-bindgen in the project's version.
fn obtain_tools(step: &Step, workspace: &Workspace, project: &Path) -> Result<Toolbox> {
    rust::ensure_wasm_target(step)?;
    let version = wasm_bindgen_version(workspace, project)?;
    let trunk = TRUNK.obtain(step, workspace)?;
    let obtain_real_bindgen =
        |compile| WASM_BINDGEN.obtain_version(step, workspace, version.clone(), compile);
    // The stand-in saves compiling the real command, but exists only in this workspace's version.
    let wasm_bindgen = if version == WASM_BINDGEN.version(workspace)? {
        obtain_real_bindgen(Compile::Never)
            .or_else(|_| build_bindgen_stand_in(step, workspace, &version))
    } else {
        obtain_real_bindgen(Compile::IfNeeded)
    };
    Ok(Toolbox { installed: vec![trunk, wasm_bindgen?] })
}

/// Builds the stand-in for wasm-bindgen, and gives it the name under which trunk looks for it.
fn build_bindgen_stand_in(step: &Step, workspace: &Workspace, version: &str) -> Result<Installed> {
    let cargo = workspace.cargo("build --package xtask-play --bin bindgen-stand-in");
    let built = program::executables(step, cargo, |_| true)?.pop();
    let built = built.context("cargo has not said where the stand-in for wasm-bindgen is")?;
    let name = "wasm-bindgen";
    let folder = workspace.scratch().join("stand-in");
    let copy = folder.join(name).with_extension(consts::EXE_EXTENSION);
    files::update(&copy, &fs::read(built)?)?;
    files::permit(&copy, 0o755)?;
    step.outcome("with a stand-in for wasm-bindgen; `cargo xtask setup` makes rebuilds quicker");
    Ok(Installed { name, version: version.to_owned(), folder })
}

/// Whether trunk may build a release, judging by its arguments, its variable, or the `settings` that
/// `trunk config show` prints.
fn is_release(args: &[OsString], settings: &str) -> bool {
    args.iter().any(|word| word.to_string_lossy().starts_with("--release"))
        || env::var_os("TRUNK_BUILD_RELEASE").is_some()
        || settings.contains(" release: true")
}

/// Adds wasm-opt to `tools`. A failure is only a warning, because trunk can download wasm-opt itself.
fn add_wasm_opt(step: &Step, workspace: &Workspace, tools: &mut Toolbox) {
    match BINARYEN.obtain(step, workspace) {
        Ok(binaryen) => tools.installed.push(binaryen),
        Err(error) => {
            step.warn(format!("{error:#}\nTrunk tries to download wasm-opt from GitHub."));
        }
    }
}

/// The command that runs trunk in `project` with these tools, still without arguments.
fn trunk_command(tools: &Toolbox, workspace: &Workspace, project: &Path) -> Result<Command> {
    let mut trunk = tools.command("trunk", "")?;
    workspace.prepare(&mut trunk);
    trunk.current_dir(project).env("TRUNK_SKIP_VERSION_CHECK", "true");
    // `prepare` has set this variable, which switches off the hook that starts the signalling server. `trunk serve`
    // needs that hook, so the variable stays only if the user has set it.
    if env::var_os(APP_IS_BUILT).is_none() {
        trunk.env_remove(APP_IS_BUILT);
    }
    // By convention any value but the empty one switches colours off. Trunk 0.21 accepts only `true` and `false`.
    match env::var_os("NO_COLOR") {
        Some(value) if !value.is_empty() => trunk.env("NO_COLOR", "true"),
        _ => trunk.env_remove("NO_COLOR"),
    };
    Ok(trunk)
}

/// The version of the wasm-bindgen library in a project, which the `wasm-bindgen` command must match. A project
/// without a lock file first gets a copy of this repository's, whose versions are tested.
fn wasm_bindgen_version(workspace: &Workspace, project: &Path) -> Result<String> {
    let manifest = project.join("Cargo.toml");
    ensure!(manifest.is_file(), "{} has no Cargo.toml", project.display());
    let mut cargo = MetadataCommand::new();
    cargo.manifest_path(manifest);
    let lock = cargo.clone().no_deps().exec()?.workspace_root.join("Cargo.lock");
    if !lock.exists() {
        fs::copy(workspace.root().join("Cargo.lock"), lock)?;
    }

    let packages =
        cargo.other_options([format!("--filter-platform={WASM_TARGET}")]).exec()?.packages;
    let library = packages.into_iter().find(|package| package.name == "wasm-bindgen");
    Ok(library.context("the project does not depend on wasm-bindgen")?.version.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{arguments::tests::words, files::update};

    #[test]
    fn only_a_release_needs_wasm_opt() {
        let usual = "build: Build { release: false }";
        assert!(!is_release(&words("serve --open"), usual));
        assert!(is_release(&words("serve --release"), usual));
        assert!(is_release(&words("build --release=true"), usual));
        assert!(is_release(&words("build"), "build: Build { release: true }"));
    }

    #[test]
    fn a_project_gets_the_wasm_bindgen_of_its_own_dependencies() {
        let project = tempfile::tempdir().unwrap();
        let page = "package.name = 'page'\ndependencies.wasm-bindgen.path = 'library'";
        let library = "package = { name = 'wasm-bindgen', version = '0.2.7' }";
        for (folder, manifest) in [(".", page), ("library", library)] {
            update(&project.path().join(folder).join("Cargo.toml"), manifest.as_bytes()).unwrap();
            update(&project.path().join(folder).join("src/lib.rs"), b"\n").unwrap();
        }
        let version = wasm_bindgen_version(&Workspace::load().unwrap(), project.path());
        assert_eq!(version.unwrap(), "0.2.7");
    }
}
