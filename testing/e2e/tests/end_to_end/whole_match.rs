//! A whole match, with an inspection of every page.

use std::rc::Rc;

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role, for_each_player, gather_in_lobby,
    pages::{ResultRow, Score},
    round_length, run_test_alone, wait_for_result, wait_for_round,
};

/// Two rounds and a podium without a reload of the page, and back to the lobby for another match.
#[test]
fn three_players_play_a_match() -> Result<()> {
    run_test_alone(async |testbed| {
        testbed.animate();
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let cat = testbed.player("Cat", Device::Desktop).await?;
        let players = &[Rc::clone(&ana), Rc::clone(&ben), Rc::clone(&cat)];
        for_each_player(players, async |player| player.open_landing_page().await.map(drop)).await?;
        inspect_all(players, "1-landing").await?;
        gather_in_lobby(players).await?;
        inspect_all(players, "2-lobby").await?;
        mark_page(players).await?;

        ana.lobby().await?.choose(2, round_length::INSPECTED).await?;
        ana.lobby().await?.start().await?;
        for_each_player(players, Player::countdown).await?;
        inspect_all(players, "3-countdown").await?;
        play_worked_example(players).await?;
        inspect_all(players, "5-result").await?;
        ana.result().await?.next_round().await?;
        play_second_round(players).await?;

        ana.result().await?.to_the_podium().await?;
        check_podium(players).await?;
        inspect_all(players, "6-podium").await?;
        ana.podium().await?.change_settings().await?;
        for_each_player(players, async |player| {
            player.lobby().await?.wait_for_players(&["Ana", "Ben", "Cat"]).await?;
            let marked: bool = player.browser().script("return marked === true", vec![]).await?;
            ensure!(marked, "the page was reloaded");
            Ok(())
        })
        .await?;
        ensure!(ana.lobby().await?.can_start().await?, "a second match can't be started");
        Ok(())
    })
}

/// Ana presses → twice and ← four times, Ben presses → five times and ← four times. Ben wins, and
/// takes the pot of seven. Cat presses nothing.
async fn play_worked_example(players @ [ana, ben, _]: &[Rc<Player>; 3]) -> Result<()> {
    wait_for_round(players).await?;
    ana.press(Right, 2).await?;
    ben.press(Right, 5).await?;
    ana.press(Left, 4).await?;
    ben.press(Left, 4).await?;
    for_each_player(players, async |player| {
        let round = player.round().await?;
        player.wait_for_canvas().await?;
        round.wait_for_score("Ana", Score::of(2, 4)).await?;
        round.wait_for_score("Ben", Score::of(5, 4)).await?;
        round.wait_for_score("Cat", Score::of(0, 0)).await
    })
    .await?;
    for paddle in ["Left", "Right"] {
        let inside = ben.browser().is_in_viewport(Role::Button, paddle).await?;
        ensure!(inside, "the paddle “{paddle}” is outside the phone’s viewport");
    }
    inspect_all(players, "4-playing").await?;
    let rows = [
        ResultRow::of("Ben", 5, 4, 7),
        ResultRow::of("Ana", 2, 4, 0),
        ResultRow::of("Cat", 0, 0, 0),
    ];
    wait_for_result(players, "Ben wins round 1", 7, &rows).await
}

/// Ben wins again, so that the points of two rounds are added.
async fn play_second_round(players @ [ana, ben, cat]: &[Rc<Player>; 3]) -> Result<()> {
    wait_for_round(players).await?;
    // A new round begins at zero.
    ana.round().await?.wait_for_score("Ben", Score::of(0, 0)).await?;
    cat.press_alternately(2).await?;
    ben.press_alternately(3).await?;
    let rows = [
        ResultRow::of("Ben", 3, 3, None),
        ResultRow::of("Cat", 2, 2, None),
        ResultRow::of("Ana", 0, 0, None),
    ];
    wait_for_result(players, "Ben wins round 2", 5, &rows).await
}

async fn check_podium(players: &[Rc<Player>; 3]) -> Result<()> {
    for_each_player(players, async |player| {
        let podium = player.podium().await?;
        podium.wait_for_heading("Ben wins the match").await?;
        let standings = podium.standings().await?;
        ensure!(standings[0] == ("Ben".to_owned(), 12), "{standings:?}");
        Ok(())
    })
    .await
    .map(drop)
}

/// Inspects the page of every player.
async fn inspect_all(players: &[Rc<Player>], name: &str) -> Result<()> {
    for_each_player(players, async |player| {
        player.inspect(&format!("{name}-{}", player.name().to_lowercase())).await
    })
    .await
    .map(drop)
}

/// Sets a variable that is lost if the page is reloaded.
async fn mark_page(players: &[Rc<Player>]) -> Result<()> {
    let mark = "window.marked = true";
    for_each_player(players, async |player| player.browser().script::<()>(mark, vec![]).await)
        .await
        .map(drop)
}
