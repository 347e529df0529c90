//! Faults of players, networks and machines in the middle of a round. After each, every screen
//! shows the same result, with exactly the presses that were made.

use std::rc::Rc;

use anyhow::{Result, ensure};
use e2e::{
    Gap, Player, Testbed, for_each_player, gather_in_lobby,
    pages::{ResultRow, Score},
    print_measurement, round_length, run_test_alone, start_match, wait_for_result,
};
use tokio::try_join;

/// How long the other players' scores may stand still when the host closes its tab or is killed, in
/// animation frames: two seconds at 60 frames a second. The goal is under one second. A longer gap means
/// that the guests received no goodbye and did not agree that the host is silent, so that they waited
/// until a ping was unanswered for two seconds (`PING_TIMEOUT`).
///
/// The limit counts frames because a busy machine stretches the time of everything, and draws fewer
/// frames in that time. So on a busy machine this can miss a bug but can't report one that is not
/// there.
const MAX_FRAMES_WITHOUT_HOST: u64 = 120;

#[test]
fn the_host_closes_its_tab() -> Result<()> {
    run_test_alone(async |testbed| {
        let gap =
            play_on_without_host(testbed, async |ana| ana.browser().close_tab().await).await?;
        print_measurement(&format!("scores stood still for {gap} when the host closed its tab"))?;
        ensure!(gap.frames < MAX_FRAMES_WITHOUT_HOST, "scores stood still for {gap}");
        Ok(())
    })
}

#[test]
fn the_host_is_killed() -> Result<()> {
    run_test_alone(async |testbed| {
        let gap = play_on_without_host(testbed, async |ana| ana.browser().kill()).await?;
        print_measurement(&format!("scores stood still for {gap} when the host was killed"))?;
        ensure!(gap.frames < MAX_FRAMES_WITHOUT_HOST, "scores stood still for {gap}");
        Ok(())
    })
}

#[test]
fn the_host_is_suspended_and_comes_back() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben, cat] = &testbed.game(["Ana", "Ben", "Cat"]).await?;
        start_match(players, 1, round_length::FAULT).await?;
        ana.press_alternately(5).await?;
        ben.round().await?.wait_for_score("Ana", Score::of(5, 5)).await?;
        ana.browser().suspend()?;
        try_join!(ben.press_alternately(10), cat.press_alternately(10))?;
        ben.wait_for_announcement("You are the host now").await?;
        try_join!(ben.press_alternately(10), cat.press_alternately(5))?;
        ana.browser().resume()?;
        ana.wait_for_announcement("Ben is the host now").await?;
        ana.press_alternately(5).await?;
        check_results(testbed, players, &[("Ben", 20), ("Cat", 15), ("Ana", 10)]).await
    })
}

#[test]
fn a_guest_reloads_and_then_the_host() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben, cat] = &testbed.game(["Ana", "Ben", "Cat"]).await?;
        start_match(players, 1, round_length::MANY_PRESSES).await?;
        let reloading = async {
            for player in [ben, ana] {
                player.press_alternately(10).await?;
                player.browser().reload().await?;
                player.round().await?;
                player.press_alternately(5).await?;
            }
            ben.press_alternately(3).await
        };
        try_join!(reloading, cat.press_alternately(30))?;
        check_results(testbed, players, &[("Cat", 30), ("Ben", 18), ("Ana", 15)]).await
    })
}

#[test]
fn a_guest_is_offline_for_five_seconds() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben, cat] = &testbed.players(["Ana", "Ben", "Cat"]).await?;
        ben.browser().enable_network_emulation().await?;
        ben.browser().ignore_console("net::ERR_INTERNET_DISCONNECTED");
        gather_in_lobby(players).await?;
        start_match(players, 1, round_length::FAULT).await?;
        let going_offline = async {
            ben.press_alternately(10).await?;
            ana.round().await?.wait_for_score("Ben", Score::of(10, 10)).await?;
            ben.browser().set_offline(true).await?;
            let left = ben.round().await?.time_left().await?;
            ben.press_alternately(10).await?;
            ben.round().await?.wait_for_time_left(left - 5).await?;
            let seen = ana.round().await?.score("Ben").await?;
            ensure!(seen == Some(Score::of(10, 10)), "Ben was not offline: {seen:?}");
            ben.browser().set_offline(false).await?;
            ben.press_alternately(10).await
        };
        try_join!(ana.press_alternately(40), going_offline, cat.press_alternately(35))?;
        check_results(testbed, players, &[("Ana", 40), ("Cat", 35), ("Ben", 30)]).await
    })
}

/// The host disappears through `disappear` while three guests press. Returns the longest time for
/// which the scores of the other guests stood still on the screen of any of them.
async fn play_on_without_host(
    testbed: &Testbed,
    disappear: impl AsyncFn(&Player) -> Result<()>,
) -> Result<Gap> {
    let players @ [ana, ben, cat, dan] = &testbed.game(["Ana", "Ben", "Cat", "Dan"]).await?;
    start_match(players, 1, round_length::MANY_PRESSES).await?;
    ana.press_alternately(5).await?;
    ben.round().await?.wait_for_score("Ana", Score::of(5, 5)).await?;
    ben.record_score_changes(&["Cat", "Dan"]).await?;
    cat.record_score_changes(&["Ben", "Dan"]).await?;
    dan.record_score_changes(&["Ben", "Cat"]).await?;
    let disappearing = async {
        // When Ana sees these presses the guests are in the middle of theirs.
        ana.round().await?.wait_for_presses("Dan", 20).await?;
        disappear(ana).await
    };
    try_join!(
        disappearing,
        ben.press_alternately(40),
        cat.press_alternately(38),
        dan.press_alternately(36)
    )?;
    // Ben has been present for the longest time after Ana, so Ben is the successor.
    ben.wait_for_announcement("You are the host now").await?;
    let guests = &players[1..];
    let gaps = for_each_player(guests, Player::longest_score_gap).await?;
    check_results(testbed, guests, &[("Ben", 40), ("Cat", 38), ("Dan", 36), ("Ana", 5)]).await?;
    Ok(gaps.into_iter().max_by_key(|gap| gap.frames).expect("there are three guests"))
}

/// Checks that all these screens show the same result: of each player the number of presses of
/// either key, in descending order. The next test begins while this one waits for the end of the round.
async fn check_results(
    testbed: &Testbed,
    players: &[Rc<Player>],
    presses: &[(&str, u64)],
) -> Result<()> {
    testbed.let_next_begin();
    let pot: u64 = presses.iter().map(|&(_, times)| times).sum();
    let winner = presses[0].0;
    let row = |&(name, times): &(&str, u64)| {
        ResultRow::of(name, times, times, if name == winner { pot } else { 0 })
    };
    let rows: Vec<ResultRow> = presses.iter().map(row).collect();
    wait_for_result(players, &format!("{winner} wins round 1"), pot, &rows).await
}
