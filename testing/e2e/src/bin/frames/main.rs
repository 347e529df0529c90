//! Measures the frames of rounds with few and with many players, on a page that presses all the time, for
//! `cargo xtask bench frames`. The others are bots with real connections, so that the page does only what a
//! player's page does.
//!
//! This file counts the frames that the browser offers. [`devices`] counts those that the game draws.

mod devices;

use std::{env, iter::repeat_n};

use anyhow::Result;
use e2e::{
    Arrow::{Left, Right},
    Build, Comparison, Crowd,
    Device::{self, Desktop, Phone},
    Frame, percentile, print_table, run_scenario,
};
use serde_json::{Value, json};

/// The screen, the number of players, and how many times slower than this one the page's processor is.
const ROUNDS: [(Device, usize, u8); 10] = [
    (Desktop, 2, 1),
    (Desktop, 2, 6),
    (Desktop, 8, 1),
    (Desktop, 8, 6),
    (Desktop, 30, 1),
    (Desktop, 30, 3),
    GOAL,
    (Desktop, 100, 1),
    (Desktop, 100, 6),
    (Phone, 30, 1),
];

/// The round that has a goal: 45 frames a second.
const GOAL: (Device, usize, u8) = (Desktop, 30, 6);

/// The length of a round, in seconds.
const ROUND_SECS: &str = "10";

const COLUMNS: [&str; 8] = [
    "screen",
    "players",
    "processor",
    "browser's frames a second",
    "between two frames: 95 %, in ms",
    "page's work for a frame: median, in ms",
    "95 %, in ms",
    "changes to the document for a frame, median",
];

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    devices::compare(&comparison)?;

    let mut rows = Vec::new();
    for &(device, players, slowdown) in comparison.choose(&ROUNDS[..], &[GOAL]) {
        for build in &comparison.builds {
            rows.push(measure(build, device, players, slowdown)?);
        }
    }
    print_table(&COLUMNS, &rows);
    Ok(())
}

/// The twist of the rounds, if they have one: its name for the bots, and its label in the settings.
fn twist() -> Option<(&'static str, &'static str)> {
    let wanted = env::var("SEESAW_TWIST").ok()?;
    let twists =
        [("light", "Traffic light"), ("arrow", "Follow the arrow"), ("beat", "Keep the beat")];
    twists.into_iter().find(|&(name, _)| name == wanted)
}

/// The options of a bot that hosts a round for so many players.
fn host_options(players: &str) -> Vec<&str> {
    let mut options = vec!["--host", "--start-with", players];
    if let Some((name, _)) = twist() {
        options.extend(["--twist", name]);
    }
    options
}

/// Plays a round, and returns its row of the table.
fn measure(build: &Build, device: Device, players: usize, slowdown: u8) -> Result<Value> {
    // Tapping takes longer than typing, and must end before the round: the paddles are gone afterwards.
    let (screen, times) = match device {
        Phone => ("360 × 640, touch", 25),
        _ => ("1440 × 900", 80),
    };
    run_scenario("frames", async |testbed| {
        let all = players.to_string();
        let mut options = host_options(&all);
        options.extend(["--round-length", ROUND_SECS, "--pause", "60"]);
        let server = build.serve(testbed, &[]).await?;
        let crowd = Crowd::start(testbed, server.address(), players - 1, &options)?;
        let ana = testbed.player("Ana", device).await?;
        ana.request_to_join(&crowd.link().await?).await?;
        ana.countdown().await?;
        ana.browser().slow_processor_down(slowdown).await?;
        ana.record_frames().await?;
        ana.round().await?;
        ana.press_all(repeat_n([Left, Right], times).flatten()).await?;
        ana.result().await?;
        let frames = ana.frames().await?;
        let processor = if slowdown == 1 { "full".to_owned() } else { format!("1/{slowdown}") };
        Ok(row([json!(build.label(screen)), json!(players), json!(processor)], &frames))
    })
}

fn row(round: [Value; 3], frames: &[Frame]) -> Value {
    let intervals: Vec<f64> = frames.windows(2).map(|pair| pair[1].stamp - pair[0].stamp).collect();
    let busy: Vec<f64> = frames.iter().filter_map(|frame| frame.busy).collect();
    let changes: Vec<f64> = frames.iter().filter_map(|frame| frame.changes).collect();
    let mean = intervals.iter().sum::<f64>() / intervals.len() as f64;
    let numbers = [
        1_000.0 / mean,
        percentile(&intervals, 95),
        percentile(&busy, 50),
        percentile(&busy, 95),
        percentile(&changes, 50),
    ];
    round.into_iter().chain(numbers.map(Value::from)).collect()
}
