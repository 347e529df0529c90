//! Measures how soon a visitor can use the first page and is in a lobby, and what the browser loads until
//! then, and how soon an invited player is in the game, for `cargo xtask bench loading`.

use std::{iter, time::Duration};

use anyhow::Result;
use e2e::{Device, Network, Player, SlowNetwork, named_story, percentile, print_table};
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

/// Records when each page is shown, in milliseconds since the navigation, and starts a game as soon as the
/// landing page can do that.
const START_AT_ONCE: &str = "window.shownAt = {};
    new MutationObserver(() => {
        const { page } = document.documentElement.dataset;
        if (page in shownAt) return;
        shownAt[page] = performance.now();
        if (page === 'landing') document.querySelector('form').requestSubmit();
    }).observe(document, { subtree: true, attributeFilter: ['data-page'] });";

/// How long an invited player takes to type its name.
const TYPING: Duration = Duration::from_secs(3);

/// Records when a form is submitted, and when the page first shows Ben, in milliseconds since 1970.
const RECORD_JOINING: &str =
    "addEventListener('submit', () => { window.submittedAt = Date.now(); }, true);
    new MutationObserver(() => {
        if (document.querySelector('[data-player-name=Ben]')) window.joinedAt ??= Date.now();
    }).observe(document, { subtree: true, childList: true });";

/// The time until the landing page is painted, until it works and until the lobby is shown, in milliseconds, and
/// the kilobytes that were loaded.
type Visit = [f64; 4];

fn main() -> Result<()> {
    let mut rows = Vec::new();
    for (device, network, slowdown) in DEVICES {
        let visits = iter::repeat_with(|| visit_twice(network, slowdown)).take(RUNS);
        let visits = visits.collect::<Result<Vec<_>>>()?;
        for (at, visit) in ["first visit", "second visit"].into_iter().enumerate() {
            let median = |number: usize| {
                json!(percentile(&visits.iter().map(|run| run[at][number]).collect::<Vec<_>>(), 50))
            };
            let name = json!(format!("{visit}, {device}"));
            rows.push(iter::once(name).chain((0..4).map(median)).collect::<Value>());
        }
    }
    let columns = [
        "visit",
        "first page is painted, in ms",
        "it works, in ms",
        "lobby, in ms",
        "loaded until the lobby, in kB",
    ];
    print_table(&columns, &rows);
    print_joining()
}

fn print_joining() -> Result<()> {
    let mut rows = Vec::new();
    let cases =
        DEVICES.into_iter().flat_map(|device| [(device, None), (device, Some("--no-relay"))]);
    for ((device, network, slowdown), option) in cases {
        let device = option.map_or(device.into(), |option| format!("{device}, `{option}`"));
        let runs = iter::repeat_with(|| join(network, slowdown, option)).take(RUNS);
        let runs = runs.collect::<Result<Vec<_>>>()?;
        let median =
            |at: usize| percentile(&runs.iter().map(|run| run[at]).collect::<Vec<_>>(), 50);
        rows.push(json!([device, median(0), median(1)]));
    }
    print_table(
        &["invited player", "Join → the host's screen, in ms", "Join → own lobby, in ms"],
        &rows,
    );
    Ok(())
}

/// The time from the button "Join" until the host and the new player show that player, in milliseconds.
fn join(network: Network, slowdown: u8, option: Option<&str>) -> Result<[f64; 2]> {
    named_story("loading", async |testbed| {
        let server = testbed.start_server(option.map(Into::into).as_slice()).await?;
        let network = SlowNetwork::start(&server, network).await?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            player.browser().add_preload_script(RECORD_JOINING).await?;
        }
        ana.browser().add_preload_script(START_AT_ONCE).await?;
        visit(ana, &network).await?;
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
fn visit_twice(network: Network, slowdown: u8) -> Result<[Visit; 2]> {
    named_story("loading", async |testbed| {
        let network = SlowNetwork::start(testbed.server(), network).await?;
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().add_preload_script(START_AT_ONCE).await?;
        ana.browser().slow_processor_down(slowdown).await?;
        let first = visit(&ana, &network).await?;
        let cached = "return navigator.serviceWorker.ready.then(() => null)";
        ana.browser().script::<()>(cached, vec![]).await?;
        ana.browser().open("about:blank").await?;
        Ok([first, visit(&ana, &network).await?])
    })
}

async fn visit(ana: &Player, network: &SlowNetwork) -> Result<Visit> {
    let before = network.loaded();
    ana.browser().open(&network.home()).await?;
    ana.lobby().await?;
    let loaded = network.loaded() - before;
    let times = "const [paint] = performance.getEntriesByName('first-contentful-paint');
        return [paint.startTime, shownAt.landing, shownAt.lobby]";
    let [painted, landing, lobby] = ana.browser().script(times, vec![]).await?;
    Ok([painted, landing, lobby, loaded as f64 / 1_000.0])
}
