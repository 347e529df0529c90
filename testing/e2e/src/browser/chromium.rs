//! Launches Chromium through ChromeDriver.

use std::{env, path::Path};

use anyhow::{Context, Result};
use serde_json::json;
use thirtyfour::{
    CapabilitiesHelper, ChromeCapabilities, ChromiumLikeCapabilities, LoggingPrefsLogLevel,
};

use super::{
    client::START_TIMEOUT,
    launch::{Device, LaunchConfig, Motion},
};
use crate::public_server::PEERJS;
use crate::stand_ins::{STUN, StandIns};

/// Headless, without network traffic of its own, and independent of the graphics card.
const FLAGS: [&str; 13] = [
    "--headless=new",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-quic",
    "--disable-gpu",
    // A full Chromium loads the pop-ups of its address bar as pages, which is more than half of its start.
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup",
    // Chromium refuses to run as root inside its sandbox, and in containers everything is root. All
    // pages of the tests are ours.
    "--no-sandbox",
    // Containers have a small /dev/shm, and a tab crashes when it is full.
    "--disable-dev-shm-usage",
    // A proxy would resolve names itself, in spite of the rules in `name_flags`.
    "--no-proxy-server",
    // The driver can't tell the role or the name of an element in a frame that has a process of its own.
    "--disable-site-isolation-trials",
    // Tests find elements by their English names.
    "--accept-lang=en",
];

const HINT: &str = "the tests need Chromium and ChromeDriver of one version: on PATH, or named by \
                      CHROME and CHROMEDRIVER; `cargo xtask setup` obtains them";

pub(super) fn launch_config(
    device: Device,
    motion: Motion,
    launcher: Option<&Path>,
    profile: Option<&Path>,
    stand_ins: Option<&StandIns>,
) -> Result<LaunchConfig> {
    Ok(LaunchConfig {
        program: env::var_os("CHROMEDRIVER").unwrap_or_else(|| "chromedriver".into()),
        arguments: &["--port=0"],
        before_port: "started successfully on port",
        capabilities: capabilities(device, motion, launcher, profile, stand_ins)?.into(),
        hint: HINT,
    })
}

fn capabilities(
    device: Device,
    motion: Motion,
    launcher: Option<&Path>,
    profile: Option<&Path>,
    stand_ins: Option<&StandIns>,
) -> Result<ChromeCapabilities> {
    let mut capabilities = ChromeCapabilities::new();
    let more = env::var("CHROME_FLAGS").unwrap_or_default();
    for flag in FLAGS.into_iter().chain(more.split_whitespace()) {
        capabilities.add_arg(flag)?;
    }
    for flag in name_flags(stand_ins)? {
        capabilities.add_arg(&flag)?;
    }
    if motion == Motion::Reduced {
        capabilities.add_arg("--force-prefers-reduced-motion")?;
    }
    match device {
        Device::Desktop | Device::Keyboard => capabilities.add_arg("--window-size=1440,900")?,
        // A desktop window can't be this narrow.
        Device::Phone => {
            let metrics = json!({ "width": 360, "height": 640, "pixelRatio": 2.0, "touch": true });
            let emulation = json!({ "deviceMetrics": metrics });
            capabilities.add_experimental_option("mobileEmulation", emulation)?;
        }
    }
    if let Some(profile) = profile {
        capabilities.add_arg(&format!("--user-data-dir={}", profile.display()))?;
        // With a given profile, the driver opens a first page in the headless shell only if it is told the browser's kind.
        if env::var("CHROME").is_ok_and(|path| path.contains("headless-shell")) {
            capabilities.set("browserName", "chrome-headless-shell")?;
        }
    }
    if launcher.is_some() {
        capabilities.add_arg("--remote-debugging-pipe")?;
    }
    if let Some(chrome) = launcher.map(Into::into).or_else(|| env::var_os("CHROME")) {
        capabilities.set_binary(chrome.to_str().context("CHROME is not UTF-8")?)?;
    }
    capabilities.add_experimental_option("browserStartupTimeout", START_TIMEOUT.as_millis())?;
    capabilities.set_browser_log_level(LoggingPrefsLogLevel::All)?;
    Ok(capabilities)
}

/// The flags that say where names lead. The names of the public servers lead to their stand-ins, or nowhere.
fn name_flags(stand_ins: Option<&StandIns>) -> Result<Vec<String>> {
    // A name that leads to this machine and is no loopback name: over plain HTTP it gives a page that
    // is no secure context, as an address in a local network does.
    let rules = "--host-resolver-rules=MAP seesaw.test 127.0.0.1";
    let Some(stand_ins) = stand_ins else {
        return Ok(vec![format!("{rules}, MAP {PEERJS} ~NOTFOUND, MAP {STUN} ~NOTFOUND")]);
    };
    Ok(vec![format!("{rules}, {}", stand_ins.host_rules()?), "--ignore-certificate-errors".into()])
}
