//! Runs the real `seesaw-bot` beside browsers: many players in one process.

use std::{env, fs, path::PathBuf};

use anyhow::{Context, Result};
use harness::Process;
use serde::Deserialize;

use crate::{
    testbed::Testbed,
    wait::{Poll, until, until_line},
};

/// The environment variable with the path of the program.
const PATH_VARIABLE: &str = "SEESAW_BOT";

/// A running crowd of bots, which is killed when this is dropped.
#[derive(Debug)]
pub struct Crowd {
    process: Process,
    report: PathBuf,
}

/// The bots' report of a round, as far as it is needed here.
#[derive(Clone, Debug, Deserialize)]
pub struct CrowdReport {
    /// The length of the round.
    pub seconds: f64,
    /// The presses of the bots.
    pub made: u64,
    /// How many of them are in the final state of every bot.
    pub counted: u64,
    /// The time from a press of a bot until another bot knows of it.
    pub delay_ms: Percentiles,
    /// The traffic from the host to the bots, each second.
    pub host: Rate,
    /// The traffic from a bot to the host, each second.
    pub guest: Rate,
    /// The CPU time of the bots.
    pub processor_seconds: f64,
}

/// Percentiles of times, in milliseconds.
#[derive(Clone, Copy, Debug, Deserialize)]
pub struct Percentiles {
    /// The median.
    pub p50: f64,
    /// The time that 99 % of the times do not exceed.
    pub p99: f64,
}

/// Messages on data channels, and the bytes in them, a second.
#[derive(Clone, Copy, Debug, Deserialize)]
pub struct Rate {
    /// Messages a second.
    pub messages: f64,
    /// Bytes a second.
    pub bytes: f64,
}

impl Crowd {
    /// Starts the program for one round, unless `--rounds` is among the `options`. `link` is that of a game, or with
    /// `--host` the address of a server.
    ///
    /// # Errors
    /// If `SEESAW_BOT` does not name the program.
    pub fn start(testbed: &Testbed, link: &str, bots: usize, options: &[&str]) -> Result<Self> {
        let own = testbed.bot.borrow().clone();
        let program = own
            .or_else(|| env::var_os(PATH_VARIABLE).map(PathBuf::from))
            .with_context(|| format!("{PATH_VARIABLE} must name the program seesaw-bot"))?;
        let folder = tempfile::tempdir_in(testbed.path(""))?.keep();
        let report = folder.join("report");
        let bots = bots.to_string();
        let path = report.display().to_string();
        let mut arguments = options.to_vec();
        if !options.contains(&"--rounds") {
            arguments.extend(["--rounds", "1"]);
        }
        arguments.extend(["--players", &bots, "--report", &path, link]);
        Ok(Self { process: Process::start_group(program, arguments, &folder)?, report })
    }

    /// Waits until the program has printed a line that contains `text`.
    pub async fn wait_for_line(&self, text: &str) -> Result<()> {
        until_line(&self.process, text).await?;
        Ok(())
    }

    /// Waits until the bots know of round 2, and returns the number of its players. They must run with `--verbose`.
    pub async fn players_of_round_2(&self) -> Result<usize> {
        let rest = until_line(&self.process, "called round 2, for").await?;
        Ok(rest.split(' ').next().unwrap_or_default().parse()?)
    }

    /// Waits for the link of the game that the bots host.
    pub async fn link(&self) -> Result<String> {
        Ok(format!("http{}", until_line(&self.process, "http").await?))
    }

    /// Waits for the report of the first round.
    pub async fn report(&self) -> Result<CrowdReport> {
        until("the bots' report", async || {
            let report = fs::read_to_string(&self.report).unwrap_or_default();
            Ok(match report.split_once('\n') {
                Some((line, _)) => Poll::Ready(serde_json::from_str(line)?),
                None => Poll::Pending(self.process.log()?),
            })
        })
        .await
    }
}
