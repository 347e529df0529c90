//! When the canvas and the document are drawn during a round. `cargo xtask bench phone` measures what that costs.

use anyhow::{Result, ensure};
use e2e::{
    Arrow, ColorScheme, Device, Role, Viewport,
    pages::Score,
    round_length, run_test, start_match,
    wait::{Poll, until, until_page},
};

#[test]
fn the_document_follows_fast_presses_a_few_times_a_second() -> Result<()> {
    const COUNT_CHANGES: &str = "window.changes = 0;
        window.began = performance.now();
        new MutationObserver(() => { changes += 1; }).observe(document.querySelector('.race'), {
            subtree: true, attributes: true, childList: true, characterData: true,
        })";
    run_test(async |testbed| {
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
    /// A frame's cost is read in the timer that the frame sets. There the clock is 150 ms ahead, as on a weak device.
    /// The longest rest, which follows, is counted and stretched, so that every key arrives during a rest.
    const SEEM_SLOW: &str = "const [request, set, now] = [requestAnimationFrame, setTimeout, performance.now];
        let place = 'elsewhere';
        const inside = (name, run) => (...all) => { place = name; run(...all); place = 'elsewhere'; };
        window.rests = 0;
        window.requestAnimationFrame = run => request(inside('frame', run));
        performance.now = () => now.call(performance) + (place === 'finish' ? 150 : 0);
        window.setTimeout = (run, ms) => {
            if (place === 'finish' && ms === 200) return rests++, set(run, 60000);
            return set(place === 'frame' && ms === 0 ? inside('finish', run) : run, ms);
        }";
    run_test(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ana.browser().script::<()>(RECORD_NEXT_FRAMES, vec![]).await?;
        ana.browser().script::<()>(SEEM_SLOW, vec![]).await?;
        for presses in 1..=5 {
            // The clock's next second brings a frame. The key comes in the rest after that frame.
            ana.browser().script::<()>("rests = 0", vec![]).await?;
            until_page(ana, "rests > 0").await?;
            ana.press(Arrow::Left, 1).await?;
            until_page(ana, &format!("shown.length === {presses}")).await?;
        }
        let shown: Vec<u8> = ana.browser().script("return shown", vec![]).await?;
        ensure!(shown == [1, 2, 3, 4, 5], "the frames after the keys showed {shown:?}");
        Ok(())
    })
}

#[test]
fn the_paddles_stand_still_while_frames_are_slow() -> Result<()> {
    /// Each frame takes 80 ms while `isSlow` is set. `moved` says whether the last key has moved a paddle.
    const SLOW_FRAMES: &str = "const request = requestAnimationFrame;
        Object.assign(window, { isSlow: true, slowFrames: 0, moved: null });
        window.requestAnimationFrame = run => request(time => {
            run(time);
            for (const began = performance.now(); isSlow && performance.now() < began + 80; );
            slowFrames += isSlow;
        });
        addEventListener('keydown', () => { moved = 'heldLeft' in document.documentElement.dataset; })";
    run_test(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        let browser = ana.browser();
        start_match(players, 1, round_length::LONGEST).await?;
        browser.script::<()>(SLOW_FRAMES, vec![]).await?;
        until_page(ana, "slowFrames >= 2").await?;
        ana.press(Arrow::Left, 1).await?;
        until_page(ana, "moved === false").await?;
        ana.round().await?.wait_for_score("Ana", Score::of(0, 1)).await?;

        browser.script::<()>("isSlow = false", vec![]).await?;
        until("a key to move its paddle", async || {
            ana.press(Arrow::Left, 1).await?;
            Ok(Poll::ready_if(browser.script("return moved", vec![]).await?, "it stands still"))
        })
        .await
    })
}

#[test]
fn a_refused_canvas_is_requested_again_and_an_old_one_is_released() -> Result<()> {
    /// The page's canvas gets no context while `refusals` is below 3. Copies, by which the test looks, get one.
    const REFUSE: &str = "const { getContext } = HTMLCanvasElement.prototype;
        window.refusals = 0;
        HTMLCanvasElement.prototype.getContext = function (...all) {
            if (this.isConnected) window.used = this;
            return this.isConnected && refusals++ < 3 ? null : getContext.apply(this, all);
        }";
    run_test(async |testbed| {
        let both = testbed.player("Both", Device::Desktop).await?;
        both.browser().add_preload_script(REFUSE).await?;
        both.open_landing_page().await?;
        // Nothing moves in a duel until somebody presses.
        both.browser().click(Role::Link, "Two players").await?;
        both.wait_for_paint(&[(".half .seesaw", "--ink")]).await?;
        both.browser().click_in_menu(Role::Button, "Leave").await?;
        until_page(&both, "refusals > 3 && used.width * used.height === 0").await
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
    run_test(async |testbed| {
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
