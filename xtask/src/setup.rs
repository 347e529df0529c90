//! Installs the tools that `cargo xtask test` needs, and trunk for `trunk serve`. The test command would also install
//! its tools by itself.

use anstream::println;
use anyhow::Result;
use xtask_play::{
    progress, rust,
    tools::{self, BIOME, ESLINT, STYLELINT, TYPESCRIPT, Toolbox, WITH_TRUNK},
    workspace::Workspace,
};

use crate::{
    browser::{Chromium, Firefox},
    counterparts,
};

/// Installs the programs and prints where they are.
///
/// # Errors
/// Something can't be installed.
pub(crate) fn run() -> Result<()> {
    let workspace = Workspace::load()?;
    progress::step("Rust's browser target", rust::ensure_wasm_target)?;
    progress::step("clippy and rustfmt", rust::ensure_lint_tools)?;
    let tools = [&WITH_TRUNK[..], &[&BIOME, &TYPESCRIPT, &STYLELINT, &ESLINT]].concat();
    let tools = progress::step("tools", |step| Toolbox::obtain(step, &workspace, &tools))?;
    for tool in &tools.installed {
        println!("{} {}: {}", tool.name, tool.version, tool.folder.display());
    }
    let axe_core = progress::step("axe-core", |step| tools::AXE_CORE.obtain(step, &workspace))?;
    let chromium = progress::step("Chromium", Chromium::obtain)?;
    let firefox = progress::step("Firefox", |step| Firefox::obtain(step, &workspace))?;
    for (name, path) in [
        ("axe-core", axe_core),
        ("Chromium", chromium.program),
        ("ChromeDriver", chromium.driver),
        ("Firefox", firefox.program),
        ("geckodriver", firefox.driver),
    ] {
        println!("{name}: {}", path.display());
    }
    progress::step("programs beside the server", counterparts::obtain_for_server)
}
