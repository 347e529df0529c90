//! People who share a device: each name's scores, a switch, and gamepads.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role,
    pages::Score,
    run_test,
    wait::until_page,
};

/// WebDriver's characters for two keys.
const BACKSPACE: &str = "\u{e003}";
const ENTER: &str = "\u{e007}";

const ONE_KEY: &str = "One key: Space or Enter hits both sides in turn";

/// Types a name on the landing page, and waits until the page shows that name's best score.
async fn arrive_as(player: &Player, name: &str, best: &str) -> Result<()> {
    player.open_landing_page().await?;
    player.browser().fill(Role::Textbox, "Your name", name).await?;
    player.browser().click(Role::Heading, "Seesaw").await?;
    until_page(player, &format!("document.querySelector('.best').textContent === '{best}'")).await
}

async fn score(player: &Player, score: usize, heading: &str) -> Result<()> {
    player.press_all([Left, Right]).await?;
    player.round().await?;
    player.press_alternately(score).await?;
    player.result().await?.wait_for_heading(heading).await
}

#[test]
fn each_name_has_its_own_scores_and_the_menu_forgets_them() -> Result<()> {
    run_test(async |testbed| {
        let device = testbed.player("Family", Device::Desktop).await?;
        let browser = device.browser();
        for (name, points) in [("Mia", 2), ("Tom", 9)] {
            arrive_as(&device, name, "").await?;
            score(&device, points, "Your first score. Now beat it!").await?;
        }
        arrive_as(&device, "mia", "Your best: 2").await?;
        score(&device, 3, "New personal best").await?;
        browser.find(Role::Image, "2, 3").await?;
        let rows = device.result().await?.rows().await?;
        let ghost = rows.iter().find(|row| row.player == "Your best round");
        ensure!(ghost.is_some_and(|ghost| ghost.balanced == 2), "{rows:?}");

        browser.open_menu().await?;
        browser.click(Role::Button, "Forget the scores of mia").await?;
        device.inspect("5-forget").await?;
        browser.click(Role::Button, "Forget").await?;
        until_page(&device, "!document.body.innerText.includes('Old best')").await?;
        arrive_as(&device, "Tom", "Your best: 9").await?;
        arrive_as(&device, "Mia", "").await
    })
}

#[test]
fn the_first_typed_name_keeps_the_record_and_an_empty_field_gets_the_suggested_name() -> Result<()>
{
    run_test(async |testbed| {
        let device = testbed.player("Family", Device::Desktop).await?;
        let browser = device.browser();
        let name = async || browser.find(Role::Textbox, "Your name").await?.value().await;
        device.open_landing_page().await?;
        let suggested = name().await?;
        browser.open_menu().await?;
        device.wait_for_text("How to play").await?;
        until_page(&device, "!document.body.innerText.includes('Forget')").await?;
        browser.close_sheets().await?;
        browser.click(Role::Heading, "Seesaw").await?;
        score(&device, 4, "Your first score. Now beat it!").await?;
        arrive_as(&device, "Mia", "Your best: 4").await?;
        score(&device, 2, "3 more beats your best").await?;
        browser.find(Role::Image, "4, 2").await?;
        arrive_as(&device, "Tom", "").await?;
        arrive_as(&device, BACKSPACE, "Your best: 4").await?;
        ensure!(name().await? == suggested, "the field holds “{}”", name().await?);
        Ok(())
    })
}

#[test]
fn a_reload_keeps_a_solo_result_and_a_pull_does_not_reload() -> Result<()> {
    const SHOWN: &str = "return document.querySelector('main').innerText
        + document.querySelector('.curves svg').ariaLabel + document.querySelector('.standings').textContent";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let browser = ana.browser();
        ana.practise().await?;
        ana.press_alternately(3).await?;
        ana.wait_for_text("in your fastest second").await?;
        ana.inspect("5-solo-first").await?;
        let pull = "getComputedStyle(document.documentElement).overscrollBehaviorY === 'contain'";
        until_page(&ana, pull).await?;
        let before: String = browser.script(SHOWN, vec![]).await?;
        browser.reload().await?;
        ana.result().await?;
        until_page(&ana, pull).await?;
        let after: String = browser.script(SHOWN, vec![]).await?;
        ensure!(before == after, "{before:?} became {after:?}");
        browser.click(Role::Button, "Play again").await?;
        ana.countdown().await
    })
}

#[test]
fn one_switch_starts_a_round_plays_it_and_goes_on() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        ana.remember_name().await?;
        ana.open_landing_page().await?;
        browser.click_in_menu(Role::Button, ONE_KEY).await?;
        ana.wait_for_text("Hit Space as fast as you can").await?;
        browser.type_characters("  ").await?;
        let round = ana.round().await?;
        browser.type_characters(&format!("   {ENTER}")).await?;
        round.wait_for_score("Ana", Score::of(2, 2)).await?;
        browser.script::<()>("document.querySelector('.menu button').focus()", vec![]).await?;
        browser.type_characters(&format!(" {ENTER}")).await?;
        round.wait_for_score("Ana", Score::of(3, 3)).await?;
        while ana.page().await? != "result" {
            browser.type_characters(" ").await?;
        }
        browser.type_characters("    ").await?;
        ana.wait_for_text("or Enter").await?;
        browser.type_characters(" ").await?;
        ana.countdown().await
    })
}

#[test]
fn the_one_key_warms_up_after_a_click_on_ready() -> Result<()> {
    run_test(async |testbed| {
        let [_ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        ben.browser().click_in_menu(Role::Button, ONE_KEY).await?;
        ben.wait_for_text("Warm up: hit Space").await?;
        ben.lobby().await?.ready().await?;
        ben.browser().type_characters("   ").await?;
        ben.wait_for_text("make a score of 1").await?;
        until_page(&ben, "document.querySelector('.main-action [aria-pressed=true]')").await
    })
}

#[test]
fn the_one_key_does_not_reopen_a_menu_that_was_closed_with_escape() -> Result<()> {
    const TAB: &str = "\u{e004}";
    const ESCAPE: &str = "\u{e00c}";
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.start_game().await?;
        ana.browser().click_in_menu(Role::Button, ONE_KEY).await?;
        ana.browser().open_menu().await?;
        let record =
            "window.isClosed = false; addEventListener('close', () => isClosed = true, true)";
        ana.browser().script::<()>(record, vec![]).await?;

        ana.browser().type_characters(&format!("{TAB}{ESCAPE}")).await?;
        until_page(ana, "isClosed").await?;
        ana.browser().type_characters("  ").await?;

        ana.wait_for_text("make a score of 1").await?;
        until_page(ana, "!document.querySelector('dialog[open]')").await
    })
}

#[test]
fn turning_the_sounds_off_stops_the_audio() -> Result<()> {
    const RECORD: &str = "AudioContext = class extends AudioContext { constructor() { super(); window.audio = this; } }";
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.browser().add_preload_script(RECORD).await?;
        ana.open_landing_page().await?;

        for state in ["running", "suspended", "running"] {
            ana.browser().click_in_menu(Role::Button, "Sounds").await?;
            until_page(ana, &format!("window.audio?.state === '{state}'")).await?;
        }
        Ok(())
    })
}

/// Opens a duel on a device that lists a gamepad, a headset and another gamepad.
async fn open_duel_with_gamepads(player: &Player) -> Result<()> {
    /// `hit` holds a button of a device down, and releases it. Each state lasts until the page has read it twice.
    const DEVICES: &str =
        "const device = (id, axes) => ({ id, axes, mapping: '', buttons: Array(16).fill({}) });
        const devices = [device('grey', [0, 0]), device('headset', [1, 0]), device('red', [0, 0])];
        const readers = [];
        navigator.getGamepads = () => (readers.shift()?.(), devices);
        const read = () => new Promise(done => readers.push(undefined, undefined, done));
        window.hit = async (index, button) => {
            for (const pressed of [true, false]) {
                devices[index].buttons[button] = { pressed };
                await read();
            }
        }";
    player.browser().add_preload_script(DEVICES).await?;
    player.open_landing_page().await?;
    player.browser().click(Role::Link, "Two players").await?;
    player.lobby().await.map(drop)
}

/// Hits each button, which is given with the index of its device.
async fn hit(player: &Player, buttons: &[(u8, u8)]) -> Result<()> {
    for &(device, button) in buttons {
        let arguments = vec![device.into(), button.into()];
        player.browser().script::<()>("return hit(...arguments)", arguments).await?;
    }
    Ok(())
}

#[test]
fn two_gamepads_duel_although_a_headset_is_listed_between_them() -> Result<()> {
    run_test(async |testbed| {
        let both = testbed.player("Both", Device::Desktop).await?;
        open_duel_with_gamepads(&both).await?;
        hit(&both, &[(0, 14), (0, 15), (2, 14), (2, 15)]).await?;
        let round = both.round().await?;
        hit(&both, &[(0, 14), (2, 15), (2, 15)]).await?;
        round.wait_for_score("Square", Score::of(0, 1)).await?;
        round.wait_for_score("Star", Score::of(2, 0)).await
    })
}

#[test]
fn a_gamepad_duels_against_a_and_d_and_its_button_goes_on() -> Result<()> {
    run_test(async |testbed| {
        let both = testbed.player("Both", Device::Desktop).await?;
        open_duel_with_gamepads(&both).await?;
        both.browser().type_characters("ad").await?;
        hit(&both, &[(0, 14), (0, 15)]).await?;
        let round = both.round().await?;
        hit(&both, &[(0, 15)]).await?;
        round.wait_for_score("Star", Score::of(1, 0)).await?;
        both.result().await?;
        // A result also ends by itself, so the test waits for the click that the gamepad makes.
        let count = "window.pressed = 0; addEventListener('click', () => pressed++, true)";
        both.browser().script::<()>(count, vec![]).await?;
        both.browser().wait_until_awake().await?;
        hit(&both, &[(0, 0)]).await?;
        until_page(&both, "pressed === 1").await
    })
}
