//! The same short match in every engine and with every set of input devices.

use std::rc::Rc;

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Engine, Player, for_each_player, gather_in_lobby,
    pages::{ResultRow, Score},
    round_length, run_test, start_match, wait_for_result, wait_for_round,
};

#[test]
fn a_match_in_firefox() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player_in(Engine::Firefox, "Ana", Device::Desktop).await?;
        let ben = testbed.player_in(Engine::Firefox, "Ben", Device::Desktop).await?;
        play_match(&[ana, ben]).await
    })
}

#[test]
fn a_match_between_firefox_and_chromium() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player_in(Engine::Firefox, "Ana", Device::Desktop).await?;
        let ben = testbed.player_in(Engine::Chromium, "Ben", Device::Desktop).await?;
        play_match(&[ana, ben]).await
    })
}

/// A page that was opened over plain HTTP in a local network has no WebCrypto. Its key is made, used
/// and kept without it, and the player is the same one after a reload.
#[test]
fn a_match_between_plain_http_and_a_secure_context() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?.replace("127.0.0.1", "seesaw.test");
        ben.join_game(&link).await?.wait_for_players(&["Ana", "Ben"]).await?;
        let is_secure: bool = ben.browser().script("return isSecureContext", vec![]).await?;
        ensure!(!is_secure, "the test needs a page without WebCrypto");
        ben.browser().reload().await?;
        for player in players {
            player.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        }
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        play_worked_example(players).await
    })
}

#[test]
fn a_match_by_touch_alone() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        play_match(&[ana, ben]).await
    })
}

#[test]
fn a_match_by_keyboard_alone() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Keyboard).await?;
        let ben = testbed.player("Ben", Device::Keyboard).await?;
        play_match(&[ana, ben]).await
    })
}

/// Two rounds with the exact counts on both screens, the podium, and the next match.
async fn play_match(players @ [ana, ben]: &[Rc<Player>; 2]) -> Result<()> {
    gather_in_lobby(players).await?;
    // The driver takes several times as long for a tap as for a key.
    let taps = ana.browser().device() == Device::Phone;
    let length = if taps { round_length::MANY_PRESSES } else { round_length::FEW_PRESSES };
    start_match(players, 2, length).await?;
    play_worked_example(players).await?;
    ana.result().await?.next_round().await?;
    press_both_at_once(players).await?;
    ana.result().await?.to_the_podium().await?;
    for_each_player(players, async |player| {
        let podium = player.podium().await?;
        podium.wait_for_heading("Ben wins the match").await?;
        let standings = podium.standings().await?;
        ensure!(standings == [("Ben".to_owned(), 7), ("Ana".to_owned(), 4)], "{standings:?}");
        Ok(())
    })
    .await?;
    ana.podium().await?.play_again().await?;
    wait_for_round(players).await?;
    ben.press(Left, 1).await?;
    ana.round().await?.wait_for_score("Ben", Score::of(0, 1)).await
}

/// Ana presses → twice and ← four times, Ben presses → five times and ← four times. Ben wins, and
/// takes the pot of seven.
async fn play_worked_example(players @ [ana, ben]: &[Rc<Player>; 2]) -> Result<()> {
    tokio::try_join!(ana.press(Right, 2), ben.press(Right, 5))?;
    tokio::try_join!(ana.press(Left, 4), ben.press(Left, 4))?;
    for_each_player(players, async |player| {
        let round = player.round().await?;
        player.wait_for_paint(&[(".pot", "--glass"), (".lane .course", "--body")]).await?;
        round.wait_for_score("Ana", Score::of(2, 4)).await?;
        round.wait_for_score("Ben", Score::of(5, 4)).await
    })
    .await?;
    let rows = [ResultRow::of("Ben", 5, 4, 7), ResultRow::of("Ana", 2, 4, 0)];
    wait_for_result(players, "Ben wins round 1", 7, &rows).await
}

/// Two keys, or two fingers, that go down at the same time both count.
async fn press_both_at_once(players @ [ana, ben]: &[Rc<Player>; 2]) -> Result<()> {
    wait_for_round(players).await?;
    ana.press_both(4).await?;
    ben.press(Left, 1).await?;
    let rows = [ResultRow::of("Ana", 4, 4, None), ResultRow::of("Ben", 0, 1, None)];
    wait_for_result(players, "Ana wins round 2", 4, &rows).await
}
