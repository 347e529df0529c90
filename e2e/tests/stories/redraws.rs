//! When the canvas and the document are drawn during a round. `cargo xtask bench phone` measures what that costs.

use anyhow::{Result, ensure};
use e2e::{
    Arrow, ColorScheme, Device, Viewport, pages::Score, round_length, start_match, story,
    wait::until_page,
};

#[test]
fn the_document_follows_fast_presses_a_few_times_a_second() -> Result<()> {
    const COUNT_CHANGES: &str = "window.changes = 0;
        window.began = performance.now();
        new MutationObserver(() => { changes += 1; }).observe(document.querySelector('.race'), {
            subtree: true, attributes: true, childList: true, characterData: true,
        })";
    story(async |testbed| {
        testbed.animate();
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ana.browser().script::<()>(COUNT_CHANGES, vec![]).await?;
        ana.press_alternately(30).await?;
        ana.round().await?.wait_for_score("Ana", Score::of(30, 30)).await?;
        let rate = "return 1000 * changes / (performance.now() - began)";
        let rate: f64 = ana.browser().script(rate, vec![]).await?;
        ensure!(rate <= 5.0, "the lanes changed {rate} times a second");
        Ok(())
    })
}

#[test]
fn a_players_own_press_is_shown_by_the_next_frame() -> Result<()> {
    /// Frames follow each other, as they do while something moves. Chromium then holds back tasks after a key.
    const RECORD_NEXT_FRAMES: &str = "window.shown = [];
        const spin = () => requestAnimationFrame(spin);
        spin();
        let drawn = 0;
        window.seesawDrawn = (name, left) => { if (name === 'Ana') drawn = left; };
        addEventListener('keydown', () => requestAnimationFrame(() => shown.push(drawn)))";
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
fn a_resting_canvas_follows_the_theme_a_rotation_and_a_lost_context() -> Result<()> {
    /// A restored context is blank, and has forgotten its settings.
    const LOSE_CONTEXT: &str = "const canvas = document.querySelector('canvas');
        canvas.getContext('2d').reset();
        canvas.dispatchEvent(new Event('contextrestored'))";
    const IS_SHARP: &str = "[document.querySelector('canvas')].every(canvas =>
        Math.abs(canvas.width - canvas.getBoundingClientRect().width * devicePixelRatio) < 0.1)";
    story(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let browser = ana.browser();
        ana.make_clock_stoppable().await?;
        ana.start_practice(3).await?;
        ana.round().await?;
        ana.stop_clock().await?;
        for scheme in [ColorScheme::Dark, ColorScheme::Light] {
            browser.set_color_scheme(scheme).await?;
            ana.wait_for_canvas().await?;
        }
        until_page(&ana, IS_SHARP).await?;
        browser.set_viewport(Viewport { width: 740, height: 340, touch: true }).await?;
        ana.wait_for_canvas().await?;
        until_page(&ana, IS_SHARP).await?;
        browser.script::<()>(LOSE_CONTEXT, vec![]).await?;
        ana.wait_for_canvas().await
    })
}
