//! What the host does surprises nobody, and a countdown does not surprise the host.

use anyhow::{Result, ensure};
use e2e::{
    Device, Player, Role, gather_in_lobby, round_length, run_test, run_test_alone, start_match,
    wait::until_page, wait_for_round,
};

/// Whether the lobby shows the hint to warm up and the rest, each as 0 or 1.
const INSTRUCTIONS: &str = "[...document.querySelectorAll('.instruction > p')]
    .map(it => +(getComputedStyle(it).visibility === 'visible')).join('')";

const ESCAPE: &str = "\u{e00c}";
const NO_QUESTION: &str = "!document.querySelector('.question')";
const NO_SHEET: &str = "!document.querySelector('dialog[open]')";

async fn ask_to_end(host: &Player) -> Result<()> {
    host.browser().click_in_menu(Role::Button, "End the match").await?;
    host.wait_for_text("End the match for everybody?").await
}

#[test]
fn ending_a_match_asks_the_host_first_and_tells_the_guests() -> Result<()> {
    /// Keeps the rest after a round from ending, until `release()`.
    const HOLD_REST: &str =
        "const tap = () => (document.querySelector('.shield') ?? document.querySelector('.paddle'))
            .dispatchEvent(new PointerEvent('pointerup', { bubbles: true }));
        const timer = setInterval(tap, 100);
        window.release = () => clearInterval(timer);";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let players @ [ana, ben] = &[ana, ben];
        gather_in_lobby(players).await?;
        start_match(players, 3, round_length::LONGEST).await?;
        ask_to_end(ana).await?;
        ana.inspect("4-ending").await?;
        ana.browser().click(Role::Button, "Play on").await?;
        ben.press_alternately(1).await?;
        ana.round().await?.wait_for_presses("Ben", 2).await?;

        ben.browser().script::<()>(HOLD_REST, vec![]).await?;
        ask_to_end(ana).await?;
        ana.browser().click(Role::Button, "End it").await?;
        ben.lobby().await?;
        ben.wait_for_text("Ana ended the match").await?;
        ana.wait_for_text("You ended the match").await?;
        until_page(ben, &format!("{INSTRUCTIONS} === '01'")).await?;
        ben.browser().script::<()>("release()", vec![]).await?;
        until_page(ben, &format!("{INSTRUCTIONS} === '10'")).await?;
        ben.wait_for_announcement("Ana ended the match").await?;
        ben.inspect("7-lobby-after-an-early-end").await?;
        testbed.let_next_begin();
        until_page(ana, "!document.querySelector('.early-end').textContent").await
    })
}

#[test]
fn escape_or_a_click_beside_a_question_takes_it_back() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let browser = ana.browser();
        start_match(players, 3, round_length::LONGEST).await?;
        ask_to_end(ana).await?;
        browser.wait_for_focus(Role::Button, "Play on").await?;
        browser.type_characters(ESCAPE).await?;
        until_page(ana, NO_QUESTION).await?;
        browser.wait_for_focus(Role::Button, "Menu").await?;

        browser.open_menu().await?;
        browser.click(Role::Button, "Replace the link").await?;
        ana.wait_for_text("Replace the link for good?").await?;
        browser.type_characters(ESCAPE).await?;
        until_page(ana, &format!("{NO_QUESTION} && !{NO_SHEET}")).await?;

        browser.click(Role::Button, "Leave").await?;
        browser.wait_for_focus(Role::Button, "Stay").await?;
        browser.wait_until_awake().await?;
        browser.click_at(".play").await?;
        until_page(ana, NO_QUESTION).await?;
        ana.press_alternately(1).await?;
        ben.round().await?.wait_for_presses("Ana", 2).await
    })
}

#[test]
fn a_knock_outlasts_a_click_beside_it_and_the_escape_from_a_sheet() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.start_game().await?;
        ben.open_landing_page().await?.enter_code("Ben", &ana.lobby().await?.code().await?).await?;
        ana.wait_for_text("Ben wants to join").await?;
        ana.lobby().await?.open_settings().await?;
        ana.browser().type_characters(ESCAPE).await?;
        until_page(
            ana,
            &format!("{NO_SHEET} && document.querySelector('.question:not(dialog *)')"),
        )
        .await?;
        ana.browser().type_characters(ESCAPE).await?;
        ben.failure().await?.wait_for_heading("The host has not let you in").await
    })
}

#[test]
fn a_knock_leaves_the_button_that_closes_the_menu_free() -> Result<()> {
    const IS_FREE: &str = "const close = document.querySelector('dialog[open] .top button').getBoundingClientRect();
        return document.querySelector('dialog .question').getBoundingClientRect().right <= close.left";
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.start_game().await?;
        ben.open_landing_page().await?.enter_code("Ben", &ana.lobby().await?.code().await?).await?;
        ana.wait_for_text("Ben wants to join").await?;
        ana.browser().open_menu().await?;

        for size in [(360, 640), (520, 700), (844, 390), (1920, 1080), (1366, 768)] {
            ana.browser().resize(size).await?;
            ana.browser().wait_for_animations().await?;
            let is_free: bool = ana.browser().script(IS_FREE, vec![]).await?;
            ensure!(is_free, "it is covered at {size:?}");
        }
        ana.inspect("3-knock-in-menu").await
    })
}

#[test]
fn the_host_removes_a_stranger_between_two_rounds_and_the_podium_has_both() -> Result<()> {
    const SCORES: &str = "return [...document.querySelectorAll('.scorecard :is(tbody, tfoot) tr')]
        .map(row => [...row.cells].map(cell => cell.textContent).join(' '))";
    // On a busy machine, the check of accessibility stalls the host for so long that its guests replace it.
    run_test_alone(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let stranger = testbed.player("Eve", Device::Phone).await?;
        let link = ana.lobby().await?.link().await?;
        start_match(players, 2, round_length::FEW_PRESSES).await?;
        ana.press_alternately(2).await?;
        ben.press_alternately(1).await?;
        ana.result().await?;
        stranger.request_to_join(&link).await?;
        stranger.result().await?;

        ana.browser().open_menu().await?;
        ana.browser().click(Role::Button, "Manage Eve").await?;
        ana.browser().click(Role::Button, "Remove").await?;
        ana.wait_for_text("Remove Eve from the game?").await?;
        ana.inspect("5-removing").await?;
        ana.browser().click(Role::Button, "Remove").await?;
        stranger.failure().await?.wait_for_heading("You were removed").await?;
        ben.wait_for_announcement("Ana removed Eve").await?;
        ana.browser().close_sheets().await?;

        ana.result().await?.next_round().await?;
        wait_for_round(players).await?;
        ana.press_alternately(3).await?;
        ana.result().await?.to_the_podium().await?;
        ben.podium().await?;
        let scores: Vec<String> = ben.browser().script(SCORES, vec![]).await?;
        ensure!(scores == ["Ana 2 3", "Ben 1 0", "Pot 3 3"], "{scores:?}");
        ben.inspect("6-podium-of-two-rounds").await
    })
}

#[test]
fn a_host_who_reads_a_sheet_sees_the_countdown_and_can_stop_it() -> Result<()> {
    const IN_SHEET: &str = "document.querySelector('dialog[open] [role=timer]')";
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 2, 5).await?;
        ana.result().await?;
        ana.browser().open_menu().await?;
        ben.browser().click(Role::Button, "Ready").await?;
        until_page(ana, &format!("{IN_SHEET}?.innerText.startsWith('Next round in')")).await?;
        ana.browser().click(Role::Button, "Pause").await?;
        ben.wait_for_text("0 of 2 ready").await?;
        until_page(ana, &format!("!{IN_SHEET} && document.querySelector('dialog[open]')")).await?;

        // A host who has walked away from an open sheet holds nobody up for long.
        ben.browser().click(Role::Button, "Ready").await?;
        wait_for_round(players).await
    })
}

#[test]
fn the_podium_waits_while_the_host_removes_the_winner_of_the_last_round() -> Result<()> {
    const SECONDS_LEFT: &str =
        "+document.querySelector('.waiting').innerText.match(/Podium in (\\d+)/)?.[1]";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let [ben, pest] = testbed.players(["Ben", "Pest"]).await?;
        let players @ [ana, ben, pest] = &[ana, ben, pest];
        gather_in_lobby(players).await?;
        ana.lobby().await?.choose(1, round_length::FEW_PRESSES).await?;
        ana.lobby().await?.choose_more("8 s").await?;
        ana.wait_for_text("1 round of").await?;
        ana.inspect("2-lobby-of-three").await?;
        ana.lobby().await?.start().await?;
        wait_for_round(players).await?;
        pest.press_alternately(3).await?;
        ben.press_alternately(1).await?;
        ana.result().await?;

        ana.browser().open_menu().await?;
        ben.wait_for_text("Ana is deciding something").await?;
        until_page(ben, &format!("{SECONDS_LEFT} > 8")).await?;
        ana.browser().click(Role::Button, "Manage Pest").await?;
        ana.browser().click(Role::Button, "Remove").await?;
        ana.browser().click(Role::Button, "Remove and replace the link").await?;
        ana.browser().close_sheets().await?;

        ben.wait_for_announcement("The game has a new link").await?;
        ben.podium().await?.wait_for_heading("Ben wins the match").await
    })
}
