//! Steps that several players take together.

use std::rc::Rc;

use anyhow::{Context, Result};
use futures_util::future::try_join_all;

use crate::{pages::ResultRow, player::Player};

/// Runs `action` for all players concurrently, and returns the values in the order of the players.
///
/// # Errors
/// The first error of any player, with that player's name.
pub async fn for_each_player<T>(
    players: &[Rc<Player>],
    action: impl AsyncFn(&Player) -> Result<T>,
) -> Result<Vec<T>> {
    let action = &action;
    let actions =
        players.iter().map(async |player| action(player).await.context(player.name().to_owned()));
    try_join_all(actions).await
}

/// Brings players into one lobby. The first is the host; the others join in this order.
pub async fn gather_in_lobby(players: &[Rc<Player>]) -> Result<()> {
    let [host, guests @ ..] = players else { return Ok(()) };
    let link = host.start_game().await?;
    let names: Vec<&str> = players.iter().map(|player| player.name()).collect();
    for (index, guest) in guests.iter().enumerate() {
        guest.join_game(&link).await?.wait_for_players(&names[..index + 2]).await?;
    }
    for player in players {
        player.lobby().await?.wait_for_players(&names).await?;
    }
    Ok(())
}

/// The first player, who hosts, starts a match of this many rounds, each of this many seconds. Waits for the
/// first one.
pub async fn start_match(players: &[Rc<Player>], rounds: u8, seconds: u8) -> Result<()> {
    let lobby = players[0].lobby().await?;
    lobby.choose(rounds, seconds).await?;
    lobby.start().await?;
    wait_for_round(players).await
}

/// Waits until a round runs on the screens of all players.
pub async fn wait_for_round(players: &[Rc<Player>]) -> Result<()> {
    for_each_player(players, async |player| player.round().await.map(drop)).await.map(drop)
}

/// Waits until the screens of all players show this result of a round.
pub async fn wait_for_result(
    players: &[Rc<Player>],
    heading: &str,
    pot: u64,
    rows: &[ResultRow],
) -> Result<()> {
    for_each_player(players, async |player| {
        let result = player.result().await?;
        result.wait_for_heading(heading).await?;
        result.wait_for_rows(pot, rows).await
    })
    .await
    .map(drop)
}
