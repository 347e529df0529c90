//! Input that keeps its pace however slow the page is. WebDriver would wait until the page has handled each event, and
//! would run scripts in the page meanwhile. So these events have a connection of their own to Chromium's developer tools.

use std::time::{Duration, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::{
    net::TcpStream,
    time::{Instant, sleep_until},
};
use tokio_tungstenite::{client_async, tungstenite::Message};

use crate::browser::Browser;

/// A key or a finger that goes down or up.
pub(super) struct InputEvent {
    /// The parameters of the DevTools command.
    pub(super) params: Value,
    /// The time until the next event.
    pub(super) pause: Duration,
}

impl Browser {
    /// Sends each event with the DevTools command `method`, and waits until the page has taken the last one.
    ///
    /// # Errors
    /// If this is not Chromium.
    pub(super) async fn dispatch(&self, method: &str, events: Vec<InputEvent>) -> Result<()> {
        let options = self.driver().capabilities().get("goog:chromeOptions").cloned();
        let options = options.unwrap_or_default();
        let address = options["debuggerAddress"].as_str().context("this is not Chromium")?;
        let url = format!("ws://{address}/devtools/page/{}", self.driver().window().await?);
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        let (mut socket, _) = client_async(url, stream).await?;

        let count = events.len();
        let mut due = Instant::now();
        for (id, InputEvent { mut params, pause }) in events.into_iter().enumerate() {
            sleep_until(due).await;
            due += pause;
            // A real device stamps an event when it happens, however late the browser gets to it.
            params["timestamp"] = UNIX_EPOCH.elapsed()?.as_secs_f64().into();
            let command = json!({ "id": id, "method": method, "params": params });
            socket.send(Message::text(command.to_string())).await?;
        }
        for _ in 0..count {
            let answer = socket.next().await.context("the browser has ended")??.into_text()?;
            ensure!(!answer.contains("\"error\""), "{method} failed: {answer}");
        }
        Ok(())
    }
}
