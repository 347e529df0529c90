//! The twists on a page. Their rules have quick tests in `game`.

use anyhow::{Result, ensure};
use e2e::{Arrow::Left, Player, Role, Viewport, run_test, wait::until_page};

/// Whether the page shows a signal, and each part of it lies above the paddles and outside the middle quarter of the
/// window, where the character sits.
const SIGNAL_IS_CLEAR: &str = "(() => {
    const paddles = document.querySelector('.paddles')?.getBoundingClientRect();
    const parts = [...document.querySelectorAll('.signal > *, .light')].map(it => it.getBoundingClientRect());
    const isAside = part => part.right < innerWidth * 3 / 8 || part.left > innerWidth * 5 / 8;
    return parts.length > 0 && parts.every(part => isAside(part) && part.bottom < paddles.top);
})()";

/// Lets the host, on a very small phone, start a round with a twist. Waits until the round shows its signal.
async fn start_on_small_phone(host: &Player, twist: &str, rule: &str) -> Result<()> {
    let lobby = host.lobby().await?;
    lobby.choose_more(twist).await?;
    lobby.choose(1, 60).await?;
    lobby.start().await?;
    host.browser().set_viewport(Viewport { width: 320, height: 449, touch: true }).await?;
    host.wait_for_announcement(rule).await?;
    until_page(host, SIGNAL_IS_CLEAR).await
}

#[test]
fn one_key_follows_the_arrow_without_a_foul() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let one_key = "One key: Space or Enter hits both sides in turn";
        ben.browser().click_in_menu(Role::Button, one_key).await?;
        start_on_small_phone(ana, "Follow the arrow", "Press fast where the arrow points.").await?;

        let round = ben.round().await?;
        while round.score("Ben").await?.is_none_or(|score| score.balanced < 10) {
            ben.browser().type_characters("  ").await?;
            ensure!(!ben.text().await?.contains("Wrong side"), "one key has fouled");
        }
        ana.inspect("4-arrow").await
    })
}

#[test]
fn the_light_leaves_the_character_of_a_small_phone_free() -> Result<()> {
    run_test(async |testbed| {
        let [ana, _ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_on_small_phone(ana, "Traffic light", "Stop on red!").await?;

        ana.browser().set_viewport(Viewport { width: 360, height: 640, touch: true }).await?;

        until_page(ana, SIGNAL_IS_CLEAR).await
    })
}

#[test]
fn a_player_who_hammers_against_the_beat_is_told_so() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_on_small_phone(ana, "Keep the beat", "One press per beat.").await?;

        ben.round().await?;
        ben.press(Left, 8).await?;

        ben.wait_for_text("Too fast").await?;
        ana.inspect("4-beat").await
    })
}
