//! The unchanged app on a file server, where it offers public servers. Stand-ins on this machine have their names.

mod own_messages;

use std::{fs, net::UdpSocket, rc::Rc};

use anyhow::{Context, Result, ensure};
use e2e::{
    Device, Player, Role, StandIns, StaticSite, Testbed, Viewport,
    pages::ResultRow,
    round_length, run_test, start_match,
    wait::{Poll, until, until_page},
    wait_for_result,
};
use tokio::try_join;

const ACCEPT: &str = "Play through public servers";

const COMMAND: &str = "cargo run --package server -- --lan --dist dist";

/// The signalling server of an unchanged page.
const OWN_SITE: &str = "peerjs?key=peerjs";

fn on_file_server(run: impl AsyncFnOnce(&Testbed, &StandIns) -> Result<()>) -> Result<()> {
    run_test(async |testbed| with_file_server(testbed, run).await)
}

/// Runs a test with the stand-ins, on a file server that has the app in the testbed's folder `site`. The test fails if
/// a page sends the public server anything that PeerJS would not send.
async fn with_file_server(
    testbed: &Testbed,
    run: impl AsyncFnOnce(&Testbed, &StandIns) -> Result<()>,
) -> Result<()> {
    let Some(public) = testbed.start_stand_ins().await? else { return Ok(()) };
    let site = testbed.keep(StaticSite::start(&testbed.path("site"), OWN_SITE).await?);
    testbed.set_home(site.address());
    // Trunk writes no such file.
    fs::remove_file(testbed.path("site/ice"))?;

    let result = run(testbed, &public).await;

    let offences = public.server().offences();
    ensure!(offences.is_empty(), "the public server has closed sockets: {offences:#?}");
    result
}

/// A player whose console may report the routes that a file server lacks.
async fn visitor(testbed: &Testbed, name: &str, device: Device) -> Result<Rc<Player>> {
    let player = testbed.player(name, device).await?;
    player.browser().ignore_console("404 (Not Found)");
    player.browser().ignore_console("/games/seesaw/peerjs?");
    Ok(player)
}

async fn wait_for_offer(player: &Player) -> Result<()> {
    player.failure().await?;
    player.browser().find(Role::Button, ACCEPT).await.map(drop)
}

async fn accept(player: &Player) -> Result<()> {
    player.browser().click(Role::Button, ACCEPT).await
}

/// Starts a game through the public servers, and returns its link.
async fn start_game(host: &Player) -> Result<String> {
    host.open_landing_page().await?.start_game(host.name()).await?;
    accept(host).await?;
    host.lobby().await?.link().await
}

/// Waits until the host has opened all its sockets, of which the code's is the last. Returns the code.
async fn wait_for_code(host: &Player) -> Result<String> {
    host.lobby().await?.code().await
}

/// Ana starts a game, and Ben opens her link. Neither contacts anybody before accepting the offer.
async fn play_a_match(testbed: &Testbed, public: &StandIns) -> Result<()> {
    let (ana, ben) = try_join!(
        visitor(testbed, "Ana", Device::Desktop),
        visitor(testbed, "Ben", Device::Phone)
    )?;
    ana.open_landing_page().await?.start_game("Ana").await?;
    wait_for_offer(&ana).await?;
    for fact in ["PeerJS sees your IP address", "Cloudflare", "There is no relay", COMMAND] {
        ana.wait_for_text(fact).await?;
    }
    ana.inspect("7-public-servers").await?;
    ensure!(public.signalling().opened() == 0, "Ana has contacted PeerJS unasked");

    accept(&ana).await?;
    wait_for_code(&ana).await?;
    let link = ana.lobby().await?.link().await?;
    ensure!(!link.contains('?') && !link.contains("peerjs"), "the link names a server: {link}");
    let sockets_of_ana = public.signalling().opened();
    ben.request_to_join(&link).await?;
    wait_for_offer(&ben).await?;
    ben.inspect("7-public-servers").await?;
    ensure!(ben.browser().is_in_viewport(Role::Button, ACCEPT).await?, "Ben has to scroll");
    ensure!(public.signalling().opened() == sockets_of_ana, "Ben has contacted PeerJS unasked");
    ensure!(!public.has_stun_request()?, "Ben has contacted Cloudflare unasked");

    accept(&ben).await?;
    ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
    until("a STUN request", async || Ok(Poll::ready_if(public.has_stun_request()?, "none")))
        .await?;
    ben.browser().reload().await?;
    ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;

    let players @ [ana, ben] = &[ana, ben];
    start_match(players, 1, round_length::FEW_PRESSES).await?;
    try_join!(ana.press_alternately(3), ben.press_alternately(5))?;
    let rows = [ResultRow::of("Ben", 5, 5, 8), ResultRow::of("Ana", 3, 3, 0)];
    wait_for_result(players, "Ben wins round 1", 8, &rows).await?;
    ana.result().await?.to_the_podium().await?;
    ben.podium().await?.wait_for_heading("Ben wins the match").await
}

#[test]
fn friends_play_from_a_plain_file_server_and_contact_nobody_before_they_accept() -> Result<()> {
    on_file_server(play_a_match)
}

#[test]
fn friends_play_from_a_server_that_answers_every_path_with_the_page() -> Result<()> {
    on_file_server(async |testbed, public| {
        let site = StaticSite::serve_page_at_every_path(&testbed.path("site")).await?;
        testbed.set_home(testbed.keep(site).address());
        play_a_match(testbed, public).await
    })
}

#[test]
fn a_friend_with_the_code_and_a_tv_accept_for_themselves() -> Result<()> {
    on_file_server(async |testbed, public| {
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        let link = start_game(&ana).await?;
        let code = wait_for_code(&ana).await?;
        let sockets_of_ana = public.signalling().opened();

        let ben = visitor(testbed, "Ben", Device::Keyboard).await?;
        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        wait_for_offer(&ben).await?;
        let tv = visitor(testbed, "TV", Device::Desktop).await?;
        tv.browser().set_viewport(Viewport { width: 1920, height: 1080, touch: false }).await?;
        tv.browser().open(&format!("{link}/tv")).await?;
        wait_for_offer(&tv).await?;
        tv.inspect("9-tv-public-servers").await?;
        ensure!(!tv.browser().is_visible(Role::Link, "Practise").await?, "nobody plays at a TV");
        ensure!(public.signalling().opened() == sockets_of_ana, "PeerJS was contacted unasked");

        accept(&ben).await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        tv.browser().steer_to(ACCEPT).await?;
        tv.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn the_way_back_finds_the_game() -> Result<()> {
    on_file_server(async |testbed, _| {
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        let ben = visitor(testbed, "Ben", Device::Desktop).await?;
        ben.request_to_join(&start_game(&ana).await?).await?;
        accept(&ben).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;

        ben.open_landing_page().await?;

        ben.browser().find(Role::Button, "Back to your game").await.map(drop)
    })
}

#[test]
fn the_files_say_that_they_need_a_web_server() -> Result<()> {
    const SERVE: &str = "python3 -m http.server --directory dist";
    on_file_server(async |testbed, _| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        for refusal in
            ["CORS policy", "Failed to load resource", "was preloaded", "Failed to fetch"]
        {
            ana.browser().ignore_console(refusal);
        }

        ana.browser()
            .open(&format!("file://{}", testbed.path("site/index.html").display()))
            .await?;

        ana.wait_for_text("These files need a web server").await?;
        ana.wait_for_text(SERVE).await?;
        ensure!(include_str!("../../../../../README.md").contains(SERVE), "the README differs");
        Ok(())
    })
}

#[test]
fn a_player_who_returns_in_a_new_tab_is_asked_again() -> Result<()> {
    on_file_server(async |testbed, _| {
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        let ben = visitor(testbed, "Ben", Device::Desktop).await?;
        let link = start_game(&ana).await?;
        ben.request_to_join(&link).await?;
        accept(&ben).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;

        ana.browser().new_tab().await?;
        ana.browser().close_other_tabs().await?;
        ana.browser().open(&link).await?;
        until_page(&ana, "document.body.innerText.includes('Continue here as')").await?;
        ana.browser().click_at(".actions > button").await?;
        accept(&ana).await?;

        for player in [&ana, &ben] {
            player.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        }
        Ok(())
    })
}

#[test]
fn the_ice_file_of_the_site_wins_over_the_public_stun_server() -> Result<()> {
    on_file_server(async |testbed, public| {
        let own_stun = UdpSocket::bind("127.0.0.1:0")?;
        own_stun.set_nonblocking(true)?;
        let ice = format!(r#"{{"iceServers":[{{"urls":"stun:{}"}}]}}"#, own_stun.local_addr()?);
        fs::write(testbed.path("site/ice"), ice)?;
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        let ben = visitor(testbed, "Ben", Device::Desktop).await?;

        ben.request_to_join(&start_game(&ana).await?).await?;
        ben.wait_for_text("Unless this site has a relay").await?;
        ensure!(!ben.text().await?.contains("Cloudflare"), "the offer names an unused server");
        accept(&ben).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;

        until("a request at the site's STUN server", async || {
            Ok(Poll::ready_if(own_stun.peek(&mut [0; 1500]).is_ok(), "none"))
        })
        .await?;
        ensure!(!public.has_stun_request()?, "Cloudflare was contacted");
        Ok(())
    })
}

#[test]
fn the_choice_ends_when_the_site_gets_a_server() -> Result<()> {
    on_file_server(async |testbed, public| {
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        start_game(&ana).await?;
        wait_for_code(&ana).await?;
        let sockets = public.signalling().opened();

        // The site now gives out ids, although its sockets fail.
        fs::create_dir(testbed.path("site/peerjs"))?;
        fs::write(testbed.path("site/peerjs/id"), "an-id")?;
        ana.browser().reload().await?;
        until_page(&ana, "sessionStorage.getItem('seesaw.public-servers') === null").await?;
        ana.open_landing_page().await?.start_game("Ana").await?;

        ana.failure().await?.wait_for_heading("The server can’t be reached").await?;
        ensure!(public.signalling().opened() == sockets, "PeerJS was contacted again");
        Ok(())
    })
}

#[test]
fn a_page_of_our_server_makes_no_offer_behind_a_proxy_that_answers_404() -> Result<()> {
    on_file_server(async |testbed, public| {
        let served = testbed.server().request("GET", "/").await?;
        fs::write(testbed.path("site/index.html"), served.text())?;
        expect_no_offer(testbed, public).await
    })
}

#[test]
fn a_site_with_another_peer_server_makes_no_offer_when_that_server_fails() -> Result<()> {
    on_file_server(async |testbed, public| {
        let site = StaticSite::start(&testbed.path("other"), "peerjs?key=other").await?;
        testbed.set_home(testbed.keep(site).address());
        expect_no_offer(testbed, public).await
    })
}

async fn expect_no_offer(testbed: &Testbed, public: &StandIns) -> Result<()> {
    let ana = visitor(testbed, "Ana", Device::Desktop).await?;
    let landing = ana.open_landing_page().await?;
    // Not even a choice from before the site had its server counts.
    let choose = "sessionStorage.setItem('seesaw.public-servers', 'peerjs cloudflare')";
    ana.browser().script::<()>(choose, Vec::new()).await?;

    landing.start_game("Ana").await?;

    let failure = ana.failure().await?;
    failure.wait_for_heading("The server can’t be reached").await?;
    ensure!(!failure.has_button(ACCEPT).await?, "the page makes the offer");
    ensure!(public.signalling().opened() == 0, "PeerJS was contacted");
    Ok(())
}

#[test]
fn a_public_server_that_fails_is_named_and_can_be_tried_again() -> Result<()> {
    on_file_server(async |testbed, public| {
        public.signalling().set_blocked(true)?;
        let ana = visitor(testbed, "Ana", Device::Phone).await?;
        ana.browser().ignore_console("wss://0.peerjs.com/");

        ana.open_landing_page().await?.enter_code("Ana", "R4CH3T").await?;
        accept(&ana).await?;
        ana.failure().await?.wait_for_heading("The public server can’t be reached").await?;
        ana.open_landing_page().await?.start_game("Ana").await?;
        let failure = ana.failure().await?;
        failure.wait_for_heading("The public server can’t be reached").await?;
        ana.wait_for_text(COMMAND).await?;
        ana.inspect("7-public-server-failed").await?;

        public.signalling().set_blocked(false)?;
        failure.click("Try again").await?;
        ana.lobby().await?.wait_for_players(&["Ana"]).await
    })
}

#[test]
fn a_public_site_shows_no_command_and_a_double_click_accepts_nothing() -> Result<()> {
    on_file_server(async |testbed, public| {
        let site = testbed.keep(StaticSite::serve(&testbed.path("site")).await?);
        testbed.set_home(&site.address().replace("127.0.0.1", "seesaw.test"));
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        ana.open_landing_page().await?.start_game("Ana").await?;
        wait_for_offer(&ana).await?;
        ensure!(!ana.text().await?.contains(COMMAND), "a visitor has not built the game");

        let second_click = "document.querySelector('.remedies > button')
            .dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 2 }))";
        ana.browser().script::<()>(second_click, Vec::new()).await?;

        ana.browser().click(Role::Link, "Practise").await.context("the offer is gone")?;
        ana.round().await?;
        ensure!(public.signalling().opened() == 0, "PeerJS was contacted");
        Ok(())
    })
}

#[test]
fn a_file_server_that_answers_late_still_leads_to_the_offer() -> Result<()> {
    const DELAY: &str = "const load = fetch;
        const arrival = new Promise(resolve => { window.letAnswersArrive = resolve; });
        window.fetch = async (file, ...options) => {
            if (String(file).startsWith('peerjs')) await arrival;
            return load(file, ...options);
        };";
    on_file_server(async |testbed, _| {
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        ana.browser().add_preload_script(DELAY).await?;
        ana.open_landing_page().await?.start_game("Ana").await?;
        ana.failure().await?.wait_for_heading("The server can’t be reached").await?;

        ana.browser().script::<()>("letAnswersArrive()", Vec::new()).await?;
        accept(&ana).await?;

        ana.lobby().await?.wait_for_players(&["Ana"]).await
    })
}
