//! The released game and today's, on today's server. They speak different protocols, and their pages must say so.

use std::{
    env,
    path::{Path, PathBuf},
    rc::Rc,
};

use anyhow::{Context, Result};
use e2e::{
    Arrow::{Left, Right},
    Player, Testbed,
    pages::ResultRow,
    round_length, run_test, run_test_alone, start_match,
    wait::{Poll, until},
    wait_for_result, wait_for_round,
};

use crate::service_worker::{Build, DIST};

const ANOTHER_VERSION: &str = "Another version of the game";

fn released() -> Result<PathBuf> {
    env::var_os("SEESAW_RELEASED_APP").map(PathBuf::from).context("run this by `cargo xtask`")
}

async fn serve(testbed: &Testbed, app: &Path) -> Result<Build> {
    let site = Build(testbed.path("site"));
    site.upload(app)?;
    e2e::Build::Other(site.0.clone()).serve(testbed, &[]).await?;
    Ok(site)
}

async fn join_across_versions(testbed: &Testbed, of_host: &Path, of_guest: &Path) -> Result<()> {
    let site = serve(testbed, of_host).await?;
    let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
    let link = ana.start_game().await?;

    site.upload(of_guest)?;
    ben.request_to_join(&link).await?;

    ben.failure().await?.wait_for_heading(ANOTHER_VERSION).await?;
    ana.lobby().await?.wait_for_players(&["Ana"]).await
}

#[test]
fn a_guest_of_today_reads_that_the_released_host_has_another_version() -> Result<()> {
    run_test(async |testbed| join_across_versions(testbed, &released()?, DIST.as_ref()).await)
}

#[test]
fn a_released_guest_reads_that_the_host_of_today_has_another_version() -> Result<()> {
    run_test(async |testbed| join_across_versions(testbed, DIST.as_ref(), &released()?).await)
}

/// Ana hosts a released game, and Ben wins its first round. Then the site is upgraded, and both reload in this order.
async fn upgrade_during_a_match(testbed: &Testbed, order: [usize; 2]) -> Result<()> {
    let site = serve(testbed, &released()?).await?;
    let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
    start_match(players, 3, round_length::INSPECTED).await?;
    ana.press(Right, 2).await?;
    ana.press(Left, 4).await?;
    ben.press(Right, 5).await?;
    ben.press(Left, 4).await?;
    let first_round = [ResultRow::of("Ben", 5, 4, 7), ResultRow::of("Ana", 2, 4, 0)];
    wait_for_result(players, "Ben wins round 1", 7, &first_round).await?;

    site.upload(DIST.as_ref())?;
    let [first, second] = order.map(|index| &players[index]);
    first.browser().reload().await?;
    // Either page may be the guest by now. If neither says so, the game has split in silence.
    let refused = wait_for_one(players, ANOTHER_VERSION).await?;
    second.browser().reload().await?;
    if Rc::ptr_eq(refused, first) {
        first.browser().reload().await?;
    }

    wait_for_result(players, "Ben wins round 1", 7, &first_round).await?;
    wait_for_one(players, "Next round").await?.result().await?.next_round().await?;
    wait_for_round(players).await?;
    ana.press_alternately(3).await?;
    ben.press_alternately(1).await?;
    let second_round = [ResultRow::of("Ana", 3, 3, 4), ResultRow::of("Ben", 1, 1, 7)];
    wait_for_result(players, "Ana wins round 2", 4, &second_round).await
}

/// Waits until one of the players sees this text, and returns that player.
async fn wait_for_one<'a>(players: &'a [Rc<Player>], text: &str) -> Result<&'a Rc<Player>> {
    until(format!("a player to see “{text}”"), async || {
        let mut seen = Vec::new();
        for player in players {
            let page = player.text().await?;
            if page.contains(text) {
                return Ok(Poll::Ready(player));
            }
            seen.push(page);
        }
        Ok(Poll::Pending(format!("{seen:?}")))
    })
    .await
}

#[test]
fn a_match_goes_on_with_its_points_after_the_guest_and_then_the_host_upgrade() -> Result<()> {
    run_test_alone(async |testbed| upgrade_during_a_match(testbed, [1, 0]).await)
}

#[test]
fn a_match_goes_on_with_its_points_after_the_host_and_then_the_guest_upgrade() -> Result<()> {
    run_test_alone(async |testbed| upgrade_during_a_match(testbed, [0, 1]).await)
}
