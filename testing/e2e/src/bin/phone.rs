//! Measures whether a slow phone keeps up with a game, for `cargo xtask bench phone`. One page plays with seven native
//! bots, and its player taps fast.
//!
//! # Method
//!
//! A Chromium page emulates the phone. It has 360 × 640 pixels at a pixel ratio of 2, and its main thread is throttled.
//! Its player taps twelve times a second, without waiting for the page to react. The manual's figure is for a host with
//! direct connections, at a tenth of the machine's speed.

use std::time::Instant;

use anyhow::{Context, Result};
use e2e::{Build, Comparison, Crowd, Device, Player, Testbed, print_table, run_scenario};
use serde_json::{Value, json};

use self::{
    Path::{Direct, Relayed},
    Role::{Guest, Host},
};

#[derive(Clone, Copy, Debug)]
enum Role {
    Host,
    Guest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Path {
    Direct,
    Relayed,
}

/// The page's role and path, and how many times slower than this one its processor is.
type Case = (Role, Path, u8);

const CASES: [Case; 9] = [
    (Host, Direct, 1),
    (Host, Direct, 4),
    (Host, Direct, 6),
    (Host, Direct, 10),
    (Host, Relayed, 10),
    (Guest, Direct, 4),
    (Guest, Direct, 6),
    (Guest, Direct, 10),
    (Guest, Relayed, 10),
];

const PLAYERS: usize = 8;
const ROUND_SECS: u8 = 15;
const TAPS_A_SECOND: u32 = 12;

/// They take twelve seconds, so that the last one is within the round even if the first one is late.
const TAPS: usize = 144;

/// Counts the frames, the longest time without a message, and the signs that the game has come apart.
const RECORD: &str = "{
    let heardAt, maxSilence, frames;
    const hear = () => {
        const now = performance.now();
        maxSilence = Math.max(maxSilence, now - heardAt);
        heardAt = now;
    };
    window.beginRecord = () => {
        heardAt = performance.now();
        maxSilence = 0;
        frames = 0;
    };
    window.endRecord = () => (hear(), [maxSilence, frames]);
    window.seesawDrawn = name => { frames += name === 'Ana'; };
    const create = RTCPeerConnection.prototype.createDataChannel;
    RTCPeerConnection.prototype.createDataChannel = function (...options) {
        const channel = create.apply(this, options);
        channel.addEventListener('message', hear);
        return channel;
    };
    window.WebSocket = class extends WebSocket {
        constructor(...address) { super(...address); this.addEventListener('message', hear); }
    };
    window.troubles = 0;
    new MutationObserver(changes => {
        if (!/playing|tally/.test(document.documentElement.dataset.page)) return;
        for (const { type, target, addedNodes } of changes)
            for (const node of type === 'childList' ? addedNodes : [target])
                troubles += /away$|the host now|Reconnecting/.test(node.textContent);
    }).observe(document, { subtree: true, childList: true, characterData: true });
}";

const COLUMNS: [&str; 8] = [
    "the phone is",
    "processor",
    "its thread is busy, in %",
    "frames a second",
    "stalled, in ms",
    "taps lost",
    "bots' presses lost",
    "players away, or hosts replaced",
];

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    let mut rows = Vec::new();
    for &case in comparison.choose(&CASES[..], &[CASES[0], CASES[3]]) {
        for build in &comparison.builds {
            rows.push(run_scenario("phone", async |testbed| measure(testbed, build, case).await)?);
        }
    }
    print_table(&COLUMNS, &rows);
    Ok(())
}

async fn measure(testbed: &Testbed, build: &Build, (role, path, slowdown): Case) -> Result<Value> {
    let options: &[&str] = if path == Relayed { &["--relay-only"] } else { &[] };
    let server = build.serve(testbed, options).await?;
    let ana = testbed.player("Ana", Device::Phone).await?;
    let browser = ana.browser();
    browser.add_preload_script(RECORD).await?;
    let crowd = start_round(testbed, server.address(), &ana, role).await?;
    ana.countdown().await?;
    e2e::wait::until_page(&ana, "document.documentElement.dataset.page === 'playing'").await?;

    browser.script::<()>("beginRecord()", vec![]).await?;
    let before = ana.work().await?;
    let began = Instant::now();
    browser.slow_processor_down(slowdown).await?;
    browser.tap_steadily(TAPS, TAPS_A_SECOND).await?;
    let [stalled_ms, frames]: [f64; 2] = browser.script("return endRecord()", vec![]).await?;
    let busy = ana.work().await?.since(before).page;
    let time = began.elapsed();

    let bots = crowd.report().await?;
    browser.slow_processor_down(1).await?;
    let rows = ana.result().await?.rows().await?;
    let own = rows.iter().find(|row| row.player == "Ana").context("the result lacks the phone")?;
    Ok(json!([
        build.label(&format!("{role:?}, {path:?}").to_lowercase()),
        if slowdown == 1 { "full".to_owned() } else { format!("1/{slowdown}") },
        100.0 * busy.div_duration_f64(time),
        frames / time.as_secs_f64(),
        stalled_ms,
        (own.left + own.right).abs_diff(TAPS as u64),
        bots.made.abs_diff(bots.counted),
        browser.script::<u32>("return troubles", vec![]).await?,
    ]))
}

/// Gathers the page and the bots in a game, and starts its countdown.
async fn start_round(testbed: &Testbed, server: &str, ana: &Player, role: Role) -> Result<Crowd> {
    let bots = |link: &str, options: &str| {
        let options: Vec<_> = options.split_whitespace().chain(["--presses", "7"]).collect();
        Crowd::start(testbed, link, PLAYERS - 1, &options)
    };
    match role {
        Host => {
            let crowd = bots(&ana.start_game().await?, "")?;
            ana.lobby().await?.wait_for_number(PLAYERS).await?;
            ana.lobby().await?.start().await?;
            Ok(crowd)
        }
        Guest => {
            let options =
                format!("--host --start-with {PLAYERS} --round-length {ROUND_SECS} --pause 60");
            let crowd = bots(server, &options)?;
            ana.request_to_join(&crowd.link().await?).await?;
            Ok(crowd)
        }
    }
}
