//! What a screen reader depends on: where the focus is, and what the live regions say, and when.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::Left, Device, Player, Role, round_length, run_test, start_match, wait::until_page,
};

use crate::rest::HOLD_CLOCK;

/// Whether the focus is on an element for which screen readers pass the arrow keys to the page.
const HAS_ARROW_KEYS: &str = "document.activeElement.closest('[role=application]') !== null";

/// The text that describes the focused element.
const DESCRIPTION: &str = "document.activeElement.closest('[aria-describedby]')?.getAttribute('aria-describedby').split(' ')
    .map(id => document.getElementById(id)?.textContent).join('')";

/// WebDriver's code for the Escape key.
const ESCAPE: &str = "\u{e00c}";

/// Keeps the text of each element that is added to a live region, or that is itself an alert. Orca says only these
/// reliably: it misses an alert inside a new parent, and drops a changed text that equals the last change elsewhere.
const RECORD_ADDITIONS: &str = "window.additions = [];
    new MutationObserver(changes => {
        const added = changes.flatMap(it => [...it.addedNodes]).filter(it => it.matches && it.isConnected);
        const hasOldParent = element => !added.some(other => other.contains(element.parentNode));
        for (const element of new Set(added.filter(hasOldParent)))
            if (element.matches('[role=alert], [aria-live=assertive] > *')) additions.push(element.textContent);
    }).observe(document.body, { subtree: true, childList: true })";

/// Keeps the role of the parent of each element that gets the focus. Orca leaves browse mode only for a focus that
/// comes from a tooltip.
const RECORD_FOCUS: &str = "window.focusedIn = [];
    addEventListener('focusin', event => focusedIn.push(event.target.parentElement.getAttribute('role')))";

/// Waits until the focus is on the page, and the page has this name.
pub(crate) async fn wait_for_focus_on_page(player: &Player, name: &str) -> Result<()> {
    let label = "document.getElementById(document.activeElement.getAttribute('aria-labelledby'))";
    let condition =
        format!("document.activeElement.matches('main') && {label}?.textContent === '{name}'");
    until_page(player, &condition).await
}

async fn wait_for_addition(player: &Player, text: &str) -> Result<()> {
    until_page(player, &format!("additions.some(it => it.includes('{text}'))")).await
}

#[test]
fn a_round_has_the_arrow_keys_and_its_result_waits_until_the_hands_are_still() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.practise().await?;
        until_page(ana, HAS_ARROW_KEYS).await?;
        until_page(ana, &format!("{DESCRIPTION} === '15-second race'")).await?;

        ana.browser().script::<()>(HOLD_CLOCK, vec![]).await?;
        while ana.page().await? != "result" {
            ana.press_all([Left]).await?;
        }
        let script = format!(
            "return [{HAS_ARROW_KEYS}, [...announcements].some(it => it.includes('Your score is'))]"
        );
        let [has_arrow_keys, is_announced]: [bool; 2] =
            ana.browser().script(&script, vec![]).await?;
        ensure!(has_arrow_keys, "a screen reader would keep the keys that run on");
        ensure!(!is_announced, "the next key would silence the result");

        ana.browser().script::<()>("release()", vec![]).await?;
        ana.wait_for_announcement("Your score is 0").await?;
        wait_for_focus_on_page(ana, "It takes both sides").await
    })
}

#[test]
fn each_page_of_a_match_takes_the_focus_and_each_digit_is_announced() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ben.browser().open(&ana.start_game().await?).await?;
        wait_for_focus_on_page(ben, "Join the game").await?;
        ben.join_as("Ben").await?;
        wait_for_focus_on_page(ben, "Lobby").await?;
        until_page(ben, &format!("{DESCRIPTION}?.startsWith('Sounds mark')")).await?;
        ben.browser().script::<()>(RECORD_ADDITIONS, vec![]).await?;
        ben.record_countdown().await?;
        ben.browser().script::<()>(RECORD_FOCUS, vec![]).await?;
        until_page(ben, "!document.querySelector('[role=status]')").await?;

        start_match(players, 1, round_length::FEW_PRESSES).await?;
        until_page(ben, "focusedIn.join() === 'tooltip,toolbar'").await?;
        until_page(ben, HAS_ARROW_KEYS).await?;
        wait_for_addition(ben, "Go!").await?;
        let additions: Vec<String> = ben.browser().script("return additions", vec![]).await?;
        let digits = ben.countdown_texts().await?;
        ensure!(!digits.is_empty(), "Ben saw no countdown");
        ensure!(additions.join(" ").starts_with(&digits.join(" ")), "{additions:?}, {digits:?}");

        // Ben presses nothing, so he has nothing to wait for.
        ana.press_alternately(1).await?;
        wait_for_focus_on_page(ben, "Ana wins round 1").await?;
        wait_for_addition(ben, "Your score is 0").await?;
        ana.result().await?.to_the_podium().await?;
        wait_for_focus_on_page(ana, "Ana wins the match").await
    })
}

#[test]
fn the_landing_page_tells_of_the_sounds_and_links_to_the_race_against_bots() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.open_landing_page().await?;
        ana.wait_for_text("Sounds mark the start and the end of a round").await?;

        ana.browser().script::<()>("document.querySelector('[name=name]').focus()", vec![]).await?;
        ana.browser().type_characters(ESCAPE).await?;
        until_page(ana, HAS_ARROW_KEYS).await?;

        // A screen reader clicks the element itself, without a pointer.
        ana.browser().find(Role::Link, "Race the bots").await?;
        ana.browser().script::<()>("document.querySelector('.hero a').click()", vec![]).await?;

        ana.round().await?;
        until_page(ana, HAS_ARROW_KEYS).await
    })
}

#[test]
fn a_round_on_a_phone_has_no_buttons_that_do_nothing() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Phone).await?;

        ana.practise().await?;

        until_page(ana, HAS_ARROW_KEYS).await?;
        until_page(ana, "!document.querySelector('#arrow-keys [role]')").await
    })
}

#[test]
fn a_knock_is_an_alert_of_its_own_on_the_page_and_in_a_sheet() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben, cy] = &testbed.players(["Ana", "Ben", "Cy"]).await?;
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        ana.browser().script::<()>(RECORD_ADDITIONS, vec![]).await?;

        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        wait_for_addition(ana, "Ben wants to join").await?;
        ana.browser().click(Role::Button, "Let in").await?;

        ana.browser().open_menu().await?;
        cy.open_landing_page().await?.enter_code("Cy", &code).await?;
        wait_for_addition(ana, "Cy wants to join").await?;
        until_page(ana, "document.querySelector('dialog[open] [role=alert]')").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ana.browser().wait_for_focus(Role::Button, "Close").await
    })
}

#[test]
fn each_copy_is_confirmed_with_a_new_text() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.start_game().await?;
        ana.browser().allow_copying().await?;

        for confirmation in ["Link copied", "Link copied (2)", "Link copied (3)"] {
            ana.browser().click(Role::Button, "Copy link").await?;
            ana.wait_for_announcement(confirmation).await?;
        }

        ana.browser().open_menu().await?;
        for confirmation in ["Copied", "Copied (2)"] {
            ana.browser().click(Role::Button, "Copy details").await?;
            ana.wait_for_announcement(confirmation).await?;
        }
        Ok(())
    })
}
