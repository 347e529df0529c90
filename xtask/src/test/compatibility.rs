//! Checks that styles and scripts use only what the browsers in `.browserslistrc` have, with stylelint
//! and ESLint. Their settings in `xtask/browsers` name the exceptions.

use anyhow::Result;
use xtask_play::{
    process::run_quietly,
    progress::Step,
    tools::{ESLINT, STYLELINT, Toolbox},
    workspace::Workspace,
};

/// Checks all that is served.
///
/// # Errors
/// A tool can't be installed, or it finds a feature that one of the browsers lacks.
pub(super) fn check(step: &Step, workspace: &Workspace) -> Result<()> {
    let tools = Toolbox::obtain(step, workspace, &[&STYLELINT, &ESLINT])?;
    let mut stylelint = tools.command("stylelint", "--config xtask/browsers/stylelint.yml")?;
    stylelint.args(["static/**/*.css", "crates/lab/src/**/*.css"]);
    stylelint.arg("--config-basedir").arg(tools.packages(&STYLELINT)?);
    let mut eslint = tools.command("eslint", "--config xtask/browsers/eslint.cjs")?;
    eslint.args([
        "--max-warnings=0",
        "index.html",
        "static",
        "crates/yew/js",
        "examples/shopping-list/offline.js",
    ]);
    eslint.env("NODE_PATH", tools.packages(&ESLINT)?);
    for mut command in [stylelint, eslint] {
        command.current_dir(workspace.root());
        run_quietly(step, command)?;
    }
    Ok(())
}
