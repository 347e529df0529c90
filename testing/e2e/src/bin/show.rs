//! Measures the game as a player meets it, for `cargo xtask bench show`: two real pages, and native bots for all other
//! players, beside two pages without a game.
//!
//! # Method
//!
//! Two browsers, each with a page of 1440 × 900 pixels, play alone or with native bots. One page is the host, and the
//! other is a guest. The figure is the median delay from a key event in one page until a page has painted the new
//! count. The bare pages get the same kind of key presses.
//!
//! Every player presses seven times a second on average. The pages press for ten seconds, at random intervals from half
//! to one and a half times the mean. The keys are sent through the DevTools protocol, and nothing polls the pages
//! meanwhile.
//!
//! On a machine with two cores and no graphics card, the browsers draw in software and use about one core. They share
//! the cores with the bots.

use std::rc::Rc;

use anyhow::Result;
use e2e::{
    Build, Comparison, Crowd, Player, connect_bare_pages, for_each_player, gather_in_lobby,
    percentile, print_table, round_length, run_scenario, start_match,
};
use serde_json::{Value, json};
use tokio::time::Instant;

/// The number of players, and how many times slower than this one the guest's processor is. Beyond 16 players, the
/// guest may have no lane to show its count.
const ROUNDS: [(usize, u8); 4] = [(2, 1), (8, 1), (8, 3), (16, 1)];

/// For about how many seconds the players press.
const SECONDS: u32 = 10;

/// How often each player presses, on average.
const PRESSES_A_SECOND: u32 = 7;

const COLUMNS: [&str; 8] = [
    "pages",
    "players",
    "guest's processor",
    "keys of",
    "key to own screen, median in ms",
    "key to the other screen, median in ms",
    "the same, 95 %",
    "processor of both browsers, in cores",
];

/// The page whose keys are timed. Both pages press in either case.
#[derive(Clone, Copy)]
enum Timed {
    Guest,
    Host,
}

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    // The two bare pages are alike, so one direction is enough.
    let mut rows = vec![run_scenario("show", async |testbed| {
        let players = &testbed.players(["Ana", "Ben"]).await?;
        connect_bare_pages(players).await?;
        Ok(row("bare pages", 2, 1, Timed::Guest, press(players, Timed::Guest).await?))
    })?];
    for &(count, slowdown) in comparison.choose(&ROUNDS[..], &ROUNDS[..2]) {
        for timed in [Timed::Guest, Timed::Host] {
            for build in &comparison.builds {
                let numbers = measure(build, count, slowdown, timed)?;
                rows.push(row(&build.label("Seesaw"), count, slowdown, timed, numbers));
            }
        }
    }
    print_table(&COLUMNS, &rows);
    Ok(())
}

fn row(pages: &str, players: usize, slowdown: u8, timed: Timed, numbers: [f64; 4]) -> Value {
    let processor = if slowdown == 1 { "full".to_owned() } else { format!("1/{slowdown}") };
    let keys_of = match timed {
        Timed::Guest => "the guest",
        Timed::Host => "the host",
    };
    let round = [json!(pages), json!(players), json!(processor), json!(keys_of)];
    round.into_iter().chain(numbers.map(Value::from)).collect()
}

fn measure(build: &Build, count: usize, slowdown: u8, timed: Timed) -> Result<[f64; 4]> {
    run_scenario("show", async |testbed| {
        build.serve(testbed, &[]).await?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        gather_in_lobby(players).await?;
        let link = ana.lobby().await?.link().await?;
        let pace = ["--presses", &PRESSES_A_SECOND.to_string()];
        let _bots =
            if count > 2 { Some(Crowd::start(testbed, &link, count - 2, &pace)?) } else { None };
        ana.lobby().await?.wait_for_number(count).await?;
        ben.browser().slow_processor_down(slowdown).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        press(players, timed).await
    })
}

/// Both pages press for a while. Returns the numbers of a row.
async fn press(players @ [host, guest]: &[Rc<Player>; 2], timed: Timed) -> Result<[f64; 4]> {
    let (presser, watcher) = match timed {
        Timed::Guest => (guest, host),
        Timed::Host => (host, guest),
    };
    for_each_player(players, async |player| player.record_presses(presser.name()).await).await?;
    let cores = for_each_player(players, async |player| {
        let before = player.work().await?;
        let began = Instant::now();
        player.browser().press_unevenly(SECONDS * PRESSES_A_SECOND, PRESSES_A_SECOND).await?;
        Ok(player.work().await?.since(before).processor.div_duration_f64(began.elapsed()))
    })
    .await?;
    let keys = presser.keys_pressed().await?;
    let own = presser.delays_after(&keys).await?;
    let other = watcher.delays_after(&keys).await?;
    Ok([percentile(&own, 50), percentile(&other, 50), percentile(&other, 95), cores.iter().sum()])
}
