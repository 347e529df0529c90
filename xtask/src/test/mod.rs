//! Runs every check and every test. The steps are in the order in which they find faults cheaply.
//! A new step is one line in one of the functions below, usually a call of [`Suite::cargo`]: its
//! name, the products of earlier steps that it needs, and cargo's arguments.

mod crdt_release;

use std::{path::PathBuf, process::Command};

use anyhow::Result;
use clap::Args;

use crate::{
    app, bench,
    browser::{Chromium, Firefox},
    counterparts, dist,
    e2e::{self, Setup},
    invariants, lighthouse, load, mutation,
    process::{run_openly, run_quietly},
    program::{self, Build, SERVER},
    progress::{self, Skip},
    rust, sim, size,
    suite::{Product, Suite},
    tools::{self, BUILD, CARGO_DENY, Toolbox, WASM_RUNNER},
    workspace::Workspace,
};

/// Private items are documented too, and links to them are allowed.
const RUSTDOC_FLAGS: &str = "-D warnings -A rustdoc::private_intra_doc_links";

/// How long a page of tests may take. The runner's default of 20 s is too short for a busy machine.
const WASM_TEST_TIMEOUT_S: &str = "120";

/// The number of simulated matches, which take half a minute, and of simulated worlds of counters,
/// which take seconds.
const SIMULATED_SEEDS: u64 = 2_000;

/// The steps to leave out.
#[derive(Args)]
pub(crate) struct Options {
    /// Leave out the browsers and the release builds
    #[arg(long)]
    quick: bool,
}

/// Runs all steps and prints what each took.
///
/// # Errors
/// A step failed; the error names all that did.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    let mut suite = Suite::new(&workspace);
    let lint_tools = suite.quiet("clippy and rustfmt", rust::ensure_lint_tools);
    let wasm_target = suite.quiet("Rust's browser target", rust::ensure_wasm_target);
    check_text(&mut suite, &workspace, &lint_tools);
    check_dependencies(&mut suite, &workspace);
    lint(&mut suite, &workspace, &lint_tools, &wasm_target);
    test_natively(&mut suite, &workspace);
    crdt_release::check(&mut suite, &workspace);
    if !options.quick {
        suite.open("instructions and allocations", || bench::counts::check(&workspace, false));
        test_in_browsers(&mut suite, &workspace, &wasm_target);
    }
    suite.finish()
}

fn check_text(suite: &mut Suite<'_>, workspace: &Workspace, lint_tools: &Product<()>) {
    suite.cargo("format", &[lint_tools], "fmt --all --check");
    suite.quiet("invariants", |_| invariants::check(workspace));
    suite.quiet("explained mutants", |_| mutation::check_document(workspace));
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

fn lint(
    suite: &mut Suite<'_>,
    workspace: &Workspace,
    lint_tools: &Product<()>,
    wasm_target: &Product<()>,
) {
    suite.cargo("clippy", &[lint_tools], "clippy --workspace --all-targets -- -D warnings");
    // Cargo does not count them among all targets, because only `--test stories` runs them.
    suite.cargo(
        "clippy for the end-to-end tests",
        &[lint_tools],
        "clippy --workspace --test stories -- -D warnings",
    );
    suite.cargo(
        "clippy for the browser",
        &[lint_tools, wasm_target],
        "clippy --package seesaw --all-targets --target wasm32-unknown-unknown -- -D warnings",
    );
    suite.quiet("documentation", |step| {
        let mut doc = workspace.cargo("doc --workspace --no-deps --document-private-items");
        doc.env("RUSTDOCFLAGS", RUSTDOC_FLAGS);
        run_quietly(step, doc)
    });
}

fn test_natively(suite: &mut Suite<'_>, workspace: &Workspace) {
    // Without them, the tests that need them say that they are skipped.
    suite.quiet("nats-server and nginx", |step| {
        counterparts::obtain_for_server(step).map_err(|error| Skip(format!("{error:#}")).into())
    });
    suite.open("unit and property tests", || {
        run_openly(workspace.cargo("test --workspace --lib --bins --tests --examples"))
    });
    suite.open("doc tests", || run_openly(workspace.cargo("test --workspace --doc")));
    suite.open("simulation", || sim::play_first(SIMULATED_SEEDS));
    suite.open("broken rules of the game", sim::find_mutants);
    suite.cargo(
        "broken rules of the counter",
        &[],
        "test --workspace --features counter-simulation/mutants --test mutants",
    );
}

fn test_in_browsers(suite: &mut Suite<'_>, workspace: &Workspace, wasm_target: &Product<()>) {
    let tools = suite.quiet("build tools", |step| Toolbox::obtain(step, workspace, &BUILD));
    let chromium = suite.quiet("Chromium", Chromium::obtain);
    suite.open("tests in Chromium", || {
        wasm_target.get()?;
        test_wasm(workspace, tools.get()?, chromium.get()?)
    });
    let app = suite.open("app", || {
        wasm_target.get()?;
        tools.get()?;
        app::build(workspace)
    });
    suite.open("size", || {
        app.get()?;
        println!("{}", size::check(&workspace.dist())?);
        Ok(())
    });
    let server = suite.open("server", || {
        app.get()?;
        build_server(workspace)
    });
    if dist::IS_NATIVE {
        suite.open("size of the server", || dist::check_size(server.get()?));
    }
    suite.open("signalling under attack", || load::check(workspace, server.get()?));
    suite.open("lighthouse", || {
        let (server, chromium) = (server.get()?, chromium.get()?);
        let audit =
            progress::step("audit", |step| lighthouse::check(step, workspace, server, chromium))?;
        println!("{audit}");
        Ok(())
    });
    let axe_core = suite.quiet("axe-core", |step| tools::obtain_axe_core(step, workspace));
    test_end_to_end(suite, workspace, || {
        let (server, axe_core) = (server.get()?.clone(), axe_core.get()?.clone());
        Ok(Setup { server, chromium: chromium.get()?.clone(), axe_core })
    });
}

/// Builds the static binary that is released, where it can be built. The steps after this one test it.
fn build_server(workspace: &Workspace) -> Result<PathBuf> {
    if !dist::IS_NATIVE {
        return program::build(workspace, SERVER, Build::Release);
    }
    let (binary, bytes) = dist::build(workspace)?;
    println!("{}: {bytes} bytes", binary.display());
    Ok(binary)
}

/// Runs the end-to-end tests in Chromium, and then those in Firefox if it can be installed.
fn test_end_to_end(
    suite: &mut Suite<'_>,
    workspace: &Workspace,
    setup: impl Fn() -> Result<Setup>,
) {
    suite.open("end to end", || {
        let mut stories = e2e::all_stories(workspace, &setup()?)?;
        stories.args(["--skip", "firefox"]);
        run_openly(stories)
    });
    let firefox = suite.quiet("Firefox", |step| {
        Firefox::obtain(step, workspace).map_err(|error| Skip(format!("{error:#}")).into())
    });
    suite.open("end to end in Firefox", || {
        let firefox = firefox.get()?;
        let mut stories = e2e::stories(workspace, &setup()?);
        stories.arg("firefox");
        firefox.pass_to(&mut stories);
        run_openly(stories)
    });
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
