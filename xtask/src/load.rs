//! Builds the program `load`, which measures the signalling server under load and under attack, and the
//! world counter.

use std::{
    path::{Path, PathBuf},
    process::Command,
    thread,
};

use anyhow::Result;
use xtask_play::{
    program::{Build, Program, build},
    progress::Skip,
    workspace::Workspace,
};

use crate::{dist, report};

/// The program that makes the load.
const LOAD: Program = ("load", "load");

/// The processors for the load. The server is pinned to the first.
const PROCESSORS: &str = "1-1023";

/// The command that takes a measurement of the packaged server. `others` are the programs that are measured beside it.
///
/// # Errors
/// Something can't be built.
pub(crate) fn measurement(
    workspace: &Workspace,
    name: &str,
    others: &[PathBuf],
) -> Result<Command> {
    let server = dist::build_server(workspace)?;
    let mut command = load(workspace, Build::Release)?;
    command.arg(name).arg(server).args(others);
    Ok(command)
}

/// Checks the memory of idle clients, and attacks on a small scale.
///
/// # Errors
/// The program can't be built, the server fails a check, or this is not Linux, which supplies the numbers.
pub(crate) fn check(workspace: &Workspace, server: &Path) -> Result<()> {
    if !cfg!(target_os = "linux") {
        return Err(Skip("the numbers come from Linux".to_owned()).into());
    }
    let mut command = load(workspace, Build::Debug)?;
    command.arg("check").arg(server);
    report::measure(command).map(drop)
}

/// Builds the load generator, and returns a command that keeps it off the server's processor if there is another.
fn load(workspace: &Workspace, kind: Build) -> Result<Command> {
    let program = build(workspace, LOAD, kind)?;
    if thread::available_parallelism().map_or(1, usize::from) < 2 {
        return Ok(Command::new(program));
    }
    let mut command = Command::new("taskset");
    command.args(["-c", PROCESSORS]).arg(program);
    Ok(command)
}
