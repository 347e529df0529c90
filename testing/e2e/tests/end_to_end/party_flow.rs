//! The party around the rounds: nobody waits for a click, everybody can leave, and everybody finds
//! its own place.

use anyhow::{Context, Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role, Viewport, run_test,
    wait::{Poll, until},
    wait_for_round,
};

/// After the start, only the clock calls the steps.
#[test]
fn a_match_goes_on_without_its_host() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        ana.lobby().await?.choose(2, 5).await?;
        ana.lobby().await?.choose_more("8 s").await?;
        ana.record_countdown().await?;
        ana.lobby().await?.start().await?;
        wait_for_round(players).await?;
        let countdown = ana.countdown_texts().await?;
        // A busy browser may skip a number.
        let falls = countdown.is_sorted_by(|earlier, later| earlier > later);
        ensure!(falls && !countdown.is_empty(), "the countdown shows {countdown:?}");
        ben.press_alternately(2).await?;
        ben.result().await?;
        ben.wait_for_text("Next round in").await?;
        wait_for_round(players).await?;
        ben.podium().await?.wait_for_heading("Ben wins the match").await
    })
}

/// A guest stops the countdown to the next round and leaves, and the host breaks the match off. The guest comes
/// back as the same player.
#[test]
fn a_guest_pauses_and_leaves_and_the_host_ends_the_match() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let link = ana.lobby().await?.link().await?;
        ana.lobby().await?.choose(9, 5).await?;
        ana.lobby().await?.choose_more("8 s").await?;
        ana.lobby().await?.start().await?;
        wait_for_round(players).await?;
        ben.press_alternately(2).await?;
        ben.result().await?;
        ben.browser().click(Role::Button, "Pause").await?;
        ana.wait_for_text("0 of 2 ready").await?;
        ben.browser().click_in_menu(Role::Button, "Leave").await?;
        ben.browser().click(Role::Button, "Leave").await?;
        ben.landing().await?;
        ana.wait_for_text("Nobody else is playing").await?;
        ana.browser().click(Role::Button, "End the match").await?;
        ana.browser().click(Role::Button, "End it").await?;
        ana.podium().await?.wait_for_heading("Ben wins the match").await?;
        ben.browser().open(&link).await?;
        ben.browser().click(Role::Button, "Continue here as Ben").await?;
        ben.podium().await?.wait_for_heading("Ben wins the match").await
    })
}

/// The warm-up and a reaction of one player are seen by the other.
#[test]
fn players_see_each_other_in_the_lobby() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let link = ana.start_game().await?;
        ben.join_game(&link).await?.wait_for_players(&["Ana", "Ben"]).await?;
        ben.press_all([Left, Right, Left]).await?;
        ana.lobby().await?.wait_for_warm_up("Ben").await?;
        ben.browser().click(Role::Button, "React").await?;
        ben.browser().click(Role::Button, "Fire").await?;
        ana.lobby().await?.wait_for_reaction("Ben", 3).await?;
        ana.lobby().await?.hand_over_to("Ben").await?;
        ben.wait_for_announcement("You are the host now").await?;
        ana.browser().find(Role::Button, "Ready").await.map(drop)
    })
}

/// With fourteen players, everybody sees their own character in a round, and their own score
/// after it: on a phone upright and in landscape, and on a laptop at 200 %.
#[test]
fn the_own_character_and_score_are_visible_among_many() -> Result<()> {
    const PLAYERS: u8 = 14;
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.make_clock_stoppable().await?;
        ana.start_practice(PLAYERS - 1).await?;
        ana.round().await?;
        ana.press_alternately(1).await?;
        ana.stop_clock().await?;
        for size in SIZES {
            resize(&ana, size).await?;
            let own = [".play .seesaw", ".round > .hint", ".digits", ".paddle:first-child"];
            ana.wait_for_canvas().await?;
            wait_until_visible(&ana, &own)
                .await
                .with_context(|| format!("in the round, {size:?}"))?;
        }
        ana.start_clock().await?;
        ana.result().await?;
        for size in SIZES {
            resize(&ana, size).await?;
            let visible = wait_until_visible(&ana, &["h1", ".own-score strong", ".primary"]).await;
            visible.with_context(|| format!("after the round, {size:?}"))?;
            ana.check_fits_viewport("the result of many").await?;
        }
        Ok(())
    })
}

/// Widths and heights of windows: a phone in both positions, and a laptop at 200 %.
const SIZES: [(u32, u32); 3] = [(390, 844), (844, 390), (720, 450)];

async fn resize(player: &Player, (width, height): (u32, u32)) -> Result<()> {
    player.browser().set_viewport(Viewport { width, height, touch: true }).await
}

/// Waits until these parts of the page are visible: some move to their places.
async fn wait_until_visible(player: &Player, parts: &[&str]) -> Result<()> {
    until(format!("{parts:?} to be visible"), async || {
        let hidden: Vec<String> = player.browser().script(HIDDEN, vec![parts.into()]).await?;
        Ok(Poll::ready_if(hidden.is_empty(), format!("{hidden:?} are hidden")))
    })
    .await
}

/// Of the parts of a page, those whose middle is outside of the window or under another element.
const HIDDEN: &str = "scrollTo(0, 0);
    return arguments[0].filter(selector => {
        const part = document.querySelector(selector);
        const box = part?.getBoundingClientRect();
        const found = box && document.elementFromPoint(
            (box.left + box.right) / 2, (box.top + box.bottom) / 2);
        return !found || !part.contains(found);
    })";
