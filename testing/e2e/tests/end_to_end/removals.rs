//! A removal holds against the same browser, until the host lets that person in again.

use anyhow::{Result, ensure};
use e2e::{Device, Player, Role, run_test, wait::until_page};

const ASKS_AGAIN: &str = "was removed and wants to join again";

async fn remove(host: &Player, name: &str) -> Result<()> {
    host.lobby().await?.manage(name).await?;
    host.browser().click(Role::Button, "Remove").await?;
    host.browser().close_sheets().await
}

async fn close_game(player: &Player) -> Result<()> {
    player.browser().new_tab().await?;
    player.browser().close_other_tabs().await
}

#[test]
fn a_removed_player_who_opens_the_link_in_a_new_tab_must_ask_the_host() -> Result<()> {
    run_test(async |testbed| {
        let [ana, pest] = &testbed.game(["Ana", "Pest"]).await?;
        let link = ana.lobby().await?.link().await?;
        let code = ana.lobby().await?.code().await?;
        ana.lobby().await?.choose_more("Everybody with the link or the code").await?;
        remove(ana, "Pest").await?;
        pest.failure().await?.wait_for_heading("You were removed").await?;

        pest.browser().new_tab().await?;
        pest.browser().open(&link).await?;
        pest.join_page().await?;
        ensure!(!pest.text().await?.contains("Continue"), "the removed player is offered");
        pest.join_page().await?.join("Pest").await?;
        ana.wait_for_text(ASKS_AGAIN).await?;
        pest.wait_for_text("Waiting for the host to let you in").await?;
        pest.inspect("3-knocking-after-removal").await?;
        ana.browser().click(Role::Button, "Not now").await?;
        pest.failure().await?.wait_for_heading("You were removed").await?;

        // The code lets everybody else in unasked.
        pest.open_landing_page().await?.enter_code("Pest", &code).await?;
        ana.wait_for_text(ASKS_AGAIN).await?;
        ana.lobby().await?.wait_for_players(&["Ana"]).await?;
        ana.browser().click(Role::Button, "Let in").await?;
        pest.lobby().await?.wait_for_players(&["Ana", "Pest"]).await?;

        // That answer does not outweigh the next removal.
        remove(ana, "Pest").await?;
        pest.failure().await?.wait_for_heading("You were removed").await
    })
}

#[test]
fn a_removed_player_can_ask_again_and_is_told_of_a_replaced_link() -> Result<()> {
    run_test(async |testbed| {
        let [ana, pest] = &testbed.game(["Ana", "Pest"]).await?;
        remove(ana, "Pest").await?;
        pest.failure().await?;
        pest.inspect("3-removed").await?;

        pest.failure().await?.click("Ask to join again").await?;
        ana.wait_for_text(ASKS_AGAIN).await?;
        ana.browser().click(Role::Button, "Not now").await?;
        pest.failure().await?.wait_for_text("The host has not let you back in").await?;
        pest.failure().await?.click("Try again").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        pest.lobby().await?.wait_for_players(&["Ana", "Pest"]).await?;

        ana.lobby().await?.manage("Pest").await?;
        ana.browser().click(Role::Button, "Remove and replace the link").await?;
        ana.wait_for_announcement("The game has a new link").await?;
        pest.failure().await?.click("Ask to join again").await?;
        pest.failure().await?.wait_for_heading("The host may have replaced the link").await?;
        pest.inspect("3-link-replaced-after-removal").await
    })
}

/// Has Ana remove Ben and refuse his request. He then enters `code_or_link` under another name, and is let in.
async fn return_under_another_name(ana: &Player, ben: &Player, code_or_link: &str) -> Result<()> {
    remove(ana, "Ben").await?;
    ben.failure().await?.click("Ask to join again").await?;
    ana.browser().click(Role::Button, "Not now").await?;
    ben.failure().await?.wait_for_text("The host has not let you back in").await?;

    ben.open_landing_page().await?.enter_code("Dora", code_or_link).await?;
    ana.wait_for_text("Dora").await?;
    ana.browser().click(Role::Button, "Let in").await?;

    ben.lobby().await?.wait_for_players(&["Ana", "Dora"]).await
}

#[test]
fn a_person_who_was_refused_and_types_another_name_with_the_code_enters_under_it() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let code = ana.lobby().await?.code().await?;
        return_under_another_name(ana, ben, &code).await
    })
}

#[test]
fn a_person_who_was_refused_and_types_another_name_with_the_link_enters_under_it() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let link = ana.lobby().await?.link().await?;
        return_under_another_name(ana, ben, &link).await
    })
}

#[test]
fn a_browser_s_other_player_returns_unasked_after_a_removal() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let link = ana.lobby().await?.link().await?;
        ben.browser().new_tab().await?;
        ben.browser().open(&link).await?;
        ben.wait_for_text("This game is open in another tab").await?;
        ben.join_as("Pest").await?;
        remove(ana, "Pest").await?;
        ben.failure().await?;
        close_game(ben).await?;

        ben.browser().open(&link).await?;
        ben.wait_for_text("Continue here as").await?;
        ensure!(!ben.text().await?.contains("Pest"), "the removed player is offered");
        ben.browser().click(Role::Button, "Continue here as Ben").await?;

        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn a_player_who_was_removed_while_away_gets_in_by_the_code_after_one_question() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        for replaces_link in [false, true] {
            close_game(ben).await?;
            ana.wait_for_text("Ben is away").await?;
            remove(ana, "Ben").await?;
            let old_code = ana.lobby().await?.code().await?;
            if replaces_link {
                // The browser can't tell now that the code belongs to its last game.
                ana.lobby().await?.open_settings().await?;
                ana.browser().click(Role::Button, "Replace the link").await?;
                ana.browser().close_sheets().await?;
                let is_new = format!(
                    "document.querySelector('[data-code]:not([data-code=\"{old_code}\"])')"
                );
                until_page(ana, &is_new).await?;
            }

            ben.open_landing_page()
                .await?
                .enter_code("Ben", &ana.lobby().await?.code().await?)
                .await?;
            ana.browser().click(Role::Button, "Let in").await?;

            ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        }
        Ok(())
    })
}

#[test]
fn one_tap_removes_a_player_and_keeps_a_private_window_out() -> Result<()> {
    run_test(async |testbed| {
        let [ana, pest] = &testbed.game(["Ana", "Pest"]).await?;
        let private_window = testbed.player("Private", Device::Desktop).await?;

        ana.lobby().await?.manage("Pest").await?;
        ana.browser().click(Role::Button, "Remove and replace the link").await?;
        ana.wait_for_announcement("The game has a new link").await?;
        pest.failure().await?.wait_for_heading("You were removed").await?;

        private_window.request_to_join(&pest.browser().address().await?).await?;
        private_window.wait_for_text("This link may be mistyped").await
    })
}
