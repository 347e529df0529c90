//! The app on static hosting, below a path of its own, with the official `PeerServer` for the
//! signalling, or without any server.

mod public_servers;

use std::{fs, rc::Rc};

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Engine, FlakyProxy, PeerServer, Player, Role, StaticSite, Testbed,
    pages::ResultRow,
    round_length, run_test, start_match,
    wait::until_page,
    wait_for_result,
};
use tokio::try_join;

/// Starts an operator's setup: files, and a `PeerServer` behind the proxy that this returns. The test's
/// players open its page.
async fn host_statically(testbed: &Testbed) -> Result<Rc<FlakyProxy>> {
    let peer_server = testbed.keep(PeerServer::start(&testbed.path("peer-server")).await?);
    let proxy = testbed.keep(FlakyProxy::start(peer_server.port()).await?);
    let address = proxy.address();
    let path = PeerServer::PATH;
    let key = PeerServer::KEY;
    let signalling = format!("http://{address}{path}peerjs?key={key}");
    let site = testbed.keep(StaticSite::start(&testbed.path("site"), &signalling).await?);
    testbed.set_home(site.address());
    Ok(proxy)
}

#[test]
fn static_files_and_a_peer_server_are_enough_for_a_match() -> Result<()> {
    run_test(async |testbed| {
        let proxy = host_statically(testbed).await?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            // Only our server knows addresses in the local network.
            player.browser().ignore_console("invite.json");
        }
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ensure!(ben.lobby().await?.code().await? == code, "Ben sees another code");
        reload_with_half_open_sockets(&proxy, players).await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        try_join!(ana.press_alternately(3), ben.press_alternately(5))?;
        let rows = [ResultRow::of("Ben", 5, 5, 8), ResultRow::of("Ana", 3, 3, 0)];
        wait_for_result(players, "Ben wins round 1", 8, &rows).await
    })
}

#[test]
fn a_site_without_a_server_says_so_and_offers_the_games_on_one_device() -> Result<()> {
    const NEEDS_SERVER: &str = "Playing with friends online needs a server";
    run_test(async |testbed| {
        let site = testbed.keep(StaticSite::start(&testbed.path("site"), "").await?);
        testbed.set_home(site.address());
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        browser.open(site.address()).await?;
        ana.wait_for_text(NEEDS_SERVER).await?;
        ana.inspect("1-landing").await?;
        ensure!(!browser.is_visible(Role::Button, "TV").await?, "nobody could join the TV");

        browser.click(Role::Button, "Practise").await?;
        ana.round().await?;
        browser.open_menu().await?;
        ana.wait_for_text("choose “Two players” for a duel").await?;
        browser.close_sheets().await?;
        ana.result().await?;
        ensure!(!browser.is_visible(Role::Button, "Play with friends").await?, "nobody could join");
        browser.click(Role::Button, "Two players").await?;
        ana.wait_for_text("Both hit left and right to start").await?;

        browser.open(&format!("{}#practice", site.address())).await?;
        ana.round().await?;
        browser.click_in_menu(Role::Button, "Two players").await?;
        ana.wait_for_text("Both hit left and right to start").await?;

        browser.open(&format!("{}#R4CH3T", site.address())).await?;
        ana.failure().await?.wait_for_heading(NEEDS_SERVER).await?;
        ana.inspect("2-no-server").await?;
        ensure!(!ana.text().await?.contains("public servers"), "the operator wants no server");
        browser.click(Role::Link, "Two players").await?;
        ana.lobby().await?;
        browser.type_characters("ad").await?;
        ana.press_all([Left, Right]).await?;
        ana.round().await?;

        browser.open(&format!("{}#lab", site.address())).await?;
        ana.wait_for_text("Converging").await
    })
}

/// Records the last configuration that the browser has accepted, and the console's warnings.
const RECORD_ICE: &str = "const set = RTCPeerConnection.prototype.setConfiguration;
    RTCPeerConnection.prototype.setConfiguration = function (configuration) {
        set.call(this, configuration);
        const { iceServers, iceTransportPolicy } = this.getConfiguration();
        window.accepted = [iceTransportPolicy, ...iceServers.flatMap(it => it.urls)].join(' ');
    };
    window.warnings = '';
    window.console.warn = (...words) => { window.warnings += words.join(' ') };";

/// Keeps the landing page from opening a socket to look for the previous game. Firefox reports an error if a new game
/// starts while that socket is opening. The script also runs in `about:blank`, which has no storage.
const FORGET_LAST_GAME: &str =
    "if (location.protocol === 'http:') localStorage.removeItem('seesaw.last-game');";

/// The text of `ice`, the policy and the URLs that must get through, and what the console must name.
const ICE_FILES: [(&str, &str, &str); 6] = [
    (r#"{"iceServers":[{"urls":["127.0.0.1:7","GOOD"]}]}"#, "all GOOD", "127.0.0.1:7"),
    (r#"{"iceServers":[{"urls":["GOOD",],},],}"#, "all GOOD", ""),
    (r#"{"bundlePolicy":"max-bundle","iceServers":[{"urls":"GOOD"}]}"#, "all GOOD", ""),
    (
        r#"{"iceTransportPolicy":"relay","iceServers":[{"urls":"turn:127.0.0.1"},7,{"urls":"GOOD"}]}"#,
        "relay GOOD",
        "turn:127.0.0.1",
    ),
    (r#"{"iceServers":["#, "all", "not JSON"),
    (r#"{"ice_servers":[{"urls":"GOOD"}]}"#, "all", "iceServers"),
];

#[test]
fn in_chromium_and_firefox_a_flaw_in_the_file_ice_is_named_and_drops_no_good_server() -> Result<()>
{
    run_test(async |testbed| {
        let site = testbed.path("site");
        host_statically(testbed).await?;
        let fill = |text: &str| text.replace("GOOD", "stun:127.0.0.1:3478");
        for engine in [Engine::Chromium, Engine::Firefox] {
            let ana = testbed.player_in(engine, &format!("{engine:?}"), Device::Desktop).await?;
            let browser = ana.browser();
            browser.ignore_console("invite.json");
            browser.add_preload_script(FORGET_LAST_GAME).await?;
            fs::write(site.join("ice"), "{}")?;
            let link = ana.start_game().await?;
            let home = link.split('#').next().unwrap_or_default();
            for (number, (file, accepted, named)) in ICE_FILES.into_iter().enumerate() {
                // The code's socket opens last. Firefox reports an error if the page is left while it is opening.
                ana.lobby().await?.code().await?;
                fs::write(site.join("ice"), fill(file))?;
                browser.open(&format!("{home}?{number}")).await?;
                browser.script::<()>(RECORD_ICE, Vec::new()).await?;
                ana.landing().await?.start_game("Ana").await?;
                until_page(&ana, &format!("window.accepted === '{}'", fill(accepted))).await?;
                let said: String = browser.script("return window.warnings", Vec::new()).await?;
                ensure!(
                    said.contains(named) && said.is_empty() == named.is_empty(),
                    "{file}: {said}"
                );
            }
        }
        Ok(())
    })
}

/// The server still takes the sockets of the old page to be open, and so sends the new page no word
/// that it is registered.
async fn reload_with_half_open_sockets(
    proxy: &FlakyProxy,
    players @ [ana, ben]: &[Rc<Player>; 2],
) -> Result<()> {
    // Ana has her own address, the host’s and the code. Ben has knocked, and has his own address.
    let sockets = proxy.opened();
    ensure!(sockets == 5, "there are {sockets} sockets");
    proxy.cut(4..5)?;
    ben.browser().reload().await?;
    ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
    // The host too, with its three sockets. Meanwhile Ben hosts.
    proxy.cut(0..3)?;
    ana.browser().reload().await?;
    for player in players {
        player.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
    }
    Ok(())
}
