//! Measures games of many players, each with real connections, for `cargo xtask bench players`: bots join a
//! game that a page in a real browser hosts, and one that a bot hosts.

use std::time::Instant;

use anyhow::Result;
use e2e::{Build, Comparison, Crowd, CrowdReport, Device, print_table, run_scenario};
use serde_json::{Value, json};

/// The numbers of bots.
const BOTS: [usize; 4] = [8, 32, 64, 100];

/// The length of the measured round, in seconds.
const ROUND_SECS: u8 = 15;

/// The columns of the table.
const COLUMNS: [&str; 12] = [
    "bots, host",
    "presses made",
    "presses counted",
    "press → other bots: median, in ms",
    "99 %, in ms",
    "host sends: messages a second",
    "host sends: kB a second",
    "a guest sends: messages a second",
    "a guest sends: kB a second",
    "processor of the host's browser, in %",
    "processor of all bots, in %",
    "host's frames a second",
];

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    let mut rows = Vec::new();
    for &bots in comparison.choose(&BOTS[..], &[100]) {
        for build in &comparison.builds {
            rows.push(host_by_page(build, bots)?);
        }
        if !comparison.is_brief {
            rows.push(host_by_bot(bots)?);
        }
    }
    print_table(&COLUMNS, &rows);
    Ok(())
}

/// A page in Chromium hosts a round, and does not press.
fn host_by_page(build: &Build, bots: usize) -> Result<Value> {
    run_scenario("players", async |testbed| {
        build.serve(testbed, &[]).await?;
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let link = ana.start_game().await?;
        let crowd = Crowd::start(testbed, &link, bots, &[])?;
        ana.lobby().await?.choose(1, ROUND_SECS).await?;
        ana.lobby().await?.wait_for_number(bots + 1).await?;
        ana.record_frames().await?;
        ana.lobby().await?.start().await?;
        ana.round().await?;
        let before = ana.work().await?;
        let began = Instant::now();
        ana.result().await?;
        let processor = ana.work().await?.since(before).processor;
        let processor = processor.as_secs_f64() / began.elapsed().as_secs_f64();
        let frames = ana.frames().await?.len() as f64 / f64::from(ROUND_SECS);
        let page = [processor, frames];
        Ok(row(&build.label(&format!("{bots}, a page")), &crowd.report().await?, Some(page)))
    })
}

/// One of the bots hosts a round.
fn host_by_bot(bots: usize) -> Result<Value> {
    run_scenario("players", async |testbed| {
        let all = bots.to_string();
        let length = ROUND_SECS.to_string();
        let options = ["--host", "--start-with", &all, "--round-length", &length, "--pause", "60"];
        let crowd = Crowd::start(testbed, testbed.server().address(), bots, &options)?;
        Ok(row(&format!("{bots}, a bot"), &crowd.report().await?, None))
    })
}

/// A row of the table. `page` is the part of a processor that the host's browser used, and its frames a second.
fn row(name: &str, report: &CrowdReport, page: Option<[f64; 2]>) -> Value {
    json!([
        name,
        report.made,
        report.counted,
        report.delay_ms.p50,
        report.delay_ms.p99,
        report.host.messages,
        report.host.bytes / 1_000.0,
        report.guest.messages,
        report.guest.bytes / 1_000.0,
        page.map(|[processor, ..]| processor * 100.0),
        report.processor_seconds / report.seconds * 100.0,
        page.map(|[_, frames]| frames),
    ])
}
