//! The twists on a page. Their rules have quick tests in `game`.

use anyhow::{Result, ensure};
use e2e::{Arrow::Left, Player, Role, Viewport, run_test, wait::until_page};

const SMALL_PHONE: Viewport = Viewport { width: 320, height: 449, touch: true };
const PHONE: Viewport = Viewport { width: 320, height: 568, touch: true };
const LAPTOP: Viewport = Viewport { width: 1280, height: 720, touch: false };

/// Whether the page shows a signal, and each part of it lies above the paddles and outside the middle quarter of the
/// window, where the character sits.
const SIGNAL_IS_CLEAR: &str = "(() => {
    const paddles = document.querySelector('.paddles')?.getBoundingClientRect();
    const parts = [...document.querySelectorAll('.pointer, .light')].map(it => it.getBoundingClientRect());
    const isAside = part => part.right < innerWidth * 3 / 8 || part.left > innerWidth * 5 / 8;
    return parts.length > 0 && parts.every(part => isAside(part) && part.bottom < paddles.top);
})()";

/// Whether the light leaves the seesaw free, whose weights have the player's counts.
const LIGHT_IS_BESIDE_SEESAW: &str = "(() => {
    const light = document.querySelector('.light')?.getBoundingClientRect();
    const seesaw = document.querySelector('.play .seesaw')?.getBoundingClientRect();
    return light && seesaw && light.right <= seesaw.left;
})()";

/// Whether the ball comes down on the upper edge of both paddles, and a touch on a count reaches its paddle.
const BALL_LANDS_ON_PADDLES: &str = "(() => {
    const ball = document.querySelector('.metronome')?.getBoundingClientRect();
    const paddles = [...document.querySelectorAll('.paddle')];
    const counts = [...document.querySelectorAll('.paddle-counts > *')].map(it => it.getBoundingClientRect());
    return counts.length === 2 && counts.every(({ x, y, width, height }, side) =>
        document.elementFromPoint(x + width / 2, y + height / 2) === paddles[side]
            && Math.abs(paddles[side].getBoundingClientRect().top - ball.bottom) < 1);
})()";

/// Whether the page shows a signal that is as wide and as high as a lane.
const SIGNAL_IS_AS_LARGE_AS_A_LANE: &str = "(() => {
    const [signal, lane] = ['.signal, .light', '.lane'].map(it => document.querySelector(it)?.getBoundingClientRect());
    return signal && lane && signal.width >= lane.width - 1 && signal.height >= lane.height - 1;
})()";

/// Lets the host start a long round with a twist.
async fn start(host: &Player, twist: &str) -> Result<()> {
    let lobby = host.lobby().await?;
    lobby.choose_more(twist).await?;
    lobby.choose(1, 60).await?;
    lobby.start().await
}

/// Lets the host, on a very small phone, start a round with a twist. Waits until the round shows its signal.
async fn start_on_small_phone(host: &Player, twist: &str, rule: &str) -> Result<()> {
    start(host, twist).await?;
    host.browser().set_viewport(SMALL_PHONE).await?;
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
        ben.browser().set_viewport(LAPTOP).await?;
        until_page(ben, SIGNAL_IS_AS_LARGE_AS_A_LANE).await?;
        ana.inspect("4-arrow").await
    })
}

#[test]
fn the_light_leaves_the_character_and_the_counts_of_a_small_phone_free() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_on_small_phone(ana, "Traffic light", "Stop on red!").await?;

        for phone in [PHONE, Viewport { width: 360, height: 640, touch: true }] {
            ana.browser().set_viewport(phone).await?;

            until_page(ana, SIGNAL_IS_CLEAR).await?;
            until_page(ana, LIGHT_IS_BESIDE_SEESAW).await?;
        }
        ben.browser().set_viewport(LAPTOP).await?;
        until_page(ben, SIGNAL_IS_AS_LARGE_AS_A_LANE).await
    })
}

#[test]
fn the_beat_counts_in_and_its_card_turns_on_ticks_that_are_scheduled_ahead() -> Result<()> {
    const RECORD_LEAD: &str = "window.longestLead = 0;
        const { start } = OscillatorNode.prototype;
        OscillatorNode.prototype.start = function (when) {
            longestLead = Math.max(longestLead, when - this.context.currentTime);
            return start.call(this, when);
        };";
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            player.make_clock_stoppable().await?;
        }
        e2e::gather_in_lobby(players).await?;
        for player in players {
            player.stop_clock_at("countdown").await?;
        }
        start(ana, "Keep the beat").await?;
        ben.browser().set_viewport(SMALL_PHONE).await?;
        ben.wait_for_text("Press each time the ball lands.").await?;
        ben.wait_for_paint(&[(".metronome", "--gold")]).await?;
        ben.inspect("3-beat").await?;
        ben.browser().script::<()>(RECORD_LEAD, vec![]).await?;

        ben.browser().click(Role::Button, "Turn sound on").await?;
        for player in players {
            player.start_clock().await?;
        }

        until_page(ben, "longestLead > 1").await
    })
}

#[test]
fn a_player_who_hammers_against_the_beat_is_told_so() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start(ana, "Keep the beat").await?;
        ana.browser().set_viewport(SMALL_PHONE).await?;
        ben.browser().set_viewport(LAPTOP).await?;

        ben.round().await?;
        ben.press(Left, 8).await?;

        ben.wait_for_text("Too fast").await?;
        ben.wait_for_paint(&[(".metronome", "--alarm")]).await?;
        until_page(ben, SIGNAL_IS_AS_LARGE_AS_A_LANE).await?;
        ana.inspect("4-beat").await
    })
}

#[test]
fn on_a_phone_the_ball_lands_on_the_paddles_and_these_show_the_counts() -> Result<()> {
    run_test(async |testbed| {
        let [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start(ana, "Keep the beat").await?;
        ana.round().await?;

        for phone in [SMALL_PHONE, PHONE, Viewport { width: 640, height: 360, touch: true }] {
            ana.browser().set_viewport(phone).await?;

            until_page(ana, BALL_LANDS_ON_PADDLES).await?;
            ana.wait_for_paint(&[
                ("[data-draws=left-paddle]", "--on-side"),
                ("[data-draws=right-paddle]", "--on-side"),
            ])
            .await?;
        }
        Ok(())
    })
}
