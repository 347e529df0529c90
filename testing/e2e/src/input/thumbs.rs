//! Two thumbs that keep their pace however slow the page is. WebDriver would wait until the page has handled each tap,
//! so they have a connection of their own to Chromium's developer tools.

use std::time::{Duration, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::{net::TcpStream, time::interval};
use tokio_tungstenite::{client_async, tungstenite::Message};

use crate::browser::Browser;

const PADDLES: &str = "return [...document.querySelectorAll('.paddle')]
    .map(paddle => paddle.getBoundingClientRect())
    .map((box, id) => ({ id, x: box.x + box.width / 2, y: box.y + box.height / 2 }))";

impl Browser {
    /// Taps the two paddles in turns, and waits until the page has taken the last tap.
    ///
    /// # Errors
    /// If this is not Chromium.
    pub async fn tap_steadily(&self, taps: usize, taps_a_second: u32) -> Result<()> {
        let paddles: [Value; 2] = self.script(PADDLES, vec![]).await?;
        let options = self.driver().capabilities().get("goog:chromeOptions").cloned();
        let options = options.unwrap_or_default();
        let address = options["debuggerAddress"].as_str().context("this is not Chromium")?;
        let url = format!("ws://{address}/devtools/page/{}", self.driver().window().await?);
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        let (mut socket, _) = client_async(url, stream).await?;

        let mut pace = interval(Duration::from_secs(1) / taps_a_second / 2);
        for id in 0..2 * taps {
            pace.tick().await;
            let mut params = match id % 2 {
                0 => json!({ "type": "touchStart", "touchPoints": [paddles[id / 2 % 2]] }),
                _ => json!({ "type": "touchEnd", "touchPoints": [] }),
            };
            // A real screen stamps a touch when it happens, however late the browser gets to it.
            params["timestamp"] = UNIX_EPOCH.elapsed()?.as_secs_f64().into();
            let command =
                json!({ "id": id, "method": "Input.dispatchTouchEvent", "params": params });
            socket.send(Message::text(command.to_string())).await?;
        }
        for _ in 0..2 * taps {
            let answer = socket.next().await.context("the browser has ended")??.into_text()?;
            ensure!(!answer.contains("\"error\""), "a tap failed: {answer}");
        }
        Ok(())
    }
}
