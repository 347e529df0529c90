//! The game in one file, `examples/mini-game`. Its rounds have a fixed length, so these tests run alone.

use std::{env, iter::repeat_n};

use anyhow::{Context, Result, ensure};
use e2e::{Arrow, Build, Device, Engine, Player, Role, Testbed, run_test_alone, wait::until_page};

/// Serves the example, and returns the address of a new room that this player hosts.
async fn create(testbed: &Testbed, host: &Player) -> Result<String> {
    let dist = env::var_os("SEESAW_MINI_GAME")
        .context("run this by `cargo xtask`, which builds the example")?;
    let server = Build::Other(dist.into()).serve(testbed, &[]).await?;
    enter(host, server.address()).await?;
    host.browser().address().await
}

pub(crate) async fn enter(player: &Player, address: &str) -> Result<()> {
    player.browser().open(address).await?;
    sees(player, "Status: connected.").await
}

async fn sees(player: &Player, text: &str) -> Result<()> {
    until_page(player, &format!("document.body.textContent.includes('{text}')")).await
}

async fn name_of(player: &Player) -> Result<String> {
    let script = "return document.querySelector('.me th').firstChild.textContent";
    player.browser().script(script, Vec::new()).await
}

async fn start_round(host: &Player) -> Result<()> {
    host.browser().click(Role::Button, "Start a round").await
}

/// Waits for a round, and presses → `p` times and ← `n` times.
async fn play(player: &Player, (p, n): (usize, usize)) -> Result<()> {
    until_page(player, "document.querySelector('.arrows :enabled')").await?;
    player.press_all(repeat_n(Arrow::Right, p).chain(repeat_n(Arrow::Left, n))).await
}

async fn sees_counts(player: &Player, (p, n): (usize, usize)) -> Result<()> {
    let has_counts = format!("cells[1].textContent === '{n}' && cells[2].textContent === '{p}'");
    until_page(
        player,
        &format!("[...document.querySelectorAll('tr')].some(({{ cells }}) => {has_counts})"),
    )
    .await
}

/// Ana, who hosts, starts a round, and Ben wins it.
pub(crate) async fn play_worked_example(ana: &Player, ben: &Player) -> Result<()> {
    let ben_name = name_of(ben).await?;
    start_round(ana).await?;
    play(ana, (2, 4)).await?;
    play(ben, (5, 4)).await?;
    for player in [ana, ben] {
        sees(player, &format!("{ben_name} won the pot of 7.")).await?;
    }
    Ok(())
}

#[test]
fn chromium_and_firefox_play_a_match_through_a_reload_and_the_loss_of_the_host() -> Result<()> {
    run_test_alone(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let ben = &testbed.player_in(Engine::Firefox, "Ben", Device::Desktop).await?;
        enter(ben, &create(testbed, ana).await?).await?;
        let ana_name = name_of(ana).await?;
        let ben_name = name_of(ben).await?;

        play_worked_example(ana, ben).await?;
        ana.inspect("mini-game").await?;

        start_round(ana).await?;
        play(ben, (2, 1)).await?;
        ben.browser().reload().await?;
        play(ben, (0, 1)).await?;
        sees(ana, &format!("{ben_name} won the pot of 2.")).await?;

        // The host leaves in the round that wins her the match.
        start_round(ana).await?;
        play(ana, (10, 10)).await?;
        sees_counts(ben, (10, 10)).await?;
        ana.browser().close_tab().await?;
        play(ben, (1, 1)).await?;
        sees(ben, &format!("{ana_name} won the pot of 11.")).await?;
        sees(ben, &format!("{ana_name} won the match!")).await?;

        start_round(ben).await?;
        sees(ben, "Round 1 of 3").await
    })
}

#[test]
fn two_tabs_are_two_players_and_a_held_key_counts_once() -> Result<()> {
    run_test_alone(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let address = create(testbed, ana).await?;
        start_round(ana).await?;
        play(ana, (3, 2)).await?;

        ana.browser().new_tab().await?;
        enter(ana, &address).await?;
        play(ana, (1, 0)).await?;
        let repeat =
            "dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', repeat: true }))";
        ana.browser().script::<()>(repeat, Vec::new()).await?;
        for button in ["→", "←"] {
            ana.browser().click(Role::Button, button).await?;
        }

        sees_counts(ana, (3, 2)).await?;
        sees_counts(ana, (2, 1)).await
    })
}

/// The seconds that the page's heading shows.
const SECONDS_LEFT: &str = "Number(/(\\d+) s/.exec(document.querySelector('h2').textContent)?.[1])";

/// Ben opens Ana's link while she is offline, and starts a round. Then she returns, with a clock that is off.
async fn return_into_a_round(testbed: &Testbed, anas_error_ms: i64) -> Result<()> {
    let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
    let wrong_clock = format!("Date.now = (now => () => now() + {anas_error_ms})(Date.now)");
    ana.browser().add_preload_script(&wrong_clock).await?;
    let address = create(testbed, ana).await?;
    ana.browser().open("about:blank").await?;
    enter(ben, &address).await?;
    start_round(ben).await?;
    until_page(ben, &format!("{SECONDS_LEFT} > 0")).await?;
    let time_the_round = format!(
        "const start = performance.now();
        const left = {SECONDS_LEFT};
        setInterval(() => {{
            if ({SECONDS_LEFT} === 0) window.cutBy ??= left - (performance.now() - start) / 1000;
        }}, 50);"
    );
    ben.browser().script::<()>(&time_the_round, Vec::new()).await?;

    enter(ana, &address).await?;
    play(ana, (2, 2)).await?;

    for player in [ana, ben] {
        sees(player, "won the pot of 2.").await?;
    }
    until_page(ben, "window.cutBy !== undefined").await?;
    // The heading rounds the seconds up.
    let cut_by: f64 = ben.browser().script("return cutBy", Vec::new()).await?;
    ensure!(cut_by < 1.5, "the round has ended {cut_by} s early");
    Ok(())
}

#[test]
fn a_page_whose_clock_is_an_hour_fast_returns_and_the_round_keeps_its_length() -> Result<()> {
    run_test_alone(async |testbed| return_into_a_round(testbed, 3_600_000).await)
}

#[test]
fn a_page_whose_clock_is_an_hour_slow_returns_and_the_round_keeps_its_length() -> Result<()> {
    run_test_alone(async |testbed| return_into_a_round(testbed, -3_600_000).await)
}
