//! Input does nothing that the player did not mean, and each press counts once.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role, Viewport, gather_in_lobby,
    pages::Score,
    round_length, run_test, start_match,
    wait::until_page,
};

#[test]
fn arrows_play_after_a_click_on_a_choice_and_move_it_for_a_keyboard_user() -> Result<()> {
    const CHOSEN: &str =
        "return document.querySelector('[name=twist]:checked').labels[0].textContent";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.start_game().await?;
        let browser = ana.browser();
        browser.click(Role::Button, "Settings").await?;
        browser.click_at("[name=twist]:checked").await?;
        ana.press_all([Right, Left, Right]).await?;
        ana.wait_for_text("make a score of 1").await?;
        let chosen: String = browser.script(CHOSEN, vec![]).await?;
        ensure!(chosen == "None", "the twist has become “{chosen}”");

        browser.fill(Role::Spinbutton, "Seconds", "15").await?;
        browser.type_characters("\u{e004}").await?;
        ana.press_all([Right]).await?;
        ana.wait_for_text("Twists take turns").await
    })
}

#[test]
fn no_choice_is_lost_on_a_device_whose_frames_are_late() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        let lobby = ana.lobby().await?;
        lobby.open_settings().await?;
        ana.browser().script::<()>("window.requestAnimationFrame = () => 0", vec![]).await?;
        for (field, number) in [("Rounds", "4"), ("Seconds", "7")] {
            ana.browser().fill(Role::Spinbutton, field, number).await?;
        }
        lobby.choose_more("Blind finish").await?;
        ben.wait_for_text("nobody sees the scores").await?;
        ben.wait_for_text("4 rounds of 7 seconds").await
    })
}

#[test]
fn nothing_moves_under_the_thumbs_when_a_guest_joins() -> Result<()> {
    const BOXES: &str = "return [...document.querySelectorAll('.paddle, .actions .primary')]
        .map(part => JSON.stringify(part.getBoundingClientRect()))";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Desktop).await?;
        ana.browser().set_viewport(Viewport { width: 390, height: 780, touch: true }).await?;
        let link = ana.start_game().await?;
        ana.press_all([Left, Right]).await?;
        until_page(&ana, "!document.querySelector('.paddle:active, [data-touched]')").await?;
        ana.browser().wait_for_animations().await?;
        let alone: Vec<String> = ana.browser().script(BOXES, vec![]).await?;
        ben.join_game(&link).await?;
        ana.browser().find(Role::Button, "Start now").await?;
        let together: Vec<String> = ana.browser().script(BOXES, vec![]).await?;
        ensure!(alone.len() == 3 && alone == together, "{alone:#?} became {together:#?}");
        Ok(())
    })
}

#[test]
fn back_asks_before_it_leaves_a_round_and_the_last_player_leaves_at_once() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        go_back(ben).await?;
        ben.press(Left, 2).await?;
        ana.round().await?.wait_for_score("Ben", Score::of(0, 2)).await?;
        ben.inspect("4-leaving").await?;
        ben.browser().click(Role::Button, "Stay").await?;
        go_back(ben).await?;
        ben.browser().click(Role::Button, "Leave").await?;
        ben.landing().await?;

        ana.wait_for_announcement("Ben left").await?;
        ana.browser().click_in_menu(Role::Button, "Leave").await?;
        ana.landing().await.map(drop)
    })
}

#[test]
fn back_still_asks_after_the_link_was_replaced_and_keeps_the_new_link() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let old = ben.browser().address().await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ana.browser().click_in_menu(Role::Button, "Replace the link").await?;
        ana.browser().click(Role::Button, "Replace it").await?;
        ben.wait_for_announcement("The game has a new link").await?;
        let new = ben.browser().address().await?;
        ensure!(new != old, "the link stays {old}");

        for _ in 0..2 {
            go_back(ben).await?;
            ensure!(ben.browser().address().await? == new, "the old link is back");
            ben.browser().click(Role::Button, "Stay").await?;
        }

        ben.press(Left, 2).await?;
        ana.round().await?.wait_for_score("Ben", Score::of(0, 2)).await
    })
}

/// Safari's Back skips an entry that was pushed without a recent gesture, and its first wake lock needs a gesture.
#[test]
fn a_guest_who_has_waited_gets_the_guard_against_back_and_the_wake_lock_at_a_paddle() -> Result<()>
{
    const SAFARI: &str = "window.isActive = false;
        window.locks = 0;
        Object.defineProperty(navigator, 'userActivation', { get: () => ({ isActive }) });
        Object.defineProperty(navigator, 'wakeLock', { value: { request: async () => {
            if (!isActive) throw new DOMException('', 'NotAllowedError');
            locks += 1;
            return { release() { locks -= 1; } };
        } } });";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        ben.browser().add_preload_script(SAFARI).await?;
        let players @ [_, ben] = &[ana, ben];
        gather_in_lobby(players).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        until_page(ben, "history.state === null && locks === 0").await?;

        ben.browser().script::<()>("isActive = true", vec![]).await?;
        ben.press(Left, 1).await?;

        until_page(ben, "locks === 1").await?;
        go_back(ben).await
    })
}

#[test]
fn a_reload_asks_during_a_duel_and_not_before_it() -> Result<()> {
    const ASKS: &str = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))";
    run_test(async |testbed| {
        let both = &testbed.player("Both", Device::Desktop).await?;
        both.open_landing_page().await?;
        both.browser().click(Role::Link, "Two players").await?;
        both.lobby().await?;
        until_page(both, &format!("!({ASKS})")).await?;

        both.browser().type_characters("ad").await?;
        both.press_all([Left, Right]).await?;
        both.round().await?;

        until_page(both, ASKS).await
    })
}

async fn go_back(player: &Player) -> Result<()> {
    player.browser().script::<()>("history.back()", vec![]).await?;
    player.wait_for_text("Leave the match?").await
}

/// An iPhone omits the start of a touch that begins as another one ends.
#[test]
fn a_tap_counts_once_whichever_of_its_events_are_lost() -> Result<()> {
    const LOSE: &str = "window.losing?.abort();
        window.losing = new AbortController();
        for (const kind of arguments[0])
            addEventListener(kind, event => event.stopPropagation(), { capture: true, signal: losing.signal });";
    run_test(async |testbed| {
        let players @ [ana, _] = &[
            testbed.player("Ana", Device::Phone).await?,
            testbed.player("Ben", Device::Desktop).await?,
        ];
        gather_in_lobby(players).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        let round = ana.round().await?;
        let losses: [&[&str]; 4] = [
            &[],
            &["touchstart"],
            &["pointerdown", "touchstart"],
            &["pointerdown", "pointerup", "touchstart"],
        ];
        for (before, lost) in (0..).zip(losses) {
            ana.browser().script::<()>(LOSE, vec![lost.into()]).await?;
            ana.press_alternately(1).await?;
            ana.press_both(1).await?;
            round.wait_for_score("Ana", Score::of(2 * before + 2, 2 * before + 2)).await?;
        }
        Ok(())
    })
}
