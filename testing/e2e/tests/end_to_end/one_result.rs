//! What pages say of a match agrees with its result, and with each other. The result itself has quick tests in
//! `testing/sessions/tests/session/one_result.rs`.

use anyhow::{Result, ensure};
use e2e::{
    Device, Player, Role, Viewport, gather_in_lobby, round_length, run_test, run_test_alone,
    start_match, wait::until_page, wait_for_round,
};

const TV: Viewport = Viewport { width: 1280, height: 720, touch: false };

/// Checks the texts of the elements that match a selector. A marked number gets a star.
async fn check_texts(page: &Player, selector: &str, expected: &[&str]) -> Result<()> {
    let script = format!(
        "return [...document.querySelectorAll('{selector}')]
            .map(it => it.textContent + (it.querySelector('mark') ? '*' : ''))"
    );
    let texts: Vec<String> = page.browser().script(&script, vec![]).await?;
    ensure!(texts == expected, "{} shows {texts:?} in {selector}", page.name());
    Ok(())
}

async fn confirm_in_menu(player: &Player, entry: &str, answer: &str) -> Result<()> {
    player.browser().click_in_menu(Role::Button, entry).await?;
    player.browser().click(Role::Button, answer).await
}

/// Dee leaves without a press. She halves her team's score in the first round, and is not called to the second.
#[test]
fn three_browsers_and_a_television_show_the_same_numbers_after_a_player_has_left_her_team()
-> Result<()> {
    run_test_alone(async |testbed| {
        let [ana, cid, dee, tv] = testbed.players(["Ana", "Cid", "Dee", "TV"]).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let players @ [ana, ben, cid, dee] = &[ana, ben, cid, dee];
        gather_in_lobby(players).await?;
        tv.browser().set_viewport(TV).await?;
        tv.browser().open(&format!("{}/tv", ana.lobby().await?.link().await?)).await?;
        tv.lobby().await?;
        ana.lobby().await?.choose_more("Two teams").await?;
        let pages = [ana, ben, cid, &tv];

        start_match(players, 2, round_length::FAULT).await?;
        confirm_in_menu(dee, "Leave", "Leave").await?;
        for (player, score) in [(ana, 3), (ben, 5), (cid, 3)] {
            player.press_alternately(score).await?;
        }
        for page in pages {
            page.result().await?.wait_for_heading("Team Fox wins round 1").await?;
            check_texts(page, ".line-up strong", &["3", "2.5"]).await?;
        }
        ana.result().await?.next_round().await?;
        wait_for_round(&players[..3]).await?;
        for player in [ana, ben, cid] {
            player.press_alternately(3).await?;
        }
        ana.result().await?.to_the_podium().await?;

        for page in pages {
            page.podium().await?.wait_for_heading("Team Fox wins the match").await?;
            let rows = ["Team Fox", "3*", "3*", "6", "Team Owl", "2.5", "3*", "5.5"];
            check_texts(page, ".scorecard tbody :is(th, td)", &rows).await?;
            check_texts(page, ".step b", &["Score 5.5", "Score 6"]).await?;
        }
        for page in pages {
            page.inspect(&format!("6-podium-after-a-leaver-{}", page.name())).await?;
        }
        Ok(())
    })
}

#[test]
fn a_round_that_was_cut_short_is_no_challenge_and_a_guest_changes_her_name_on_the_podium()
-> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Calm Stoat"]).await?;
        start_match(players, 3, round_length::MANY_PRESSES).await?;
        ben.press_alternately(2).await?;
        ana.result().await?.next_round().await?;
        wait_for_round(players).await?;
        ben.press_alternately(6).await?;
        confirm_in_menu(ana, "End the match", "End it").await?;
        ben.podium().await?;

        ben.browser().click(Role::Button, "Challenge a friend").await?;
        ben.wait_for_text("of this match, with a score of 2.").await?;
        ben.browser().close_sheets().await?;

        ben.browser().open_menu().await?;
        ben.browser().click(Role::Button, "Change name and character").await?;
        ben.browser().fill(Role::Textbox, "Your name", "Bea").await?;
        ben.inspect("6-name-on-the-podium").await?;
        ben.browser().click(Role::Button, "Save").await?;
        ana.podium().await?.wait_for_heading("Bea wins the match").await
    })
}

#[test]
fn a_match_that_is_ended_in_its_first_round_shows_no_podium() -> Result<()> {
    const WATCH: &str = "window.hasSeenPodium = false;
        new MutationObserver(() => hasSeenPodium ||= document.body.textContent.includes('Nobody wins'))
            .observe(document.body, { subtree: true, childList: true, characterData: true })";
    run_test(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 3, round_length::LONGEST).await?;
        for player in players {
            player.browser().script::<()>(WATCH, vec![]).await?;
        }

        confirm_in_menu(ana, "End the match", "End it").await?;

        for player in players {
            player.lobby().await?;
            until_page(player, "hasSeenPodium === false").await?;
        }
        Ok(())
    })
}

mod slow {
    use super::*;

    #[test]
    fn the_table_of_nine_rounds_can_be_read_on_a_television() -> Result<()> {
        const SMALLEST_TYPE_AND_OVERFLOW: &str = "const card = document.querySelector('.scorecard');
            const sizes = [...card.querySelectorAll('th, td, .name')].map(it => parseFloat(getComputedStyle(it).fontSize));
            return [Math.min(...sizes), card.scrollWidth - card.clientWidth]";
        run_test(async |testbed| {
            let players @ [ana, _] = &testbed.game(["Ana", "Nimble Jackdaw"]).await?;
            let tv = testbed.player("TV", Device::Desktop).await?;
            tv.browser().set_viewport(TV).await?;
            tv.browser().open(&format!("{}/tv", ana.lobby().await?.link().await?)).await?;
            start_match(players, 9, 5).await?;
            ana.press_alternately(1).await?;
            for round in 2..=9 {
                ana.result().await?.next_round().await?;
                ana.wait_for_text(&format!("Nobody wins round {round}")).await?;
            }
            ana.result().await?.to_the_podium().await?;
            tv.podium().await?;

            tv.inspect("9-tv-nine-rounds").await?;
            let (smallest, overflow): (f64, f64) =
                tv.browser().script(SMALLEST_TYPE_AND_OVERFLOW, vec![]).await?;
            ensure!(smallest >= 16.0, "the smallest type has {smallest} pixels");
            ensure!(overflow <= 0.0, "{overflow} pixels of the table are cut off");
            Ok(())
        })
    }
}
