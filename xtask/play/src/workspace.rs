//! The folders of this repository, its packages, and the cargo that builds them.

use std::{
    env,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result};
use cargo_metadata::{Metadata, MetadataCommand, Package};

use crate::process::command;

/// The variable that tells the server's `build.rs` and the hook in `Trunk.toml` that xtask builds the app.
pub const APP_IS_BUILT: &str = "SEESAW_APP_IS_BUILT";

/// Selects the packages that the usual run of the tests builds. The others are slow to compile or to run, and neither
/// the app nor the server contains them. All commands of a run must select the same packages: otherwise the features
/// of the dependencies differ, and they are compiled again.
pub const USUAL_PACKAGES: &str =
    "--workspace --exclude bot --exclude fuzz --exclude load --exclude micro";

/// The repository as cargo describes it.
pub struct Workspace {
    metadata: Metadata,
}

impl Workspace {
    /// Reads the manifests through `cargo metadata`.
    ///
    /// # Errors
    /// A manifest is broken.
    pub fn load() -> Result<Self> {
        let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
        let metadata = MetadataCommand::new().manifest_path(manifest).no_deps().exec();
        Ok(Self { metadata: metadata.context("cargo can't describe this workspace")? })
    }

    /// The repository's folder.
    pub fn root(&self) -> &Path {
        self.metadata.workspace_root.as_std_path()
    }

    /// The folder of files that a player's browser downloads.
    pub fn dist(&self) -> PathBuf {
        self.root().join("dist")
    }

    /// Cargo's target folder.
    pub fn target(&self) -> &Path {
        self.metadata.target_directory.as_std_path()
    }

    /// The part of the target folder that only xtask writes to.
    pub fn scratch(&self) -> PathBuf {
        self.target().join("xtask")
    }

    /// Cargo at the root of the repository, with the arguments in `line`, which are separated by
    /// spaces.
    pub fn cargo(&self, line: &str) -> Command {
        let mut cargo = command(env::var_os("CARGO").unwrap_or("cargo".into()), line);
        self.prepare(&mut cargo);
        cargo
    }

    /// Lets cargo, or a program that runs it, work at the root of the repository.
    pub fn prepare(&self, cargo: &mut Command) {
        cargo.current_dir(self.root()).env(APP_IS_BUILT, "1");
        // `cargo run` sets these variables for xtask's own package, and ring's build script watches them. If they were
        // passed on, cargo would rebuild ring and its dependents after every build that a person starts by hand.
        let is_about_xtask = |name: &str| {
            ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|start| name.starts_with(start))
        };
        for (name, _) in env::vars_os() {
            if name.to_str().is_some_and(is_about_xtask) {
                cargo.env_remove(name);
            }
        }
    }

    /// The packages of this repository.
    pub fn packages(&self) -> Vec<&Package> {
        self.metadata.workspace_packages()
    }

    /// The version of `tool` in `[workspace.metadata.tools]` of the root's `Cargo.toml`.
    ///
    /// # Errors
    /// It is not in that table.
    pub fn tool_version(&self, tool: &str) -> Result<String> {
        let version = self.metadata.workspace_metadata["tools"][tool].as_str();
        let version = version
            .with_context(|| format!("Cargo.toml: [workspace.metadata.tools] lacks {tool}"))?;
        Ok(version.to_owned())
    }
}
