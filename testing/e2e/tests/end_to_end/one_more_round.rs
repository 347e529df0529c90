//! From one round to the next with the hands where they are, and the ways out and back.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role, Viewport,
    pages::Score,
    run_test,
    wait::until_page,
};

/// WebDriver's characters for two keys.
const ENTER: &str = "\u{e007}";
const ESCAPE: &str = "\u{e00c}";

/// Waits until the page names the keys that go on, which it does once presses have paused.
async fn rest(player: &Player) -> Result<()> {
    player.browser().wait_until_awake().await?;
    player.wait_for_text("or Enter").await
}

#[test]
fn a_person_plays_three_rounds_without_a_pointer() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Keyboard).await?;
        let browser = ana.browser();
        let play = async |score, heading| {
            ana.round().await?;
            ana.press_alternately(score).await?;
            ana.press(Left, 2).await?;
            ana.result().await?.wait_for_heading(heading).await?;
            rest(&ana).await
        };
        ana.open_landing_page().await?;
        browser.fill(Role::Textbox, "Your name", "Ana").await?;
        ana.wait_for_text("hit Esc").await?;
        browser.type_characters(ESCAPE).await?;
        ana.press_all([Left, Right]).await?;
        ana.wait_for_text("Get ready!").await?;
        play(4, "Your first score. Now beat it!").await?;
        browser.type_characters(ENTER).await?;
        play(7, "New personal best").await?;
        ana.inspect("5-solo").await?;
        ana.press_all([Right, Left]).await?;
        play(5, "3 more beats your best").await?;
        browser.find(Role::Image, "4, 7, 5").await?;
        let figures =
            "return [...document.querySelectorAll('.figures > *')].map(it => it.textContent)";
        let figures: Vec<String> = browser.script(figures, vec![]).await?;
        ensure!(figures[..2] == ["presses a second0.8", "wasted on ←2"], "{figures:?}");
        browser.type_characters(" ").await?;
        ana.countdown().await
    })
}

#[test]
fn two_people_play_two_duels_without_a_pointer() -> Result<()> {
    run_test(async |testbed| {
        let both = testbed.player("Both", Device::Keyboard).await?;
        let browser = both.browser();
        both.open_landing_page().await?;
        browser.click(Role::Link, "Two players").await?;
        both.lobby().await?;
        // A result also ends by itself, so the test counts how often the keys press its button.
        let count = "window.pressed = 0; addEventListener('click', () => pressed++, true)";
        browser.script::<()>(count, vec![]).await?;
        browser.type_characters("ad").await?;
        both.press_all([Left, Right]).await?;
        for (keys, winner) in [("ad", "Square"), ("\u{e012}\u{e014}", "Star")] {
            for onward in [ENTER, " ", keys] {
                both.round().await?;
                browser.type_characters(keys).await?;
                both.result().await?;
                rest(&both).await?;
                browser.type_characters(onward).await?;
            }
            both.podium().await?.wait_for_heading(&format!("{winner} wins the match")).await?;
            rest(&both).await?;
            browser.type_characters(keys).await?;
            both.countdown().await?;
        }
        until_page(&both, "pressed === 8").await
    })
}

#[test]
fn back_leaves_a_practice_and_then_the_site_and_starts_no_round() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        let go = async |steps: i8| {
            browser.script::<()>("history.go(arguments[0])", vec![steps.into()]).await
        };
        browser.open(&format!("{}404.html", testbed.server().address())).await?;
        ana.open_landing_page().await?.practise().await?;
        ana.countdown().await?;
        go(-1).await?;
        ana.landing().await?;
        go(1).await?;
        until_page(&ana, "history.state && !location.hash").await?;
        ana.landing().await?.practise().await?;
        ana.countdown().await?;
        browser.click_in_menu(Role::Button, "Play with friends").await?;
        ana.lobby().await?;
        go(-1).await?;
        browser.find(Role::Button, "Back to your game").await?;
        browser.back().await?;
        until_page(&ana, "location.pathname.endsWith('404.html')").await
    })
}

#[test]
fn taps_count_where_the_paddles_of_the_landing_page_were() -> Result<()> {
    const PLACES: &str =
        "return [...document.querySelectorAll('.paddle')].map(it => it.getBoundingClientRect())
        .map(({ x, y, width, height }) => [x + width / 2, y + height / 2].map(Math.round))";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.remember_name().await?;
        for (width, height) in [(360, 640), (740, 340)] {
            ana.browser().set_viewport(Viewport { width, height, touch: true }).await?;
            let landing = ana.open_landing_page().await?;
            let [left, right]: [(u32, u32); 2] = ana.browser().script(PLACES, vec![]).await?;
            landing.practise().await?;
            let round = ana.round().await?;
            ana.browser().tap_at(left, 2).await?;
            ana.browser().tap_at(right, 3).await?;
            round.wait_for_score("Ana", Score::of(3, 2)).await?;
        }
        Ok(())
    })
}

#[test]
fn a_lone_host_who_closed_the_page_is_led_back_to_the_friend_who_waits() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Desktop).await?;
        let link = ana.start_game().await?;
        ana.browser().click(Role::Button, "Invite friends").await?;
        ana.browser().find(Role::Button, "Copy link").await?;
        ana.browser().open(&format!("{}404.html", testbed.server().address())).await?;
        ana.browser().script::<()>("sessionStorage.clear()", vec![]).await?;
        ben.request_to_join(&link).await?;
        ben.wait_for_text("Waiting for the host").await?;
        ana.open_landing_page().await?;
        ana.browser().click(Role::Button, "Back to your game").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}
