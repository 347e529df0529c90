//! Measures what a round of two players costs and how soon a press is on the screens, beside pages
//! without a game, for `cargo xtask bench drawing`.

use std::time::Duration;

use anyhow::Result;
use e2e::{
    Build, Comparison, Work, connect_bare_pages, for_each_player, gather_in_lobby, percentile,
    print_table, round_length, run_scenario, start_match,
};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

/// How often each subject is measured.
const RUNS: usize = 3;

/// For how many seconds nobody presses, and then one player does.
const SECONDS: u32 = 10;

/// How often that player presses, as people do who try to press in balance.
const PRESSES_A_SECOND: u32 = 5;

/// The rows of the table.
const ROWS: [&str; 8] = [
    "nobody presses: processor of a browser, in % of a core",
    "nobody presses: thread of a page, in % of a core",
    "nobody presses: layouts a second",
    "5 presses a second: processor of both browsers, in % of a core",
    "5 presses a second: layouts for a press, own screen",
    "5 presses a second: computations of styles for a press, own screen",
    "key to own screen, in ms",
    "key to the host's screen, in ms",
];

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    let subjects: Vec<_> = [None].into_iter().chain(comparison.builds.iter().map(Some)).collect();
    let mut runs = vec![Vec::new(); subjects.len()];
    for _ in 0..comparison.choose(RUNS, 1) {
        for (&build, runs) in subjects.iter().zip(&mut runs) {
            runs.push(measure(build)?);
        }
    }
    let names: Vec<_> = comparison.builds.iter().map(|build| build.label("Seesaw")).collect();
    let columns: Vec<&str> =
        ["two players", "bare pages"].into_iter().chain(names.iter().map(String::as_str)).collect();
    let rows = ROWS.iter().enumerate().map(|(row, name)| {
        let median = |runs: &Vec<[f64; ROWS.len()]>| {
            json!(percentile(&runs.iter().map(|run| run[row]).collect::<Vec<_>>(), 50))
        };
        [json!(name)].into_iter().chain(runs.iter().map(median)).collect()
    });
    print_table(&columns, &rows.collect::<Vec<Value>>());
    Ok(())
}

/// Returns the numbers of [`ROWS`] for a build, or for bare pages.
fn measure(build: Option<&Build>) -> Result<[f64; ROWS.len()]> {
    run_scenario("drawing", async |testbed| {
        if let Some(build) = build {
            build.serve(testbed, &[]).await?;
        }
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        if build.is_none() {
            connect_bare_pages(players).await?;
        } else {
            gather_in_lobby(players).await?;
            start_match(players, 1, round_length::LONGEST).await?;
        }

        let before = ben.work().await?;
        // Nothing may happen in this time, not even a question to the page.
        sleep(Duration::from_secs(SECONDS.into())).await;
        let idle = ben.work().await?.since(before);

        for_each_player(players, async |player| player.record_presses("Ben").await).await?;
        let before = [ana.work().await?, ben.work().await?];
        let began = Instant::now();
        ben.browser().press_unevenly(SECONDS * PRESSES_A_SECOND, PRESSES_A_SECOND).await?;
        let pressing_time = began.elapsed();
        let pressing = [ana.work().await?.since(before[0]), ben.work().await?.since(before[1])];
        let keys = ben.keys_pressed().await?;
        let delays = [ben.delays_after(&keys).await?, ana.delays_after(&keys).await?];
        Ok(summary(idle, pressing, pressing_time, delays.map(|delays| percentile(&delays, 50))))
    })
}

#[expect(clippy::cast_precision_loss, reason = "there are a few thousand layouts")]
fn summary(
    idle: Work,
    pressing: [Work; 2],
    pressing_time: Duration,
    [own, hosts]: [f64; 2],
) -> [f64; ROWS.len()] {
    let share = |time: Duration| time.as_secs_f64() / f64::from(SECONDS) * 100.0;
    let a_press = |count: u64| count as f64 / f64::from(SECONDS * PRESSES_A_SECOND);
    let [host, presser] = pressing;
    [
        share(idle.processor),
        share(idle.page),
        idle.layouts as f64 / f64::from(SECONDS),
        (host.processor + presser.processor).div_duration_f64(pressing_time) * 100.0,
        a_press(presser.layouts),
        a_press(presser.styles),
        own,
        hosts,
    ]
}
