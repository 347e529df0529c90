//! Lets two browsers play a round at the address that is its argument, for `cargo xtask installations`.

use std::env;

use anstream::println;
use anyhow::{Context, Result};
use e2e::{pages::ResultRow, round_length, run_scenario, start_match, wait_for_result};
use tokio::try_join;

fn main() -> Result<()> {
    let address = env::args().nth(1).context("name the address of the game's page")?;
    run_scenario("round", async |testbed| {
        testbed.set_home(&address);
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            // A page of `trunk serve` listens for the next build, which only trunk's own port tells.
            player.browser().ignore_console(".well-known/trunk/ws");
        }
        e2e::gather_in_lobby(players).await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        try_join!(ana.press_alternately(3), ben.press_alternately(5))?;
        let rows = [ResultRow::of("Ben", 5, 5, 8), ResultRow::of("Ana", 3, 3, 0)];
        wait_for_result(players, "Ben wins round 1", 8, &rows).await
    })?;
    println!("two browsers played a round at {address}");
    Ok(())
}
