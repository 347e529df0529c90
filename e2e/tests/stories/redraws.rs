//! The parts of a screen that are redrawn during a round, and how often.

use anyhow::{Result, ensure};
use e2e::{for_each_player, pages::Score, round_length, start_match, story_alone};

#[test]
fn a_round_redraws_the_clock_and_the_rows_that_change() -> Result<()> {
    const IDLE_SECONDS: u64 = 4;
    /// The clock needs one a second. On a busy machine a connection can become slow meanwhile, which is
    /// shown too.
    const MOST_FRAMES: u64 = 2 * IDLE_SECONDS;
    story_alone(async |testbed| {
        let players @ [ana, ben, _] = &testbed.game(["Ana", "Ben", "Cat"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        let round = ana.round().await?;
        // The first second has a text of its own.
        round.wait_for_time_left(round.time_left().await? - 1).await?;
        for_each_player(players, async |player| player.count_frame_requests().await).await?;
        ana.record_redraws().await?;
        round.wait_for_time_left(round.time_left().await? - IDLE_SECONDS).await?;
        let redraws = ana.redraws().await?;
        ensure!(redraws.keys().eq(["timer"]), "without presses: {redraws:?}");
        for player in players {
            let frames = player.frame_requests().await?;
            ensure!(frames <= MOST_FRAMES, "{}: {frames} frames", player.name());
        }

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

/// What moves is moved by the compositor.
#[test]
fn a_press_takes_one_layout_and_animates_only_transforms_and_opacity() -> Result<()> {
    const WATCH_ANIMATIONS: &str = "window.animated = new Set();
        const note = () => document.getAnimations().flatMap(it => it.effect.getKeyframes())
            .flatMap(Object.keys).forEach(property => animated.add(property));
        for (const kind of ['animationstart', 'transitionrun']) addEventListener(kind, note);";
    const OTHERS: &str = "return [...animated]
        .filter(it => !['offset', 'computedOffset', 'easing', 'composite', 'opacity'].includes(it))";
    story_alone(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        let round = ana.round().await?;
        ana.browser().script::<()>(WATCH_ANIMATIONS, vec![]).await?;
        let (left, before) = (round.time_left().await?, ana.layouts().await?);
        ana.press_alternately(20).await?;
        round.wait_for_score("Ana", Score::of(20, 20)).await?;
        let layouts = ana.layouts().await? - before;
        // The clock takes a layout each second, and a change of the connection's quality may take one too.
        let most = 40 + 2 * (left - round.time_left().await? + 1);
        ensure!(layouts <= most, "{layouts} layouts for 40 presses");
        let animated: Vec<String> = ana.browser().script(OTHERS, vec![]).await?;
        ensure!(animated == ["transform"], "these are animated: {animated:?}");
        Ok(())
    })
}
