//! Paths between players at a server without a relay of its own: through a TURN server, through one that is
//! restarted, and none at all.

use std::rc::Rc;

use anyhow::{Result, ensure};
use e2e::{
    Coturn, Player, Testbed, gather_in_lobby,
    pages::{ResultRow, Score},
    round_length, run_test_alone, start_match,
    wait::{Poll, until},
    wait_for_result,
};
use tokio::try_join;

/// The lifetime of relays that coturn grants by default, in seconds.
const LIFETIME_S: u32 = 600;

/// Every browser connects through the relay only, and credentials are valid for five seconds. In a
/// game that is older than that, browsers renew their relays, and a third player joins.
#[test]
fn a_match_is_played_through_a_relay_with_credentials_that_expire() -> Result<()> {
    run_test_alone(async |testbed| {
        // Chromium renews a relay one minute before its end, so here after ten seconds.
        let coturn = Coturn::start(&testbed.path("coturn"), 70).await?;
        relay_only(testbed, &coturn, 5).await?;
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        wait_for_statistics(ben, "ms, relayed").await?;
        start_match(players, 1, round_length::INSPECTED).await?;
        try_join!(ana.press_alternately(10), ben.press_alternately(20))?;
        let rows = [ResultRow::of("Ben", 20, 20, 30), ResultRow::of("Ana", 10, 10, 0)];
        wait_for_result(players, "Ben wins round 1", 30, &rows).await?;
        until("a relay to be renewed with expired credentials", async || {
            let renewed = coturn.granted("REFRESH")?;
            Ok(Poll::ready_if(renewed > 0, renewed))
        })
        .await?;

        let link = ana.browser().address().await?;
        let [cat] = testbed.players(["Cat"]).await?;
        cat.request_to_join(&link).await?;
        cat.result().await?.wait_for_rows(30, &rows).await?;
        wait_for_statistics(&cat, "Ana: ").await?;
        wait_for_statistics(&cat, "ms, relayed").await?;
        ensure!(coturn.granted("ALLOCATE")? >= 3, "not every player has a relay");
        Ok(())
    })
}

/// All relays are lost in the middle of a round, as when a TURN server is restarted. ICE is restarted
/// before the players take each other for gone, so the host stays the host.
#[test]
fn a_path_that_dies_in_a_round_is_replaced() -> Result<()> {
    run_test_alone(async |testbed| {
        let mut coturn = Coturn::start(&testbed.path("coturn"), LIFETIME_S).await?;
        relay_only(testbed, &coturn, 600).await?;
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ben.press_alternately(5).await?;
        ana.round().await?.wait_for_score("Ben", Score::of(5, 5)).await?;
        coturn.replace(&testbed.path("second-coturn")).await?;
        try_join!(ana.press_alternately(5), ben.press_alternately(5))?;
        ana.round().await?.wait_for_score("Ben", Score::of(10, 10)).await?;
        ben.round().await?.wait_for_score("Ana", Score::of(5, 5)).await?;
        ensure!(coturn.granted("ALLOCATE")? >= 2, "the players do not use the new relay");
        for player in players {
            wait_for_statistics(player, "Host: Ana, term 1").await?;
        }
        Ok(())
    })
}

/// Ben’s browser may use relays only, and there are none: as between two networks whose routers let
/// nothing through.
#[test]
fn a_missing_path_is_explained() -> Result<()> {
    run_test_alone(async |testbed| {
        testbed.start_server(&["--no-relay".into()]).await?;
        let [ana, ben] = testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        ben.browser().open(&link.replace('#', "?relay#")).await?;
        ben.join_page().await?.join("Ben").await?;
        testbed.let_next_begin();
        let failure = ben.failure().await?;
        failure.wait_for_heading("No relay answers").await?;
        ensure!(failure.has_button("Try again").await?, "the page offers no way on");
        // The players would find a path if one was allowed.
        gather_in_lobby(&[Rc::clone(&ana), Rc::clone(&ben)]).await
    })
}

/// Starts a server that lets browsers connect through this relay only, with credentials that are valid
/// for some seconds. The test's players open its page.
async fn relay_only(testbed: &Testbed, coturn: &Coturn, credentials_s: u32) -> Result<()> {
    let mut options = coturn.server_options(credentials_s);
    options.extend(["--relay-only", "--no-relay"].map(String::from));
    testbed.start_server(&options).await.map(drop)
}

/// Opens the statistics, waits until they contain this text, and closes them.
async fn wait_for_statistics(player: &Player, text: &str) -> Result<()> {
    player.browser().press_statistics_key().await?;
    player.wait_for_statistics(text).await?;
    player.browser().press_statistics_key().await
}
