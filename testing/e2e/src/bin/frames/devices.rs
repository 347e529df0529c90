//! Measures how many frames of a round the game draws on ordinary devices. One page hosts seven bots.
//!
//! # Method
//!
//! One page hosts seven native bots, and everybody presses seven times a second. The TV watches eight bots. The figure
//! is how often the canvas is drawn in ten seconds of a round, at a pixel ratio of 1. The time for which the main
//! thread is busy includes waiting for a core.

use std::time::{Duration, Instant};

use anyhow::Result;
use e2e::{
    Arrow::{Left, Right},
    Build, Comparison, Crowd, Device, Engine, Player, Testbed, Viewport, print_table, run_scenario,
};
use serde_json::{Value, json};
use tokio::time::{interval, sleep};

/// A screen. Sizes are in CSS pixels.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Screen {
    Chromium {
        width: u32,
        height: u32,
    },
    /// `slowdown` says how many times slower than this one its processor is.
    Phone {
        slowdown: u8,
    },
    /// A display, which watches eight bots.
    Television,
    Firefox,
}

const SCREENS: [(&str, Screen); 6] = [
    ("900 × 700", Screen::Chromium { width: 900, height: 700 }),
    ("1440 × 900", Screen::Chromium { width: 1_440, height: 900 }),
    ("360 × 640", Screen::Phone { slowdown: 1 }),
    ("360 × 640, processor at half speed", Screen::Phone { slowdown: 2 }),
    ("TV, 1920 × 1080", Screen::Television),
    ("Firefox, 1440 × 900", Screen::Firefox),
];

const PLAYERS: usize = 8;
const PRESSES_A_SECOND: u32 = 7;

/// How much of the round is measured.
const SECONDS: u32 = 10;

/// Counts the frames that show the player whose name is the argument.
const COUNT_FRAMES: &str = "window.drawn = 0;
    window.drawnSince = performance.now();
    window.seesawDrawn = name => { window.drawn += name === arguments[0]; }";

const FRAME_RATE: &str = "return 1000 * window.drawn / (performance.now() - drawnSince)";

/// Measures each screen with each build, and prints the table.
pub(crate) fn compare(comparison: &Comparison) -> Result<()> {
    let mut rows = Vec::new();
    for (name, screen) in SCREENS {
        for build in &comparison.builds {
            rows.push(run_scenario("frames", async |testbed| {
                measure(testbed, build, name, screen).await
            })?);
        }
    }
    print_table(&["eight players", "frames drawn a second", "thread busy, in %"], &rows);
    Ok(())
}

async fn measure(testbed: &Testbed, build: &Build, name: &str, screen: Screen) -> Result<Value> {
    let server = build.serve(testbed, &[]).await?;
    let engine = if screen == Screen::Firefox { Engine::Firefox } else { Engine::Chromium };
    let ana = testbed.player_in(engine, "Ana", Device::Desktop).await?;
    let browser = ana.browser();
    let viewport = |width, height, touch| browser.set_viewport(Viewport { width, height, touch });
    match screen {
        Screen::Chromium { width, height } => viewport(width, height, false).await?,
        Screen::Phone { .. } => viewport(360, 640, true).await?,
        Screen::Television => viewport(1_920, 1_080, false).await?,
        Screen::Firefox => browser.resize((1_440, 900)).await?,
    }
    let _bots = start_round(testbed, server.address(), &ana, screen).await?;
    if let Screen::Phone { slowdown } = screen {
        browser.slow_processor_down(slowdown).await?;
    }

    // Firefox does not report the time of its thread.
    let before = if screen == Screen::Firefox { None } else { Some(ana.work().await?) };
    let began = Instant::now();
    // A phone shows only some of the bots, and a TV has no player of its own.
    let always_shown = if screen == Screen::Television { "Bot 2" } else { "Ana" };
    browser.script::<()>(COUNT_FRAMES, vec![always_shown.into()]).await?;
    play(&ana, screen).await?;
    let frame_rate: f64 = browser.script(FRAME_RATE, vec![]).await?;
    let busy = match before {
        Some(before) => Some(ana.work().await?.since(before).page),
        None => None,
    };
    let busy_percent = busy.map(|busy| 100.0 * busy.div_duration_f64(began.elapsed()));
    Ok(json!([build.label(name), frame_rate, busy_percent]))
}

/// Gathers the page and the bots in a game, and waits until its round has begun.
async fn start_round(
    testbed: &Testbed,
    server: &str,
    ana: &Player,
    screen: Screen,
) -> Result<Vec<Crowd>> {
    let pace = format!("--presses={PRESSES_A_SECOND}");
    let mut crowds = Vec::new();
    if screen == Screen::Television {
        let all = PLAYERS.to_string();
        let mut options = super::host_options(&all);
        options.push(&pace);
        let host = Crowd::start(testbed, server, 1, &options)?;
        let link = host.link().await?;
        crowds.push(host);
        ana.browser().open(&format!("{link}/tv")).await?;
        ana.lobby().await?;
        crowds.push(Crowd::start(testbed, &link, PLAYERS - 1, &[&pace])?);
    } else {
        crowds.push(Crowd::start(testbed, &ana.start_game().await?, PLAYERS - 1, &[&pace])?);
        ana.lobby().await?.wait_for_number(PLAYERS).await?;
        if let Some((_, label)) = super::twist() {
            ana.lobby().await?.open_settings().await?;
            ana.lobby().await?.choose_more(label).await?;
            ana.browser().close_sheets().await?;
        }
        ana.lobby().await?.start().await?;
    }
    e2e::wait::until_page(ana, "document.documentElement.dataset.page === 'playing'").await?;
    Ok(crowds)
}

/// Presses, taps or watches for [`SECONDS`].
async fn play(ana: &Player, screen: Screen) -> Result<()> {
    let presses = (SECONDS * PRESSES_A_SECOND) as usize;
    match screen {
        Screen::Television => sleep(Duration::from_secs(SECONDS.into())).await,
        Screen::Phone { .. } => ana.browser().tap_steadily(presses, PRESSES_A_SECOND).await?,
        Screen::Chromium { .. } | Screen::Firefox => {
            let mut pace = interval(Duration::from_secs(1) / PRESSES_A_SECOND);
            for arrow in [Left, Right].into_iter().cycle().take(presses) {
                pace.tick().await;
                ana.press_all([arrow]).await?;
            }
        }
    }
    Ok(())
}
