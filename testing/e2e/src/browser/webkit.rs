//! Launches WebKitGTK through WebKitWebDriver, on an X server of its own. It has Safari's engine, but no WebRTC.

use std::{
    env,
    ffi::OsString,
    net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream},
    path::Path,
};

use anyhow::{Result, ensure};
use harness::Process;
use serde_json::json;
use thirtyfour::Capabilities;

use super::launch::{Device, Driver, with_hint};
use crate::{
    console::{ConsoleMessage, Level},
    wait::{Poll, until},
};

/// A shell script that runs its arguments on a new display, which Xvfb chooses and names once it is ready. Without a
/// graphics card, WebKit paints fastest by itself. No service for assistive technology is running.
const ON_A_DISPLAY: &str = r#"Xvfb -displayfd 3 -screen 0 1920x1200x24 -nolisten unix -noreset 3>&1 >&2 | {
    read -r display
    DISPLAY=":$display" WEBKIT_DISABLE_COMPOSITING_MODE=1 NO_AT_BRIDGE=1 "$@"
    kill -KILL 0
}"#;

/// The driver can't choose a free port. It takes one that this program holds at 127.0.0.1, so that nobody else
/// gets it meanwhile, at this other loopback address.
const HOST: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

/// WebKit's WebDriver has no command for the console. With these flags it is in the driver's log.
const FLAGS: [&str; 2] = ["--automation", "--enable-write-console-messages-to-stdout=true"];

const HINT: &str = "the tests need Xvfb and WebKitWebDriver: on PATH, or named by WEBKIT_DRIVER; \
                      `cargo xtask setup` obtains them";

/// Starts the driver with its files in `folder`.
pub(super) async fn start_driver(device: Device, folder: &Path) -> Result<Driver> {
    ensure!(device != Device::Phone, "WebKit can't emulate a phone");
    let reserved = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let address = SocketAddr::from((HOST, reserved.local_addr()?.port()));
    let program = env::var_os("WEBKIT_DRIVER").unwrap_or_else(|| "WebKitWebDriver".into());
    let options = [format!("--host={HOST}"), format!("--port={}", address.port())];
    let shell = ["-c", ON_A_DISPLAY, "display"].map(OsString::from).into_iter();
    let process =
        Process::start_group("sh", shell.chain([program]).chain(options.map(Into::into)), folder)?;
    until("WebKitWebDriver to listen", async || {
        Ok(Poll::ready_if(TcpStream::connect(address).is_ok(), process.log()?))
    })
    .await
    .map_err(|error| with_hint(error, HINT))?;
    let mut capabilities = Capabilities::default();
    capabilities.set("webkitgtk:browserOptions", json!({ "args": FLAGS }))?;
    Ok(Driver { process, address, capabilities, hint: HINT })
}

/// The messages of the console in the driver's log.
pub(super) fn console_messages(log: &str) -> impl Iterator<Item = ConsoleMessage> {
    log.lines().filter_map(|line| {
        let (_, message) = line.split_once("CONSOLE ")?;
        // The level is the first word, or the second after a source such as `JS`.
        let is = |level| message.split(' ').take(2).any(|word| word == level);
        let level = match (is("ERROR"), is("WARN")) {
            (true, _) => Level::Error,
            (_, true) => Level::Warning,
            _ => Level::Info,
        };
        Some(ConsoleMessage { level, text: line.to_owned() })
    })
}
