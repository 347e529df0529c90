//! Runs trunk in its pinned version. Trunk would download wasm-bindgen and wasm-opt from GitHub, which many networks
//! can't reach, so this module obtains them as [tools](crate::tools).

use std::{env, ffi::OsString, path::Path, process::Command};

use anyhow::{Context, Result, ensure};
use cargo_metadata::MetadataCommand;
use fs_err as fs;

use crate::{
    arguments,
    process::hand_over,
    progress::{self, Step},
    rust::{self, WASM_TARGET},
    tools::Toolbox,
    trunk_hook,
    workspace::{APP_IS_BUILT, Workspace},
};

/// Runs trunk with these arguments in place of this process, on the game or on the project that `--config` names.
pub(crate) fn run(words: &[OsString]) -> Result<()> {
    let workspace = Workspace::load()?;
    trunk_hook::check_port(words)?;
    let (folder, config) = match arguments::value(words, &["--config"], "TRUNK_CONFIG") {
        Some(config) => (env::current_dir()?, fs::canonicalize(config)?),
        None => (workspace.root().to_owned(), workspace.root().to_owned()),
    };
    let project = config.parent().filter(|_| config.is_file()).unwrap_or(&config);
    let mut trunk = progress::step("trunk", |step| command(step, &workspace, project))?;
    trunk.args(words).current_dir(folder);
    hand_over(trunk).context("can't run trunk")
}

/// Trunk in the folder `project`, with the tools that it needs there.
///
/// # Errors
/// The folder has no project that uses wasm-bindgen, or a tool can't be installed.
pub fn command(step: &Step, workspace: &Workspace, project: &Path) -> Result<Command> {
    rust::ensure_wasm_target(step)?;
    let tools = Toolbox::for_trunk(step, workspace, wasm_bindgen_version(workspace, project)?)?;
    let mut trunk = tools.command("trunk", "")?;
    workspace.prepare(&mut trunk);
    trunk.current_dir(project).env("TRUNK_SKIP_VERSION_CHECK", "true");
    // Only the user may switch off the hook that starts the server.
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

/// The version of the library wasm-bindgen in a project, which the command of that name must have too. A project
/// without a lock file begins with this repository's, whose versions are tested.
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
    use crate::files::update;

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
