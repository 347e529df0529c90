//! A browser process with its own profile, and the WebDriver session through which it is used.
//!
//! This module starts and ends the process, navigates, runs scripts, reads the console and injects
//! faults. Finding elements is in [`element`](crate::element), using them in
//! [`input`](crate::input).

mod bidi;
mod chromium;
mod client;
mod firefox;
mod launch;
mod webkit;

use std::{cell::Cell, fs, path::Path};

use anyhow::{Context, Result, bail};
use harness::Process;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use thirtyfour::{
    WebDriver,
    cdp::{
        Cdp,
        domains::{
            emulation::{MediaFeature, SetEmulatedMedia},
            network::EmulateNetworkConditions,
        },
    },
    common::command::Command,
};
use tokio::sync::Mutex;

use self::bidi::Bidi;
pub(crate) use self::launch::Motion;
pub use self::launch::{Device, Engine};
use crate::{
    console::{ConsoleLog, ConsoleMessage, Level},
    stand_ins::StandIns,
    wait::{Poll, until},
};

/// The value of the media feature `prefers-color-scheme`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColorScheme {
    /// Dark text on a light background.
    Light,
    /// Light text on a dark background.
    Dark,
}

/// A running browser. Dropping it ends all its processes and removes its files.
#[derive(Debug)]
pub struct Browser {
    driver: WebDriver,
    engine: Engine,
    device: Device,
    /// The BiDi connection, in Firefox only: Chromium offers the same through its developer tools.
    bidi: Option<Mutex<Bidi>>,
    console: ConsoleLog,
    /// Whether the tab was closed or the browser killed, so that no command can succeed.
    gone: Cell<bool>,
    process: Process,
}

impl Browser {
    /// Starts a browser with its profile and logs in `folder`, which must not exist yet. A `launcher` starts
    /// Chromium on another machine. With a `profile`, the browser keeps its data in that folder instead. With
    /// `stand_ins`, Chromium takes them for the public servers.
    ///
    /// # Errors
    /// If the browser or its driver is missing, their versions don't match, or the browser does not answer.
    pub(crate) async fn start(
        engine: Engine,
        device: Device,
        motion: Motion,
        launcher: Option<&Path>,
        profile: Option<&Path>,
        stand_ins: Option<&StandIns>,
        folder: &Path,
    ) -> Result<Self> {
        fs::create_dir(folder).with_context(|| format!("can't create {}", folder.display()))?;
        let server = match engine {
            Engine::Chromium => {
                chromium::launch_config(device, motion, launcher, profile, stand_ins)?
                    .start_driver(folder)
                    .await?
            }
            Engine::Firefox => {
                firefox::launch_config(device, profile)?.start_driver(folder).await?
            }
            Engine::WebKit => webkit::start_driver(device, folder).await?,
        };
        let (driver, process) = server.start_browser(engine).await?;
        let bidi = match engine {
            Engine::Chromium | Engine::WebKit => None,
            Engine::Firefox => Some(Mutex::new(Bidi::connect(&driver).await?)),
        };
        Ok(Self {
            driver,
            engine,
            device,
            bidi,
            console: ConsoleLog::default(),
            gone: Cell::new(false),
            process,
        })
    }

    pub(crate) fn driver(&self) -> &WebDriver {
        &self.driver
    }

    /// The Chrome DevTools Protocol.
    ///
    /// # Errors
    /// If this is not Chromium.
    pub(crate) fn cdp(&self) -> Result<Cdp> {
        match self.engine {
            Engine::Chromium => Ok(self.driver.cdp()),
            Engine::Firefox | Engine::WebKit => {
                bail!("only Chromium has the Chrome DevTools Protocol")
            }
        }
    }

    pub(crate) fn engine(&self) -> Engine {
        self.engine
    }

    /// The window and the input devices.
    #[must_use]
    pub fn device(&self) -> Device {
        self.device
    }

    /// The log of the WebDriver server.
    pub(crate) fn driver_log(&self) -> Result<String> {
        self.process.log()
    }
}

/// Pages and scripts.
impl Browser {
    /// Opens an address, as if it was typed into the address bar.
    pub async fn open(&self, address: &str) -> Result<()> {
        Ok(self.driver.goto(address).await?)
    }

    /// The address of the page.
    pub async fn address(&self) -> Result<String> {
        Ok(self.driver.current_url().await?.into())
    }

    /// Presses the browser's Back button. A script must not leave its document instead, because ChromeDriver runs a script
    /// a second time if the document is gone before the script's result has arrived.
    pub async fn back(&self) -> Result<()> {
        Ok(self.driver.back().await?)
    }

    /// Reloads the page.
    pub async fn reload(&self) -> Result<()> {
        Ok(self.driver.refresh().await?)
    }

    /// Duplicates the tab with its session storage, and switches to the duplicate.
    pub async fn duplicate_tab(&self) -> Result<()> {
        let before = self.driver.windows().await?;
        self.script::<()>("open(location.href)", Vec::new()).await?;
        // WebDriver lists the tabs in no particular order.
        let duplicate = until("the duplicate of the tab", async || {
            let new = self.driver.windows().await?.into_iter().find(|tab| !before.contains(tab));
            Ok(new.map_or_else(|| Poll::Pending("no new tab".to_owned()), Poll::Ready))
        });
        Ok(self.driver.switch_to_window(duplicate.await?).await?)
    }

    /// Goes on in the first frame of the page.
    pub async fn enter_frame(&self) -> Result<()> {
        Ok(self.driver.enter_frame(0).await?)
    }

    /// Doubles the size of the text, as the browser's own setting does.
    pub async fn double_text_size(&self) -> Result<()> {
        let sizes = json!({ "fontSizes": { "standard": 32, "fixed": 26 } });
        self.cdp()?.send_raw("Page.setFontSizes", sizes).await?;
        Ok(())
    }

    /// Lets the site of this page store nothing more.
    pub async fn fill_storage(&self) -> Result<()> {
        let origin: String = self.script("return origin", Vec::new()).await?;
        let quota = json!({ "origin": origin, "quotaSize": 1 });
        self.cdp()?.send_raw("Storage.overrideQuotaForOrigin", quota).await?;
        Ok(())
    }

    /// Deletes all that the site of this page has stored, as the browser's settings do.
    pub async fn clear_storage(&self) -> Result<()> {
        let origin: String = self.script("return origin", Vec::new()).await?;
        let site = json!({ "origin": origin, "storageTypes": "all" });
        self.cdp()?.send_raw("Storage.clearDataForOrigin", site).await?;
        Ok(())
    }

    /// Opens an empty tab, and switches to it.
    pub async fn new_tab(&self) -> Result<()> {
        Ok(self.driver.switch_to_window(self.driver.new_tab().await?).await?)
    }

    /// Opens an empty window, and switches to it. Unlike a new tab, it leaves the previous page visible.
    pub async fn new_window(&self) -> Result<()> {
        Ok(self.driver.switch_to_window(self.driver.new_window().await?).await?)
    }

    /// Switches to the other one of two tabs.
    pub async fn switch_tab(&self) -> Result<()> {
        let this = self.driver.window().await?;
        let other = self.driver.windows().await?.into_iter().find(|tab| *tab != this);
        Ok(self.driver.switch_to_window(other.context("there is only one tab")?).await?)
    }

    /// Closes all tabs but this one.
    pub async fn close_other_tabs(&self) -> Result<()> {
        let this = self.driver.window().await?;
        for tab in self.driver.windows().await? {
            if tab != this {
                self.driver.switch_to_window(tab).await?;
                self.driver.close_window().await?;
            }
        }
        Ok(self.driver.switch_to_window(this).await?)
    }

    /// The HTML of the page as it is now.
    pub(crate) async fn page_source(&self) -> Result<String> {
        Ok(self.driver.source().await?)
    }

    /// Runs JavaScript in the page, and returns what the script returns; a promise is awaited.
    pub async fn script<T: DeserializeOwned>(
        &self,
        script: &str,
        arguments: Vec<Value>,
    ) -> Result<T> {
        Ok(self.driver.execute(script, arguments).await?.convert()?)
    }

    /// Runs a script before any other in each page opened from now on. WebKit can't.
    pub async fn add_preload_script(&self, script: &str) -> Result<()> {
        match &self.bidi {
            Some(bidi) => bidi.lock().await.add_preload_script(script).await,
            None => {
                let page = self.cdp()?;
                page.page().add_script_to_evaluate_on_new_document(script).await?;
                Ok(())
            }
        }
    }

    /// Lets pages copy a text after a click. The headless shell forbids that, unlike a person's browser.
    pub async fn allow_copying(&self) -> Result<()> {
        self.grant("clipboard-write").await
    }

    /// The text on the clipboard.
    ///
    /// # Errors
    /// If nothing was copied yet.
    pub async fn clipboard(&self) -> Result<String> {
        self.grant("clipboard-read").await?;
        self.script("return navigator.clipboard.readText()", Vec::new()).await
    }

    async fn grant(&self, permission: &str) -> Result<()> {
        let grant = json!({ "permission": { "name": permission }, "setting": "granted" });
        self.cdp()?.send_raw("Browser.setPermission", grant).await?;
        Ok(())
    }

    /// Sets the colour scheme that the system prefers.
    pub async fn set_color_scheme(&self, scheme: ColorScheme) -> Result<()> {
        let value = match scheme {
            ColorScheme::Light => "light",
            ColorScheme::Dark => "dark",
        };
        self.emulate_media("prefers-color-scheme", value).await
    }

    /// Turns on the dark mode in which Chromium changes the colours of every page.
    pub async fn darken_pages(&self) -> Result<()> {
        let enabled = json!({ "enabled": true });
        self.cdp()?.send_raw("Emulation.setAutoDarkModeOverride", enabled).await?;
        Ok(())
    }

    /// Sets a feature that style sheets ask for, such as `forced-colors`, and resets all others.
    pub async fn emulate_media(&self, feature: &str, value: &str) -> Result<()> {
        let feature = MediaFeature { name: feature.to_owned(), value: value.to_owned() };
        let features = Some(vec![feature]);
        self.cdp()?.send(SetEmulatedMedia { media: None, features }).await?;
        Ok(())
    }
}

/// Slower machines, and what a page costs. Only Chromium can do this.
impl Browser {
    /// Lets the page's thread run this many times slower.
    pub async fn slow_processor_down(&self, times: u8) -> Result<()> {
        let rate = json!({ "rate": times });
        self.cdp()?.send_raw("Emulation.setCPUThrottlingRate", rate).await?;
        Ok(())
    }

    /// Chromium's counts for the page: a function that returns a number by its name.
    pub async fn metrics(&self) -> Result<impl Fn(&str) -> Result<f64>> {
        let page = self.cdp()?;
        page.send_raw("Performance.enable", json!({})).await?;
        let metrics = page.send_raw("Performance.getMetrics", json!({})).await?;
        Ok(move |name: &str| {
            let mut all = metrics["metrics"].as_array().into_iter().flatten();
            let metric = all.find(|metric| metric["name"] == name);
            let value = metric.and_then(|metric| metric["value"].as_f64());
            value.with_context(|| format!("Chromium does not tell {name}"))
        })
    }
}

/// The console.
impl Browser {
    /// All console messages since the browser started, one a line.
    pub(crate) async fn console_text(&self) -> Result<String> {
        self.read_console().await?;
        Ok(self.console.text())
    }

    /// Ignores console messages that contain `text`, because the test injects the fault that
    /// causes them.
    pub fn ignore_console(&self, text: &'static str) {
        self.console.ignore(text);
    }

    /// The errors and warnings on the console that the test does not ignore.
    pub async fn console_problems(&self) -> Result<Vec<String>> {
        self.read_console().await?;
        Ok(self.console.problems())
    }

    async fn read_console(&self) -> Result<()> {
        if self.gone.get() {
            return Ok(());
        }
        let new = match &self.bidi {
            Some(bidi) => bidi.lock().await.take_console_messages().await?,
            None if self.engine == Engine::WebKit => {
                webkit::console_messages(&self.process.log()?).skip(self.console.count()).collect()
            }
            None => self.chromium_console().await?,
        };
        self.console.append(new);
        Ok(())
    }

    async fn chromium_console(&self) -> Result<Vec<ConsoleMessage>> {
        let level = |name: &str| match name {
            "SEVERE" => Level::Error,
            "WARNING" => Level::Warning,
            _ => Level::Info,
        };
        let entries = self.driver.browser_log().await?.into_iter();
        let messages =
            entries.map(|entry| ConsoleMessage { level: level(&entry.level), text: entry.message });
        Ok(messages.collect())
    }
}

/// Faults.
impl Browser {
    /// Closes the tab as its close button does: the page may send a last message.
    pub async fn close_tab(&self) -> Result<()> {
        self.read_console().await?;
        self.gone.set(true);
        // The browser ends with its last tab, so another one stays in the background.
        let other = json!({ "url": "about:blank", "background": true });
        self.cdp()?.send_raw("Target.createTarget", other).await?;
        Ok(self.driver.close_window().await?)
    }

    /// Ends the browser as its menu does.
    pub async fn quit(&self) -> Result<()> {
        self.read_console().await?;
        self.driver.cmd(Command::DeleteSession).await?;
        self.kill()
    }

    /// Kills the browser as a crash or a power cut does: the page can't send anything.
    pub fn kill(&self) -> Result<()> {
        self.gone.set(true);
        self.process.kill()
    }

    /// The id of the process group of the browser and its driver.
    pub(crate) fn process_group(&self) -> u32 {
        self.process.id()
    }

    /// Suspends the browser with all its processes, as a machine that goes to sleep does.
    pub fn suspend(&self) -> Result<()> {
        self.process.signal("STOP")
    }

    /// Resumes the browser after [`suspend`](Self::suspend).
    pub fn resume(&self) -> Result<()> {
        self.process.signal("CONT")
    }

    /// Makes it possible to cut off the network. Chromium decides for each connection when it
    /// opens, so this must come before the page is opened.
    pub async fn enable_network_emulation(&self) -> Result<()> {
        self.cdp()?.network().enable().await?;
        self.emulate_network(false, 1).await
    }

    /// Cuts off the network, or restores it: for HTTP, and for the WebSockets and data channels
    /// that were opened after [`enable_network_emulation`](Self::enable_network_emulation).
    pub async fn set_offline(&self, offline: bool) -> Result<()> {
        // Chromium 156 holds a packet back for the latency, and its network process crashes if the packet's
        // connection is closed meanwhile. So there is no latency once the page is online again.
        self.emulate_network(offline, offline.into()).await
    }

    /// Without any limit, such as a latency, Chromium does not apply this to new data channels.
    async fn emulate_network(&self, offline: bool, latency_ms: u32) -> Result<()> {
        let conditions = EmulateNetworkConditions {
            offline,
            latency: latency_ms,
            download_throughput: -1,
            upload_throughput: -1,
            connection_type: None,
        };
        self.cdp()?.send(conditions).await?;
        Ok(())
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // The end of the process ends the session. Without this thirtyfour would block to end it.
        let already_quit = self.driver.clone().leak().is_err();
        debug_assert!(!already_quit, "only here is the session given up");
    }
}
