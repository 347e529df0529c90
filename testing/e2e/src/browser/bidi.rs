//! A client of WebDriver BiDi (<https://w3c.github.io/webdriver-bidi>) with the two functions that
//! tests in Firefox need: reading the console, and scripts that run before those of a page.
//!
//! It is written by hand because the `bidi` feature of thirtyfour 0.38 does not fit. That feature
//! requires TLS for a connection that never leaves this machine: rustls, webpki-roots (whose
//! licence `deny.toml` does not accept) and a second version of tokio-tungstenite. It also drops
//! events without an error when a reader falls 1,024 behind, and a lost event could be the console
//! error that a test has to report.
//!
//! The client sends one command at a time and collects the events that arrive before the response.

use anyhow::{Context, Result, bail, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde::Deserialize;
use serde_json::{Value, json};
use thirtyfour::WebDriver;
use tokio::{net::TcpStream, time::timeout};
use tokio_tungstenite::{WebSocketStream, client_async, tungstenite::Message};

use super::client::COMMAND_TIMEOUT;
use crate::console::{ConsoleMessage, Level};

/// The BiDi connection of a WebDriver session.
#[derive(Debug)]
pub(super) struct Bidi {
    socket: WebSocketStream<TcpStream>,
    last_id: u64,
    messages: Vec<ConsoleMessage>,
}

/// A frame from the browser: the response to a command (with an `id`), or an event (without).
#[derive(Deserialize)]
struct Frame {
    id: Option<u64>,
    method: Option<String>,
    result: Option<Value>,
    params: Option<Value>,
    message: Option<String>,
}

/// The parameters of the event `log.entryAdded`.
#[derive(Deserialize)]
struct LogEntry {
    level: String,
    text: Option<String>,
}

impl Bidi {
    /// Connects and subscribes to the console.
    pub(super) async fn connect(driver: &WebDriver) -> Result<Self> {
        let url = driver.capabilities().get("webSocketUrl").and_then(Value::as_str);
        let url = url.context("the driver offers no BiDi")?.to_owned();
        let host = url.strip_prefix("ws://").and_then(|rest| rest.split('/').next());
        let host = host.with_context(|| format!("{url} is not the URL of a WebSocket"))?;
        let stream = TcpStream::connect(host).await?;
        let (socket, _) = client_async(&url, stream).await?;
        let mut bidi = Self { socket, last_id: 0, messages: Vec::new() };
        bidi.send_command("session.subscribe", json!({ "events": ["log.entryAdded"] })).await?;
        Ok(bidi)
    }

    /// Runs a script before any other in each page opened from now on.
    pub(super) async fn add_preload_script(&mut self, script: &str) -> Result<()> {
        let function = json!({ "functionDeclaration": format!("() => {{ {script} }}") });
        self.send_command("script.addPreloadScript", function).await.map(drop)
    }

    /// The console messages since the last call.
    pub(super) async fn take_console_messages(&mut self) -> Result<Vec<ConsoleMessage>> {
        // Frames are ordered: all events before this command arrive before its response.
        self.send_command("session.status", json!({})).await?;
        Ok(std::mem::take(&mut self.messages))
    }

    async fn send_command(&mut self, method: &str, params: Value) -> Result<Value> {
        self.last_id += 1;
        let command = json!({ "id": self.last_id, "method": method, "params": params });
        self.socket.send(Message::text(command.to_string())).await?;
        loop {
            let frame = timeout(COMMAND_TIMEOUT, self.receive()).await;
            let frame = frame.with_context(|| format!("{method}: no response"))??;
            match frame.id {
                None => self.handle_event(frame)?,
                Some(id) => {
                    ensure!(id == self.last_id, "{method}: the response to another command");
                    let error = || format!("{method}: {}", frame.message.unwrap_or_default());
                    return frame.result.with_context(error);
                }
            }
        }
    }

    async fn receive(&mut self) -> Result<Frame> {
        while let Some(message) = self.socket.next().await {
            if let Message::Text(text) = message? {
                return serde_json::from_str(&text).with_context(|| text.to_string());
            }
        }
        bail!("Firefox closed the BiDi connection")
    }

    fn handle_event(&mut self, event: Frame) -> Result<()> {
        if event.method.as_deref() == Some("log.entryAdded") {
            let entry: LogEntry = serde_json::from_value(event.params.unwrap_or_default())?;
            let level = match entry.level.as_str() {
                "error" => Level::Error,
                "warn" => Level::Warning,
                _ => Level::Info,
            };
            self.messages.push(ConsoleMessage { level, text: entry.text.unwrap_or_default() });
        }
        Ok(())
    }
}
