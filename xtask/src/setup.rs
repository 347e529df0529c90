//! Installs the build tools, the browsers, and most of what the tests need. `test` obtains nats-server, nginx and pebble.

use anyhow::Result;

use crate::{
    bench::callgrind,
    browser::{Chromium, Firefox, WebKit},
    counterparts::Counterparts,
    dist, progress, rust,
    tools::{
        self, BIOME, BUILD, CARGO_DENY, CARGO_PUBLIC_API, ESLINT, LIGHTHOUSE, STYLELINT,
        TYPESCRIPT, Toolbox,
    },
    workspace::Workspace,
};

/// Installs it and prints where it is.
///
/// # Errors
/// Something can't be installed.
pub(crate) fn run() -> Result<()> {
    let workspace = Workspace::load()?;
    progress::step("Rust's browser target", rust::ensure_wasm_target)?;
    progress::step("clippy and rustfmt", rust::ensure_lint_tools)?;
    let tools = BUILD
        .into_iter()
        .chain([&CARGO_DENY, &CARGO_PUBLIC_API, &LIGHTHOUSE, &BIOME, &TYPESCRIPT])
        .chain([&STYLELINT, &ESLINT])
        .collect::<Vec<_>>();
    let tools = progress::step("tools", |step| Toolbox::obtain(step, &workspace, &tools))?;
    let axe_core = progress::step("axe-core", |step| tools::obtain_axe_core(step, &workspace))?;
    let chromium = progress::step("Chromium", Chromium::obtain)?;
    let firefox = progress::step("Firefox", |step| Firefox::obtain(step, &workspace))?;
    // Without it, the test command says that its stories are skipped.
    let webkit = progress::step("WebKit", |step| Ok(WebKit::obtain(step).ok()))?;
    let counterparts = Counterparts::obtain(&workspace)?;
    if dist::IS_NATIVE {
        dist::obtain_musl()?;
        progress::step("valgrind", callgrind::obtain)?;
    }
    for tool in &tools.installed {
        println!("{} {}: {}", tool.name, tool.version, tool.folder.display());
    }
    for (name, path) in [
        ("axe-core", axe_core),
        ("Chromium", chromium.program),
        ("ChromeDriver", chromium.driver),
        ("Firefox", firefox.program),
        ("geckodriver", firefox.driver),
    ] {
        println!("{name}: {}", path.display());
    }
    if let Some(webkit) = webkit {
        println!("WebKitWebDriver: {}", webkit.driver.display());
    }
    for (name, path) in counterparts.paths() {
        println!("{name}: {}", path.display());
    }
    Ok(())
}
