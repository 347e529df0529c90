//! Checks today's code against the last [`Release`]: programs that use the released [API](api) still compile,
//! released bots still [play](round) with today's bots, and released pages share a room with today's.

mod round;

use std::path::Path;

use anyhow::{Context, Result, bail};
use xtask_play::{
    process::{capture, command},
    program::{BOT, SERVER},
    workspace::Workspace,
};

use self::round::Route;
use crate::{
    e2e::Setup,
    e2e_tests,
    invariants::version,
    release::{Release, build},
    suite::Suite,
};

/// Checks the API, the programs' versions, a round with each side as the host on each route, and the pages.
pub(super) fn check(suite: &mut Suite<'_>, workspace: &Workspace) {
    let programs = suite.quiet("today's server and bot", |step| {
        let build = |program| build::program(step, workspace, None, program);
        Ok([build(SERVER)?, build(BOT)?])
    });
    suite.quiet("--version", |_| {
        for program in programs.get()? {
            check_version(workspace, program)?;
        }
        Ok(())
    });
    let released_bot = suite.quiet("the released bot", |step| Release::find(workspace)?.bot(step));
    suite.quiet("the released bot as host", |_| {
        let [server, bot] = programs.get()?;
        play_on_each_route(server, released_bot.get()?, bot)
    });
    suite.quiet("the released bot as guest", |_| {
        let [server, bot] = programs.get()?;
        play_on_each_route(server, bot, released_bot.get()?)
    });
    suite.tests("the released page beside today's", |list| {
        let [server, _] = programs.get()?;
        let setup = Setup::obtain(workspace, server.clone())?;
        e2e_tests::prepare(workspace, &setup, &[e2e_tests::TWO_VERSIONS])?.run(list)
    });
}

fn play_on_each_route(server: &Path, host: &Path, guest: &Path) -> Result<()> {
    for route in [Route::Direct, Route::Relay] {
        round::play(server, host, guest, route).with_context(|| format!("route: {route:?}"))?;
    }
    Ok(())
}

/// Checks that `--version` prints the version with which the changelog begins.
fn check_version(workspace: &Workspace, program: &Path) -> Result<()> {
    let output = capture(command(program, "--version"))?;
    let (name, printed) = output.trim().split_once(' ').context("it prints no version")?;
    match version::compare(name, printed, &version::of_changelog(workspace)?) {
        Some(violation) => bail!(violation),
        None => Ok(()),
    }
}
