//! The warning over the paddles while another window has the keyboard.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role, Viewport,
    pages::Score,
    round_length, run_test, start_match,
    wait::until_page,
};

const GAIN_FOCUS: &str = "document.hasFocus = () => true; dispatchEvent(new Event('focus'))";
const NO_WARNING: &str = "!document.querySelector('.elsewhere').offsetWidth";

#[test]
fn a_click_on_the_warning_is_no_press() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let browser = ana.browser();
        start_match(players, 1, round_length::LONGEST).await?;
        let left = middle_of(ana, ".paddle").await?;
        // The focus returns just before the button goes down, with it, or never.
        for (event, is_double) in [("pointermove", false), ("pointerdown", true), ("never", false)]
        {
            lose_focus(ana).await?;
            let listen = format!(
                "addEventListener('{event}', () => {{ {GAIN_FOCUS} }}, {{ once: true, capture: true }})"
            );
            browser.script::<()>(&listen, vec![]).await?;
            match is_double {
                true => browser.double_click_at(left).await?,
                false => browser.tap_at(left, 1).await?,
            }
            until_page(ana, NO_WARNING).await?;
        }
        browser.tap_at(middle_of(ana, ".paddle + .paddle").await?, 5).await?;
        browser.tap_at(left, 4).await?;
        ana.press(Right, 1).await?;
        ben.round().await?.wait_for_score("Ana", Score::of(6, 4)).await
    })
}

/// In a practice, a tap beside the paddles counts too.
#[test]
fn a_tap_on_the_warning_is_no_press_and_the_next_taps_count() -> Result<()> {
    // A laptop with a touch screen shows the warning, which a phone does not.
    const SHOW: &str =
        "document.styleSheets[0].insertRule('.elsewhere:not(:empty) { display: grid }')";
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Phone).await?;
        let round = ana.practise().await?;
        ana.browser().script::<()>(SHOW, vec![]).await?;
        lose_focus(ana).await?;
        ana.browser().tap_at(middle_of(ana, ".paddle").await?, 3).await?;
        ana.press(Right, 1).await?;
        round.wait_for_score("Ana", Score::of(1, 2)).await
    })
}

#[test]
fn the_warning_goes_when_the_focus_returns_without_a_click() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.practise().await?;
        lose_focus(ana).await?;
        ana.browser().script::<()>(GAIN_FOCUS, vec![]).await?;
        until_page(ana, NO_WARNING).await?;
        ana.round().await.map(drop)
    })
}

#[test]
fn a_laptops_window_shows_the_link_and_its_warning_hides_no_count() -> Result<()> {
    const LINK_IS_WHOLE: &str = "link.offsetWidth > 200 && link.scrollWidth <= link.clientWidth";
    run_test(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        for window in windows() {
            ana.browser().set_viewport(window).await?;
            until_page(ana, LINK_IS_WHOLE).await?;
        }
        start_match(players, 1, round_length::LONGEST).await?;
        check_lost_focus(ana, [2, 2, 2]).await
    })
}

#[test]
fn a_duel_warns_while_another_window_has_the_keyboard() -> Result<()> {
    run_test(async |testbed| {
        let [both] = &testbed.players(["Both"]).await?;
        both.open_landing_page().await?;
        both.browser().click(Role::Link, "Two players").await?;
        both.lobby().await?;
        both.browser().type_characters("ad").await?;
        both.press_all([Left, Right]).await?;
        both.round().await?;
        check_lost_focus(both, [2, 4, 4]).await
    })
}

/// Half of a laptop's screen, a small laptop, and a large screen.
fn windows() -> [Viewport; 3] {
    [(720, 770), (1366, 650), (1920, 1080)].map(|(width, height)| Viewport {
        width,
        height,
        touch: false,
    })
}

/// Takes the focus from a round. In each of the [`windows`], the warning must cover so many paddles, and no number.
async fn check_lost_focus(player: &Player, paddles: [usize; 3]) -> Result<()> {
    const COVERED: &str = "const over = document.querySelector('.elsewhere').getBoundingClientRect();
        return [...document.querySelectorAll('[data-draws], .lane, .timer, .paddle')].filter(part => {
            const { left, top, right, bottom } = part.getBoundingClientRect();
            return left < over.right && right > over.left && top < over.bottom && bottom > over.top;
        }).map(part => part.className)";
    lose_focus(player).await?;
    for (window, paddles) in windows().into_iter().zip(paddles) {
        player.browser().set_viewport(window).await?;
        let covered: Vec<String> = player.browser().script(COVERED, vec![]).await?;
        ensure!(
            covered == vec!["paddle"; paddles],
            "at {} px the warning covers {covered:?}",
            window.width
        );
    }
    Ok(())
}

async fn lose_focus(player: &Player) -> Result<()> {
    const LOSE_FOCUS: &str = "document.hasFocus = () => false; dispatchEvent(new Event('blur'))";
    player.browser().script::<()>(LOSE_FOCUS, vec![]).await?;
    player.wait_for_text("Click here, or your keys don’t count").await
}

async fn middle_of(player: &Player, selector: &str) -> Result<(u32, u32)> {
    let script = "const { x, y, width, height } = document.querySelector(arguments[0]).getBoundingClientRect();
        return [x + width / 2, y + height / 2].map(Math.round)";
    player.browser().script(script, vec![selector.into()]).await
}
