//! Installs npm packages from the lock files in `xtask/npm`. Each folder there is a project of its own, so that a
//! command installs only what it needs.

// To add or update a package, run this in its folder, and commit both files:
//
//     npm install --package-lock-only --save-exact NAME@VERSION

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use fs_err as fs;
use serde_json::Value;
use which::which;

use crate::{
    files::fingerprint,
    process::{command, run_quietly},
    progress::{Skip, Step},
    workspace::Workspace,
};

/// A folder in `xtask/npm`, with the contents of its two files.
#[derive(Hash)]
pub(crate) struct Project<'a> {
    name: &'a str,
    manifest: String,
    lock: String,
}

impl<'a> Project<'a> {
    pub(crate) fn read(workspace: &Workspace, name: &'a str) -> Result<Self> {
        let read =
            |file| fs::read_to_string(workspace.root().join("xtask/npm").join(name).join(file));
        Ok(Self { name, manifest: read("package.json")?, lock: read("package-lock.json")? })
    }

    /// The version of `package` that the manifest pins.
    pub(crate) fn version(&self, package: &str) -> Result<String> {
        let manifest: Value = serde_json::from_str(&self.manifest)?;
        let version = manifest["dependencies"][package].as_str().map(str::to_owned);
        version.with_context(|| format!("xtask/npm/{}/package.json lacks {package}", self.name))
    }

    /// Installs the packages below `cache` unless they are there, and returns the folder of their programs.
    pub(crate) fn install(&self, step: &Step, cache: &Path) -> Result<PathBuf> {
        let install_folder = cache.join(format!("{}-{}", self.name, fingerprint(self, &[])?));
        fs::create_dir_all(&install_folder)?;
        // Without the lock, `npm ci` would delete what another process is installing.
        let lock_file = fs::File::create(install_folder.join("turn"))?;
        lock_file.file().lock()?;

        // npm writes this file last, so an interrupted installation does not count.
        if !install_folder.join("node_modules/.package-lock.json").is_file() {
            step.begin(&format!("installing xtask/npm/{}", self.name));
            // On Windows npm is a script, which is found only with its extension.
            let npm = which("npm")
                .map_err(|_| Skip("npm is missing: install Node.js 20 or newer".to_owned()))?;
            fs::write(install_folder.join("package.json"), &self.manifest)?;
            fs::write(install_folder.join("package-lock.json"), &self.lock)?;
            let mut npm =
                command(npm, "ci --no-audit --no-fund --ignore-scripts --fetch-retries=1");
            npm.current_dir(&install_folder);
            run_quietly(step, npm)?;
            step.outcome(&format!("xtask/npm/{} installed", self.name));
        }
        Ok(install_folder.join("node_modules/.bin"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_lock_file_follows_its_manifest_and_names_no_registry() {
        let workspace = Workspace::load().unwrap();
        for folder in fs::read_dir(workspace.root().join("xtask/npm")).unwrap() {
            let name = folder.unwrap().file_name().into_string().unwrap();
            let Project { manifest, lock, .. } = Project::read(&workspace, &name).unwrap();
            assert!(!lock.contains("\"resolved\""), "{name}");
            let manifest: Value = manifest.parse().unwrap();
            let lock: Value = lock.parse().unwrap();
            assert_eq!(lock["packages"][""]["dependencies"], manifest["dependencies"]);
            // `npm ci` asks the registry what `latest` means, and refuses the lock file after each new release.
            let packages = lock["packages"].as_object().unwrap().values();
            let wanted = packages.filter_map(|it| it["dependencies"].as_object()).flatten();
            for (package, _) in wanted.filter(|(_, version)| *version == "latest") {
                assert!(manifest["overrides"][package].is_string(), "{name}: override {package}");
            }
        }
    }
}
