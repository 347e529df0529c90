//! The first minute of a visitor who is alone, and of two people at one device.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Role,
    pages::Score,
    run_test, start_match,
    wait::until_page,
};

fn a_lone_visitor_plays(device: Device) -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", device).await?;
        ana.open_landing_page().await?;
        ana.press_all([Left; 3]).await?;
        ana.wait_for_text("Score 0: the smaller side counts").await?;
        ana.inspect("1-landing-hammered").await?;
        ana.press_all([Right]).await?;
        ana.round().await?;
        ana.press_alternately(4).await?;
        let rows = ana.result().await?.rows().await?;
        let bots = rows.iter().filter(|row| row.player.starts_with("Bot ")).count();
        ensure!(rows.len() == 4, "{rows:?}");
        ensure!(bots == 3, "{rows:?}");
        ana.wait_for_text("Your first score").await?;
        ana.browser().click(Role::Button, "Turn sound on").await?;
        until_page(&ana, "'seesaw.sounds' in localStorage && !document.querySelector('.offer')")
            .await?;

        ana.browser().click(Role::Button, "Play again").await?;
        ana.countdown().await?;
        until_page(&ana, "document.querySelector('[data-player-name=\"Your best round\"]')")
            .await?;
        ana.browser().click_in_menu(Role::Button, "Play with friends").await?;
        ana.lobby().await?.leave().await?;
        ana.landing().await?;
        ana.wait_for_text("Your best: 4").await
    })
}

#[test]
fn a_lone_visitor_learns_the_rule_and_races_bots_with_keys() -> Result<()> {
    a_lone_visitor_plays(Device::Desktop)
}

#[test]
fn a_lone_visitor_learns_the_rule_and_races_bots_with_taps() -> Result<()> {
    a_lone_visitor_plays(Device::Phone)
}

#[test]
fn two_people_duel_at_one_keyboard() -> Result<()> {
    run_test(async |testbed| {
        let both = testbed.player("Both", Device::Desktop).await?;
        both.open_landing_page().await?;
        both.browser().click(Role::Link, "Two players").await?;
        both.lobby().await?;
        testbed.server().kill()?;
        both.browser().type_characters("ad").await?;
        both.inspect("1-duel").await?;
        both.press_all([Left, Right]).await?;
        let round = both.round().await?;
        both.browser().type_characters("adadadadd").await?;
        both.press_all([Left, Right, Left, Right, Left, Left]).await?;
        round.wait_for_score("Square", Score::of(5, 4)).await?;
        round.wait_for_score("Star", Score::of(2, 4)).await?;
        both.result().await?.wait_for_heading("Square wins round 1").await?;
        both.wait_for_text("Square leads by 7 points").await
    })
}

#[test]
fn a_host_plays_bots_until_the_round_in_which_a_friend_arrives_is_over() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        ben.browser().open(&link).await?;
        ben.browser().fill(Role::Textbox, "Your name", "Ben").await?;
        ana.browser().click(Role::Button, "Play against bots meanwhile").await?;
        ben.browser().click(Role::Button, "Join").await?;
        ben.lobby().await?.ready().await?;
        ana.wait_for_announcement("Ben joined").await?;
        ana.wait_for_announcement("You scored 0").await?;
        ana.lobby().await?.start().await?;
        ana.wait_for_text("Round 1 of 3").await
    })
}

#[test]
fn a_host_who_closed_the_page_comes_back_and_invites_a_latecomer() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let code = ana.lobby().await?.code().await?;
        start_match(players, 2, 5).await?;
        ana.press_alternately(2).await?;
        ben.result().await?;
        ana.browser().open(&format!("{}404.html", testbed.server().address())).await?;
        ana.browser().script::<()>("sessionStorage.clear()", vec![]).await?;
        ana.open_landing_page().await?;
        ana.browser().click(Role::Button, "Back to your game").await?;
        ana.wait_for_text("You lead by 2 points").await?;
        ana.browser().open_menu().await?;
        ana.wait_for_text(&format!("{} {}", &code[..3], &code[3..])).await?;
        ana.browser().find(Role::Button, "Copy link").await.map(drop)
    })
}

#[test]
fn a_solo_round_never_says_that_it_reaches_a_server_or_a_host() -> Result<()> {
    const RECORD: &str = "window.seen = new Set();
        new MutationObserver(() => seen.add(document.querySelector('[data-layout=connecting]')?.textContent ?? ''))
            .observe(document, { childList: true, subtree: true, characterData: true })";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().add_preload_script(RECORD).await?;

        ana.start_practice(1).await?;

        let seen: String = ana.browser().script("return [...seen].join()", vec![]).await?;
        ensure!(seen.contains("Loading the game"), "the page has said: {seen}");
        ensure!(!seen.contains("server") && !seen.contains("host"), "the page has said: {seen}");
        Ok(())
    })
}
