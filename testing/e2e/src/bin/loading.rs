//! Measures how soon a visitor can use the first page and is in a lobby, and what the browser loads until
//! then, and how soon an invited player is in the game, for `cargo xtask bench loading`.
//!
//! # Method
//!
//! The visitor has slow 4G, with a round-trip time of 150 ms and a bandwidth of 1.6 Mbit/s. The browser's CPU is
//! throttled to a quarter of its speed. The visitor starts a game or joins one immediately, without typing a name. Only
//! that visitor has the slow network, and its direct WebRTC path is not slowed down.

use std::{iter, time::Duration};

use anyhow::{Context, Result};
use e2e::{
    Build, Comparison, Device, Network, Player, SlowNetwork, percentile, print_table, run_scenario,
};
use serde_json::{Value, json};
use tokio::time::sleep;

/// How often each visit is measured.
const RUNS: usize = 5;

/// A network that limits nothing.
const FAST: Network =
    Network { round_trip: Duration::ZERO, down: f64::INFINITY, up: f64::INFINITY };

/// A slow 4G network as Lighthouse defines it.
const SLOW_4G: Network =
    Network { round_trip: Duration::from_millis(150), down: 204_800.0, up: 84_375.0 };

/// The name, the network, and how many times slower than this one the processor is.
const DEVICES: [(&str, Network, u8); 2] =
    [("this machine", FAST, 1), ("slow 4G, a quarter of the processor", SLOW_4G, 4)];

/// Records when each page is shown, in milliseconds since the navigation, and starts or joins a game as soon as
/// the first page can do that.
const START_AT_ONCE: &str = "window.shownAt = {};
    new MutationObserver(() => {
        const { page } = document.documentElement.dataset;
        if (page in shownAt) return;
        shownAt[page] = performance.now();
        if (page === 'landing' || page === 'join') document.querySelector('form').requestSubmit();
    }).observe(document, { subtree: true, attributeFilter: ['data-page'] });";

/// How long an invited player takes to type its name.
const TYPING: Duration = Duration::from_secs(3);

/// Records when a form is submitted, and when the page first shows Ben, in milliseconds since 1970.
const RECORD_JOINING: &str =
    "addEventListener('submit', () => { window.submittedAt = Date.now(); }, true);
    new MutationObserver(() => {
        if (document.querySelector('[data-player-name=Ben]')) window.joinedAt ??= Date.now();
    }).observe(document, { subtree: true, childList: true });";

/// The time until the first page is painted, until it works and until the lobby is shown, in milliseconds, and
/// the kilobytes that were loaded.
type Visit = [f64; 4];

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    let runs = comparison.choose(RUNS, 1);
    let mut visits = Vec::new();
    let mut joins = Vec::new();
    for &(device, network, slowdown) in comparison.choose(&DEVICES[..], &DEVICES[1..]) {
        for build in &comparison.builds {
            let twice = iter::repeat_with(|| visit_twice(build, network, slowdown)).take(runs);
            let twice = twice.collect::<Result<Vec<_>>>()?;
            for (at, visit) in ["first visit", "second visit"].into_iter().enumerate() {
                let runs: Vec<Visit> = twice.iter().map(|run| run[at]).collect();
                visits.push(medians(build, &format!("{visit}, {device}"), &runs));
            }
            let invited = iter::repeat_with(|| visit_invited(build, network, slowdown)).take(runs);
            let name = format!("first visit by an invitation, {device}");
            visits.push(medians(build, &name, &invited.collect::<Result<Vec<_>>>()?));
            for &option in comparison.choose(&[None, Some("--no-relay")][..], &[None]) {
                let name = option.map_or(device.into(), |option| format!("{device}, `{option}`"));
                let times = iter::repeat_with(|| join(build, network, slowdown, option)).take(runs);
                joins.push(medians(build, &name, &times.collect::<Result<Vec<_>>>()?));
            }
        }
    }
    let columns = [
        "visit",
        "first page is painted, in ms",
        "it works, in ms",
        "lobby, in ms",
        "loaded until the lobby, in kB",
    ];
    print_table(&columns, &visits);
    let columns = ["invited player", "Join → the host's screen, in ms", "Join → own lobby, in ms"];
    print_table(&columns, &joins);
    Ok(())
}

/// A row of a table, with the median of each of the runs' numbers.
fn medians<const N: usize>(build: &Build, name: &str, runs: &[[f64; N]]) -> Value {
    let median = |at| json!(percentile(&runs.iter().map(|run| run[at]).collect::<Vec<f64>>(), 50));
    iter::once(json!(build.label(name))).chain((0..N).map(median)).collect()
}

/// The time from the button "Join" until the host and the new player show that player, in milliseconds.
fn join(build: &Build, network: Network, slowdown: u8, option: Option<&str>) -> Result<[f64; 2]> {
    run_scenario("loading", async |testbed| {
        let server = build.serve(testbed, option.as_slice()).await?;
        let network = SlowNetwork::start(&server, network).await?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            player.browser().add_preload_script(RECORD_JOINING).await?;
        }
        ana.browser().add_preload_script(START_AT_ONCE).await?;
        visit(ana, &network, "").await?;
        ben.browser().slow_processor_down(slowdown).await?;
        ben.browser().open(&ana.browser().address().await?).await?;
        ben.join_page().await?;
        sleep(TYPING).await;
        ben.join_as("Ben").await?;
        ana.wait_for_text("Ben").await?;
        let at_host: f64 = ana.browser().script("return joinedAt", vec![]).await?;
        let times = "return [submittedAt, joinedAt]";
        let [submitted, joined]: [f64; 2] = ben.browser().script(times, vec![]).await?;
        Ok([at_host - submitted, joined - submitted])
    })
}

/// Visits the page with a new browser, and again when the service worker has cached it.
fn visit_twice(build: &Build, network: Network, slowdown: u8) -> Result<[Visit; 2]> {
    run_scenario("loading", async |testbed| {
        let server = build.serve(testbed, &[]).await?;
        let network = SlowNetwork::start(&server, network).await?;
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().add_preload_script(START_AT_ONCE).await?;
        ana.browser().slow_processor_down(slowdown).await?;
        let first = visit(&ana, &network, "").await?;
        let cached = "return navigator.serviceWorker.ready.then(() => null)";
        ana.browser().script::<()>(cached, vec![]).await?;
        ana.browser().open("about:blank").await?;
        Ok([first, visit(&ana, &network, "").await?])
    })
}

/// Opens an invitation with a new browser, and joins at once. Only the guest has the slow network.
fn visit_invited(build: &Build, network: Network, slowdown: u8) -> Result<Visit> {
    run_scenario("loading", async |testbed| {
        let server = build.serve(testbed, &[]).await?;
        let network = SlowNetwork::start(&server, network).await?;
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        let fragment = &link[link.find('#').context("the link names no game")?..];
        ben.browser().add_preload_script(START_AT_ONCE).await?;
        ben.browser().slow_processor_down(slowdown).await?;
        visit(ben, &network, fragment).await
    })
}

async fn visit(ana: &Player, network: &SlowNetwork, fragment: &str) -> Result<Visit> {
    let before = network.loaded();
    ana.browser().open(&(network.home() + fragment)).await?;
    ana.lobby().await?;
    let loaded = network.loaded() - before;
    let times = "const [paint] = performance.getEntriesByName('first-contentful-paint');
        return [paint.startTime, shownAt.landing ?? shownAt.join, shownAt.lobby]";
    let [painted, landing, lobby] = ana.browser().script(times, vec![]).await?;
    Ok([painted, landing, lobby, loaded as f64 / 1_000.0])
}
