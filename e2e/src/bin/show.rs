//! Measures the game as a player meets it, for `cargo xtask bench show`: two real pages, and native bots for all other
//! players, beside two pages without a game.

use std::{rc::Rc, time::Duration};

use anyhow::Result;
use e2e::{
    Arrow::{Left, Right},
    Crowd, Player, connect_bare_pages, for_each_player, gather_in_lobby, named_story, percentile,
    print_table, round_length, start_match,
};
use serde_json::{Value, json};
use tokio::time::{interval, sleep};

/// The numbers of players; `None` for the pages without a game. Beyond 14, the guest may have no lane to show its count.
const PLAYERS: [Option<usize>; 4] = [None, Some(2), Some(8), Some(14)];

/// For how many seconds the lobby is idle, and then a guest presses.
const SECONDS: u32 = 10;

/// How often that guest presses, as the bots do.
const PRESSES_A_SECOND: u32 = 10;

const COLUMNS: [&str; 5] = [
    "players",
    "key to the other screen, median in ms",
    "the same, 95 %",
    "a guest's thread in a round, in % of a core",
    "the same in an idle lobby",
];

fn main() -> Result<()> {
    let rows = PLAYERS.into_iter().map(measure).collect::<Result<Vec<_>>>()?;
    print_table(&COLUMNS, &rows);
    Ok(())
}

fn measure(count: Option<usize>) -> Result<Value> {
    named_story("show", async |testbed| {
        let players @ [ana, _] = &testbed.players(["Ana", "Ben"]).await?;
        let Some(count) = count else {
            connect_bare_pages(players).await?;
            return press("bare pages", players, None).await;
        };
        gather_in_lobby(players).await?;
        let link = ana.lobby().await?.link().await?;
        let _bots =
            (count > 2).then(|| Crowd::start(testbed, &link, count - 2, &[])).transpose()?;
        ana.lobby().await?.wait_for_number(count).await?;
        let idle = idle_share(&players[1]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        press(&count.to_string(), players, Some(idle)).await
    })
}

async fn idle_share(player: &Player) -> Result<f64> {
    player.browser().wait_for_animations().await?;
    let before = player.work().await?;
    // Nothing may happen in this time, not even a question to the page.
    sleep(Duration::from_secs(SECONDS.into())).await;
    Ok(share(player.work().await?.since(before).page))
}

/// Ben presses for a while. Returns a row of the table.
async fn press(
    name: &str,
    players @ [ana, ben]: &[Rc<Player>; 2],
    idle: Option<f64>,
) -> Result<Value> {
    for_each_player(players, async |player| player.record_presses("Ben").await).await?;
    let (before, begun) = (ben.work().await?, tokio::time::Instant::now());
    let mut pace = interval(Duration::from_secs(1) / PRESSES_A_SECOND);
    for arrow in [Left, Right].into_iter().cycle().take((SECONDS * PRESSES_A_SECOND) as usize) {
        pace.tick().await;
        ben.press_all([arrow]).await?;
    }
    let thread = ben.work().await?.since(before).page.div_duration_f64(begun.elapsed()) * 100.0;
    let delays = ana.delays_after(&ben.keys_pressed().await?).await?;
    Ok(json!([name, percentile(&delays, 50), percentile(&delays, 95), thread, idle]))
}

fn share(time: Duration) -> f64 {
    time.as_secs_f64() / f64::from(SECONDS) * 100.0
}
