//! Measures games of many players, each with real connections, for `cargo xtask bench players`: bots join a
//! game that a page in a real browser hosts, and one that a bot hosts.
//!
//! The delay is measured between two bots in a process of their own, the *witnesses*. The other bots, the *crowd*, share
//! one thread and wait for each other, which players on their own devices never do.

use std::{
    net::SocketAddr,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use e2e::{
    Build, Comparison, Crowd, CrowdReport, Device, Player, Testbed, print_table, run_scenario,
};
use harness::{free_address, http::Request};
use serde_json::{Value, json};
use tokio::{net::TcpStream, time::sleep};

/// The numbers of bots, including the witnesses.
const BOTS: [usize; 4] = [8, 32, 64, 100];

const WITNESSES: usize = 2;

/// The length of the measured round, in seconds.
const ROUND_SECS: u8 = 15;

/// The time from the start of the countdown until everybody presses.
const COUNTDOWN: Duration = Duration::from_secs(4);

/// For how much of the round the page and the relay are watched. The server's metric of relayed links covers this time.
const WATCHED: Duration = Duration::from_secs(10);

/// Counts the frames that the host's page draws. Each of them shows the page's own player.
const COUNT_FRAMES: &str = "window.drawn = 0;
    window.drawnSince = performance.now();
    window.seesawDrawn = name => { window.drawn += name === arguments[0]; }";

const FRAME_RATE: &str = "return 1000 * window.drawn / (performance.now() - drawnSince)";

/// The columns of the table.
const COLUMNS: [&str; 13] = [
    "bots, host",
    "links that are not direct",
    "presses made",
    "presses counted",
    "press → other witness: median, in ms",
    "99 %, in ms",
    "host sends: messages a second",
    "host sends: kB a second",
    "a guest sends: messages a second",
    "a guest sends: kB a second",
    "processor of the host's browser, in %",
    "processor of the guest bots, in %",
    "host's frames a second",
];

/// The bots that join a game.
struct Guests {
    witnesses: Crowd,
    crowd: Crowd,
}

/// What the round costs the page that hosts it.
#[derive(Clone, Copy)]
struct PageLoad {
    cores: f64,
    frames_a_second: f64,
}

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    let mut rows = Vec::new();
    for &bots in comparison.choose(&BOTS[..], &[32, 100]) {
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
        let metrics = free_address();
        build.serve(testbed, &[&format!("--metrics={metrics}")]).await?;
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let link = ana.start_game().await?;
        ana.lobby().await?.choose(1, ROUND_SECS).await?;
        let guests = Guests::start(testbed, &link, bots).await?;
        ana.lobby().await?.wait_for_number(bots + 1).await?;
        ana.lobby().await?.start().await?;

        guests.wait_for_round().await?;
        let page = watch_page(&ana).await?;
        let relayed = relayed_links(metrics).await?;
        guests.row(&build.label(&format!("{bots}, a page")), relayed, Some(page)).await
    })
}

/// One of the bots hosts a round, in a process of its own.
fn host_by_bot(bots: usize) -> Result<Value> {
    run_scenario("players", async |testbed| {
        let metrics = free_address();
        let server = Build::This.serve(testbed, &[&format!("--metrics={metrics}")]).await?;
        let all = bots.to_string();
        let length = ROUND_SECS.to_string();
        let options = ["--host", "--start-with", &all, "--round-length", &length, "--pause", "60"];
        let host = Crowd::start(testbed, server.address(), 1, &options)?;
        host.wait_for_line("has joined").await?;
        let guests = Guests::start(testbed, &host.link().await?, bots - 1).await?;

        guests.wait_for_round().await?;
        sleep(WATCHED).await;
        let relayed = relayed_links(metrics).await?;
        guests.row(&format!("{bots}, a bot"), relayed, None).await
    })
}

impl Guests {
    async fn start(testbed: &Testbed, link: &str, count: usize) -> Result<Self> {
        // With the crowd's seed, the witnesses would press in step with two of its bots.
        let witnesses = Crowd::start(testbed, link, WITNESSES, &["--seed=1"])?;
        // The first guest is the successor, which could suspect the host falsely if it shared the crowd's thread.
        witnesses.wait_for_line("has joined").await?;
        let crowd = Crowd::start(testbed, link, count - WITNESSES, &[])?;
        Ok(Self { witnesses, crowd })
    }

    /// Waits until everybody presses. It does not poll the host's page, which would cost that page time.
    async fn wait_for_round(&self) -> Result<()> {
        self.witnesses.wait_for_line("begins").await?;
        sleep(COUNTDOWN).await;
        Ok(())
    }

    /// Waits for the end of the round, and returns its row of the table.
    async fn row(&self, name: &str, relayed: usize, page: Option<PageLoad>) -> Result<Value> {
        let witnesses = self.witnesses.report().await?;
        let crowd = self.crowd.report().await?;
        let made = witnesses.made + crowd.made;
        let counted = witnesses.counted + crowd.counted;
        // If the crowd has dropped out, the witnesses have measured a much smaller game.
        ensure!(counted == made, "{name}: only {counted} of {made} presses were counted");

        let sum = |of: fn(&CrowdReport) -> f64| of(&witnesses) + of(&crowd);
        Ok(json!([
            name,
            relayed,
            made,
            counted,
            witnesses.delay_ms.p50,
            witnesses.delay_ms.p99,
            sum(|report| report.host.messages),
            sum(|report| report.host.bytes) / 1_000.0,
            witnesses.guest.messages,
            witnesses.guest.bytes / 1_000.0,
            page.map(|page| page.cores * 100.0),
            sum(|report| report.processor_seconds / report.seconds) * 100.0,
            page.map(|page| page.frames_a_second),
        ]))
    }
}

/// Measures the host's page for [`WATCHED`].
async fn watch_page(host: &Player) -> Result<PageLoad> {
    host.browser().script::<()>(COUNT_FRAMES, vec![host.name().into()]).await?;
    let before = host.work().await?;
    let began = Instant::now();
    sleep(WATCHED).await;
    let cores = host.work().await?.since(before).processor.div_duration_f64(began.elapsed());
    let frames_a_second = host.browser().script(FRAME_RATE, vec![]).await?;
    Ok(PageLoad { cores, frames_a_second })
}

/// The number of links, to the host or to its successor, that have used the server's relay in the last ten seconds.
async fn relayed_links(metrics: SocketAddr) -> Result<usize> {
    let stream = TcpStream::connect(metrics).await?;
    let response = Request::new("GET", metrics, "/metrics").exchange(stream, b"").await?;
    let value = response.text().lines().find_map(|line| line.strip_prefix("seesaw_relay_links "));
    Ok(value.context("the server's metrics lack the relayed links")?.parse()?)
}
