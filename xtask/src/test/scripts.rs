//! Checks the JavaScript of the repository with Biome's linter, and its JSDoc types with TypeScript.

use std::path::{Path, PathBuf};

use anyhow::Result;
use fs_err as fs;
use xtask_play::{
    files::has_extension,
    process::run_quietly,
    progress::Step,
    tools::{BIOME, TYPESCRIPT, Toolbox},
    workspace::Workspace,
};

/// The scripts that are older than these checks. The list does not grow.
const EXEMPT: [&str; 3] =
    ["crates/broker/tests/golden/record.mjs", "static/counter.js", "crates/yew/js/keys.js"];

/// The file names of service workers, which have other globals than a page.
const WORKERS: [&str; 3] = ["sw.js", "sw-settings.js", "offline.js"];

/// The names of folders that hold no sources.
const GENERATED: [&str; 5] = [".git", "artifacts", "dist", "node_modules", "target"];

/// Each script is a module for a browser.
const TSC: &str = "--allowJs --checkJs --noEmit --strict --skipLibCheck --target es2022 \
                   --module esnext --moduleResolution bundler --moduleDetection force";

/// Checks all scripts that are not [exempt](EXEMPT).
///
/// # Errors
/// A tool can't be installed, or it objects to a script.
pub(super) fn check(step: &Step, workspace: &Workspace) -> Result<()> {
    let scripts = scripts(workspace.root())?;
    step.outcome(&format!("{} checked, {} exempt", scripts.len(), EXEMPT.len()));
    if scripts.is_empty() {
        return Ok(());
    }
    let tools = Toolbox::obtain(step, workspace, &[&BIOME, &TYPESCRIPT])?;
    let is_worker = |script: &PathBuf| WORKERS.iter().any(|worker| script.ends_with(worker));
    let (workers, others) = scripts.iter().cloned().partition(is_worker);
    for (program, options, scripts) in [
        ("biome", "lint --error-on-warnings", scripts),
        ("tsc", &format!("{TSC} --lib es2023,dom,dom.iterable"), others),
        ("tsc", &format!("{TSC} --lib es2023,webworker,webworker.iterable"), workers),
    ] {
        let mut command = tools.command(program, options)?;
        command.current_dir(workspace.root()).args(&scripts);
        run_quietly(step, command)?;
    }
    Ok(())
}

/// The scripts to check, relative to `root`.
fn scripts(root: &Path) -> Result<Vec<PathBuf>> {
    let mut scripts = Vec::new();
    let mut folders = vec![PathBuf::new()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(root.join(&folder))? {
            let entry = entry?;
            let path = folder.join(entry.file_name());
            if entry.file_type()?.is_dir() {
                let is_generated = GENERATED.iter().any(|name| path.ends_with(name));
                if !is_generated {
                    folders.push(path);
                }
            } else if has_extension(&path, &["js", "mjs"]) {
                scripts.push(path);
            }
        }
    }
    scripts.retain(|script| !EXEMPT.iter().any(|exempt| script == Path::new(exempt)));
    scripts.sort();
    Ok(scripts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_script_is_checked_wherever_it_is() {
        let root = tempfile::tempdir().unwrap();
        for name in
            ["static/counter.js", "static/new.js", "e2e/sw.mjs", "dist/app.js", "static/a.css"]
        {
            let file = root.path().join(name);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, "").unwrap();
        }
        assert_eq!(scripts(root.path()).unwrap(), ["e2e/sw.mjs", "static/new.js"].map(Path::new));
    }
}
