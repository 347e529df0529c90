//! Players in networks as people have them, at a server without options.

use std::{rc::Rc, time::Instant};

use anyhow::{Result, ensure};
use e2e::{
    Player, Site, gather_in_lobby,
    pages::{ResultRow, Score},
    print_measurement, round_length, run_test, run_test_on_internet, start_match, wait_for_result,
};
use tokio::try_join;

use crate::relay::{RECORD_PATHS, wait_for_direct_paths};

/// Two players play a round, and both screens show every press.
async fn play_round(players: &[Rc<Player>]) -> Result<()> {
    start_match(players, 1, round_length::FEW_PRESSES).await?;
    finish_round(players).await
}

/// Like [`play_round`], for a round that is already running.
pub(crate) async fn finish_round(players: &[Rc<Player>]) -> Result<()> {
    let first = &players[0];
    let second = &players[1];
    try_join!(first.press_alternately(3), second.press_alternately(5))?;
    first.round().await?.wait_for_score(second.name(), Score::of(5, 5)).await?;
    let rows = [ResultRow::of(second.name(), 5, 5, 8), ResultRow::of(first.name(), 3, 3, 0)];
    wait_for_result(players, &format!("{} wins round 1", second.name()), 8, &rows).await
}

#[test]
fn two_homes_connect_directly_and_play_on_without_the_server() -> Result<()> {
    run_test_on_internet(async |testbed, internet| {
        let ana = testbed.player_at(internet, Site::Home, "Ana").await?;
        let players = &[ana, testbed.player_at(internet, Site::Home, "Ben").await?];
        for player in players {
            player.browser().add_preload_script(RECORD_PATHS).await?;
            player.browser().ignore_console("net::ERR_CONNECTION_REFUSED");
        }
        gather_in_lobby(players).await?;
        for player in players {
            wait_for_direct_paths(player, 1).await?;
        }
        testbed.server().kill()?;
        play_round(players).await
    })
}

#[test]
fn a_guest_in_an_office_plays_through_the_relay() -> Result<()> {
    run_test_on_internet(async |testbed, internet| {
        let ana = testbed.player_at(internet, Site::Home, "Ana").await?;
        let players = &[ana, testbed.player_at(internet, Site::Office, "Ben").await?];
        gather_in_lobby(players).await?;
        players[0].browser().press_statistics_key().await?;
        players[0].wait_for_statistics("ms, relayed").await?;
        play_round(players).await
    })
}

#[test]
fn a_guest_changes_its_network_in_a_round() -> Result<()> {
    run_test_on_internet(async |testbed, internet| {
        let ana = testbed.player_at(internet, Site::Home, "Ana").await?;
        let players @ [ana, ben] = &[ana, testbed.player_at(internet, Site::Home, "Ben").await?];
        ben.browser().add_preload_script(RECORD_PATHS).await?;
        ben.browser().ignore_console("net::ERR_");
        gather_in_lobby(players).await?;
        wait_for_direct_paths(ben, 1).await?;
        start_match(players, 1, round_length::MANY_PRESSES).await?;
        try_join!(ana.press_alternately(3), ben.press_alternately(4))?;

        internet.move_to("Ben", Site::Home)?;
        let moved_at = Instant::now();
        ben.press_alternately(1).await?;
        ana.round().await?.wait_for_score("Ben", Score::of(5, 5)).await?;
        print_measurement(&format!("back {:.1?} after a change of network", moved_at.elapsed()))?;
        wait_for_direct_paths(ben, 2).await?;
        let rows = [ResultRow::of("Ben", 5, 5, 8), ResultRow::of("Ana", 3, 3, 0)];
        wait_for_result(players, "Ben wins round 1", 8, &rows).await
    })
}

/// Lets the page's browser claim that it has no network, as on a laptop without Wi-Fi or behind some VPNs.
pub(crate) const DENY_NETWORK: &str =
    "Object.defineProperty(Navigator.prototype, 'onLine', { get: () => false });";

/// Records whether a page has ever shown the player that it is offline.
const RECORD_WARNING: &str = "window.hasWarned = false;
    new MutationObserver(() => { hasWarned ||= document.body?.textContent.includes('You are offline') ?? false })
        .observe(document, { subtree: true, childList: true, characterData: true });";

async fn ensure_no_warning(players: &[Rc<Player>]) -> Result<()> {
    for player in players {
        let has_warned: bool = player.browser().script("return hasWarned", Vec::new()).await?;
        ensure!(!has_warned, "{} has read that the page is offline", player.name());
    }
    Ok(())
}

#[test]
fn two_windows_on_a_laptop_without_a_network_are_not_offline() -> Result<()> {
    run_test(async |testbed| {
        let players = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            player.browser().add_preload_script(DENY_NETWORK).await?;
            player.browser().add_preload_script(RECORD_WARNING).await?;
        }

        gather_in_lobby(players).await?;
        players[0].inspect("lobby-without-a-network").await?;
        play_round(players).await?;

        ensure_no_warning(players).await
    })
}

#[test]
fn switching_the_wi_fi_off_does_not_make_a_local_game_offline() -> Result<()> {
    run_test(async |testbed| {
        let players = &testbed.game(["Ana", "Ben"]).await?;

        let switch_off =
            format!("{DENY_NETWORK} {RECORD_WARNING} dispatchEvent(new Event('offline'))");
        for player in players {
            player.browser().script::<()>(&switch_off, Vec::new()).await?;
        }
        play_round(players).await?;

        ensure_no_warning(players).await
    })
}
