//! The test command. It runs the usual checks, all checks, or the named [parts](TestPart).
//!
//! To add a step, call [`Suite::cargo`] in one of the functions below. Its arguments are the step's name, the products
//! of the earlier steps that it needs, and cargo's command line.

mod background;
mod compatibility;
mod crdt_release;
mod lints;
mod packaged;
mod part;
mod released;
mod scripts;

use std::{env, path::PathBuf, process::Command};

use anstream::println;
use anyhow::Result;
use clap::Args;
use xtask_play::{
    app,
    process::{run_openly, run_quietly},
    program::{self, Build, SERVER},
    progress::Skip,
    rust,
    tools::{CARGO_DENY, LYCHEE, Toolbox},
    workspace::{USUAL_PACKAGES, Workspace},
};

use self::{background::Background, part::TestPart};
use crate::{
    bench, counterparts, e2e::Setup, e2e_tests, installations, invariants, load, sim, size,
    suite::Suite,
};

/// The number of simulated matches, and of simulated worlds of counters. The unit tests play the first few hundred.
const SIMULATED_SEEDS: u64 = 2_000;

/// Only `--all` runs the Rust tests with this text in their path.
const SLOW: &str = "slow::";

/// The parts to run.
#[derive(Args)]
pub(crate) struct Options {
    /// Run only these parts
    #[arg(value_name = "PART", value_delimiter = ',', conflicts_with = "quick")]
    parts: Vec<TestPart>,
    /// Add the slow checks: every package, test and browser, the released builds, installations, sizes and licences
    #[arg(long)]
    all: bool,
    /// Add clippy, as CI does
    #[arg(long)]
    lint: bool,
    /// Skip the browsers
    #[arg(long, conflicts_with = "all")]
    quick: bool,
    /// Run nothing beside the tests
    #[arg(long)]
    serial: bool,
    /// Fail if anything is skipped because this machine lacks what it needs
    #[arg(long)]
    strict: bool,
}

/// Runs the steps and prints what each took.
///
/// # Errors
/// A step failed; the error names all that did.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = &Workspace::load()?;
    let all = options.all;
    let mut parts = match &*options.parts {
        [] if options.quick => TestPart::QUICK.to_vec(),
        [] => TestPart::defaults(all),
        named => named.to_vec(),
    };
    if options.lint {
        parts.push(TestPart::Clippy);
    }
    let parts = TestPart::in_order(&parts);
    let runs_every_e2e_test = all && parts.contains(&TestPart::E2e);

    // The end-to-end tests mostly wait, so the parts without a time limit run in the background beside them.
    let overlaps = parts.contains(&TestPart::E2e) && !options.serial && Background::is_possible();
    let (beside, parts): (Vec<_>, Vec<_>) =
        parts.into_iter().partition(|part| overlaps && part.has_no_time_limit());

    let mut suite = Suite::new(workspace);
    for part in parts {
        let suite = &mut suite;
        match part {
            TestPart::Text => check_text(suite, workspace),
            TestPart::Scripts => check_scripts(suite, workspace),
            TestPart::Clippy => lints::clippy(suite, workspace),
            TestPart::Unit => test_natively(suite, workspace, all, overlaps && !all),
            TestPart::App => build_app(suite, workspace),
            TestPart::Docs => check_documentation(suite, workspace, all),
            TestPart::Links => check_links(suite, workspace),
            TestPart::Simulation => simulate(suite),
            TestPart::Browser => run_e2e_tests(suite, workspace, &["web_tests::"], &[]),
            TestPart::E2e if all => run_e2e_tests(suite, workspace, &[], &beside),
            TestPart::E2e => run_e2e_tests(suite, workspace, &e2e_tests::CORE, &beside),
            TestPart::Dependencies => check_dependencies(suite, workspace),
            TestPart::Windows => {
                suite.quiet("Windows", |step| lints::check_for_windows(step, workspace));
            }
            TestPart::Crdt => crdt_release::check(suite, workspace),
            TestPart::Packages => {
                suite.quiet("the packaged library", |step| packaged::check(step, workspace));
            }
            TestPart::Released => {
                released::check(suite, workspace);
                if !runs_every_e2e_test {
                    released::check_pages(suite, workspace);
                }
            }
            TestPart::Counts => count(suite, workspace),
            TestPart::Size => drop(suite.open("size", size::run)),
            TestPart::Load => attack(suite, workspace),
            TestPart::Installations => installations::try_all(suite, workspace),
        }
    }

    // A run in the background reports what it has skipped to the run that started it.
    if let Some(list) = env::var_os(harness::skip::LIST) {
        for (name, reason) in suite.skipped() {
            harness::skip::append(list.as_ref(), name, reason)?;
        }
    }
    if options.strict {
        suite.finish_strictly()?;
    } else {
        suite.finish()?;
    }
    if options.parts.is_empty() && !all {
        println!("`--lint` adds clippy, and `--all` the slow checks too; `--help` lists them.");
    }
    Ok(())
}

fn check_text(suite: &mut Suite<'_>, workspace: &Workspace) {
    let rustfmt = suite.quiet("rustfmt is installed", rust::ensure_lint_tools);
    suite.quiet("format", |step| {
        rustfmt.get()?;
        lints::format(step, workspace)
    });
    suite.quiet("invariants", |_| invariants::check(workspace));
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

const fn packages(all: bool) -> &'static str {
    if all { "--workspace" } else { USUAL_PACKAGES }
}

/// Many tests wait or use one core, so with `builds_app` the app for the end-to-end tests is built while they run.
fn test_natively(suite: &mut Suite<'_>, workspace: &Workspace, all: bool, builds_app: bool) {
    suite.quiet("programs beside the server", counterparts::obtain_for_server);
    if all {
        suite.quiet("a newer NATS", counterparts::obtain_newer_nats);
    }
    let line = format!("test {} --tests --no-fail-fast", packages(all));
    let is_built = suite.cargo("build of the tests", &[], &format!("{line} --no-run"));

    let background =
        if builds_app { Some(Background::start(workspace, &[TestPart::App], all)) } else { None };
    suite.tests("unit and property tests", |list| {
        is_built.get()?;
        let mut tests = workspace.cargo(&line);
        if !all {
            tests.args(["--", "--skip", SLOW]);
        }
        tests.env("PATH", counterparts::path()?).env(harness::skip::LIST, list);
        run_openly(tests)
    });
    if let Some(background) = background {
        suite.tests("the app beside them", |list| background?.finish(list));
    }
}

fn build_app(suite: &mut Suite<'_>, workspace: &Workspace) {
    let app = suite.open("plain app", || app::build_plain(workspace));
    suite.quiet("the app's tests", |step| {
        app.get()?;
        e2e_tests::build_web_tests(step, workspace)
    });
}

fn check_documentation(suite: &mut Suite<'_>, workspace: &Workspace, all: bool) {
    suite.cargo("doc tests", &[], &format!("test {} --doc", packages(all)));
    if all {
        suite.quiet("documentation", |step| lints::rustdoc(step, workspace));
    }
}

/// Checks that each link in a document leads to a file or a heading. Links to other sites are not followed.
fn check_links(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.quiet("links", |step| {
        let options = "--offline --include-fragments --no-progress --hidden --extensions md .";
        let mut lychee =
            Toolbox::obtain(step, workspace, &[&LYCHEE])?.command("lychee", options)?;
        lychee.current_dir(workspace.root());
        run_quietly(step, lychee)
    });
}

fn simulate(suite: &mut Suite<'_>) {
    suite.open("simulation", || sim::play_first(SIMULATED_SEEDS));
    suite.open("broken rules of the game", sim::find_mutants);
    suite.open("broken rules of the counter", sim::find_counter_mutants);
}

fn count(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.open("instructions and allocations", || bench::counts::check(workspace, false));
}

fn attack(suite: &mut Suite<'_>, workspace: &Workspace) {
    suite.open("signalling under attack", || load::check(workspace, &server(workspace)?));
}

/// Runs the end-to-end tests whose names contain one of the `words`, on the plain app. Without words, runs all of them
/// on the released app. The parts `beside` run in the background meanwhile.
fn run_e2e_tests(
    suite: &mut Suite<'_>,
    workspace: &Workspace,
    words: &[&str],
    beside: &[TestPart],
) {
    let all = words.is_empty();

    // Prepare everything before the background process takes the locks of cargo and of the package manager.
    let mut prepared = None;
    let is_prepared = suite.open("setup of the end-to-end tests", || {
        let setup = Setup::obtain(workspace, server(workspace)?)?;
        if all {
            app::build(workspace)?;
        } else {
            app::build_plain(workspace)?;
        }
        prepared = Some(e2e_tests::prepare(workspace, &setup, words)?);
        Ok(())
    });

    let background =
        if beside.is_empty() { None } else { Some(Background::start(workspace, beside, all)) };
    suite.tests("end-to-end tests", |list| {
        is_prepared.get()?;
        match prepared {
            Some(tests) => tests.run(list),
            None => Ok(()),
        }
    });
    if let Some(background) = background {
        suite.tests("the parts beside them", |list| background?.finish(list));
    }
}

/// The server of the unit tests, which costs no second compilation and serves what is in `dist/`.
fn server(workspace: &Workspace) -> Result<PathBuf> {
    program::build(workspace, SERVER, Build::Tested)
}
