//! The rest after a round: input that has counted in the round skips no result, and all other input works.

use anyhow::{Result, ensure};
use e2e::{Arrow::Left, Device, Player, run_test, wait::until_page};

const IS_RESTING: &str =
    "document.querySelector('.rest').checkVisibility({ visibilityProperty: true })";

/// Holds the page's clock a second and a half after each tap or key, until `release()`. So the page sees no longer gap
/// between two presses, however slow the machine is.
pub(crate) const HOLD_CLOCK: &str = "const now = performance.now.bind(performance);
    let lost = 0;
    let limit = now() + 1500;
    performance.now = () => {
        const time = now();
        lost = Math.max(lost, time - limit);
        return time - lost;
    };
    const allow = ms => { limit = Math.max(limit, performance.now() + ms); };
    for (const kind of ['pointerdown', 'keydown']) addEventListener(kind, () => allow(1500), true);
    window.release = () => allow(Infinity);";

/// The middle of the first element that a selector finds.
async fn middle_of(player: &Player, selector: &str) -> Result<(u32, u32)> {
    let script = "const { x, y, width, height } = document.querySelector(arguments[0]).getBoundingClientRect();
        return [x + width / 2, y + height / 2].map(Math.round)";
    player.browser().script(script, vec![selector.into()]).await
}

/// Taps a place in a round against bots until its result appears. Without a place, taps a
/// paddle. Returns the place.
async fn tap_into_result(player: &Player, place: Option<(u32, u32)>) -> Result<(u32, u32)> {
    player.practise().await?;
    player.browser().script::<()>(HOLD_CLOCK, vec![]).await?;
    let place = place.unwrap_or(middle_of(player, ".paddle").await?);
    while player.page().await? != "result" {
        player.browser().tap_at(place, 1).await?;
    }
    until_page(player, IS_RESTING).await?;
    until_page(player, "!document.documentElement.hasAttribute('data-asleep')").await?;
    Ok(place)
}

#[test]
fn taps_and_clicks_where_they_counted_press_no_button_until_they_have_rested() -> Result<()> {
    /// Makes “Play again” cover the whole window.
    const COVER: &str = "document.head.insertAdjacentHTML('beforeend',
        '<style>.primary { position: fixed; inset: 0; z-index: 2 }</style>')";
    run_test(async |testbed| {
        let cases =
            [(Device::Phone, None), (Device::Phone, Some((100, 250))), (Device::Desktop, None)];
        for (name, (device, place)) in ["Ana", "Ben", "Cid"].into_iter().zip(cases) {
            let player = testbed.player(name, device).await?;
            let place = tap_into_result(&player, place).await?;
            player.browser().script::<()>(COVER, vec![]).await?;
            player.browser().tap_at(place, 5).await?;
            ensure!(player.page().await? == "result", "{name} has skipped the result");
            player.browser().script::<()>("release()", vec![]).await?;
            until_page(&player, &format!("!{IS_RESTING}")).await?;
            let filled = "return document.querySelector('.rest progress').position";
            let filled: f64 = player.browser().script(filled, vec![]).await?;
            ensure!(filled > 0.0, "{name} has not seen the rest fill up");
            player.browser().tap_at(place, 1).await?;
            player.countdown().await?;
        }
        Ok(())
    })
}

#[test]
fn play_again_works_on_a_phone_before_the_thumbs_have_rested() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        tap_into_result(&ana, None).await?;
        ana.inspect("5-rest").await?;
        ana.browser().tap_at(middle_of(&ana, ".primary").await?, 1).await?;
        until_page(&ana, "document.documentElement.dataset.page !== 'result'").await?;
        ana.browser().script::<()>("release()", vec![]).await?;
        let round = ana.round().await?;
        ana.press(Left, 1).await?;
        round.wait_for_presses("Ana", 1).await
    })
}
