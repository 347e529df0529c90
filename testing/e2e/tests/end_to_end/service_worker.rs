//! The service worker: on a second visit the page loads without the server, and a new version of
//! the app replaces the old one.

use std::{
    fs,
    path::{Path, PathBuf},
    rc::Rc,
};

use anyhow::{Context, Result, ensure};
use e2e::{
    Device, Player, Role, Testbed, copy_folder, run_test,
    wait::{Poll, until},
};

/// The folder into which `cargo xtask` builds the app.
pub(crate) const DIST: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../dist");

/// The page's notice that a new version is ready.
pub(crate) const NOTICE: &str = "A newer version of the game is ready.";

/// Put before a worker's script, this makes its time limits so long that the machine's speed does not matter.
pub(crate) const LONG_TIMEOUTS: &str =
    "{ const wait = setTimeout; self.setTimeout = (act, ms) => wait(act, 30 * ms); }";

#[test]
fn the_page_loads_without_the_server() -> Result<()> {
    run_test(async |testbed| {
        let ana = visitor(testbed).await?;
        testbed.server().suspend()?;
        // The server never answers, so without the worker this would run into the test's time limit.
        ana.open_landing_page().await?;

        // Nothing else may fail to load.
        ana.browser().ignore_console("WebSocket connection");
        ana.browser().ignore_console("invite.json");
        ana.browser().ignore_console("/ice?");
        ana.browser().ignore_console("/peerjs/id");
        testbed.server().kill()?;
        ana.browser().reload().await?;
        // A game with others needs the server, and the page says so.
        ana.landing().await?.start_game("Ana").await?;
        ana.failure().await?.wait_for_heading("The server can’t be reached").await?;
        // A practice does not need the server.
        ana.failure().await?.practise().await?;
        let round = ana.round().await?;
        ana.press_alternately(2).await?;
        round.wait_for_presses("Ana", 4).await
    })
}

/// A first visit has no copy if the connection fails while the worker is being installed.
#[test]
fn a_page_without_a_copy_gets_files_from_the_http_cache_when_the_server_is_gone() -> Result<()> {
    const DELETE_COPY: &str =
        "return caches.keys().then(names => Promise.all(names.map(name => caches.delete(name))))";
    const FETCH_SCRIPT: &str =
        "return fetch(document.getElementById('keys').src).then(it => it.status, () => 0)";
    run_test(async |testbed| {
        let ana = visitor(testbed).await?;
        let deleted: Vec<bool> = ana.browser().script(DELETE_COPY, vec![]).await?;
        ensure!(deleted == [true], "the worker had no copy");
        testbed.server().kill()?;
        let status: u16 = ana.browser().script(FETCH_SCRIPT, vec![]).await?;
        ensure!(status == 200, "the script has status {status}");
        Ok(())
    })
}

#[test]
fn a_player_who_reloads_without_a_network_reads_that_it_is_gone() -> Result<()> {
    run_test(async |testbed| {
        let ana = visitor(testbed).await?;
        for text in ["WebSocket connection", "ERR_INTERNET_DISCONNECTED", "invite.json"] {
            ana.browser().ignore_console(text);
        }
        ana.browser().enable_network_emulation().await?;
        ana.start_game().await?;
        ana.browser().set_offline(true).await?;
        ana.wait_for_text("You are offline").await?;
        ana.browser().reload().await?;
        // The page tries again by itself when the network is back, even after it has given up.
        ana.failure().await?;
        ana.wait_for_text("You are offline").await?;
        ana.browser().set_offline(false).await?;
        ana.lobby().await?.wait_for_players(&["Ana"]).await
    })
}

#[test]
fn another_language_can_be_chosen_with_full_storage() -> Result<()> {
    run_test(async |testbed| {
        let ana = visitor(testbed).await?;
        ana.browser().fill_storage().await?;
        ana.browser().click_in_menu(Role::Button, "Deutsch").await?;
        ana.browser().click(Role::Button, "Spiel starten").await?;
        ana.lobby().await.map(drop)
    })
}

#[test]
fn an_open_page_offers_a_new_version() -> Result<()> {
    run_test(async |testbed| {
        let build = Build::copy(testbed)?;
        let server = testbed.start_server(&[format!("--dist={}", build.0.display())]).await?;
        let ana = visitor(testbed).await?;
        let new = build.restyle("00000000000000aa")?;
        // A page asks for a new version when it is online again.
        ana.browser().enable_network_emulation().await?;
        ana.browser().set_offline(true).await?;
        ana.browser().set_offline(false).await?;
        ana.wait_for_text(NOTICE).await?;
        ana.inspect("8-new-version").await?;
        ensure!(style(&ana).await? != new, "the page changed without a click");

        // The notice comes when the new version is cached, so the server is no longer needed.
        server.kill()?;
        ana.browser().click(Role::Button, "Reload").await?;
        wait_for_style(&ana, &new).await?;
        ana.landing().await.map(drop)
    })
}

#[test]
fn the_next_visit_loads_the_newest_version() -> Result<()> {
    run_test(async |testbed| {
        let build = Build::copy(testbed)?;
        testbed.start_server(&[format!("--dist={}", build.0.display())]).await?;
        let ana = visitor(testbed).await?;
        for hash in ["00000000000000aa", "00000000000000bb", "00000000000000cc"] {
            let new = build.restyle(hash)?;
            ana.open_landing_page().await?;
            wait_for_style(&ana, &new).await?;
            wait_until_cached(&ana, &new).await?;
        }
        // The worker caches two versions: the newest, and the one before for another open tab.
        let cached = cached(&ana).await?;
        let styles = cached.iter().filter(|address| address.contains(".css")).count();
        ensure!(styles == 2, "these are cached: {cached:?}");
        Ok(())
    })
}

/// Starts a player on the landing page, and waits until a service worker controls the page.
async fn visitor(testbed: &Testbed) -> Result<Rc<Player>> {
    let ana = testbed.player("Ana", Device::Desktop).await?;
    ana.open_landing_page().await?;
    until("a service worker that controls the page", async || {
        let script = "return navigator.serviceWorker.controller?.state ?? 'none'";
        let state: String = ana.browser().script(script, vec![]).await?;
        Ok(Poll::ready_if(state == "activated", state))
    })
    .await?;
    Ok(ana)
}

/// The file name of the page's style sheet.
async fn style(player: &Player) -> Result<String> {
    let script = "return document.querySelector('link[rel=stylesheet]').href.split('/').pop()";
    player.browser().script(script, vec![]).await
}

async fn wait_for_style(player: &Player, file: &str) -> Result<()> {
    until(format!("the style sheet {file}"), async || {
        let seen = style(player).await?;
        Ok(Poll::ready_if(seen == file, seen))
    })
    .await
}

/// The addresses of everything that the worker has cached.
async fn cached(player: &Player) -> Result<Vec<String>> {
    let script = "return caches.keys()
        .then(names => Promise.all(names.map(name => caches.open(name))))
        .then(all => Promise.all(all.map(cache => cache.keys())))
        .then(all => all.flat().map(request => request.url))";
    player.browser().script(script, vec![]).await
}

/// Waits until the worker has cached this file, and with it the version of the page that uses it.
async fn wait_until_cached(player: &Player, file: &str) -> Result<()> {
    until(format!("{file} in the cache"), async || {
        let cached = cached(player).await?;
        let found = cached.iter().any(|address| address.ends_with(file));
        Ok(Poll::ready_if(found, format!("{cached:?}")))
    })
    .await
}

/// A copy of the built app, the folder `dist`, which a test changes while a server serves it.
pub(crate) struct Build(pub(crate) PathBuf);

impl Build {
    fn copy(testbed: &Testbed) -> Result<Self> {
        let build = Self(testbed.path("dist"));
        build
            .upload(Path::new(DIST))
            .with_context(|| format!("`cargo xtask test` builds the app into {DIST}"))?;
        Ok(build)
    }

    /// Copies an app over what is there. Its worker waits for the server even on a busy machine.
    pub(crate) fn upload(&self, app: &Path) -> Result<()> {
        // A plain build has no compressed copies, and the server takes those of the last two seconds for current ones.
        for entry in fs::read_dir(&self.0).into_iter().flatten() {
            let path = entry?.path();
            if path.extension().is_some_and(|it| it == "br" || it == "gz") {
                fs::remove_file(path)?;
            }
        }
        copy_folder(app, &self.0)?;
        let worker = fs::read_to_string(app.join("sw.js"))?;
        self.replace("sw.js", &format!("{LONG_TIMEOUTS}{worker}"))
    }

    /// Turns the app into another version, whose style sheet has this hash in its name, and returns
    /// that name.
    fn restyle(&self, hash: &str) -> Result<String> {
        let dist = &self.0;
        let page = fs::read_to_string(dist.join("index.html"))?;
        let start = page.find("game-").context("the page has no style sheet")?;
        let (old, _) = page[start..].split_once('"').context("the attribute has no end")?;
        let new = format!("game-{hash}.css");
        let style = fs::read_to_string(dist.join(old))?;
        fs::write(dist.join(&new), format!("{style}\n/* {hash} */\n"))?;
        fs::remove_file(dist.join(old))?;
        self.replace("index.html", &page.replace(old, &new))?;
        Ok(new)
    }

    /// Writes a file, and deletes the compressed copies of its old text.
    fn replace(&self, name: &str, text: &str) -> Result<()> {
        fs::write(self.0.join(name), text)?;
        for encoding in ["br", "gz"] {
            let old = self.0.join(format!("{name}.{encoding}"));
            if old.exists() {
                fs::remove_file(old)?;
            }
        }
        Ok(())
    }
}
