//! A person who comes back to the game or to the shopping list, and the releases that this person meets.

use std::{fs, path::PathBuf, rc::Rc};

use anyhow::{Context, Result, ensure};
use e2e::{
    Device, Engine, Player, Testbed,
    wait::{Poll, until, until_page},
};
use http::StatusCode;

use super::host::{ANY, HOME, Host, MockResponse, Site, read_folder};
use crate::service_worker::LONG_TIMEOUTS;

/// A further script of each release. Its first half is a sound script too.
const PLUGIN: &str = "window.hasBegun = true;window.hasEnded = true;";

/// An application with a service worker.
pub(super) struct App {
    pub(super) dist: PathBuf,
    pub(super) worker: &'static str,
    /// The name of the worker's cache in all releases, as an expression of JavaScript.
    pub(super) cache: &'static str,
    /// How the names of its WebAssembly and of that module's script begin.
    pub(super) program: &'static str,
    /// A selector of something that only its WebAssembly draws.
    pub(super) drawn: &'static str,
}

/// Whether a test is about the worker's time limits.
#[derive(PartialEq)]
pub(super) enum Limits {
    Real,
    Long,
}

/// A release, whose title has its number. So have the hashes in the names of three of its files.
pub(super) struct Release {
    pub(super) site: Site,
    pub(super) wasm: String,
    pub(super) loader: String,
    pub(super) plugin: String,
}

impl Release {
    /// The release with a replacement in its page.
    pub(super) fn edited(mut self, old: &str, new: &str) -> Self {
        if let Some(MockResponse::Page(_, html)) = self.site.get_mut(HOME) {
            *html = html.replace(old, new);
        }
        self
    }
}

pub(super) struct Visitor {
    pub(super) player: Rc<Player>,
    pub(super) host: Rc<Host>,
    pub(super) app: App,
    limits: Limits,
}

impl Visitor {
    /// Visits release 1, and waits until the worker has it.
    pub(super) async fn start(
        testbed: &Testbed,
        engine: Engine,
        app: App,
        limits: Limits,
    ) -> Result<Self> {
        let visitor = Self::new(testbed, engine, app, limits).await?;
        visitor.host.serve(&visitor.release(1)?.site, &[]);
        visitor.gets(1).await?;
        visitor.wait_for_worker().await?;
        Ok(visitor)
    }

    /// A person who has not yet visited the site.
    pub(super) async fn new(
        testbed: &Testbed,
        engine: Engine,
        app: App,
        limits: Limits,
    ) -> Result<Self> {
        let player = testbed.player_in(engine, "Ana", Device::Desktop).await?;
        // The site has no signalling server, and the tests make other requests fail too.
        for failure in
            ["Failed to load resource", "ws://", "Manifest", "fetching the script", "MIME type"]
        {
            player.browser().ignore_console(failure);
        }
        Ok(Self { player, host: testbed.keep(Host::start().await?), app, limits })
    }

    /// Allows the errors of a visit that falls into an upload.
    pub(super) fn expect_broken_files(&self) {
        for error in ["CompileError", "SyntaxError", "WebAssembly", "failed to fetch Wasm"] {
            self.player.browser().ignore_console(error);
        }
        // A broken script never loads the WebAssembly. Chromium warns of that if the page stays open for some seconds.
        self.player.browser().ignore_console("preloaded using link preload but not used");
    }

    pub(super) async fn wait_for_copy(&self, release: usize) -> Result<()> {
        let page = "await (await caches.match('./')).text()";
        self.until(&format!("({page}).includes('Release {release} ')")).await
    }

    pub(super) async fn wait_for_worker(&self) -> Result<()> {
        let worker = "(await navigator.serviceWorker.getRegistration())?.active";
        self.until(&format!("{worker}?.state === 'activated'")).await
    }

    pub(super) fn release(&self, number: usize) -> Result<Release> {
        let App { dist, worker, program, .. } = &self.app;
        let mut site = read_folder(dist, "")?;
        let plugin = format!("plugin-{number:016}.js");
        let head = format!(r#"<script src="{plugin}"></script><title>Release {number} of "#);
        let mut html = fs::read_to_string(dist.join("index.html"))?.replacen("<title>", &head, 1);
        let mut rename = |end: &str| -> Result<String> {
            let found =
                site.extract_if(.., |it, _| it.starts_with(program) && it.ends_with(end)).next();
            let (old, file) = found.with_context(|| format!("{program} has no {end}"))?;
            let new = format!("{program}-{number:016}{end}");
            html = html.replace(&old, &new);
            site.insert(new.clone(), file);
            Ok(new)
        };
        let wasm = rename("_bg.wasm")?;
        let loader = rename(".js")?;
        site.insert(plugin.clone(), MockResponse::File(PLUGIN.into()));
        site.insert(HOME.into(), MockResponse::Page(StatusCode::OK, html));
        if self.limits == Limits::Long {
            let script = format!("{LONG_TIMEOUTS}{}", fs::read_to_string(dist.join(worker))?);
            site.insert((*worker).into(), MockResponse::File(script.into()));
        }
        Ok(Release { site, wasm, loader, plugin })
    }

    /// Opens a page of the site, and checks how its title begins.
    pub(super) async fn sees(&self, name: &str, title: &str) -> Result<()> {
        let browser = self.player.browser();
        browser.open(&format!("{}{name}", self.host.address)).await?;
        let seen: String = browser.script("return document.title", Vec::new()).await?;
        ensure!(seen.starts_with(title), "/{name} is “{seen}”, and not “{title}”");
        Ok(())
    }

    /// Visits the site, and checks that this release runs.
    pub(super) async fn gets(&self, release: usize) -> Result<()> {
        self.sees(HOME, &format!("Release {release} ")).await?;
        until_page(&self.player, &format!("document.querySelector('{}')", self.app.drawn)).await
    }

    /// Takes the site down, and checks that this release still runs.
    pub(super) async fn has_cached(&self, release: usize) -> Result<()> {
        let down = MockResponse::page(StatusCode::SERVICE_UNAVAILABLE, "Down");
        self.host.serve(&Site::new(), &[(ANY, down)]);
        self.gets(release).await
    }

    /// Waits for a condition of JavaScript that may use `await`.
    pub(super) async fn until(&self, condition: &str) -> Result<()> {
        let script = format!("return (async () => Boolean({condition}))()");
        until(condition, async || {
            let holds = self.player.browser().script(&script, Vec::new()).await?;
            Ok(Poll::ready_if(holds, "it is not so"))
        })
        .await
    }
}
