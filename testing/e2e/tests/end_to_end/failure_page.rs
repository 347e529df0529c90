//! The page that explains a failure, for each cause: what it says, and where it leads.

use anyhow::{Result, ensure};
use e2e::{Device, Player, Role, StaticSite, run_test};

#[test]
fn a_link_to_a_game_without_a_host_is_explained() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        ana.lobby().await?.leave().await?;
        ana.landing().await?;

        // The test ends the first minute, in which the wait is calm.
        let hold = "const [set, clear] = [setTimeout, clearTimeout];
            let ids = 0;
            window.ends = new Map();
            window.clearTimeout = id => ends.delete(id) || clear(id);
            window.setTimeout = (end, ms, ...more) =>
                ms === 60000 ? (ends.set(--ids, end), ids) : set(end, ms, ...more);";
        ben.browser().add_preload_script(hold).await?;
        ben.request_to_join(&link).await?;
        ben.wait_for_text("Waiting for the host. You join").await?;
        ensure!(ben.page().await? == "connecting", "the wait is not calm");
        ben.inspect("7-awaiting-host").await?;
        ben.browser().script::<()>("ends.forEach(end => end())", vec![]).await?;
        let failure = ben.failure().await?;
        failure.wait_for_heading("The host is not there").await?;
        ben.inspect("7-host-absent").await?;
        failure.wait_for_text("you join as soon as the host is back").await?;
        failure.click("Start a new game").await?;
        ben.landing().await?.start_game("Ben").await?;
        ben.lobby().await?.wait_for_players(&["Ben"]).await
    })
}

#[test]
fn an_unreachable_server_is_explained() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let landing = ana.open_landing_page().await?;
        ana.wait_for_all_parts().await?;
        ana.browser().ignore_console("net::ERR_CONNECTION_REFUSED");
        // The service worker's script may not have been loaded yet.
        ana.browser().ignore_console("when fetching the script");
        testbed.server().kill()?;
        landing.start_game("Ana").await?;
        let failure = ana.failure().await?;
        failure.wait_for_heading("The server can’t be reached").await?;
        ana.inspect("7-no-server").await?;
        failure.wait_for_text("It may have been stopped").await?;
        ensure!(failure.has_button("Try again").await?, "the page offers no way on");
        Ok(())
    })
}

#[test]
fn a_plain_file_server_is_not_taken_for_a_stopped_game_server() -> Result<()> {
    const DIST: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../dist");
    run_test(async |testbed| {
        testbed.set_home(testbed.keep(StaticSite::serve(DIST.as_ref()).await?).address());
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().ignore_console("404");
        ana.open_landing_page().await?.enter_code("Ana", "R4CH3T").await?;
        ana.failure().await?.wait_for_text("This site has none").await?;
        ana.open_landing_page().await?.start_game("Ana").await?;
        ana.failure().await?.wait_for_text("This site has none").await?;
        ana.browser().click(Role::Link, "Practise").await?;
        ana.round().await.map(drop)
    })
}

/// The server can vanish after the landing page was drawn and before the keys' script was loaded.
#[test]
fn a_missing_script_is_explained() -> Result<()> {
    const LOSE_SCRIPT: &str = "document.getElementById('keys').src = 'gone.js'";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let landing = ana.open_landing_page().await?;
        ana.browser().ignore_console("404");
        ana.browser().script::<()>(LOSE_SCRIPT, Vec::new()).await?;
        landing.start_game("Ana").await?;
        ana.failure().await?.wait_for_heading("The server can’t be reached").await
    })
}

#[test]
fn a_game_that_can_not_be_loaded_is_explained() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        lose_requests(&ana, "/game-").await?;
        ana.open_landing_page().await?.start_game("Ana").await?;
        let failure = ana.failure().await?;
        failure.wait_for_heading("The game could not be loaded").await?;
        ana.inspect("7-not-loaded").await?;
        // After a reload the player is in the game that it has started.
        let repair = "onpagehide = () => { sessionStorage.works = 'yes'; }";
        ana.browser().script::<()>(repair, vec![]).await?;
        failure.click("Reload").await?;
        ana.lobby().await?.wait_for_players(&["Ana"]).await
    })
}

#[test]
fn a_download_that_is_cut_off_for_a_moment_is_fetched_again() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        lose_requests(ben, "/game-").await?;
        ben.request_to_join(&ana.start_game().await?).await?;
        ben.failure().await?.wait_for_heading("The game could not be loaded").await?;
        ana.lobby().await?.wait_for_players(&["Ana"]).await?;
        ben.browser().script::<()>("sessionStorage.works = 'yes'", vec![]).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn an_app_that_can_not_be_loaded_is_explained() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().ignore_console("was preloaded using link preload but not used");
        lose_requests(&ana, "_bg.wasm").await?;
        ana.browser().open(testbed.server().address()).await?;
        ana.wait_for_text("The game could not be loaded. Load the page again").await
    })
}

/// `index.html` has a copy of the landing page, which must not differ from the app's.
#[test]
fn the_landing_page_is_drawn_before_the_app_arrives() -> Result<()> {
    /// Waits for the typeface.
    const FONT: &str = "return document.fonts.load('1em Fredoka').then(() => null)";
    /// The text and the box of each part.
    const PARTS: &str =
        "const parts = 'h1, .seesaw, .tagline, .who input, .actions > .code-form, .links > a';
        return [...document.querySelectorAll(parts)].map(part => {
            const { x, y, width, height } = part.getBoundingClientRect();
            return `${part.textContent.trim()}: ${[x, y, width, height].map(Math.round)}`;
        })";
    run_test(async |testbed| {
        for (name, device) in [("Ana", Device::Desktop), ("Ben", Device::Phone)] {
            let player = testbed.player(name, device).await?;
            let browser = player.browser();
            player.open_landing_page().await?;
            browser.script::<()>(FONT, vec![]).await?;
            let of_app: Vec<String> = browser.script(PARTS, vec![]).await?;
            browser.ignore_console("was preloaded using link preload but not used");
            lose_requests(&player, "_bg.wasm").await?;
            browser.reload().await?;
            browser.script::<()>(FONT, vec![]).await?;
            let of_shell: Vec<String> = browser.script(PARTS, vec![]).await?;
            ensure!(of_shell == of_app, "the shell has {of_shell:#?}, and the app {of_app:#?}");
            player.wait_for_text("The game could not be loaded").await?;
        }
        Ok(())
    })
}

/// Lets requests fail whose address contains `part`, until the tab's storage has the item `works`.
async fn lose_requests(player: &Player, part: &str) -> Result<()> {
    let fail = format!(
        "const load = fetch;
        window.fetch = (file, ...options) => String(file).includes('{part}') && !sessionStorage.works
            ? Promise.reject(new TypeError('the network is down')) : load(file, ...options);"
    );
    player.browser().ignore_console("the network is down");
    player.browser().add_preload_script(&fail).await
}

#[test]
fn late_strings_do_not_hold_up_the_page() -> Result<()> {
    const DELAY: &str = "const load = fetch;
        const arrival = new Promise(resolve => { window.letTextsArrive = resolve; });
        window.fetch = async (file, ...options) => {
            if (String(file).includes('/es-')) await arrival;
            return load(file, ...options);
        };";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.open_landing_page().await?;
        ana.browser().click_in_menu(Role::Button, "Español").await?;
        ana.browser().find(Role::Button, "Crear una partida").await?;
        ana.browser().add_preload_script(DELAY).await?;
        ana.open_landing_page().await?;
        ana.browser().find(Role::Button, "Start a game").await?;
        ana.browser().script::<()>("letTextsArrive()", vec![]).await?;
        ana.browser().find(Role::Button, "Crear una partida").await.map(drop)
    })
}

/// The trap is that of another WebAssembly module, because nothing can make the app trap.
#[test]
fn a_crash_is_explained() -> Result<()> {
    const TRAP: &str = "
        const bytes = [0, 97, 115, 109, 1, 0, 0, 0, 1, 4, 1, 96, 0, 0, 3, 2, 1, 0,
            7, 5, 1, 1, 102, 0, 0, 10, 5, 1, 3, 0, 0, 11];
        const module = new WebAssembly.Module(new Uint8Array(bytes));
        const { f } = new WebAssembly.Instance(module).exports;
        arguments[0] ? Promise.resolve().then(f) : setTimeout(f);";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().ignore_console("unreachable");
        for in_promise in [false, true] {
            ana.open_landing_page().await?;
            ana.browser().script::<()>(TRAP, vec![in_promise.into()]).await?;
            ana.wait_for_text("Reload the page to come back as the same player").await?;
        }
        Ok(())
    })
}

#[test]
fn a_browser_without_web_rtc_can_only_practise_where_there_is_no_relay() -> Result<()> {
    run_test(async |testbed| {
        testbed.start_server(&["--no-relay".into()]).await?;
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().add_preload_script("delete window.RTCPeerConnection").await?;
        ana.open_landing_page().await?.start_game("Ana").await?;
        let failure = ana.failure().await?;
        failure.wait_for_heading("This browser can’t play with others").await?;
        ana.inspect("7-no-web-rtc").await?;
        failure.wait_for_text("This site has no relay").await?;
        failure.practise().await?;
        ana.round().await?;
        // After the practice a game with others is still impossible.
        ana.browser().click_in_menu(Role::Button, "Play with friends").await?;
        ana.failure().await?.wait_for_heading("This browser can’t play with others").await
    })
}
