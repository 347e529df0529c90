//! The launch of an engine, on a device, through its WebDriver server.

use std::{
    ffi::OsString,
    net::{Ipv4Addr, SocketAddr},
    path::Path,
};

use anyhow::{Error, Result};
use harness::Process;
use thirtyfour::{Capabilities, WebDriver};

use super::client::Client;
use crate::wait::{Poll, until, until_port};

/// What ChromeDriver prints before it ends because another program has its port. It lets the system
/// choose a free port of IPv6, and needs the same port of IPv4.
const PORT_TAKEN: &str = "IPv4 port not available";

/// What the shell and the drivers say if a program is missing or has the wrong version.
const NOT_INSTALLED: [&str; 4] = ["not found", "No such file", " binary", "only supports"];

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
    /// What the server prints before its port, once it listens.
    pub(super) before_port: &'static str,
    pub(super) capabilities: Capabilities,
    /// How to obtain the programs, for errors.
    pub(super) hint: &'static str,
}

impl LaunchConfig {
    /// Starts the WebDriver server with its files in `folder`.
    pub(super) async fn start_driver(self, folder: &Path) -> Result<Driver> {
        let (process, port) = until("a port that is free for IPv4 and IPv6", async || {
            let process = Process::start_group(&self.program, self.arguments, folder)?;
            match until_port(&process, self.before_port).await {
                Ok(port) => Ok(Poll::Ready((process, port))),
                Err(_) if process.log()?.contains(PORT_TAKEN) => Ok(Poll::Pending(process.log()?)),
                Err(error) => Err(error),
            }
        })
        .await
        .map_err(|error| with_hint(error, self.hint))?;
        let Self { capabilities, hint, .. } = self;
        Ok(Driver { process, address: (Ipv4Addr::LOCALHOST, port).into(), capabilities, hint })
    }
}

impl Driver {
    /// Requests a browser. Returns its session, and the process with which the browser ends.
    pub(super) async fn start_browser(self, engine: Engine) -> Result<(WebDriver, Process)> {
        let Self { process, address, capabilities, hint } = self;
        let session = WebDriver::builder(format!("http://{address}"), capabilities);
        match session.client(Client::default()).await {
            Ok(session) => Ok((session, process)),
            Err(error) => {
                let cause = with_hint(error.into(), hint);
                let log = process.log()?;
                Err(Error::msg(format!(
                    "{engine:?} did not start: {cause:#}\nIts driver's log:\n{log}"
                )))
            }
        }
    }
}

/// Adds the `hint` on how to obtain the programs, if the error says that they are not installed.
pub(super) fn with_hint(error: Error, hint: &'static str) -> Error {
    let message = format!("{error:#}");
    if NOT_INSTALLED.iter().any(|words| message.contains(words)) {
        error.context(hint)
    } else {
        error
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_driver_without_a_free_port_is_started_again() {
        /// Fails at the first start, with the message of a ChromeDriver that finds no free port.
        const SCRIPT: &str = r#"if mkdir "$TMPDIR/tried"; then echo "IPv4 port not available. Exiting..."
            else echo on port 4444.; fi"#;
        let folder = tempfile::tempdir().unwrap();
        let config = LaunchConfig {
            program: "sh".into(),
            arguments: &["-c", SCRIPT],
            before_port: "on port",
            capabilities: Capabilities::default(),
            hint: "",
        };
        let driver = config.start_driver(folder.path()).await.unwrap();
        assert_eq!(driver.address.port(), 4444);
    }

    #[tokio::test(start_paused = true)]
    async fn a_browser_that_does_not_answer_gets_minutes_and_is_not_called_missing() {
        let folder = tempfile::tempdir().unwrap();
        let silent = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let driver = Driver {
            process: Process::start_group("true", [""], folder.path()).unwrap(),
            address: silent.local_addr().unwrap(),
            capabilities: Capabilities::default(),
            hint: "install it",
        };
        let message = format!("{:#}", driver.start_browser(Engine::Firefox).await.unwrap_err());
        assert!(message.starts_with("Firefox did not start"), "{message}");
        assert!(message.contains("did not answer /session within 300s"), "{message}");
        assert!(!message.contains("install it"), "{message}");
    }

    #[tokio::test]
    async fn only_a_missing_driver_gets_the_hint_to_install_it() {
        for (program, is_missing) in [("no-such-driver", true), ("false", false)] {
            let folder = tempfile::tempdir().unwrap();
            let config = LaunchConfig {
                program: program.into(),
                arguments: &[],
                before_port: "on port",
                capabilities: Capabilities::default(),
                hint: "install it",
            };
            let message = format!("{:#}", config.start_driver(folder.path()).await.err().unwrap());
            assert_eq!(message.contains("install it"), is_missing, "{message}");
        }
    }
}
