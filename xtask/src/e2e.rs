//! Runs the programs of the package `e2e` in real browsers: its measurements and its pictures. Like the
//! [tests](crate::e2e_tests), they find the server, the browser and axe-core through environment variables.

use std::{path::PathBuf, process::Command};

use anyhow::Result;
use clap::Args;
use fs_err as fs;
use xtask_play::{
    app,
    process::run_openly,
    program::{self, Build, SERVER},
    progress, tools,
    workspace::Workspace,
};

use crate::browser::Chromium;

/// The selection of pictures.
#[derive(Args)]
pub(crate) struct ScreenshotOptions {
    /// Also retake the pictures in the README, in docs/images
    #[arg(long)]
    readme: bool,
    /// Take only the pictures of scenarios whose names contain one of these words
    words: Vec<String>,
}

/// The paths that every program of `e2e` needs.
pub(crate) struct Setup {
    pub(crate) server: PathBuf,
    pub(crate) chromium: Chromium,
    pub(crate) axe_core: PathBuf,
}

/// The command that runs a measurement of `e2e` on the released app, with the program `server`. Obtains and builds
/// what else it needs first.
///
/// # Errors
/// Something can't be installed or built.
pub(crate) fn program(workspace: &Workspace, name: &str, server: PathBuf) -> Result<Command> {
    app::build(workspace)?;
    let setup = Setup::obtain(workspace, server)?;
    let mut program = Command::new(program::build(workspace, ("e2e", name), Build::Tested)?);
    program.current_dir(workspace.root());
    setup.pass_to(&mut program);
    Ok(program)
}

/// Takes the pictures and prints where they are.
///
/// # Errors
/// Something can't be installed or built, or a page does not appear.
pub(crate) fn take_screenshots(options: &ScreenshotOptions) -> Result<()> {
    let workspace = Workspace::load()?;
    app::build_plain(&workspace)?;
    let setup = Setup::obtain(&workspace, program::build(&workspace, SERVER, Build::Tested)?)?;
    let mut screenshots =
        Command::new(program::build(&workspace, ("e2e", "screenshots"), Build::Tested)?);
    setup.pass_to(&mut screenshots);
    let folder = workspace.target().join("screenshots");
    // Pictures of an earlier run do not stay, unless only some are taken again.
    if options.words.is_empty() && folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    fs::create_dir_all(&folder)?;
    screenshots.arg(&folder);
    if options.readme {
        screenshots.arg("--readme").arg(workspace.root().join("docs").join("images"));
    }
    screenshots.args(&options.words);
    run_openly(screenshots)
}

impl Setup {
    /// Obtains what tests of `server` need.
    ///
    /// # Errors
    /// Something can't be installed.
    pub(crate) fn obtain(workspace: &Workspace, server: PathBuf) -> Result<Self> {
        let chromium = progress::step("Chromium", Chromium::obtain)?;
        let axe_core = progress::step("axe-core", |step| tools::AXE_CORE.obtain(step, workspace))?;
        Ok(Self { server, chromium, axe_core })
    }

    /// Passes the paths to a program of `e2e`.
    pub(crate) fn pass_to(&self, command: &mut Command) {
        command
            .env("SEESAW_SERVER", &self.server)
            .env("CHROME", &self.chromium.program)
            .env("CHROMEDRIVER", &self.chromium.driver)
            .env("AXE", &self.axe_core);
    }
}
