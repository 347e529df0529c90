//! Keys and touches: those that count as presses, and those that must do nothing. `src/input` checks the
//! keyboard by itself, and `devices` has matches with each set of input devices.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role,
    pages::Score,
    run_test,
    wait::{Poll, until},
};

#[test]
fn keys_count_wherever_the_focus_is() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let round = ana.practise().await?;
        ana.browser().click(Role::Button, "Right").await?;
        round.wait_for_score("Ana", Score::of(1, 0)).await?;
        ana.press(Right, 1).await?;
        round.wait_for_score("Ana", Score::of(2, 0)).await?;
        ana.browser().click(Role::Button, "Left").await?;
        ana.press(Left, 1).await?;
        round.wait_for_score("Ana", Score::of(2, 2)).await?;
        for (role, name) in [
            (Role::Heading, "15-second race"),
            (Role::Image, "Seesaw"),
            (Role::List, "Scores"),
            (Role::Timer, "Time left"),
        ] {
            ana.browser().click(role, name).await?;
            ana.press(Right, 1).await?;
        }
        round.wait_for_score("Ana", Score::of(6, 2)).await
    })
}

/// The names of the buttons that lie under the statistics.
const COVERED_BUTTONS: &str = "const panel = document.querySelector('.statistics');
    const over = panel.getBoundingClientRect();
    return [...document.querySelectorAll('button')].filter(button => {
        const { left, right, top, bottom } = button.getBoundingClientRect();
        return !panel.contains(button)
            && left < over.right && over.left < right && top < over.bottom && over.top < bottom;
    }).map(button => button.ariaLabel ?? button.textContent)";

#[test]
fn f2_toggles_the_statistics_and_characters_do_nothing() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.start_game().await?;
        // Key events arrive in order: if F2 opens the statistics, “i” has not opened them before.
        ana.browser().type_characters("i").await?;
        ana.browser().press_statistics_key().await?;
        ana.browser().find(Role::Textbox, "Statistics").await?;
        let covered: Vec<String> = ana.browser().script(COVERED_BUTTONS, vec![]).await?;
        ensure!(covered.is_empty(), "the statistics cover {covered:?}");
        ana.browser().type_characters("?").await?;
        ana.browser().press_statistics_key().await?;
        until("the statistics to close", async || {
            let is_open = ana.browser().is_visible(Role::Textbox, "Statistics").await?;
            Ok(Poll::ready_if(!is_open, "open"))
        })
        .await?;
        // The button “Close” is gone after a click, so the focus moves to the page.
        ana.browser().press_statistics_key().await?;
        ana.browser().click(Role::Button, "Close").await?;
        crate::screen_readers::wait_for_focus_on_page(&ana, "Lobby").await
    })
}

#[test]
fn touches_neither_scroll_nor_zoom_a_round() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.open_landing_page().await?;
        // The landing page scrolls and zooms. This shows that a round could.
        make_space_to_scroll(&ana).await?;
        ana.browser().swipe_up_from(Role::Button, "Start a game").await?;
        ana.browser().pinch_out_on(Role::Button, "Start a game").await?;
        let moved = ana.browser().scroll_and_zoom().await?;
        ensure!(moved.0 > 0.0 && moved.1 > 1.0, "scrolled and zoomed to {moved:?}");

        ana.practise().await?;
        make_space_to_scroll(&ana).await?;
        let (scroll, zoom) = ana.browser().scroll_and_zoom().await?;
        ensure!(scroll == 0.0, "scrolled to {scroll} before");
        ensure!(zoom == 1.0, "zoomed to {zoom} before");
        for (role, name) in
            [(Role::Button, "Left"), (Role::Image, "Seesaw"), (Role::Timer, "Time left")]
        {
            ana.browser().swipe_up_from(role, name).await?;
            ana.browser().pinch_out_on(role, name).await?;
        }
        let (scroll, zoom) = ana.browser().scroll_and_zoom().await?;
        ana.round().await?;
        ensure!(scroll == 0.0, "scrolled to {scroll}");
        ensure!(zoom == 1.0, "zoomed to {zoom}");
        Ok(())
    })
}

async fn make_space_to_scroll(player: &Player) -> Result<()> {
    let lengthen = "scrollTo(0, 0); document.body.style.height = '300vh'";
    player.browser().script(lengthen, vec![]).await
}
