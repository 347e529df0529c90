//! Runs every check and every test, or the [parts](Part) that are named. A new step is one line in one of the
//! functions below, usually a call of [`Suite::cargo`]: its name, the products of earlier steps that it needs,
//! and cargo's arguments.

mod background;
mod compatibility;
mod crdt_release;
mod part;
mod scripts;

use std::{path::PathBuf, process::Command};

use anyhow::Result;
use clap::Args;

use self::{background::Background, part::Part};
use crate::{
    app, bench,
    browser::{Chromium, Firefox, WebKit},
    counterparts,
    e2e::{self, Setup},
    invariants, lighthouse, load, mutation,
    process::{run_openly, run_quietly},
    program::{self, Build, SERVER},
    progress::{self, Skip},
    rust, sim, size,
    suite::{Product, Suite},
    tools::{CARGO_DENY, Toolbox, WASM_BINDGEN, WASM_RUNNER},
    workspace::Workspace,
};

/// Private items are documented too, and links to them are allowed.
const RUSTDOC_FLAGS: &str = "-D warnings -A rustdoc::private_intra_doc_links";

/// How long a page of tests may take. The runner's default of 20 s is too short for a busy machine.
const WASM_TEST_TIMEOUT_S: &str = "120";

/// The number of simulated matches, which take half a minute, and of simulated worlds of counters,
/// which take seconds.
const SIMULATED_SEEDS: u64 = 2_000;

/// The parts to run.
#[derive(Args)]
pub(crate) struct Options {
    /// Run only these parts [default: all]
    #[arg(value_name = "PART", value_delimiter = ',', conflicts_with = "quick")]
    parts: Vec<Part>,
    /// Leave out the browsers and the release builds
    #[arg(long)]
    quick: bool,
    /// Run nothing beside the end-to-end tests
    #[arg(long)]
    serial: bool,
}

/// Runs the steps and prints what each took.
///
/// # Errors
/// A step failed; the error names all that did.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    let parts = Part::select(&options.parts, options.quick);
    let overlaps = parts.contains(&Part::Stories) && !options.serial && Background::is_possible();
    let (beside, parts): (Vec<_>, Vec<_>) =
        parts.into_iter().partition(|part| overlaps && part.has_no_time_limit());
    let mut suite = Suite::new(&workspace);
    // Built when the first part needs it.
    let mut served = None;
    let mut server = |suite: &mut Suite<'_>| {
        served.get_or_insert_with(|| build_app_and_server(suite, &workspace)).clone()
    };
    for part in parts {
        let suite = &mut suite;
        match part {
            Part::Text => check_text(suite, &workspace),
            Part::Scripts => check_scripts(suite, &workspace),
            Part::Dependencies => check_dependencies(suite, &workspace),
            Part::Clippy => lint(suite),
            Part::Unit => test_natively(suite, &workspace),
            Part::Docs => check_documentation(suite, &workspace),
            Part::Simulation => simulate(suite),
            Part::Crdt => crdt_release::check(suite, &workspace),
            Part::Counts => count(suite, &workspace),
            Part::Browser => test_in_chromium(suite, &workspace),
            Part::Size => check_size(&server(suite), suite, &workspace),
            Part::Load => attack(&server(suite), suite, &workspace),
            Part::Lighthouse => audit(&server(suite), suite, &workspace),
            Part::Stories => test_end_to_end(&server(suite), suite, &workspace, &beside),
        }
    }
    suite.finish()
}

fn check_text(suite: &mut Suite<'_>, workspace: &Workspace) {
    let rustfmt = suite.quiet("rustfmt is installed", rust::ensure_lint_tools);
    suite.cargo("format", &[&rustfmt], "fmt --all --check");
    suite.quiet("invariants", |_| invariants::check(workspace));
    suite.quiet("explained mutants", |_| mutation::check_document(workspace));
}

fn check_scripts(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.quiet("JavaScript", |step| scripts::check(step, workspace));
    suite.quiet("oldest browsers", |step| compatibility::check(step, workspace));
}

/// Checks the dependencies' licences and sources, and their security advisories where the database
/// of those can be downloaded.
fn check_dependencies(suite: &mut Suite<'_>, workspace: &Workspace) {
    let tools = suite.quiet("cargo-deny", |step| Toolbox::obtain(step, workspace, &[&CARGO_DENY]));
    let deny = |line: &str| -> Result<Command> {
        let mut deny = tools.get()?.command("cargo-deny", line)?;
        deny.current_dir(workspace.root());
        Ok(deny)
    };
    suite.quiet("licences, bans and sources", |step| {
        run_quietly(step, deny("check bans licenses sources")?)
    });
    suite.quiet("advisories", |step| {
        run_quietly(step, deny("fetch db")?).map_err(|error| {
            let last_line = error.to_string().lines().last().unwrap_or_default().to_owned();
            Skip(format!("github.com/RustSec/advisory-db can't be downloaded ({last_line})"))
        })?;
        run_quietly(step, deny("check --disable-fetch advisories")?)
    });
}

fn lint(suite: &mut Suite<'_>) {
    let clippy = suite.quiet("clippy is installed", |step| {
        rust::ensure_lint_tools(step).and_then(|()| rust::ensure_wasm_target(step))
    });
    suite.cargo("clippy", &[&clippy], "clippy --workspace --all-targets -- -D warnings");
    // Cargo does not count them among all targets, because only `--test stories` runs them.
    suite.cargo(
        "clippy for the end-to-end tests",
        &[&clippy],
        "clippy --workspace --test stories -- -D warnings",
    );
    suite.cargo(
        "clippy for the browser",
        &[&clippy],
        "clippy --package seesaw --all-targets --target wasm32-unknown-unknown -- -D warnings",
    );
}

fn test_natively(suite: &mut Suite<'_>, workspace: &Workspace) {
    // Without them, the tests that need them say that they are skipped.
    suite.quiet("programs beside the server", |step| {
        counterparts::obtain_for_server(step).map_err(|error| Skip(format!("{error:#}")).into())
    });
    suite.open("unit and property tests", || {
        run_openly(workspace.cargo("test --workspace --lib --bins --tests --examples"))
    });
}

fn check_documentation(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.quiet("documentation", |step| {
        // With the examples, the dependencies have the features with which clippy has checked them.
        let targets = "--workspace --lib --bins --examples";
        let mut doc = workspace.cargo(&format!("doc {targets} --no-deps --document-private-items"));
        doc.env("RUSTDOCFLAGS", RUSTDOC_FLAGS);
        run_quietly(step, doc)
    });
    suite.open("doc tests", || run_openly(workspace.cargo("test --workspace --doc")));
}

fn simulate(suite: &mut Suite<'_>) {
    suite.open("simulation", || sim::play_first(SIMULATED_SEEDS));
    suite.open("broken rules of the game", sim::find_mutants);
    suite.open("broken rules of the counter", sim::find_counter_mutants);
}

fn count(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.open("instructions and allocations", || bench::counts::check(workspace, false));
}

fn test_in_chromium(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.open("tests in Chromium", || {
        let tools = progress::step("test runner", |step| {
            rust::ensure_wasm_target(step)?;
            Toolbox::obtain(step, workspace, &[&WASM_BINDGEN])
        })?;
        test_wasm(workspace, &tools, &progress::step("Chromium", Chromium::obtain)?)
    });
}

/// Builds the app as it is released, and returns the path of a server for it. That is the server of the
/// unit tests, which costs no second compilation; `cargo xtask dist` checks the one that is released.
fn build_app_and_server(suite: &mut Suite<'_>, workspace: &Workspace) -> Product<PathBuf> {
    suite.open("app and server", || {
        app::build(workspace)?;
        program::build(workspace, SERVER, Build::Tested)
    })
}

fn check_size(server: &Product<PathBuf>, suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.open("size", || {
        server.get()?;
        println!("{}", size::check(&workspace.dist())?);
        Ok(())
    });
}

fn attack(server: &Product<PathBuf>, suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.open("signalling under attack", || load::check(workspace, server.get()?));
}

fn audit(server: &Product<PathBuf>, suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.open("lighthouse", || {
        let (server, chromium) = (server.get()?, progress::step("Chromium", Chromium::obtain)?);
        let audit =
            progress::step("audit", |step| lighthouse::check(step, workspace, server, &chromium))?;
        println!("{audit}");
        Ok(())
    });
}

/// Runs the end-to-end tests, those in Firefox and WebKit if these can be installed, and `beside` in the background.
fn test_end_to_end(
    server: &Product<PathBuf>,
    suite: &mut Suite<'_>,
    workspace: &Workspace,
    beside: &[Part],
) {
    let firefox = suite.quiet("Firefox", |step| {
        Firefox::obtain(step, workspace).map_err(|error| Skip(format!("{error:#}")).into())
    });
    let webkit = suite.quiet("WebKit", |step| {
        WebKit::obtain(step).map_err(|error| Skip(format!("{error:#}")).into())
    });
    // All of it is ready before the other process takes the locks of cargo and of the system's packages.
    let mut stories = None;
    let prepared = suite.open("programs of the end-to-end tests", || {
        let setup = Setup::obtain(workspace, server.get()?.clone())?;
        let stories = stories.insert(e2e::stories(workspace, &setup)?);
        match firefox.get() {
            Ok(firefox) => firefox.pass_to(stories),
            Err(_) => {
                stories.args(["--skip", "firefox"]);
            }
        }
        match webkit.get() {
            Ok(webkit) => webkit.pass_to(stories),
            Err(_) => {
                stories.args(["--skip", "webkit"]);
            }
        }
        Ok(())
    });
    let background = (!beside.is_empty()).then(|| Background::start(workspace, beside));
    suite.open("end to end", || {
        prepared.get()?;
        stories.map_or(Ok(()), run_openly)
    });
    if let Some(background) = background {
        suite.open("the parts beside it", || background?.finish());
    }
}

fn test_wasm(workspace: &Workspace, tools: &Toolbox, chromium: &Chromium) -> Result<()> {
    let line = "test --package seesaw --target wasm32-unknown-unknown --lib --bins --tests";
    let mut test = workspace.cargo(line);
    test.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", tools.program(WASM_RUNNER)?)
        .env("WASM_BINDGEN_USE_BROWSER", "1")
        .env("WASM_BINDGEN_TEST_TIMEOUT", WASM_TEST_TIMEOUT_S)
        .env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", chromium.write_capabilities(&workspace.scratch())?)
        .env("CHROMEDRIVER", &chromium.driver);
    // The runner would prefer another browser's driver.
    for other in ["GECKODRIVER", "SAFARIDRIVER", "GECKODRIVER_REMOTE", "SAFARIDRIVER_REMOTE"] {
        test.env_remove(other);
    }
    run_openly(test)
}
