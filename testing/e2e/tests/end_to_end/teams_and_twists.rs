//! Matches with teams, and with each of the twists. Their rules have quick tests in
//! `testing/sessions/tests/session/teams_and_twists.rs`.

use anyhow::Result;
use e2e::{
    Arrow::{Left, Right},
    Role,
    pages::Score,
    round_length, run_test, run_test_alone, start_match,
    wait::until_page,
    wait_for_round,
};

/// Ana scores most, but her team mate scores nothing, so that Ben's team has the better average.
#[test]
fn the_better_average_wins_between_teams() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben, cid] = &testbed.game(["Ana", "Ben", "Cid"]).await?;
        ana.lobby().await?.open_settings().await?;
        ana.lobby().await?.choose_more("Two teams").await?;
        ben.lobby().await?.choose_team("Team Owl").await?;
        // The settings stay open, although a button has come beside them.
        ana.browser().click(Role::Button, "Close").await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ana.press_alternately(3).await?;
        ben.press_alternately(2).await?;
        cid.result().await?.wait_for_heading("Team Owl wins round 1").await?;
        cid.wait_for_text("Average score 2 to 1.5").await?;
        ana.result().await?.to_the_podium().await?;
        ben.podium().await?.wait_for_heading("Team Owl wins the match").await
    })
}

/// A Party match of one round has only its final. The light may stop any of Ana's presses, so her score varies.
#[test]
fn the_table_of_a_party_match_adds_up_to_the_score_of_the_winning_team() -> Result<()> {
    const ADDS_UP: &str = "(() => {
        const { cells } = document.querySelector('.scorecard [data-me]');
        const final = cells[1].textContent;
        const total = cells[2].textContent;
        const step = document.querySelector('.steps [data-place=\"1\"] b').textContent;
        return final.endsWith('×2') && 2 * parseFloat(final) === Number(total) && step === `Score ${total}`;
    })()";
    run_test_alone(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        ana.lobby().await?.choose_more("Two teams").await?;
        ana.wait_for_text("Two teams.").await?;
        ana.lobby().await?.choose_party_without_mix().await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ana.press_alternately(8).await?;
        testbed.let_next_begin();
        ana.result().await?.to_the_podium().await?;
        ana.podium().await?;
        until_page(ana, ADDS_UP).await?;
        ana.inspect("6-podium-of-teams").await
    })
}

#[test]
fn a_match_waits_for_a_team_that_has_left_and_its_host_can_end_it() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben, cid] = &testbed.game(["Ana", "Ben", "Cid"]).await?;
        ana.lobby().await?.choose_more("Two teams").await?;
        ben.lobby().await?.choose_team("Team Owl").await?;
        start_match(players, 2, round_length::FEW_PRESSES).await?;
        ben.press_alternately(2).await?;
        ben.browser().click_in_menu(Role::Button, "Leave").await?;
        ben.browser().click(Role::Button, "Leave").await?;
        for player in [cid, ana] {
            player.wait_for_text("Nobody of Team Owl is here").await?;
            let once = "document.body.innerText.split('Waiting for another player').length === 2";
            until_page(player, once).await?;
        }
        ana.inspect("5-team-left").await?;
        ana.browser().click(Role::Button, "End the match").await?;
        ana.browser().click(Role::Button, "End it").await?;
        cid.podium().await.map(drop)
    })
}

/// The second match has a blind finish. That leaves the players only a part of the round, so no other test runs
/// beside this one until then.
#[test]
fn the_host_tries_a_twist_after_a_match() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ana.press_alternately(1).await?;
        ana.result().await?.to_the_podium().await?;

        ana.podium().await?.try_twist("Blind finish").await?;
        wait_for_round(players).await?;
        ben.press_all([Left, Right]).await?;
        ana.round().await?.wait_for_score("Ben", Score::of(1, 1)).await?;
        ana.wait_for_text("Nobody sees the scores now").await?;
        testbed.let_next_begin();
        ana.result().await?.wait_for_heading("Ben wins round 1").await?;
        ana.result().await?.to_the_podium().await?;
        ben.wait_for_text("Matches won: ").await
    })
}

#[test]
fn the_fastest_so_far_starts_later() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        ana.lobby().await?.choose_party_without_mix().await?;
        start_match(players, 3, round_length::FEW_PRESSES).await?;
        ben.press_alternately(1).await?;
        ana.result().await?.next_round().await?;
        ben.wait_for_text("Fastest so far: you start later").await?;
        ben.wait_for_text("Go!").await?;
        ben.press(Left, 1).await?;
        ana.round().await?.wait_for_score("Ben", Score::of(0, 1)).await
    })
}
