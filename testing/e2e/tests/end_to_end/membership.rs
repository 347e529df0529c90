//! Players who join late, are removed, reload the page, or duplicate their tab.

use anyhow::{Result, ensure};
use e2e::{Arrow::Right, Device, Role, pages::Score, round_length, run_test, wait::until_page};

#[test]
fn a_late_player_watches_and_plays_the_next_round() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben, cat] = testbed.players(["Ana", "Ben", "Cat"]).await?;
        let link = ana.start_game().await?;
        ben.join_game(&link).await?;
        ana.lobby().await?.choose(2, round_length::MANY_PRESSES).await?;
        ana.lobby().await?.start().await?;
        ana.round().await?;
        ana.press(Right, 2).await?;

        cat.request_to_join(&link).await?;
        let watching = cat.round().await?;
        watching.wait_for_score("Ana", Score::of(2, 0)).await?;
        cat.wait_for_text("You are watching this round and play in the next one").await?;
        cat.inspect("7-watching").await?;
        cat.press(Right, 3).await?;
        ana.press(Right, 1).await?;
        watching.wait_for_score("Ana", Score::of(3, 0)).await?;

        let result = ana.result().await?;
        let names: Vec<String> = result.rows().await?.into_iter().map(|row| row.player).collect();
        ensure!(names == ["Ben", "Ana"], "{names:?} played");
        result.next_round().await?;
        for player in [ana, ben] {
            player.round().await?.wait_for_score("Cat", Score::of(0, 0)).await?;
        }
        let playing = cat.round().await?;
        cat.press(Right, 3).await?;
        playing.wait_for_score("Cat", Score::of(3, 0)).await
    })
}

#[test]
fn a_removed_player_cannot_rejoin() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben, cat] = testbed.game(["Ana", "Ben", "Cat"]).await?;
        ana.lobby().await?.manage("Ben").await?;
        ana.inspect("7-lobby-remove").await?;
        ana.browser().click(Role::Button, "Remove").await?;
        ana.browser().close_sheets().await?;
        ben.failure().await?.wait_for_heading("You were removed").await?;
        ben.inspect("7-removed").await?;
        cat.wait_for_announcement("Ana removed Ben").await?;
        for player in [&ana, &cat] {
            player.lobby().await?.wait_for_players(&["Ana", "Cat"]).await?;
        }
        ben.browser().reload().await?;
        ben.failure().await?.wait_for_heading("You were removed").await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Cat"]).await
    })
}

#[test]
fn a_duplicated_tab_is_another_player() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        ben.browser().duplicate_tab().await?;
        ben.wait_for_text("This game is open in another tab.").await?;
        ben.inspect("7-second-tab").await?;
        let names = ["Ana", "Ben", "Benjamin"];
        ben.join_as("Benjamin").await?.wait_for_players(&names).await?;
        ana.lobby().await?.wait_for_players(&names).await
    })
}

#[test]
fn a_duplicate_does_not_take_the_player_of_a_busy_tab() -> Result<()> {
    // The two tabs share a thread here, so the first can't really be busy alone. Its timers are slow once it is hidden.
    const ANSWER_LATE: &str = "const openTab = open, post = BroadcastChannel.prototype.postMessage;
        window.open = address => window.duplicate = openTab(address);
        BroadcastChannel.prototype.postMessage = function (answer) {
            duplicate.setTimeout(() => post.call(this, answer), 300);
        };";
    run_test(async |testbed| {
        let [_ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        ben.browser().script::<()>(ANSWER_LATE, vec![]).await?;
        ben.browser().duplicate_tab().await?;
        ben.wait_for_text("This game is open in another tab.").await
    })
}

/// If the first tab is then closed, its parked copy is the only way back to the player.
#[test]
fn a_duplicate_that_is_shown_while_it_starts_leaves_the_parked_player_alone() -> Result<()> {
    // The headless shell never hides a tab by itself.
    const SHOW_WHEN_IT_ASKS: &str = "Object.defineProperties(document,
            { hidden: { value: true }, visibilityState: { value: 'hidden' } });
        document.dispatchEvent(new Event('visibilitychange'));
        const tab = open(location.href);
        const channel = tab.BroadcastChannel.prototype, post = channel.postMessage;
        channel.postMessage = function (question) {
            post.call(this, question);
            queueMicrotask(() => window.wasShown = tab.document.dispatchEvent(new Event('visibilitychange')));
        };";
    run_test(async |testbed| {
        let [_ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        ben.browser().script::<()>(SHOW_WHEN_IT_ASKS, vec![]).await?;
        until_page(&ben, "window.wasShown").await?;
        let is_parked: bool = ben
            .browser()
            .script(
                "return Object.values(localStorage).some(it => /^hidden .* Ben$/m.test(it))",
                vec![],
            )
            .await?;
        ensure!(is_parked, "the duplicate has changed the parked player");
        Ok(())
    })
}

/// Ben goes on in a second tab. In a third one he wants to as well, and by then the others are closed, as phones do
/// with tabs that nobody sees.
#[test]
fn a_player_goes_on_in_another_tab() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        ben.browser().duplicate_tab().await?;
        ben.browser().click(Role::Button, "Continue here as Ben").await?;
        for player in [&ben, &ana] {
            player.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        }

        ben.browser().duplicate_tab().await?;
        ben.browser().find(Role::Button, "Continue here as Ben").await?;
        ben.browser().close_other_tabs().await?;
        ben.browser().click(Role::Button, "Continue here as Ben").await?;
        for player in [&ben, &ana] {
            player.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        }
        Ok(())
    })
}

/// A link that the host has replaced lets nobody new in. Members stay, and are not asked for their names
/// when the page is loaded again.
#[test]
fn the_host_replaces_the_link_and_members_reload() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        let old = ana.lobby().await?.link().await?;
        ana.lobby().await?.open_settings().await?;
        ana.browser().click(Role::Button, "Replace the link").await?;
        ana.browser().wait_for_announcement("The game has a new link").await?;
        let new = ben.lobby().await?.link().await?;
        ensure!(new != old, "the link stays {old}");
        ana.inspect("7-settings").await?;
        ana.browser().close_sheets().await?;

        let cat = testbed.player("Cat", Device::Phone).await?;
        cat.request_to_join(&old).await?;
        cat.wait_for_text("This link may be mistyped").await?;
        cat.inspect("refused").await?;
        for reloading in [&ben, &ana] {
            reloading.browser().reload().await?;
            for player in [&ana, &ben] {
                player.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
            }
        }
        cat.browser().open(&new).await?;
        cat.lobby().await?.wait_for_players(&["Ana", "Ben", "Cat"]).await
    })
}
