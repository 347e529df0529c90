//! Which player a person becomes, on each way into a game.

use anyhow::{Result, ensure};
use e2e::{Player, Role, round_length, run_test, start_match, wait::until_page};

const ASK: &str = "Everybody with the link. Ask me about the code";
const LOCK: &str = "Nobody new";
const LOCKED_OUT: &str = "Nobody new gets in";

/// WebDriver's character for the Tab key.
const TAB: &str = "\u{e004}";

/// Has the host choose who may join, and waits until the game has taken the choice over.
async fn admit(host: &Player, label: &str) -> Result<()> {
    // A lobby has the choice among its settings, and a match has it in the menu.
    let choose = "const labels = [...document.querySelectorAll('.door label')];
        labels.find(it => it.textContent.trim() === arguments[0]).control.click()";
    host.browser().script::<()>(choose, vec![label.into()]).await?;
    let chosen = "document.querySelector('.door :checked + span')?.textContent";
    until_page(host, &format!("{chosen} === '{label}'")).await
}

async fn link_and_code(host: &Player) -> Result<(String, String)> {
    let lobby = host.lobby().await?;
    Ok((lobby.link().await?, lobby.code().await?))
}

async fn leave(guest: &Player) -> Result<()> {
    guest.lobby().await?.leave().await?;
    guest.landing().await.map(drop)
}

async fn go_back(guest: &Player) -> Result<()> {
    guest.browser().script::<()>("history.back()", vec![]).await?;
    guest.landing().await.map(drop)
}

/// Lets a guest join from the landing page, so that Back leads there.
async fn join_from_landing_page(guest: &Player, link: &str) -> Result<()> {
    guest.open_landing_page().await?.enter_code(guest.name(), link).await?;
    guest.lobby().await.map(drop)
}

/// Has a guest leave and join again as a new player.
async fn start_over_as(guest: &Player, link: &str, name: &str) -> Result<()> {
    leave(guest).await?;
    guest.browser().open(link).await?;
    guest.join_as(name).await?.wait_for_players(&["Ana", name]).await
}

async fn remove(host: &Player, guest: &Player, name: &str) -> Result<()> {
    host.lobby().await?.manage(name).await?;
    host.browser().click(Role::Button, "Remove").await?;
    host.browser().close_sheets().await?;
    guest.failure().await?.wait_for_heading("You were removed").await
}

/// Closes the guest's tab, and opens the link in another one.
async fn reopen(guest: &Player, link: &str) -> Result<()> {
    guest.browser().new_tab().await?;
    guest.browser().close_other_tabs().await?;
    guest.browser().open(link).await
}

#[test]
fn a_person_whom_a_locked_game_refused_enters_under_the_name_that_the_host_admits() -> Result<()> {
    run_test(async |testbed| {
        let [ana, sam] = &testbed.players(["Ana", "Sam"]).await?;
        ana.start_game().await?;
        let (link, code) = link_and_code(ana).await?;
        admit(ana, LOCK).await?;
        sam.request_to_join(&link).await?;
        sam.wait_for_text(LOCKED_OUT).await?;
        admit(ana, ASK).await?;

        sam.open_landing_page().await?.enter_code("Tom", &code).await?;
        ana.wait_for_text("Tom wants to join").await?;
        ana.browser().click(Role::Button, "Let in").await?;

        ana.lobby().await?.wait_for_players(&["Ana", "Tom"]).await
    })
}

#[test]
fn a_person_whom_a_locked_game_refused_can_try_again_with_one_tap() -> Result<()> {
    run_test(async |testbed| {
        let [ana, sam] = &testbed.players(["Ana", "Sam"]).await?;
        let link = ana.start_game().await?;
        admit(ana, LOCK).await?;
        sam.request_to_join(&link).await?;
        sam.wait_for_text(LOCKED_OUT).await?;
        sam.inspect("3-locked-out").await?;
        admit(ana, ASK).await?;

        sam.failure().await?.click("Try again").await?;

        ana.lobby().await?.wait_for_players(&["Ana", "Sam"]).await
    })
}

#[test]
fn a_leader_who_was_refused_under_another_name_gets_her_points_back_by_her_own() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, eli] = &testbed.game(["Ana", "Eli"]).await?;
        let (link, code) = link_and_code(ana).await?;
        admit(ana, LOCK).await?;
        start_match(players, 2, round_length::FEW_PRESSES).await?;
        eli.press_alternately(2).await?;
        eli.wait_for_text("You lead by 2 points").await?;
        eli.browser().click_in_menu(Role::Button, "Leave").await?;
        eli.browser().click(Role::Button, "Leave").await?;
        eli.landing().await?;
        eli.browser().open(&link).await?;
        eli.join_page().await?.join("Zed").await?;
        eli.wait_for_text(LOCKED_OUT).await?;
        admit(ana, ASK).await?;

        eli.open_landing_page().await?.enter_code("Eli", &code).await?;
        ana.wait_for_text("Eli wants to join").await?;
        ana.browser().click(Role::Button, "Let in").await?;

        eli.wait_for_text("You lead by 2 points").await
    })
}

#[test]
fn the_host_is_asked_about_a_player_who_was_given_up_for_the_removed_one() -> Result<()> {
    run_test(async |testbed| {
        let [ana, sam] = &testbed.game(["Ana", "Sam"]).await?;
        let link = ana.lobby().await?.link().await?;
        start_over_as(sam, &link, "Uma").await?;
        remove(ana, sam, "Uma").await?;
        admit(ana, LOCK).await?;

        reopen(sam, &link).await?;
        sam.browser().click(Role::Button, "Continue here as Sam").await?;
        sam.wait_for_text(LOCKED_OUT).await?;
        ana.lobby().await?.wait_for_players(&["Ana"]).await?;

        admit(ana, ASK).await?;
        sam.failure().await?.click("Try again").await?;
        ana.wait_for_text("Sam was removed as Uma and wants to join again").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        sam.lobby().await?.wait_for_players(&["Ana", "Sam"]).await?;

        // He has been admitted since the removal.
        admit(ana, LOCK).await?;
        reopen(sam, &link).await?;
        sam.browser().click(Role::Button, "Continue here as Sam").await?;
        sam.lobby().await?.wait_for_players(&["Ana", "Sam"]).await
    })
}

#[test]
fn a_removed_person_with_an_earlier_player_asks_to_join_again_with_one_tap() -> Result<()> {
    run_test(async |testbed| {
        let [ana, sam] = &testbed.game(["Ana", "Sam"]).await?;
        let link = ana.lobby().await?.link().await?;
        start_over_as(sam, &link, "Uma").await?;
        remove(ana, sam, "Uma").await?;

        sam.failure().await?.click("Ask to join again").await?;

        ana.wait_for_text("wants to join again").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        sam.lobby().await?.wait_for_players(&["Ana", "Uma"]).await
    })
}

#[test]
fn the_host_reads_that_a_person_who_types_another_name_was_removed() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let (link, code) = link_and_code(ana).await?;
        remove(ana, ben, "Ben").await?;

        ben.open_landing_page().await?.enter_code("Bob", &code).await?;
        ana.wait_for_text("Bob was removed as Ben and wants to join again").await?;
        ana.inspect("3-knock-under-another-name").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Bob"]).await?;

        // Bob is given up for Cy, who is not removed, and so returns unasked.
        leave(ben).await?;
        ben.browser().open(&link).await?;
        ben.join_page().await?.join("Cy").await?;
        ana.wait_for_text("Cy was removed as Ben").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        leave(ben).await?;
        ben.landing().await?.enter_code("Bob", &code).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Bob"]).await
    })
}

#[test]
fn a_person_who_went_back_and_types_another_name_is_asked_who_joins() -> Result<()> {
    run_test(async |testbed| {
        let [ana, eli] = &testbed.players(["Ana", "Eli"]).await?;
        ana.start_game().await?;
        let (link, code) = link_and_code(ana).await?;
        join_from_landing_page(eli, &link).await?;
        go_back(eli).await?;

        eli.landing().await?.enter_code("Vic", &code).await?;
        eli.browser().find(Role::Button, "Continue here as Eli").await?;
        // The question outlasts a reload.
        eli.browser().reload().await?;
        eli.browser().click(Role::Button, "Join as Vic").await?;

        ana.wait_for_text("Vic").await?;
        until_page(eli, "document.querySelector('[data-player-name=Vic][data-me]')").await
    })
}

#[test]
fn a_person_who_went_back_and_forward_is_the_same_player_unasked() -> Result<()> {
    run_test(async |testbed| {
        let [ana, eli] = &testbed.players(["Ana", "Eli"]).await?;
        join_from_landing_page(eli, &ana.start_game().await?).await?;
        go_back(eli).await?;

        eli.browser().script::<()>("history.forward()", vec![]).await?;

        eli.lobby().await?.wait_for_players(&["Ana", "Eli"]).await
    })
}

#[test]
fn a_name_that_is_typed_before_the_link_is_opened_in_the_address_bar_is_kept() -> Result<()> {
    run_test(async |testbed| {
        let [ana, eli] = &testbed.game(["Ana", "Eli"]).await?;
        let link = ana.lobby().await?.link().await?;
        let browser = eli.browser();
        leave(eli).await?;
        browser.fill(Role::Textbox, "Your name", "Fay").await?;
        // A click into the address bar takes the focus from the field too.
        browser.type_characters(TAB).await?;

        browser.open(&link).await?;
        browser.find(Role::Button, "Join as Fay").await?;
        browser.find(Role::Button, "Continue here as Eli").await?;
        eli.inspect("3-typed-name-is-kept").await?;

        reopen(eli, &link).await?;
        let name = browser.find(Role::Textbox, "Your name").await?.value().await?;
        ensure!(name == "Fay", "a new tab suggests {name}");
        browser.click(Role::Button, "Join as another player").await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Fay"]).await
    })
}

#[test]
fn a_typed_name_continues_as_that_one_of_two_players() -> Result<()> {
    run_test(async |testbed| {
        let [ana, cleo] = &testbed.game(["Ana", "Cleo"]).await?;
        let (link, code) = link_and_code(ana).await?;
        let browser = cleo.browser();
        admit(ana, "Everybody with the link or the code").await?;
        browser.new_window().await?;
        browser.open(&link).await?;
        cleo.join_as("Dora").await?.wait_for_players(&["Ana", "Cleo", "Dora"]).await?;
        browser.new_tab().await?;
        browser.close_other_tabs().await?;
        until_page(ana, "document.querySelectorAll('[data-away]').length === 2").await?;
        let landing = cleo.open_landing_page().await?;
        // A window that is killed has no time to store that it is closed.
        let kill = "for (const [key, value] of Object.entries(localStorage))
            if (key.startsWith('seesaw.parked')) localStorage[key] = value.replace(/^closed/, 'shown')";
        browser.script::<()>(kill, vec![]).await?;

        landing.enter_code("Dora", &code).await?;

        until_page(cleo, "document.querySelector('[data-player-name=Dora][data-me]')").await?;
        ana.lobby().await?.wait_for_number(2).await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Cleo", "Dora"]).await
    })
}

#[test]
fn a_second_window_whose_name_the_host_has_admitted_joins_under_it_with_one_tap() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        let browser = ana.browser();
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        browser.new_window().await?;
        ana.open_landing_page().await?.enter_code("Ana", &code).await?;
        browser.switch_tab().await?;
        browser.click(Role::Button, "Let in").await?;
        browser.switch_tab().await?;

        browser.click(Role::Button, "Join as Ana").await?;

        ana.lobby().await?.wait_for_players(&["Ana (", "Ana ("]).await
    })
}
