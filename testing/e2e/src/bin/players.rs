//! Measures games of many players, each with real connections, for `cargo xtask bench players`: bots join a
//! game that a page in a real browser hosts, also a slow one, and a game that a bot hosts.
//!
//! The delay is measured between two bots in a process of their own, the *witnesses*. The other bots, the *crowd*, share
//! one thread and wait for each other, which players on their own devices never do.
//!
//! # Method
//!
//! A page of 1440 × 900 pixels hosts a round for native bots, each of which presses ten times a second. The delay is
//! the median time from one witness's press until the other knows of it, without the presses of a round's hidden
//! finish. The benchmark fails if a press is lost. It counts a link as direct unless the server's metrics show that the
//! link has used the relay during ten seconds of the round.
//!
//! A slow host is a page whose thread DevTools slows down. That page does not paint, which stands in for a graphics
//! card.
//!
//! The manual's figures for a narrow uplink are from such a page too, with bots that press eight times a second. Its
//! line has a round trip of 150 ms, and `tc tbf` limits the rate. A game of 100 nearly fills two cores.

use std::{
    net::SocketAddr,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use e2e::{
    Build, Comparison, Crowd, CrowdReport, Device, Player, Testbed, print_table, run_scenario,
};
use harness::{free_address, http::Request};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::{net::TcpStream, time::sleep};

/// The numbers of bots, including the witnesses.
const BOTS: [usize; 4] = [8, 32, 64, 100];

/// The games whose page does not paint.
const UNPAINTED: [Game; 4] = [
    Game { bots: 100, slowdown: 1, is_relayed: false, paints: false },
    Game { bots: 100, slowdown: 4, is_relayed: false, paints: false },
    Game { bots: 30, slowdown: 10, is_relayed: false, paints: false },
    Game { bots: 30, slowdown: 6, is_relayed: true, paints: false },
];

const WITNESSES: usize = 2;

/// The length of the measured round, in seconds.
const ROUND_SECS: u8 = 15;

/// The time from the start of the countdown until everybody presses.
const COUNTDOWN: Duration = Duration::from_secs(4);

/// For how much of the round the page and the relay are watched. The server's metric of relayed links covers this time.
const WATCHED: Duration = Duration::from_secs(10);

/// Makes the canvas do nothing. Without a graphics card, the page's own thread would paint it.
const SKIP_PAINTING: &str = "
    for (const name of ['clearRect', 'fill', 'stroke', 'fillRect', 'fillText', 'strokeText', 'clip']) {
        CanvasRenderingContext2D.prototype[name] = () => {};
    }";

/// Records when the host's page draws a frame, and when it first shows each page. Each frame shows the page's own player.
const RECORD_TIMES: &str = "window.frameTimes = [];
    window.seesawDrawn = name => { if (name === arguments[0]) frameTimes.push(performance.now()); };
    window.shownAt = {};
    const root = document.documentElement;
    new MutationObserver(() => { shownAt[root.dataset.page] ??= performance.now(); })
        .observe(root, { attributeFilter: ['data-page'] });";

/// Returns the [`Times`] of a round that lasts `arguments[0]` seconds. A page that is behind shows the end of the round
/// late, so the end is computed from the start.
const READ_TIMES: &str = "const start = shownAt.playing;
    const end = start + 1000 * arguments[0];
    const times = [start, ...frameTimes.filter(time => start < time && time < end), end];
    return {
        frames_a_second: (times.length - 2) / arguments[0],
        longest_gap_ms: Math.max(...times.slice(1).map((time, index) => time - times[index])),
        result_after_ms: shownAt.result - end,
    };";

/// The columns of the table.
const COLUMNS: [&str; 16] = [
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
    "longest time without a frame, in ms",
    "wait for the result, in ms",
    "players of round 2",
];

/// The bots that join a game.
struct Guests {
    witnesses: Crowd,
    crowd: Crowd,
}

/// A game that a page hosts.
#[derive(Clone, Copy)]
struct Game {
    bots: usize,
    /// By how much the page's thread is slowed down, from the start of the match.
    slowdown: u8,
    is_relayed: bool,
    paints: bool,
}

/// How the round went on the page that hosts it.
#[derive(Clone, Copy)]
struct PageReport {
    cores: f64,
    times: Times,
    players_of_round_2: usize,
}

#[derive(Clone, Copy, Deserialize)]
struct Times {
    frames_a_second: f64,
    /// The longest time between two frames.
    longest_gap_ms: f64,
    /// The time from the end of the round until the page shows the result.
    result_after_ms: f64,
}

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    let mut rows = Vec::new();
    for &bots in comparison.choose(&BOTS[..], &[32, 100]) {
        for build in &comparison.builds {
            let game = Game { bots, slowdown: 1, is_relayed: false, paints: true };
            rows.push(page_row(build, game)?);
        }
        if !comparison.is_brief {
            rows.push(host_by_bot(bots)?);
        }
    }
    for game in UNPAINTED {
        for build in &comparison.builds {
            rows.push(page_row(build, game)?);
        }
    }
    print_table(&COLUMNS, &rows);
    Ok(())
}

impl Game {
    fn name(self) -> String {
        let mut parts = vec![self.bots.to_string(), "a page".to_owned()];
        if self.slowdown > 1 {
            parts.push(format!("slowed by {}", self.slowdown));
        }
        if self.is_relayed {
            parts.push("relayed".to_owned());
        }
        if !self.paints {
            parts.push("not painting".to_owned());
        }
        parts.join(", ")
    }
}

/// Measures a game that a page hosts. If the game falls apart in another build, the row only says so.
fn page_row(build: &Build, game: Game) -> Result<Value> {
    let name = build.label(&game.name());
    match host_by_page(build, game, &name) {
        Err(error) if matches!(build, Build::Other(_)) => {
            eprintln!("{name}: {error:#}");
            let mut row = vec![Value::Null; COLUMNS.len()];
            row[0] = format!("{name}: failed").into();
            Ok(row.into())
        }
        row => row,
    }
}

/// A page in Chromium hosts a round without pressing, and then calls the next one.
fn host_by_page(build: &Build, game: Game, name: &str) -> Result<Value> {
    run_scenario("players", async |testbed| {
        let metrics = free_address();
        build.serve(testbed, &[&format!("--metrics={metrics}")]).await?;
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        if !game.paints {
            browser.add_preload_script(SKIP_PAINTING).await?;
        }
        let link = ana.start_game().await?;
        ana.lobby().await?.choose(2, ROUND_SECS).await?;
        let mut options = vec!["--rounds", "2"];
        if game.is_relayed {
            options.push("--relay-only");
        }
        let guests = Guests::start(testbed, &link, game.bots, &options).await?;
        ana.lobby().await?.wait_for_number(game.bots + 1).await?;

        browser.script::<()>(RECORD_TIMES, vec![ana.name().into()]).await?;
        browser.slow_processor_down(game.slowdown).await?;
        ana.lobby().await?.start().await?;
        guests.wait_for_round().await?;
        let cores = watch_processor(&ana).await?;
        let relayed = relayed_links(metrics).await?;

        // Polling the page for its result would cost that page time.
        guests.witnesses.report().await?;
        let result = ana.result().await?;
        let times = browser.script(READ_TIMES, vec![ROUND_SECS.into()]).await?;
        result.next_round().await?;
        let players_of_round_2 = guests.witnesses.players_of_round_2().await?;
        guests.row(name, relayed, Some(PageReport { cores, times, players_of_round_2 })).await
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
        let guests = Guests::start(testbed, &host.link().await?, bots - 1, &[]).await?;

        guests.wait_for_round().await?;
        sleep(WATCHED).await;
        let relayed = relayed_links(metrics).await?;
        guests.row(&format!("{bots}, a bot"), relayed, None).await
    })
}

impl Guests {
    async fn start(testbed: &Testbed, link: &str, count: usize, options: &[&str]) -> Result<Self> {
        // With the crowd's seed, the witnesses would press in step with two of its bots.
        let witness_options = [options, &["--seed=1", "--verbose"]].concat();
        let witnesses = Crowd::start(testbed, link, WITNESSES, &witness_options)?;
        // The first guest is the successor, which could suspect the host falsely if it shared the crowd's thread.
        witnesses.wait_for_line("has joined").await?;
        let crowd = Crowd::start(testbed, link, count - WITNESSES, options)?;
        Ok(Self { witnesses, crowd })
    }

    /// Waits until everybody presses. It does not poll the host's page, which would cost that page time.
    async fn wait_for_round(&self) -> Result<()> {
        self.witnesses.wait_for_line("begins").await?;
        sleep(COUNTDOWN).await;
        Ok(())
    }

    /// Waits for the end of the round, and returns its row of the table.
    async fn row(&self, name: &str, relayed: usize, page: Option<PageReport>) -> Result<Value> {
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
            page.map(|page| page.times.frames_a_second),
            page.map(|page| page.times.longest_gap_ms),
            page.map(|page| page.times.result_after_ms),
            page.map(|page| page.players_of_round_2),
        ]))
    }
}

/// How many cores the host's browser uses during [`WATCHED`]. Slowing a thread down keeps a core busy.
async fn watch_processor(host: &Player) -> Result<f64> {
    let before = host.work().await?;
    let began = Instant::now();
    sleep(WATCHED).await;
    Ok(host.work().await?.since(before).processor.div_duration_f64(began.elapsed()))
}

/// The number of links, to the host or to its successor, that have used the server's relay in the last ten seconds.
async fn relayed_links(metrics: SocketAddr) -> Result<usize> {
    let stream = TcpStream::connect(metrics).await?;
    let response = Request::new("GET", metrics, "/metrics").exchange(stream, b"").await?;
    let value = response.text().lines().find_map(|line| line.strip_prefix("seesaw_relay_links "));
    Ok(value.context("the server's metrics lack the relayed links")?.parse()?)
}
