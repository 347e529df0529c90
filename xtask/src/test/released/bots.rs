//! Lets the bots of two processes meet through a server on this machine.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use harness::Process;
use serde::Deserialize;
use tempfile::TempDir;
use xtask_play::process::command;

/// Far longer than the countdown, the round and the wait for the final counts take.
const TIMEOUT: Duration = Duration::from_secs(120);

/// A hosting bot and a guest in one process. They press much faster than the other process's bots, so one of the
/// two wins.
const HOSTING: &str = "--host --players 2 --start-with 4 --rounds 1 --round-length 5 --presses 12";

/// Two guests, which learn of each other's presses only through the other process's host.
const JOINING: &str = "--players 2 --presses 4";

/// The way that the guests' messages take.
#[derive(Clone, Copy, Debug)]
pub(super) enum Route {
    /// WebRTC, as soon as it opens.
    Direct,
    /// Only the server's relay.
    Relay,
}

/// The fields of a line of `--report` that are checked.
#[derive(Debug, Deserialize)]
struct Report {
    winners: Vec<String>,
    made: u64,
    counted: u64,
}

/// A running `seesaw-bot`.
struct Bots {
    process: Process,
    report: PathBuf,
}

/// A server, and bots that wait there for guests.
struct Lobby {
    hosts: Bots,
    link: String,
    _server: Process,
    folder: TempDir,
}

/// Lets two processes of the program `bot` play a round.
///
/// # Errors
/// A process fails, a press is not counted, or the two name different winners.
pub(super) fn play(server: &Path, bot: &Path, route: Route) -> Result<()> {
    let lobby = Lobby::open(server, bot)?;
    let route = match route {
        Route::Direct => "",
        Route::Relay => "--relay-only",
    };
    let guests = lobby.join(bot, route)?.finish().context("the guests")?;
    let hosts = lobby.hosts.finish().context("the host")?;
    ensure!(
        !hosts.winners.is_empty() && hosts.winners == guests.winners,
        "the host and the guests do not agree on a winner: {hosts:?}, {guests:?}"
    );
    Ok(())
}

/// Lets `guest` try to join a `host` of another version.
///
/// # Errors
/// The guest does not name the version as its reason to leave.
pub(super) fn refuse(server: &Path, host: &Path, guest: &Path) -> Result<()> {
    let lobby = Lobby::open(server, host)?;
    let guests = lobby.join(guest, "")?;
    guests.process.wait_for_line("another version of Seesaw").map(drop)
}

impl Lobby {
    fn open(server: &Path, host: &Path) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let mut server = command(server, "--listen 127.0.0.1 --port 0");
        server.current_dir(folder.path());
        let server = Process::start(&mut server)?;
        let address = server.wait_for_line("listening on")?;

        let hosts =
            Bots::start(host, &format!("{HOSTING} {address}"), &folder.path().join("host"))?;
        let link = format!("http{}", hosts.process.wait_for_line("http")?);
        hosts.process.wait_for_line("has joined")?;
        Ok(Self { hosts, link, _server: server, folder })
    }

    fn join(&self, guest: &Path, options: &str) -> Result<Bots> {
        let line = format!("{JOINING} {options} {}", self.link);
        Bots::start(guest, &line, &self.folder.path().join("guest"))
    }
}

impl Bots {
    fn start(program: &Path, line: &str, folder: &Path) -> Result<Self> {
        fs::create_dir(folder)?;
        let report = folder.join("report.json");
        let mut bots = command(program, line);
        bots.arg("--report").arg(&report);
        Ok(Self { process: Process::start(&mut bots)?.with_timeout(TIMEOUT), report })
    }

    /// Waits for the end of the match, and returns the last report if all presses of these bots were counted.
    fn finish(self) -> Result<Report> {
        self.process.wait_for_success()?;
        let lines = fs::read_to_string(&self.report)?;
        let report: Report = serde_json::from_str(lines.lines().last().context("no round ended")?)?;
        ensure!(
            report.made > 0 && report.counted == report.made,
            "presses are missing: {report:?}"
        );
        Ok(report)
    }
}
