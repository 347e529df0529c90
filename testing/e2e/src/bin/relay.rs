//! Measures what games cost the server when all their players are relayed, for `cargo xtask bench relay`.
//!
//! # Method
//!
//! Bots play one round, and each presses ten times a second. All their messages go through the server's relay, without
//! TLS. The figure is the server's CPU time divided by the length of the round.

use anyhow::Result;
use e2e::{Crowd, CrowdReport, print_table, run_scenario};
use futures_util::future::try_join_all;
use serde_json::{Value, json};

/// How many games run at once, and the bots in each. Several show what one more costs a server that is awake.
const GAMES: [(usize, usize); 3] = [(1, 8), (16, 8), (1, 100)];

/// The length of the measured round, in seconds.
const ROUND_SECS: u8 = 15;

/// The columns of the table.
const COLUMNS: [&str; 7] = [
    "relayed games × bots",
    "presses made",
    "presses counted",
    "press → other bots: median, in ms",
    "99 %, in ms",
    "processor of the server, in %",
    "such games for one core",
];

fn main() -> Result<()> {
    let rows = GAMES.into_iter().map(|(games, bots)| measure(games, bots));
    print_table(&COLUMNS, &rows.collect::<Result<Vec<_>>>()?);
    Ok(())
}

/// All of the server's work, from the first socket on, counts as that of the round.
fn measure(games: usize, bots: usize) -> Result<Value> {
    run_scenario("relay", async |testbed| {
        let server = testbed.server();
        let all = bots.to_string();
        let length = ROUND_SECS.to_string();
        let host = ["--host", "--start-with", &all, "--round-length", &length, "--pause", "60"];
        let options = [&host[..], &["--relay-only"]].concat();
        let before = server.cpu_time()?;
        let start = |_| Crowd::start(testbed, server.address(), bots, &options);
        let crowds = (0..games).map(start).collect::<Result<Vec<_>>>()?;
        let reports = try_join_all(crowds.iter().map(Crowd::report)).await?;
        let cores = (server.cpu_time()? - before).as_secs_f64() / f64::from(ROUND_SECS);
        let sum = |of: fn(&CrowdReport) -> u64| reports.iter().map(of).sum::<u64>();
        let worst = |of: fn(&CrowdReport) -> f64| reports.iter().map(of).fold(0.0, f64::max);
        Ok(json!([
            format!("{games} × {bots}"),
            sum(|report| report.made),
            sum(|report| report.counted),
            worst(|report| report.delay_ms.p50),
            worst(|report| report.delay_ms.p99),
            cores * 100.0,
            (games as f64 / cores).floor(),
        ]))
    })
}
