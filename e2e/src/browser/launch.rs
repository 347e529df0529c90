//! The launch of an engine, on a device, through its WebDriver server.

use std::{
    ffi::OsString,
    net::{Ipv4Addr, SocketAddr},
    path::Path,
};

use anyhow::{Context, Result};
use thirtyfour::Capabilities;

use crate::{
    process::Process,
    wait::{Poll, until},
};

/// What ChromeDriver prints before it ends because another program has its port. It lets the system
/// choose a free port of IPv6, and needs the same port of IPv4.
const PORT_TAKEN: &str = "IPv4 port not available";

/// The browser engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    /// Chromium, the engine of Chrome and Edge.
    Chromium,
    /// Firefox.
    Firefox,
    /// WebKit, the engine of Safari, as it is built for Linux.
    WebKit,
}

/// The window and the input devices of a player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Device {
    /// A window of 1440 × 900 CSS pixels, with a mouse and a keyboard.
    Desktop,
    /// The same window with a keyboard only.
    Keyboard,
    /// A touch screen of 360 × 640 CSS pixels without a keyboard: a small phone held upright.
    Phone,
}

/// What the system says about `prefers-reduced-motion`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Motion {
    Full,
    Reduced,
}

/// A WebDriver server that listens, and how to request a browser from it.
pub(super) struct Driver {
    pub(super) process: Process,
    pub(super) address: SocketAddr,
    pub(super) capabilities: Capabilities,
    /// How to obtain the programs, for errors.
    pub(super) hint: &'static str,
}

/// How to launch a WebDriver server and request a browser from it.
pub(super) struct LaunchConfig {
    /// The WebDriver server: `chromedriver` or `geckodriver`.
    pub(super) program: OsString,
    pub(super) arguments: &'static [&'static str],
    /// Finds the port in the line that the server prints once it listens.
    pub(super) parse_port: fn(&str) -> Option<u16>,
    pub(super) capabilities: Capabilities,
    /// How to obtain the programs, for errors.
    pub(super) hint: &'static str,
}

impl LaunchConfig {
    /// Starts the WebDriver server with its files in `folder`.
    pub(super) async fn start_driver(self, folder: &Path) -> Result<Driver> {
        let (process, port) = until("a port that is free for IPv4 and IPv6", async || {
            let process = Process::start(&self.program, self.arguments, folder)?;
            match process.wait_for_line(self.parse_port).await {
                Ok(port) => Ok(Poll::Ready((process, port))),
                Err(_) if process.log()?.contains(PORT_TAKEN) => Ok(Poll::Pending(process.log()?)),
                Err(error) => Err(error),
            }
        })
        .await
        .context(self.hint)?;
        let Self { capabilities, hint, .. } = self;
        Ok(Driver { process, address: (Ipv4Addr::LOCALHOST, port).into(), capabilities, hint })
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_driver_without_a_free_port_is_started_again() {
        /// Fails at the first start, with the message of a ChromeDriver that finds no free port.
        const SCRIPT: &str = r#"if mkdir "$TMPDIR/tried"; then echo "IPv4 port not available. Exiting..."
            else echo 4444; fi"#;
        let folder = tempfile::tempdir().unwrap();
        let config = LaunchConfig {
            program: "sh".into(),
            arguments: &["-c", SCRIPT],
            parse_port: |line| line.parse().ok(),
            capabilities: Capabilities::default(),
            hint: "",
        };
        let driver = config.start_driver(folder.path()).await.unwrap();
        assert_eq!(driver.address.port(), 4444);
    }
}
