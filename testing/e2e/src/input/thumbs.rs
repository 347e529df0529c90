//! Two thumbs that keep their pace however slow the page is.

use std::time::Duration;

use anyhow::Result;
use serde_json::{Value, json};

use super::devtools::InputEvent;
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
        let pause = Duration::from_secs(1) / taps_a_second / 2;
        let mut events = Vec::new();
        for paddle in paddles.iter().cycle().take(taps) {
            let down = json!({ "type": "touchStart", "touchPoints": [paddle] });
            let up = json!({ "type": "touchEnd", "touchPoints": [] });
            events.push(InputEvent { params: down, pause });
            events.push(InputEvent { params: up, pause });
        }
        self.dispatch("Input.dispatchTouchEvent", events).await
    }
}
