//! Runs the end-to-end tests of the package `e2e`. Only the programs that the selected tests need are obtained.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use fs_err as fs;
use xtask_play::{
    app::{
        self,
        compile::{Profile, bindgen},
    },
    process::{capture, command, run_openly, run_quietly},
    program::{self, Build, SERVER},
    progress::{self, Step},
    tools,
    workspace::{USUAL_PACKAGES, Workspace},
};

use crate::{
    browser::{Firefox, WebKit},
    counterparts,
    e2e::Setup,
    example,
    release::Release,
    suite::Suite,
    zip,
};

/// Parts of the names of the tests that `cargo xtask test` runs. These guard what only a browser shows, and must pass
/// on the plain build of the app. `--all` runs the others too.
pub(crate) const CORE: [&str; 11] = [
    "web_tests::",
    "a_lone_visitor_learns_the_rule_and_races_bots_with_keys",
    "three_players_play_a_match",
    "a_match_between_firefox_and_chromium",
    "browsers_without_web_rtc_join_and_host_through_the_relay",
    "the_host_is_killed",
    "a_phone_reports_a_proxy_without_websockets",
    "the_host_admits_one_who_has_the_code",
    "a_television_shows_a_whole_match_untouched",
    "the_pages_before_a_game_pass_inspection",
    "released::",
];

/// The tests in which the last release meets today's code.
pub(crate) const TWO_VERSIONS: &str = "two_versions::";

/// Those of them that need the release's examples.
const RELEASED_EXAMPLES: [&str; 3] =
    ["two_versions::examples::", "two_versions::kept::", "two_versions::nodes::"];

/// More threads than tests, so that all tests start at once and the testbed can schedule them itself.
const THREADS: &str = "--test-threads 512";

/// Obtains a prerequisite of some tests, and passes its location to the tests' command.
type Provide = fn(&Step, &Workspace, &mut Command) -> Result<()>;

/// What some tests need besides Chromium: its name, parts of those tests' names, and how it is provided.
const NEEDS: [(&str, &[&str], Provide); 17] = [
    ("Firefox", &["firefox"], |step, workspace, command| {
        Firefox::obtain(step, workspace).map(|firefox| firefox.pass_to(command))
    }),
    ("WebKit", &["webkit"], |step, _, command| {
        WebKit::obtain(step).map(|webkit| webkit.pass_to(command))
    }),
    ("coturn", &["turn::"], |step, _, command| {
        command.env("TURNSERVER", counterparts::obtain_coturn(step)?);
        Ok(())
    }),
    ("nftables", &["networks::"], |step, _, _| counterparts::obtain_for_networks(step)),
    ("PeerJS", &["peerjs::", "static_hosting::"], |step, workspace, command| {
        command.env("PEER_SERVER", tools::obtain_peer_server(step, workspace)?);
        command.env("PEERJS", tools::PEERJS.obtain(step, workspace)?);
        Ok(())
    }),
    ("Dark Reader", &["with_dark_reader"], |step, workspace, command| {
        command.env("DARK_READER", tools::DARK_READER.obtain(step, workspace)?);
        Ok(())
    }),
    ("frameworks", &["counter_sites::"], |step, workspace, command| {
        command.env("SEESAW_SITES", bundle_sites(step, workspace)?);
        Ok(())
    }),
    ("zip", &["static_hosting::", "links::"], |_, workspace, command| {
        command.env("SEESAW_ZIP", zip::pack(workspace, &zip::Options::default())?);
        Ok(())
    }),
    ("the example", &["shared_counter::"], |step, workspace, command| {
        command.env("SEESAW_EXAMPLE", example::build(step, workspace, example::SHARED_COUNTER)?);
        Ok(())
    }),
    ("the mini game", &["mini_game::"], |step, workspace, command| {
        command.env("SEESAW_MINI_GAME", example::build(step, workspace, example::MINI_GAME)?);
        Ok(())
    }),
    ("the shopping list", &["shopping_list::"], |step, workspace, command| {
        command
            .env("SEESAW_SHOPPING_LIST", example::build(step, workspace, example::SHOPPING_LIST)?);
        Ok(())
    }),
    ("NATS", &["three_nodes", "two_versions::nodes::"], |step, _, _| {
        counterparts::obtain_nats(step).map(drop)
    }),
    ("the released examples", &RELEASED_EXAMPLES, |step, workspace, command| {
        command.env("SEESAW_RELEASED_EXAMPLES", Release::find(workspace)?.examples(step)?);
        Ok(())
    }),
    ("the released game", &["two_versions::game::"], |step, workspace, command| {
        command.env("SEESAW_RELEASED_APP", Release::find(workspace)?.app(step)?);
        Ok(())
    }),
    ("the released server", &["two_versions::nodes::"], |step, workspace, command| {
        command.env("SEESAW_RELEASED_SERVER", Release::find(workspace)?.program(step, SERVER)?);
        Ok(())
    }),
    ("the released workers", &["an_upgrade_of_the_worker"], |_, workspace, command| {
        command.env("SEESAW_RELEASED_WORKERS", Release::find(workspace)?.workers()?);
        Ok(())
    }),
    ("the app's tests", &["web_tests::"], |step, workspace, command| {
        command.env("SEESAW_WEB_TESTS", build_web_tests(step, workspace)?);
        Ok(())
    }),
];

/// The selection of tests.
#[derive(Args)]
pub(crate) struct Options {
    /// Use the app as it is released, which a run of all tests does too. The tests about loading its second
    /// part need that
    #[arg(long)]
    release: bool,
    /// Run only tests whose names contain one of these words
    words: Vec<String>,
}

/// Tests that are ready to run.
pub(crate) struct E2eTests {
    /// Runs the test binary directly, so that it does not wait for cargo's build lock.
    command: Command,
    /// The tests that lack a program, each with a sentence that says how to get it.
    skipped: Vec<(String, String)>,
}

impl E2eTests {
    /// Runs the tests, and adds those that are skipped to `list`.
    ///
    /// # Errors
    /// A test fails.
    pub(crate) fn run(mut self, list: &Path) -> Result<()> {
        for (test, reason) in &self.skipped {
            harness::skip::append(list, test, reason)?;
        }
        self.command.env(harness::skip::LIST, list);
        run_openly(self.command)
    }
}

/// Builds the app and the server, and runs the selected tests.
///
/// # Errors
/// Something can't be installed or built, or a test fails.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    if options.release || options.words.is_empty() {
        app::build(&workspace)?;
    } else {
        app::build_plain(&workspace)?;
    }
    let setup = Setup::obtain(&workspace, program::build(&workspace, SERVER, Build::Tested)?)?;
    let words: Vec<_> = options.words.iter().map(String::as_str).collect();
    let tests = prepare(&workspace, &setup, &words)?;
    let mut suite = Suite::new(&workspace);
    suite.tests("end-to-end tests", |list| tests.run(list));
    suite.finish_strictly()
}

/// Builds the tests whose names contain one of the `words`, or all of them, and obtains what they need.
///
/// # Errors
/// They do not compile, or a word selects none.
pub(crate) fn prepare(workspace: &Workspace, setup: &Setup, words: &[&str]) -> Result<E2eTests> {
    let cargo = workspace.cargo(&format!("test {USUAL_PACKAGES} --test end_to_end"));
    let built = progress::step("end-to-end tests", |step| test_programs(step, cargo))?;
    let program = built.first().context("cargo has not named the program of the tests")?;

    let mut list_tests = command(program, "--list --format terse");
    list_tests.args(words);
    let list = capture(list_tests)?;
    for word in words {
        ensure!(list.contains(word), "no end-to-end test has “{word}” in its name");
    }

    let mut command = command(program, THREADS);
    command
        .current_dir(workspace.root().join("testing/e2e"))
        .args(words)
        .env("PATH", counterparts::path()?);
    setup.pass_to(&mut command);

    let mut skipped = Vec::new();
    for (name, patterns, provide) in NEEDS {
        let tests = list.lines().filter_map(|line| line.strip_suffix(": test"));
        let dependents: Vec<_> =
            tests.filter(|test| patterns.iter().any(|pattern| test.contains(pattern))).collect();
        if dependents.is_empty() {
            continue;
        }
        if let Err(error) = progress::step(name, |step| provide(step, workspace, &mut command)) {
            // If this machine can't have the prerequisite, its tests are skipped. Any other error is returned.
            let progress::Skip(reason) = error.downcast()?;
            skipped.extend(dependents.into_iter().map(|test| (test.to_owned(), reason.clone())));
            command.args(patterns.iter().flat_map(|pattern| ["--skip", pattern]));
        }
    }
    Ok(E2eTests { command, skipped })
}

/// Bundles the sites that embed the counter, each with its framework, and returns the folder with their scripts.
fn bundle_sites(step: &Step, workspace: &Workspace) -> Result<PathBuf> {
    let toolbox = tools::Toolbox::obtain(step, workspace, &[&tools::ESBUILD, &tools::FRAMEWORKS])?;
    let folder = workspace.scratch().join("sites");
    let mut esbuild =
        toolbox.command("esbuild", "testing/e2e/tests/sites/* --bundle --jsx=automatic")?;
    esbuild.current_dir(workspace.root()).arg(format!("--outdir={}", folder.display()));
    esbuild.env("NODE_PATH", toolbox.packages(&tools::FRAMEWORKS)?);
    run_quietly(step, esbuild).map(|_| folder)
}

/// Compiles the app's tests that run in a browser, and returns the folder with their modules and JavaScript.
///
/// # Errors
/// They do not compile.
pub(crate) fn build_web_tests(step: &Step, workspace: &Workspace) -> Result<PathBuf> {
    let cargo = Profile::Plain.cargo(workspace, "test --package seesaw --package seesaw-yew --lib");
    let folder = workspace.scratch().join("web-tests");
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    for wasm in test_programs(step, cargo)? {
        let name = wasm.file_stem().map(Path::new).unwrap_or(&wasm).display().to_string();
        step.note(&format!("bundling {name}"));
        bindgen(&wasm, &name).export_wasm(true).emit_start(false).generate(&folder)?;
    }
    Ok(folder)
}

/// Lets `cargo test` build its programs without running them, and returns their paths.
fn test_programs(step: &Step, mut cargo: Command) -> Result<Vec<PathBuf>> {
    cargo.arg("--no-run");
    program::executables(step, cargo, |built| built.profile.test)
}
