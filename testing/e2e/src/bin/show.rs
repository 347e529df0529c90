//! Measures the game as a player meets it, for `cargo xtask bench show`: two real pages, and native bots for all other
//! players, beside two pages without a game.

use std::{rc::Rc, time::Duration};

use anyhow::Result;
use e2e::{
    Arrow::{Left, Right},
    Build, Comparison, Crowd, Player, connect_bare_pages, for_each_player, gather_in_lobby,
    percentile, print_table, round_length, run_scenario, start_match,
};
use serde_json::{Value, json};
use tokio::time::{Instant, interval};

/// The number of players, and how many times slower than this one the guest's processor is. Beyond 16 players, the
/// guest may have no lane to show its count.
const ROUNDS: [(usize, u8); 4] = [(2, 1), (8, 1), (8, 3), (16, 1)];

/// For how many seconds the players press.
const SECONDS: u32 = 10;

/// How often each player presses.
const PRESSES_A_SECOND: u32 = 7;

const COLUMNS: [&str; 7] = [
    "pages",
    "players",
    "guest's processor",
    "key to own screen, median in ms",
    "key to the other screen, median in ms",
    "the same, 95 %",
    "processor of both browsers, in cores",
];

fn main() -> Result<()> {
    let comparison = Comparison::from_arguments();
    let mut rows = vec![run_scenario("show", async |testbed| {
        let players = &testbed.players(["Ana", "Ben"]).await?;
        connect_bare_pages(players).await?;
        Ok(row("bare pages", 2, 1, press(players).await?))
    })?];
    for &(count, slowdown) in comparison.choose(&ROUNDS[..], &ROUNDS[..2]) {
        for build in &comparison.builds {
            rows.push(row(
                &build.label("Seesaw"),
                count,
                slowdown,
                measure(build, count, slowdown)?,
            ));
        }
    }
    print_table(&COLUMNS, &rows);
    Ok(())
}

fn row(pages: &str, players: usize, slowdown: u8, numbers: [f64; 4]) -> Value {
    let processor = if slowdown == 1 { "full".to_owned() } else { format!("1/{slowdown}") };
    let round = [json!(pages), json!(players), json!(processor)];
    round.into_iter().chain(numbers.map(Value::from)).collect()
}

fn measure(build: &Build, count: usize, slowdown: u8) -> Result<[f64; 4]> {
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
        press(players).await
    })
}

/// Both pages press for a while. Returns the numbers of a row; the delays are those of the guest's keys.
async fn press(players @ [ana, ben]: &[Rc<Player>; 2]) -> Result<[f64; 4]> {
    for_each_player(players, async |player| player.record_presses("Ben").await).await?;
    let began = Instant::now();
    let costs = for_each_player(players, async |player| {
        let before = player.work().await?;
        let mut pace = interval(Duration::from_secs(1) / PRESSES_A_SECOND);
        for arrow in [Left, Right].into_iter().cycle().take((SECONDS * PRESSES_A_SECOND) as usize) {
            pace.tick().await;
            player.press_all([arrow]).await?;
        }
        Ok(player.work().await?.since(before).processor)
    })
    .await?;
    let cores = (costs[0] + costs[1]).div_duration_f64(began.elapsed());
    let keys = ben.keys_pressed().await?;
    let own = ben.delays_after(&keys).await?;
    let other = ana.delays_after(&keys).await?;
    Ok([percentile(&own, 50), percentile(&other, 50), percentile(&other, 95), cores])
}
