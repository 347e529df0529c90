//! A challenge: a link that holds a round, and whoever opens it plays against that round.

use anyhow::{Context, Result, ensure};
use e2e::{Player, Role, run_test, start_match};

/// Opens the challenge of the result or the podium, and returns its link.
async fn challenge(player: &Player) -> Result<String> {
    player.browser().click(Role::Button, "Challenge a friend").await?;
    player.browser().find(Role::Textbox, "Link to your challenge").await?.value().await
}

#[test]
fn a_challenge_is_sent_and_answered() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.practise().await?;
        ana.press_alternately(7).await?;
        ana.result().await?;
        let link = challenge(ana).await?;
        ana.inspect("5-challenge").await?;
        ensure!(link.len() < 1_500, "the link has {} letters", link.len());

        ben.browser().open(&link).await?;
        ben.wait_for_text("Ana has a score of 7. Beat that!").await?;
        ben.inspect("5-challenged").await?;
        ben.browser().fill(Role::Textbox, "Your name", "Ben").await?;
        ben.browser().click(Role::Button, "Start").await?;
        ben.round().await?;
        ben.press_alternately(9).await?;
        ben.result().await?;
        let answer = challenge(ben).await?;
        let rows = ben.result().await?.rows().await?;
        let ghost = rows.iter().find(|row| row.player == "Ana").context("no ghost has played")?;
        ensure!((ghost.left, ghost.right) == (7, 7), "{rows:?}");
        ensure!(rows[0].player == "Ben" && rows[0].balanced == 9, "{rows:?}");

        ben.browser().close_sheets().await?;
        ben.result().await?.wait_for_heading("You win the round").await?;
        ben.inspect("5-answered").await?;

        ana.browser().open(&answer).await?;
        ana.wait_for_text("Ben has a score of 9. Beat that!").await?;
        ana.browser().open(&answer[..answer.len() - 9]).await?;
        ana.failure().await?.wait_for_heading("This challenge can’t be read").await
    })
}

#[test]
fn a_reload_of_the_podium_keeps_the_challenge_until_the_next_match() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, 5).await?;
        ben.press_alternately(2).await?;
        ana.result().await?.to_the_podium().await?;
        let link = challenge(ben).await?;

        ben.browser().reload().await?;
        ensure!(challenge(ben).await? == link, "the challenge has changed");

        ben.browser().close_sheets().await?;
        ana.wait_for_text("0 of 1 ready").await?;
        ana.podium().await?.play_again().await?;
        ana.result().await?.to_the_podium().await?;
        ben.podium().await?;
        let is_offered = ben.browser().is_visible(Role::Button, "Challenge a friend").await?;
        ensure!(!is_offered, "the round of the last match is still offered");
        Ok(())
    })
}

#[test]
fn the_challenge_after_a_poor_round_holds_the_best_round() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.practise().await?;
        ana.press_alternately(7).await?;
        ana.result().await?;

        ana.open_landing_page().await?;
        ana.practise().await?;
        ana.press_alternately(2).await?;
        ana.result().await?;
        let link = challenge(ana).await?;

        ana.wait_for_text("your best round, with a score of 7").await?;
        ben.browser().open(&link).await?;
        ben.wait_for_text("Ana has a score of 7. Beat that!").await
    })
}
