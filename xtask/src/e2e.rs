//! Runs the programs of the package `e2e` in real browsers: its tests, its measurements and its
//! pictures. They find the server, the browsers and axe-core through environment variables.

use std::{path::PathBuf, process::Command};

use anyhow::{Context, Result, ensure};
use cargo_metadata::Message;
use clap::Args;
use fs_err as fs;

use crate::{
    app,
    browser::{Chromium, Firefox, WebKit},
    counterparts::Counterparts,
    process::{capture, command, run_openly, run_quietly},
    program::{self, Build, SERVER},
    progress, tools,
    workspace::Workspace,
    zip,
};

/// The arguments with which cargo builds the end-to-end tests. With the whole workspace selected, their
/// dependencies have the features of the other tests' builds and are not compiled again.
const STORIES: &str =
    "test --workspace --test stories --no-run --message-format json-render-diagnostics";

/// More threads than stories. The testbed then knows all stories, and decides which of them run at a time.
const THREADS: &str = "--test-threads 512";

/// The selection of tests.
#[derive(Args)]
pub(crate) struct Options {
    /// Run only tests whose names contain one of these words
    words: Vec<String>,
}

/// The selection of pictures.
#[derive(Args)]
pub(crate) struct ScreenshotOptions {
    /// Also retake the pictures in the README, in docs/images
    #[arg(long)]
    readme: bool,
    /// Take only the pictures of stories whose names contain one of these words
    words: Vec<String>,
}

/// The paths that every program of `e2e` needs.
pub(crate) struct Setup {
    pub(crate) server: PathBuf,
    pub(crate) chromium: Chromium,
    pub(crate) axe_core: PathBuf,
}

/// Builds the app and the server and runs the end-to-end tests.
///
/// # Errors
/// Something can't be installed or built, or a test fails.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    app::build(&workspace)?;
    let setup = Setup::obtain(&workspace, program::build(&workspace, SERVER, Build::Tested)?)?;
    let mut stories = stories(&workspace, &setup)?;
    let words = &options.words;
    let mut list = command(stories.get_program(), "--list --format terse");
    list.args(words);
    let list = capture(list)?;
    ensure!(list.contains(": test"), "no test has one of these words in its name: {words:?}");
    if list.contains("firefox") {
        progress::step("Firefox", |step| Firefox::obtain(step, &workspace))?.pass_to(&mut stories);
    }
    if list.contains("webkit") {
        progress::step("WebKit", WebKit::obtain)?.pass_to(&mut stories);
    }
    stories.args(words);
    run_openly(stories)
}

/// Builds the end-to-end tests, and returns the command that runs them. It does not go through cargo, so it
/// waits for no other build. The tests in Firefox need [`Firefox::pass_to`], and those in WebKit
/// [`WebKit::pass_to`].
///
/// # Errors
/// The tests do not compile, a program that they need can't be installed, or there is no app.
pub(crate) fn stories(workspace: &Workspace, setup: &Setup) -> Result<Command> {
    let built = progress::step("stories", |step| run_quietly(step, workspace.cargo(STORIES)))?;
    let program = Message::parse_stream(built.as_bytes()).find_map(|message| match message {
        Ok(Message::CompilerArtifact(built)) if built.target.name == "stories" => built.executable,
        _ => None,
    });
    let mut stories = command(program.context("cargo has not named the tests' program")?, THREADS);
    stories.current_dir(workspace.root().join("e2e"));
    setup.pass_to(&mut stories);
    Counterparts::obtain(workspace)?.pass_to(&mut stories);
    stories.env("SEESAW_ZIP", zip::pack(workspace, &zip::Options::default())?);
    Ok(stories)
}

/// The command that runs another program of `e2e`. Obtains and builds what it needs first.
///
/// # Errors
/// Something can't be installed or built.
pub(crate) fn program(workspace: &Workspace, name: &str) -> Result<Command> {
    let setup = Setup::obtain(workspace, app::build_server(workspace)?)?;
    let mut program = workspace.cargo(&format!("run --quiet --package e2e --bin {name} --"));
    setup.pass_to(&mut program);
    Ok(program)
}

/// Takes the pictures and prints where they are.
///
/// # Errors
/// Something can't be installed or built, or a page does not appear.
pub(crate) fn take_screenshots(options: &ScreenshotOptions) -> Result<()> {
    let workspace = Workspace::load()?;
    let mut screenshots = program(&workspace, "screenshots")?;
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
        let axe_core = progress::step("axe-core", |step| tools::obtain_axe_core(step, workspace))?;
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
