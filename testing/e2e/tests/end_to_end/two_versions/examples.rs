//! The released counter and mini game.

use anyhow::Result;
use e2e::{
    Player, Role, Testbed,
    example::{enter, wait_for_all, wait_for_status},
    run_test, run_test_alone,
};

use super::{RELEASED, Site, TODAY, check_build};
use crate::mini_game;

/// Checks which build the page has loaded, and adds to the count there.
async fn count(player: &Player, build: &str, times: usize) -> Result<()> {
    check_build(player, build).await?;
    for _ in 0..times {
        player.browser().click(Role::Button, "+").await?;
    }
    Ok(())
}

/// Two guests join the host, and go on when the host is closed.
async fn count_together(testbed: &Testbed, build: &str) -> Result<()> {
    let site = Site::serve(testbed, "shared-counter", build, &[]).await?;
    let [ana, ben, cat] = &testbed.players(["Ana", "Ben", "Cat"]).await?;
    let invitation = enter(ana, &site.address).await?;
    count(ana, build, 3).await?;
    enter(ben, &invitation).await?;
    count(ben, build, 2).await?;
    enter(cat, &invitation).await?;
    count(cat, build, 1).await?;
    wait_for_all(&[ana, ben, cat], 6).await?;

    ana.browser().close_tab().await?;
    count(ben, build, 1).await?;
    count(cat, build, 2).await?;
    wait_for_all(&[ben, cat], 9).await
}

#[test]
fn the_released_counter_works_with_todays_server() -> Result<()> {
    run_test(async |testbed| count_together(testbed, RELEASED).await)
}

#[test]
fn the_released_counter_works_with_todays_crates() -> Result<()> {
    run_test(async |testbed| count_together(testbed, TODAY).await)
}

/// The tab is alone in its room, so the count can only come from what the tab has saved.
#[test]
fn a_tab_that_saved_with_the_released_page_opens_with_todays() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::serve(testbed, "shared-counter", RELEASED, &[]).await?;
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let invitation = enter(ana, &site.address).await?;
        count(ana, RELEASED, 3).await?;
        wait_for_all(&[ana], 3).await?;

        site.deploy(TODAY)?;
        ana.browser().reload().await?;
        wait_for_status(ana, "connected").await?;
        count(ana, TODAY, 1).await?;
        wait_for_all(&[ana], 4).await?;
        enter(ben, &invitation).await?;
        wait_for_all(&[ana, ben], 4).await
    })
}

#[test]
fn the_released_mini_game_is_played_with_todays_crates() -> Result<()> {
    run_test_alone(async |testbed| {
        let site = Site::serve(testbed, "mini-game", TODAY, &[]).await?;
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        mini_game::enter(ana, &site.address).await?;
        mini_game::enter(ben, &ana.browser().address().await?).await?;

        mini_game::play_worked_example(ana, ben).await
    })
}
