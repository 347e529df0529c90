//! The code of six characters: who knocks, who is let in, and where a wrong code leads.

use anyhow::{Result, ensure};
use e2e::{Device, Player, Role, round_length, run_test, start_match, wait::until_page};

const ASK: &str = "Everybody with the link. Ask me about the code";
const EVERYBODY: &str = "Everybody with the link or the code";

#[test]
fn the_host_admits_one_who_has_the_code_and_turns_another_away() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let cid = testbed.player("Cid", Device::Desktop).await?;
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;

        let as_heard = format!(" {}-{} {}", &code[..2], &code[2..4], &code[4..]).to_lowercase();
        // The question is answered with one tap, although the host has a sheet open.
        ana.browser().click(Role::Button, "Menu").await?;
        ben.open_landing_page().await?.enter_code("Ben", &as_heard).await?;
        ben.wait_for_text("Waiting for the host to let you in").await?;
        until_page(&ben, "!document.body.innerText.includes('round')").await?;
        ben.inspect("3-knocking").await?;
        ana.wait_for_text("Ben wants to join").await?;
        ana.inspect("3-knock").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ana.browser().click(Role::Button, "Close").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        ensure!(
            ben.browser().address().await? == ana.browser().address().await?,
            "Ben has no link"
        );

        // The code outlasts a change of host.
        ana.lobby().await?.hand_over_to("Ben").await?;
        ben.wait_for_announcement("You are the host now").await?;
        ensure!(ben.lobby().await?.code().await? == code, "the code has changed");
        cid.open_landing_page().await?.enter_code("Cid", &code).await?;
        ben.browser().click(Role::Button, "Not now").await?;
        cid.failure().await?.wait_for_heading("The host has not let you in").await?;

        ben.lobby().await?.choose_more("Nobody new").await?;
        cid.failure().await?.click("Try again").await?;
        cid.wait_for_text("Nobody new gets in").await?;

        ben.lobby().await?.choose_more(EVERYBODY).await?;
        cid.failure().await?.click("Try again").await?;
        cid.lobby().await?.wait_for_players(&["Ana", "Ben", "Cid"]).await
    })
}

/// Waits until the host's settings show this choice of who may join.
async fn wait_for_admission(host: &Player, label: &str) -> Result<()> {
    let chosen = "document.querySelector('.door :checked + span')?.textContent";
    until_page(host, &format!("{chosen} === '{label}'")).await
}

#[test]
fn a_host_with_a_television_is_still_asked_after_a_reload_and_a_handover() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let [tv, eve] = &testbed.players(["TV", "Eve"]).await?;
        let link = ana.lobby().await?.link().await?;
        let code = ana.lobby().await?.code().await?;
        tv.browser().open(&format!("{link}/tv")).await?;
        wait_for_admission(ana, EVERYBODY).await?;
        ana.lobby().await?.choose_more(ASK).await?;
        wait_for_admission(ana, ASK).await?;

        ana.browser().reload().await?;
        wait_for_admission(ana, ASK).await?;
        eve.open_landing_page().await?.enter_code("Eve", &code).await?;
        ana.browser().click(Role::Button, "Not now").await?;
        eve.failure().await?.wait_for_heading("The host has not let you in").await?;

        ana.lobby().await?.hand_over_to("Ben").await?;
        wait_for_admission(ben, ASK).await?;
        eve.failure().await?.click("Try again").await?;
        ben.wait_for_text("Eve wants to join").await
    })
}

#[test]
fn a_game_that_admits_everybody_still_does_after_a_reload_and_a_handover() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let cid = testbed.player("Cid", Device::Phone).await?;
        let code = ana.lobby().await?.code().await?;
        ana.lobby().await?.choose_more(EVERYBODY).await?;
        wait_for_admission(ana, EVERYBODY).await?;

        ana.browser().reload().await?;
        wait_for_admission(ana, EVERYBODY).await?;
        ana.lobby().await?.hand_over_to("Ben").await?;
        wait_for_admission(ben, EVERYBODY).await?;
        cid.open_landing_page().await?.enter_code("Cid", &code).await?;

        cid.lobby().await?.wait_for_players(&["Ana", "Ben", "Cid"]).await
    })
}

#[test]
fn a_host_who_started_too_early_ends_the_round_for_a_friend_who_knocks() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let cid = testbed.player("Cid", Device::Phone).await?;
        let code = ana.lobby().await?.code().await?;
        let landing = cid.open_landing_page().await?;
        start_match(players, 3, round_length::LONGEST).await?;
        landing.enter_code("Cid", &code).await?;
        cid.wait_for_text("A round is running").await?;
        ana.browser().open_menu().await?;
        ana.inspect("4-menu-of-the-host").await?;
        ana.browser().click(Role::Button, "End the match").await?;
        ana.browser().click(Role::Button, "End it").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben", "Cid"]).await
    })
}

#[test]
fn the_next_round_waits_for_the_answer_to_a_friend_who_knocks() -> Result<()> {
    run_test(async |testbed| {
        let [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        let cid = testbed.player("Cid", Device::Phone).await?;
        let code = ana.lobby().await?.code().await?;
        ana.lobby().await?.choose(2, round_length::FEW_PRESSES).await?;
        ana.lobby().await?.choose_more("8 s").await?;
        cid.open_landing_page().await?.enter_code("Cid", &code).await?;
        ana.wait_for_text("Cid wants to join").await?;

        ana.lobby().await?.start().await?;
        until_page(ana, r"/Next round in \d\d/.test(document.body.innerText)").await?;
        ana.browser().click(Role::Button, "Let in").await?;

        cid.round().await?;
        until_page(&cid, "document.querySelector('.round[data-plays]')").await
    })
}

#[test]
fn a_code_ends_with_its_game_and_a_text_that_is_none_is_refused() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        ana.lobby().await?.leave().await?;
        ana.landing().await?;

        let landing = ben.open_landing_page().await?;
        landing.enter_code("Ben", &code[1..]).await?;
        let script =
            "return document.querySelector('.actions > form > [name=code]').validationMessage";
        let message: String = ben.browser().script(script, vec![]).await?;
        ensure!(message.starts_with("Enter the six characters"), "the field says “{message}”");

        landing.enter_code("Ben", &code).await?;
        ben.failure().await?.wait_for_heading("No game has this code right now").await?;
        ben.wait_for_text(&code[..3]).await?;
        ben.failure().await?.click("Enter another code").await?;
        ben.landing().await?;
        let field = "document.querySelector('.actions > form > [name=code]')";
        until_page(ben, &format!("{field}.value === '{code}'")).await?;
        ben.browser().find(Role::Button, "Join").await.map(drop)
    })
}

#[test]
fn a_wrong_code_for_a_television_is_corrected_in_the_televisions_form() -> Result<()> {
    run_test(async |testbed| {
        let tv = testbed.player("TV", Device::Desktop).await?;
        let field = "document.querySelector('dialog[open] [name=code]')";
        tv.open_landing_page().await?;
        tv.browser().click(Role::Button, "TV").await?;
        until_page(&tv, field).await?;
        let enter = format!("{field}.value = 'KTW482'; {field}.form.requestSubmit()");
        tv.browser().script::<()>(&enter, vec![]).await?;

        tv.failure().await?.click("Enter another code").await?;

        until_page(&tv, &format!("{field}?.value === 'KTW482'")).await
    })
}

#[test]
fn a_player_who_was_removed_by_mistake_gets_in_when_the_host_lets_her_in() -> Result<()> {
    run_test(async |testbed| {
        let [ana, cleo] = &testbed.game(["Ana", "Cleo"]).await?;
        ana.lobby().await?.manage("Cleo").await?;
        ana.browser().click(Role::Button, "Remove").await?;
        ana.browser().close_sheets().await?;
        cleo.failure().await?.wait_for_heading("You were removed").await?;
        let code = ana.lobby().await?.code().await?;

        cleo.open_landing_page().await?.enter_code("Cleo", &code).await?;
        ana.browser().click(Role::Button, "Let in").await?;

        cleo.lobby().await?.wait_for_players(&["Ana", "Cleo"]).await
    })
}
