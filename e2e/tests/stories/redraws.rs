//! The parts of a screen that are redrawn during a round, and in which frame. `cargo xtask bench drawing` measures
//! what that costs.

use anyhow::{Result, ensure};
use e2e::{Arrow, pages::Score, round_length, start_match, story, wait::until_page};

#[test]
fn a_round_redraws_the_clock_and_the_rows_that_change() -> Result<()> {
    const IDLE_SECONDS: u64 = 4;
    story(async |testbed| {
        let players @ [ana, ben, _] = &testbed.game(["Ana", "Ben", "Cat"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        let round = ana.round().await?;
        // The first second has a text of its own.
        round.wait_for_time_left(round.time_left().await? - 1).await?;
        ana.record_redraws().await?;
        round.wait_for_time_left(round.time_left().await? - IDLE_SECONDS).await?;
        let redraws = ana.redraws().await?;
        ensure!(redraws.keys().eq(["timer"]), "without presses: {redraws:?}");

        // After these presses Ben is the first, and no rank changes any more.
        ben.press_alternately(3).await?;
        round.wait_for_score("Ben", Score::of(3, 3)).await?;
        ana.record_redraws().await?;
        ben.press_alternately(5).await?;
        round.wait_for_score("Ben", Score::of(8, 8)).await?;
        let redraws = ana.redraws().await?;
        let rows = redraws.keys().filter(|part| players.iter().any(|one| one.name() == *part));
        ensure!(rows.eq(["Ben"]), "after presses of Ben: {redraws:?}");
        Ok(())
    })
}

#[test]
fn a_players_own_press_is_shown_by_the_next_frame() -> Result<()> {
    /// Frames follow each other, as they do while something moves. Chromium then holds back tasks after a key.
    const RECORD_NEXT_FRAMES: &str = "window.shown = [];
        const spin = () => requestAnimationFrame(spin);
        spin();
        addEventListener('keydown', () => requestAnimationFrame(() =>
            shown.push(Number(document.querySelector('.play .weight').textContent))))";
    /// Yew times its work by this clock, so every drawing seems as slow as on a weak device.
    const SEEM_SLOW: &str = "let now = Date.now(); Date.now = () => now += 20";
    story(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ana.browser().script::<()>(RECORD_NEXT_FRAMES, vec![]).await?;
        ana.browser().script::<()>(SEEM_SLOW, vec![]).await?;
        for presses in 1..=5 {
            ana.press(Arrow::Left, 1).await?;
            until_page(ana, &format!("shown.length === {presses}")).await?;
        }
        let shown: Vec<u8> = ana.browser().script("return shown", vec![]).await?;
        ensure!(shown == [1, 2, 3, 4, 5], "the frames after the keys showed {shown:?}");
        Ok(())
    })
}

#[test]
fn the_stage_comes_to_rest_where_the_counts_say_and_starts_no_css_animation() -> Result<()> {
    const WATCH_ANIMATIONS: &str = "window.animated = [];
        for (const kind of ['animationstart', 'transitionrun'])
            addEventListener(kind, ({ target }) => animated.push(target.className));";
    const MOVED: &str = "return animated.filter(name => ['racer', 'plank', 'toy'].includes(name))";
    const AT_REST: &str = "[...document.querySelectorAll('.play .plank, [data-me] .plank')]
            .map(plank => plank.style.transform).join() === 'rotate(4deg),rotate(4deg)'
        && new DOMMatrix(document.querySelector('[data-me] .racer').style.transform).e > 0";
    story(async |testbed| {
        testbed.animate();
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ana.browser().script::<()>(WATCH_ANIMATIONS, vec![]).await?;
        ana.press_alternately(5).await?;
        ana.press(Arrow::Right, 2).await?;
        until_page(ana, AT_REST).await?;
        let moved: Vec<String> = ana.browser().script(MOVED, vec![]).await?;
        ensure!(moved.is_empty(), "the style sheet has moved {moved:?}");
        Ok(())
    })
}
