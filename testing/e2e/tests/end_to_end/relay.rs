//! The server's relay: browsers that have no other path, direct paths that die, and pages that are cut off.

use anyhow::{Result, ensure};
use e2e::{
    Device, FlakyProxy, Player, Role, gather_in_lobby,
    pages::{ResultRow, Score},
    round_length, run_test, start_match,
    wait::{Poll, until, until_page},
    wait_for_result, wait_for_round,
};
use tokio::try_join;

use crate::networks::finish_round;

/// Keeps the peer connections that have opened their control channel in `paths`.
pub(crate) const RECORD_PATHS: &str = "window.paths = [];
    const createChannel = RTCPeerConnection.prototype.createDataChannel;
    RTCPeerConnection.prototype.createDataChannel = function (label, options) {
        const channel = createChannel.call(this, label, options);
        if (label === 'control') channel.addEventListener('open', () => paths.push(this));
        return channel;
    };";

/// Waits until a page has had this many direct paths.
pub(crate) async fn wait_for_direct_paths(player: &Player, number: usize) -> Result<()> {
    until(format!("direct path {number} of {}", player.name()), async || {
        let paths: usize = player.browser().script("return paths.length", vec![]).await?;
        Ok(Poll::ready_if(paths >= number, paths))
    })
    .await
}

/// What browsers and extensions leave of WebRTC.
const WITHOUT_WEB_RTC: [&str; 5] = [
    "delete window.RTCPeerConnection",
    "window.RTCPeerConnection = function () { throw new Error('blocked'); }",
    "window.RTCPeerConnection = class { createDataChannel() {} createOffer() {} close() {} }",
    "for (const name of ['createOffer', 'createAnswer', 'setRemoteDescription'])
        RTCPeerConnection.prototype[name] = () => new Promise(() => {});",
    "for (const name of ['createAnswer', 'setLocalDescription', 'addIceCandidate', 'getStats'])
        RTCPeerConnection.prototype[name] = () => { throw new Error('blocked'); };",
];

/// The page is served over plain HTTP under a name, so it has no WebCrypto either.
#[test]
fn browsers_without_web_rtc_join_and_host_through_the_relay() -> Result<()> {
    run_test(async |testbed| {
        testbed.set_home(&testbed.server().address().replace("127.0.0.1", "seesaw.test"));
        let [ana] = testbed.players(["Ana"]).await?;
        for (number, script) in WITHOUT_WEB_RTC.into_iter().enumerate() {
            let other = testbed.player(&format!("Other{number}"), Device::Desktop).await?;
            other.browser().add_preload_script(script).await?;
            gather_in_lobby(&[ana.clone(), other.clone()]).await?;
            gather_in_lobby(&[other.clone(), ana.clone()]).await?;
            let problems = other.browser().console_problems().await?;
            ensure!(problems.is_empty(), "{script}: {problems:?}");
            other.browser().close_tab().await?;
        }
        Ok(())
    })
}

#[test]
fn relayed_guests_play_on_together_when_their_host_leaves() -> Result<()> {
    run_test(async |testbed| {
        testbed.start_server(&["--relay-only".into()]).await?;
        let players @ [ana, ben, _] = &testbed.game(["Ana", "Ben", "Cat"]).await?;
        ana.browser().press_statistics_key().await?;
        ana.wait_for_statistics("ms, relayed").await?;
        ana.browser().close_tab().await?;
        ben.wait_for_announcement("You are the host now").await?;

        // She may open the link again, so the lobby still expects her.
        ben.wait_for_text("Ana is away").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben", "Cat"]).await?;
        ben.lobby().await?.choose(1, round_length::FEW_PRESSES).await?;
        ben.browser().click(Role::Button, "Start without Ana").await?;
        wait_for_round(&players[1..]).await?;
        finish_round(&players[1..]).await
    })
}

/// Records the policy of each connection that starts to gather candidates in `policies`. `answerIce` stands in for the
/// request of `/ice`, and the page loses the mark by which the server announces `--relay-only` if `isUnmarked` is set.
const RECORD_POLICIES: &str = "window.policies = [];
    const { setLocalDescription } = RTCPeerConnection.prototype;
    RTCPeerConnection.prototype.setLocalDescription = function (description) {
        policies.push(this.getConfiguration().iceTransportPolicy);
        return setLocalDescription.call(this, description);
    };
    const realFetch = fetch;
    window.fetch = (url) => (`${url}`.startsWith('ice?') ? answerIce(() => realFetch(url)) : realFetch(url));
    if (isUnmarked) addEventListener('DOMContentLoaded', () => document.querySelector('[name=seesaw-relay-only]').remove());";

#[test]
fn no_direct_path_is_tried_while_a_server_that_forbids_them_gives_no_configuration() -> Result<()> {
    run_test(async |testbed| {
        testbed.start_server(&["--relay-only".into()]).await?;
        let [ana] = testbed.players(["Ana"]).await?;
        let link = ana.start_game().await?;
        // The last guest's answer comes too late for its offer, and arrives when the test lets it.
        for (name, is_unmarked, answer) in [
            ("Ben", false, "async () => new Response('', { status: 404 })"),
            ("Cat", true, "async () => new Response('', { status: 503 })"),
            ("Dan", true, "(ask) => new Promise((go) => { window.letIceAnswer = go; }).then(ask)"),
        ] {
            let guest = testbed.player(name, Device::Desktop).await?;
            let script = format!(
                "const isUnmarked = {is_unmarked}, answerIce = {answer}; {RECORD_POLICIES}"
            );
            guest.browser().add_preload_script(&script).await?;
            guest.join_game(&link).await?;
            guest.browser().script::<()>("window.letIceAnswer?.()", vec![]).await?;
            if name != "Cat" {
                until_page(&guest, "policies.length > 0").await?;
            }
            let policies: Vec<String> = guest.browser().script("return policies", vec![]).await?;
            ensure!(policies.iter().all(|policy| policy == "relay"), "{name}: {policies:?}");
        }
        Ok(())
    })
}

#[test]
fn a_direct_path_that_is_closed_is_bridged_by_the_relay_and_made_again() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ben.browser().add_preload_script(RECORD_PATHS).await?;
        gather_in_lobby(players).await?;
        wait_for_direct_paths(ben, 1).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        for path in 2..4 {
            ben.browser().script::<()>("paths.at(-1).close()", vec![]).await?;
            ben.press_alternately(5).await?;
            wait_for_direct_paths(ben, path).await?;
        }
        ana.round().await?.wait_for_score("Ben", Score::of(10, 10)).await?;
        ben.browser().press_statistics_key().await?;
        ben.wait_for_statistics("Host: Ana, term 1").await
    })
}

#[test]
fn a_page_that_is_cut_off_says_so_and_names_no_winner_until_it_is_back() -> Result<()> {
    run_test(async |testbed| {
        let proxy = testbed.keep(FlakyProxy::start(testbed.server().port()?).await?);
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ben.browser().ignore_console("WebSocket connection to");
        let link = ana.start_game().await?;
        let through_proxy = format!("http://{}/?relay", proxy.address());
        ben.join_game(&link.replace(testbed.server().address(), &through_proxy)).await?;
        // A pause does not end while nobody is there to play the next round with.
        start_match(players, 2, round_length::INSPECTED).await?;
        try_join!(ana.press_alternately(2), ben.press_alternately(1))?;
        ana.round().await?.wait_for_score("Ben", Score::of(1, 1)).await?;

        proxy.set_blocked(true)?;
        try_join!(ana.press_alternately(4), ben.press_alternately(4))?;
        ben.wait_for_text("You are cut off from the others").await?;
        for player in players {
            player.result().await?.wait_for_heading("Not decided yet").await?;
        }
        let text: String = ben.browser().script("return document.body.innerText", vec![]).await?;
        ensure!(!text.contains("You win") && !text.contains("Ben wins"), "{text}");
        ben.inspect("5-undecided").await?;
        proxy.set_blocked(false)?;
        let rows = [ResultRow::of("Ana", 6, 6, 11), ResultRow::of("Ben", 5, 5, 0)];
        // This wait begins while Ben's page is still undecided.
        ben.result().await?.wait_for_rows(11, &rows).await?;
        wait_for_result(players, "Ana wins round 1", 11, &rows).await
    })
}

#[test]
fn a_result_says_whose_presses_it_lacks_and_announces_its_correction() -> Result<()> {
    run_test(async |testbed| {
        let proxy = testbed.keep(FlakyProxy::start(testbed.server().port()?).await?);
        let players @ [ana, ben, cleo] = &testbed.players(["Ana", "Ben", "Cleo"]).await?;
        cleo.browser().ignore_console("WebSocket connection to");
        let link = ana.start_game().await?;
        ben.join_game(&link).await?;
        let through_proxy = format!("http://{}/?relay", proxy.address());
        cleo.join_game(&link.replace(testbed.server().address(), &through_proxy)).await?;
        start_match(players, 1, round_length::INSPECTED).await?;
        proxy.set_blocked(true)?;
        try_join!(ben.press_alternately(2), cleo.press_alternately(3))?;
        for player in [ana, ben] {
            player.wait_for_text("The last presses of Cleo are missing").await?;
        }
        ben.inspect("5-presses-missing").await?;

        proxy.set_blocked(false)?;
        let correction = "Corrected: Cleo wins round 1, and the pot is 5";
        for player in [ana, ben] {
            player.wait_for_announcement(correction).await?;
        }
        ben.inspect("5-corrected").await
    })
}

/// A television hosts, and loses its network. Then a player closes its tab behind a closed door.
#[test]
fn the_code_works_after_an_outage_and_for_a_known_player_at_a_closed_door() -> Result<()> {
    run_test(async |testbed| {
        let proxy = testbed.keep(FlakyProxy::start(testbed.server().port()?).await?);
        let [tv, ana, ben] = &testbed.players(["TV", "Ana", "Ben"]).await?;
        tv.browser().ignore_console("WebSocket connection to");
        tv.browser().open(&format!("http://{}/", proxy.address())).await?;
        tv.browser().click(Role::Button, "TV").await?;
        tv.browser().click(Role::Button, "Start on a TV").await?;
        let code = tv.lobby().await?.code().await?;
        // Neither end is told of the cut, so the television has to notice it.
        let cut = proxy.opened();
        proxy.cut(0..cut)?;
        until("new sockets for its player, its game and its code", async || {
            Ok(Poll::ready_if(proxy.opened() >= cut + 3, proxy.opened()))
        })
        .await?;
        for player in [ana, ben] {
            player.open_landing_page().await?.enter_code(player.name(), &code).await?;
            ensure!(player.lobby().await?.code().await? == code, "the code has changed");
        }

        ana.lobby().await?.open_settings().await?;
        ana.lobby().await?.choose_more("Nobody new").await?;
        ben.wait_for_text("The host lets nobody new in").await?;
        ben.browser().duplicate_tab().await?;
        ben.browser().close_other_tabs().await?;
        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}
