//! A challenge: a link that holds a round, and whoever opens it plays against that round.

use anyhow::{Context, Result, ensure};
use e2e::{Player, Role, run_test};

/// Opens the challenge of the result that is shown, and returns its link.
async fn challenge(player: &Player) -> Result<String> {
    player.result().await?;
    player.browser().click(Role::Button, "Challenge a friend").await?;
    player.browser().find(Role::Textbox, "Link to your challenge").await?.value().await
}

#[test]
fn a_challenge_is_sent_and_answered() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.practise().await?;
        ana.press_alternately(7).await?;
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
