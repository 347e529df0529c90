//! Launches Firefox through geckodriver.

use std::{env, path::Path};

use anyhow::{Context, Result, bail};
use serde_json::json;
use thirtyfour::{BrowserCapabilitiesHelper as _, CapabilitiesHelper as _, FirefoxCapabilities};

use super::launch::{Device, LaunchConfig};

/// Headless, with the window size of [`Device::Desktop`].
const FLAGS: [&str; 3] = ["-headless", "--width=1440", "--height=900"];

const HINT: &str = "the tests need Firefox and geckodriver: on PATH, or named by FIREFOX and \
                      GECKODRIVER; `cargo xtask setup` obtains them";

pub(super) fn launch_config(device: Device, profile: Option<&Path>) -> Result<LaunchConfig> {
    if device == Device::Phone {
        bail!("Firefox can't emulate a phone");
    }
    Ok(LaunchConfig {
        program: env::var_os("GECKODRIVER").unwrap_or_else(|| "geckodriver".into()),
        // The second port is that of BiDi; its default would be the same for every Firefox.
        arguments: &["--port=0", "--websocket-port=0"],
        before_port: "Listening on 127.0.0.1:",
        capabilities: capabilities(profile)?.into(),
        hint: HINT,
    })
}

fn capabilities(profile: Option<&Path>) -> Result<FirefoxCapabilities> {
    let mut capabilities = FirefoxCapabilities::new();
    for flag in FLAGS {
        capabilities.add_arg(flag)?;
    }
    if let Some(profile) = profile {
        capabilities.add_arg("-profile")?;
        capabilities.add_arg(&profile.display().to_string())?;
    }
    if let Some(firefox) = env::var_os("FIREFOX") {
        capabilities.set_firefox_binary(firefox.to_str().context("FIREFOX is not UTF-8")?)?;
    }
    capabilities
        .set_browser_option("prefs", json!({ "intl.accept_languages": "en" }))
        .context("can't set the preferences of Firefox")?;
    capabilities.set("webSocketUrl", true)?;
    Ok(capabilities)
}
