//! A group gathers while its members go to a chat and back. Only a tap on Start begins the match.

use anyhow::{Result, ensure};
use e2e::{
    Device, Player, Role, run_test, run_test_alone, start_match, wait::until_page, wait_for_round,
};

/// Keeps each main button that the page offers from now on, and whether it took taps when it appeared.
const WATCH_BUTTONS: &str = "window.offered = new Map();
    new MutationObserver(() => document.querySelectorAll('.main-action .primary, .alone .primary').forEach(button => {
        if (!offered.has(button.textContent)) {
            offered.set(button.textContent, getComputedStyle(button).pointerEvents !== 'none');
        }
    })).observe(document.body, { subtree: true, childList: true, characterData: true })";

/// Keeps each toast that the page shows from now on.
const WATCH_TOASTS: &str = "window.toasts = new Set();
    new MutationObserver(() => document.querySelectorAll('.toasts p').forEach(toast => toasts.add(toast.textContent)))
        .observe(document.body, { subtree: true, childList: true })";

/// Waits until a host that `witness` has just lost has been away for longer than `SHORT_ABSENCE`, within which any host
/// gets its place back.
async fn outlast_short_absence(witness: &Player) -> Result<()> {
    witness.browser().script::<()>("window.lostAt = performance.now()", vec![]).await?;
    until_page(witness, "performance.now() - lostAt > 10000").await
}

async fn ensure_only_offered(player: &Player, label: &str) -> Result<()> {
    player.browser().find(Role::Button, label).await?;
    let offered: Vec<String> =
        player.browser().script("return [...offered.keys()]", vec![]).await?;
    ensure!(offered == [label], "{player:?} was offered {offered:?}");
    Ok(())
}

#[test]
fn ready_guests_wait_for_a_host_who_plays_or_only_watches() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        let link = ana.lobby().await?.link().await?;

        ben.lobby().await?.ready().await?;
        ana.wait_for_text("Everybody here is ready").await?;
        ben.wait_for_text("Waiting for Ana to start").await?;

        let cy = testbed.player("Cy", Device::Phone).await?;
        cy.join_game(&link).await?;
        ana.lobby().await?.toggle_watching().await?;
        ben.wait_for_text("watching").await?;
        cy.lobby().await?.ready().await?;
        ana.wait_for_text("Everybody here is ready").await?;

        ana.lobby().await?.start().await?;
        wait_for_round(&[ben, cy]).await
    })
}

#[test]
fn a_host_who_goes_to_a_chat_is_waited_for_and_hosts_again() -> Result<()> {
    run_test_alone(async |testbed| {
        let [ana, ben, cy] = testbed.game(["Ana", "Ben", "Cy"]).await?;
        let link = ana.lobby().await?.link().await?;
        ana.browser().script::<()>(WATCH_BUTTONS, vec![]).await?;
        for player in [&ana, &ben, &cy] {
            player.browser().script::<()>(WATCH_TOASTS, vec![]).await?;
        }
        ben.lobby().await?.ready().await?;

        ana.browser().suspend()?;
        cy.wait_for_text("Ana is away. Ben can start.").await?;
        cy.lobby().await?.ready().await?;
        until_page(&ben, "document.querySelector('[data-player-name=Cy][data-ready]')").await?;
        let dan = testbed.player("Dan", Device::Phone).await?;
        dan.join_game(&link).await?;
        for guest in [&ben, &cy, &dan] {
            until_page(guest, "document.querySelector('[data-player-name=Ana][data-away]')")
                .await?;
        }
        outlast_short_absence(&ben).await?;
        ana.browser().resume()?;

        dan.wait_for_text("Waiting for Ana to start").await?;
        ana.lobby().await?.wait_for_number(4).await?;
        ensure_only_offered(&ana, "Start now").await?;
        for player in [&ana, &ben, &cy] {
            let toasts: Vec<String> = player.browser().script("return [...toasts]", vec![]).await?;
            ensure!(toasts.is_empty(), "{player:?} was shown {toasts:?}");
        }
        ana.lobby().await?.start().await?;
        wait_for_round(&[ana, ben, cy, dan]).await
    })
}

#[test]
fn a_stand_in_can_start_without_the_host_but_not_with_a_tap_meant_for_ready() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben, cy] = testbed.game(["Ana", "Ben", "Cy"]).await?;
        ben.browser().script::<()>(WATCH_BUTTONS, vec![]).await?;
        // This leaves the focus on the button.
        ben.lobby().await?.ready().await?;

        ana.browser().kill()?;
        ben.browser().find(Role::Button, "Start without Ana").await?;

        until_page(&ben, "offered.get('Start without Ana') === false").await?;
        until_page(&ben, "!document.activeElement.matches('button')").await?;
        until_page(&ben, "!document.documentElement.hasAttribute('data-asleep')").await?;
        ben.inspect("7-stand-in").await?;
        ben.browser().click(Role::Button, "Start without Ana").await?;
        wait_for_round(&[ben, cy]).await
    })
}

#[test]
fn a_host_who_left_only_a_television_behind_hosts_the_friends_who_came_meanwhile() -> Result<()> {
    run_test_alone(async |testbed| {
        let [ana, tv, ben, cy] = testbed.players(["Ana", "TV", "Ben", "Cy"]).await?;
        let link = ana.start_game().await?;
        tv.browser().open(&format!("{link}/tv")).await?;
        tv.lobby().await?.wait_for_players(&["Ana"]).await?;

        ana.browser().suspend()?;
        until_page(&tv, "document.querySelector('[data-player-name=Ana][data-away]')").await?;
        ben.join_game(&link).await?;
        cy.join_game(&link).await?;
        ben.browser().find(Role::Button, "Start without Ana").await?;
        ana.browser().resume()?;

        tv.wait_for_text("Waiting for Ana to start").await?;
        ana.lobby().await?.start().await?;
        wait_for_round(&[ana, ben, cy]).await
    })
}

#[test]
fn a_host_who_goes_to_a_chat_on_the_podium_hosts_again() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben, cy] = &testbed.game(["Ana", "Ben", "Cy"]).await?;
        start_match(players, 1, 5).await?;
        ana.result().await?.to_the_podium().await?;
        ben.podium().await?;
        ana.podium().await?;
        ana.browser().script::<()>(WATCH_BUTTONS, vec![]).await?;

        ana.browser().suspend()?;
        cy.wait_for_text("Ana is away. Ben can start.").await?;
        cy.browser().click(Role::Button, "Ready to play again").await?;
        ben.wait_for_text("Ana is away. 1 of 1 ready.").await?;
        outlast_short_absence(ben).await?;
        ben.browser().find(Role::Button, "Start without Ana").await?;
        ben.browser().click(Role::Button, "Other rules").await?;
        ben.wait_for_text("The match would start without Ana.").await?;
        ben.inspect("7-stand-in-other-rules").await?;
        ana.browser().resume()?;

        cy.wait_for_text("Waiting for Ana to start").await?;
        ensure_only_offered(ana, "Play again").await?;
        ana.podium().await?.play_again().await?;
        wait_for_round(players).await
    })
}

#[test]
fn a_friend_who_types_the_code_before_the_host_is_back_gets_in_without_another_tap() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;

        ana.browser().suspend()?;
        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        ben.wait_for_text("keeps trying").await?;
        ben.browser().find(Role::Button, "Enter another code").await?;
        ben.inspect("3-still-knocking").await?;
        ana.browser().resume()?;

        ana.browser().click(Role::Button, "Let in").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn a_ready_guest_whose_phone_locks_is_away_and_one_who_leaves_is_gone() -> Result<()> {
    run_test_alone(async |testbed| {
        let [ana, ben, cy] = &testbed.game(["Ana", "Ben", "Cy"]).await?;
        ben.lobby().await?.ready().await?;
        cy.lobby().await?.ready().await?;
        ana.wait_for_text("Everybody here is ready").await?;

        cy.browser().suspend()?;
        ana.wait_for_text("Cy is away. 1 of 1 ready.").await?;
        until_page(ben, "document.querySelector('[data-player-name=Cy][data-away]')").await?;
        ana.inspect("7-guest-away").await?;
        ensure!(ana.lobby().await?.can_start().await?, "an away guest blocks the start");
        cy.browser().resume()?;
        ana.wait_for_text("Everybody here is ready").await?;

        cy.lobby().await?.leave().await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn a_friend_who_goes_to_a_chat_while_knocking_knocks_again_without_a_tap() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        let landing = ben.open_landing_page().await?;
        let keep_sockets = "window.sockets = new Set();
            const { send } = WebSocket.prototype;
            WebSocket.prototype.send = function (data) { sockets.add(this); send.call(this, data); }";
        ben.browser().script::<()>(keep_sockets, vec![]).await?;
        landing.enter_code("Ben", &code).await?;
        ben.wait_for_text("Waiting for the host to let you in").await?;

        // A phone closes the sockets of a page that it suspends.
        ben.browser().script::<()>("sockets.forEach(socket => socket.close())", vec![]).await?;
        ben.browser().suspend()?;
        until_page(ana, "!document.querySelector('.question')").await?;
        outlast_short_absence(ana).await?;
        ben.browser().resume()?;

        ana.browser().click(Role::Button, "Let in").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn every_screen_of_the_podium_says_who_is_ready_or_who_is_not() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben, cy] = &testbed.game(["Ana", "Ben", "Cy"]).await?;
        let tv = testbed.player("TV", Device::Desktop).await?;
        tv.browser().open(&format!("{}/tv", ana.lobby().await?.link().await?)).await?;
        start_match(players, 1, 5).await?;
        ana.result().await?.to_the_podium().await?;

        for (guest, line) in [(ben, "Ready: Ben"), (cy, "Everybody here is ready")] {
            guest.browser().click(Role::Button, "Ready to play again").await?;
            for reader in [ana, ben, cy, &tv] {
                reader.wait_for_text(line).await?;
            }
        }
        Ok(())
    })
}

#[test]
fn a_hosts_screen_may_sleep_once_all_guests_have_waited_for_a_minute() -> Result<()> {
    /// Counts the page's wake locks, and lets the test ring the timers of one minute. Other timers run as usual.
    const MOCK: &str = "window.locks = 0;
        Object.defineProperty(navigator, 'wakeLock', { value: {
            request: async () => { locks += 1; return { release() { locks -= 1; } }; },
        } });
        window.minutes = new Map();
        const [set, clear] = [setTimeout, clearTimeout];
        let last = 0;
        window.setTimeout = (ring, ms) => ms === 60000 ? (minutes.set(--last, ring), last) : set(ring, ms);
        window.clearTimeout = id => minutes.delete(id) || clear(id);
        window.passMinute = () => { const due = [...minutes.values()]; minutes.clear(); due.forEach(ring => ring()); };";
    async fn locks_after_a_minute(player: &Player) -> Result<u8> {
        player.browser().script("passMinute(); return locks", vec![]).await
    }
    run_test(async |testbed| {
        let players @ [ana, ben, cy] = &testbed.players(["Ana", "Ben", "Cy"]).await?;
        for player in [ana, ben] {
            player.browser().add_preload_script(MOCK).await?;
        }
        e2e::gather_in_lobby(players).await?;

        ben.lobby().await?.ready().await?;
        ana.wait_for_text("1 of 2 ready").await?;
        ensure!(locks_after_a_minute(ana).await? == 1, "Cy is not waiting yet");

        cy.lobby().await?.ready().await?;
        ana.wait_for_text("Everybody here is ready").await?;
        ensure!(locks_after_a_minute(ana).await? == 0, "Ana's screen stays on");
        ensure!(locks_after_a_minute(ben).await? == 1, "a guest's screen may sleep");

        ana.browser().tap_at((5, 300), 1).await?;
        until_page(ana, "locks === 1").await?;
        ensure!(locks_after_a_minute(ana).await? == 0, "one touch keeps the screen on for ever");

        ana.lobby().await?.toggle_watching().await?;
        ben.wait_for_text("watching").await?;
        until_page(ana, "locks === 1 && minutes.size === 0").await
    })
}
