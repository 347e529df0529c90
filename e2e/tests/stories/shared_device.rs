//! People who share a device: each name's scores, a small child's pace, a switch, and gamepads.

use std::time::Duration;

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role,
    pages::Score,
    story,
    wait::until_page,
};
use tokio::time::sleep;

/// WebDriver's character for Enter.
const ENTER: &str = "\u{e007}";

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
    story(async |testbed| {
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
fn a_reload_keeps_a_solo_result_and_a_pull_does_not_reload() -> Result<()> {
    const SHOWN: &str = "return document.querySelector('main').innerText
        + document.querySelector('.curves svg').ariaLabel + document.querySelector('.standings').textContent";
    story(async |testbed| {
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

/// A child hits both sides, rests for 800 ms, and does not notice the end of the round.
#[test]
fn a_child_who_plays_on_skips_no_result() -> Result<()> {
    /// Makes “Play again” cover the window, so that a tap anywhere would press it.
    const COVER: &str = "document.head.insertAdjacentHTML('beforeend',
        '<style>.primary { position: fixed; inset: 0; z-index: 9 }</style>')";
    story(async |testbed| {
        for device in [Device::Desktop, Device::Phone] {
            let child = testbed.player(&format!("{device:?}"), device).await?;
            child.practise().await?;
            child.browser().script::<()>(COVER, vec![]).await?;
            let play = async |rest_ms| {
                match device {
                    Device::Phone => child.browser().tap_at((100, 500), 2).await?,
                    _ => child.press_all([Left, Right]).await?,
                }
                sleep(Duration::from_millis(rest_ms)).await;
                child.page().await
            };
            // The longer rests in the round leave room for a machine that stretches the later ones.
            while play(1_200).await? != "result" {}
            for _ in 0..4 {
                let page = play(800).await?;
                ensure!(page == "result", "the child at the {device:?} sees “{page}”");
            }
        }
        Ok(())
    })
}

#[test]
fn one_switch_starts_a_round_plays_it_and_goes_on() -> Result<()> {
    story(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        ana.remember_name().await?;
        ana.open_landing_page().await?;
        browser
            .click_in_menu(Role::Button, "One key: Space or Enter hits both sides in turn")
            .await?;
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
fn two_gamepads_duel_although_a_headset_is_listed_between_them() -> Result<()> {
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
    story(async |testbed| {
        let both = testbed.player("Both", Device::Desktop).await?;
        let browser = both.browser();
        let hit = async |device: u8, button: u8| {
            browser
                .script::<()>("return hit(...arguments)", vec![device.into(), button.into()])
                .await
        };
        browser.add_preload_script(DEVICES).await?;
        both.open_landing_page().await?;
        browser.click(Role::Link, "Two players").await?;
        both.lobby().await?;
        for (device, button) in [(0, 14), (0, 15), (2, 14), (2, 15)] {
            hit(device, button).await?;
        }
        let round = both.round().await?;
        for (device, button) in [(0, 14), (2, 15), (2, 15)] {
            hit(device, button).await?;
        }
        round.wait_for_score("Square", Score::of(0, 1)).await?;
        round.wait_for_score("Star", Score::of(2, 0)).await
    })
}
