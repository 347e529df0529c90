//! The report that a player can copy: it names the cause of each failure, and holds no secret.
//!
//! Each test saves its reports in `artifacts/reports`, so that a person can judge whether they are clear.

mod networks;
mod secrets;

use std::{fs, net::Ipv4Addr};

use anyhow::{Result, bail, ensure};
use e2e::{
    Device, Player, Role, pages::Score, round_length, run_test, run_test_alone, start_match,
    wait::until_page, wait_for_round,
};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, copy_bidirectional},
    net::{TcpListener, TcpStream},
};

const REPORTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/artifacts/reports");

/// Opens the statistics, waits until they contain `awaited`, and returns their text.
async fn read_statistics(player: &Player, awaited: &str) -> Result<String> {
    player.browser().press_statistics_key().await?;
    player.wait_for_statistics(awaited).await?;
    player.browser().script("return document.getElementById('statistics').value", vec![]).await
}

/// Clicks "Copy details", and returns the report that the page then shows.
async fn copy_details(player: &Player) -> Result<String> {
    player.browser().click(Role::Button, "Copy details").await?;
    player.wait_for_text("Copied").await?;
    player.browser().script("return document.getElementById('details').value", vec![]).await
}

/// Saves a report, and checks that it has these texts in this order.
fn check(name: &str, report: &str, texts: &[&str]) -> Result<()> {
    fs::create_dir_all(REPORTS)?;
    fs::write(format!("{REPORTS}/{name}.txt"), report)?;
    let mut rest = report;
    for text in texts {
        let Some((_, after)) = rest.split_once(text) else {
            bail!("“{text}” is missing or out of order in:\n{report}");
        };
        rest = after;
    }
    Ok(())
}

/// Starts a proxy that drops the header `Upgrade`, as nginx does by default. Returns its port.
async fn start_proxy_without_websockets(server_port: u16) -> Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
    let port = listener.local_addr()?.port();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(forward_without_upgrade(client, server_port));
        }
    });
    Ok(port)
}

/// A WebSocket always has a connection of its own, so only the first request of a connection is edited.
async fn forward_without_upgrade(client: TcpStream, server_port: u16) -> Result<()> {
    let mut client = BufReader::new(client);
    let mut server = TcpStream::connect((Ipv4Addr::LOCALHOST, server_port)).await?;
    loop {
        let mut line = String::new();
        client.read_line(&mut line).await?;
        if !line.starts_with("Upgrade:") {
            server.write_all(line.as_bytes()).await?;
        }
        if line.trim().is_empty() {
            break;
        }
    }
    copy_bidirectional(&mut client, &mut server).await?;
    Ok(())
}

/// The phone has no Clipboard API, because the page is served over plain HTTP under a name.
#[test]
fn a_phone_reports_a_proxy_without_websockets_also_after_a_retry() -> Result<()> {
    run_test(async |testbed| {
        let port = start_proxy_without_websockets(testbed.server().port()?).await?;
        testbed.set_home(&format!("http://seesaw.test:{port}/"));
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.browser().ignore_console("WebSocket handshake");
        let probed =
            "performance.getEntriesByType('resource').some(it => it.name.includes('/id?'))";
        ana.open_landing_page().await?.start_game("Ana").await?;
        let failure = ana.failure().await?;
        until_page(&ana, probed).await?;
        ana.inspect("7-copy-details").await?;
        failure.click("Try again").await?;
        let is_reloaded = "performance.getEntriesByType('navigation')[0].type === 'reload'";
        until_page(&ana, &format!("{is_reloaded} && {probed}")).await?;

        let report = copy_details(&ana).await?;
        ana.inspect("7-details").await?;
        check(
            "proxy",
            &report,
            &[
                env!("CARGO_PKG_VERSION"),
                "Chrome",
                "a WebSocket to the signalling server could not be opened",
                "HTTP request to the signalling server succeeds",
                "the page was loaded again",
                "could not be opened",
            ],
        )?;
        // Only a secure page may read the clipboard.
        ana.browser().open(testbed.server().address()).await?;
        ensure!(ana.browser().clipboard().await? == report, "the clipboard has another text");
        Ok(())
    })
}

#[test]
fn a_long_wait_is_reported_with_the_previous_game_and_without_a_practice() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.start_practice(2).await?;
        let link = ana.start_game().await?;
        ana.lobby().await?.leave().await?;
        ana.landing().await?;
        ana.request_to_join(&link).await?;
        ana.wait_for_text("Waiting for the host. You join").await?;

        let report = copy_details(ana).await?;
        ana.inspect("7-waiting-details").await?;
        check("no-host", &report, &["you have left the room", "no host of this room answers"])?;
        ensure!(report.matches("starting as").count() == 2, "the practice has logged:\n{report}");

        // The report disappears with the status that it describes.
        ana.browser().ignore_console("net::ERR_CONNECTION_REFUSED");
        testbed.server().kill()?;
        ana.wait_for_text("Reaching the server").await?;
        until_page(ana, "!document.getElementById('details')").await
    })
}

#[test]
fn an_absent_host_is_the_warning_even_if_the_stun_server_is_silent() -> Result<()> {
    run_test(async |testbed| {
        let silent = std::net::UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        testbed.start_server(&[format!("--stun=stun:{}", silent.local_addr()?)]).await?;
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        ana.lobby().await?.leave().await?;

        ben.request_to_join(&link).await?;
        ben.wait_for_text("Waiting for the host. You join").await?;

        let report = copy_details(ben).await?;
        check("no-host-no-stun", &report, &["WARN no host of this room answers"])?;
        ensure!(!report.contains("ICE server"), "an ICE server is blamed:\n{report}");
        Ok(())
    })
}

#[test]
fn a_phone_copies_the_report_from_the_menu_of_a_game() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        ben.join_game(&ana.start_game().await?).await?;
        ben.browser().allow_copying().await?;

        ben.browser().click(Role::Button, "Menu").await?;
        let report = copy_details(&ben).await?;

        ben.inspect("7-menu-details").await?;
        ensure!(ben.browser().clipboard().await? == report, "the clipboard has another text");
        check("menu", &report, &["Host: Ana", "following the host \"Ana\""])
    })
}

#[test]
fn the_guests_report_a_killed_host() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben, cat] = &testbed.game(["Ana", "Ben", "Cat"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ana.browser().kill()?;

        let report = read_statistics(ben, "to \"Ana\" closed").await?;
        check(
            "killed-host-successor",
            &report,
            &["called round 1", "no message for", "this page is the host in term 2"],
        )?;
        let report = read_statistics(cat, "following the host \"Ben\"").await?;
        check("killed-host-guest", &report, &["called round 1", "following the host \"Ben\""])
    })
}

#[test]
fn a_frozen_guest_and_its_host_both_report_the_gap() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        // Only a player with presses keeps a row while disconnected.
        ben.press_alternately(1).await?;
        let round = ana.round().await?;
        round.wait_for_score("Ben", Score::of(1, 1)).await?;
        ben.browser().suspend()?;
        round.wait_for_time_left(round.time_left().await? - 20).await?;
        ben.browser().resume()?;

        ben.press_alternately(1).await?;
        round.wait_for_score("Ben", Score::of(2, 2)).await?;

        let report = read_statistics(ana, "closed").await?;
        check(
            "frozen-guest-host",
            &report,
            &["to \"Ben\" closed: no message for", "to \"Ben\" opened"],
        )?;
        let report = read_statistics(ben, "closed").await?;
        check("frozen-guest", &report, &["called round 1", "it was frozen or asleep for at least"])
    })
}

#[test]
fn the_report_of_an_undisturbed_match_of_four_fits_on_two_screens() -> Result<()> {
    /// Two screens of a small laptop.
    const MAX_LINES: usize = 60;
    run_test_alone(async |testbed| {
        let players @ [ana, ben, ..] = &testbed.game(["Ana", "Ben", "Cat", "Dan"]).await?;
        start_match(players, 3, round_length::FEW_PRESSES).await?;
        for _ in 0..2 {
            ben.press_alternately(3).await?;
            ana.result().await?.next_round().await?;
            wait_for_round(players).await?;
        }
        ana.result().await?.to_the_podium().await?;

        for player in players {
            read_statistics(player, "called the podium").await?;
            player.browser().allow_copying().await?;
            player.browser().click(Role::Button, "Copy").await?;
            player.wait_for_text("Copied").await?;
            let report = player.browser().clipboard().await?;
            check(
                &format!("undisturbed-{}", player.name()),
                &report,
                &["Browser:", "called round 1", "the result of round 3 is final"],
            )?;
            // A busy machine is a disturbance.
            let is_about_load = |line: &str| {
                line.contains("stalled") || line.contains("suspecting") || line.contains(" slow: ")
            };
            let lines = report.lines().filter(|line| !is_about_load(line)).count();
            ensure!(lines <= MAX_LINES, "{lines} lines:\n{report}");
        }
        Ok(())
    })
}
