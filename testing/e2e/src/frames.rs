//! Records the animation frames of a round by the page's own clock, for `cargo xtask bench frames`.

use anyhow::{Result, ensure};
use serde::Deserialize;

use crate::player::Player;

/// Records each animation frame of a round: when it began, how long the page's thread was busy with
/// it (scripts, style, layout and paint: a message that is posted when the frame begins arrives
/// after all of them), and how many mutation records of the document belong to it.
const RECORD_FRAMES: &str = "window.framesOfRound = [];
    let changes = 0;
    new MutationObserver(records => { changes += records.length; }).observe(document, {
        subtree: true, attributes: true, childList: true, characterData: true,
    });
    const { port1, port2 } = new MessageChannel();
    let current = null;
    port2.onmessage = () => {
        current.busy = performance.now() - current.began;
        current.changes = changes;
        changes = 0;
    };
    const frame = () => {
        requestAnimationFrame(frame);
        if (document.documentElement.dataset.page !== 'playing') { changes = 0; return; }
        current = { began: performance.now(), stamp: document.timeline.currentTime };
        framesOfRound.push(current);
        port1.postMessage(null);
    };
    requestAnimationFrame(frame);";

/// One animation frame. Times are in milliseconds.
#[derive(Clone, Copy, Debug, Deserialize)]
pub struct Frame {
    /// The browser's time stamp of the frame.
    pub stamp: f64,
    /// How long the page's thread was busy with it. `None` if the round ended during the frame.
    pub busy: Option<f64>,
    /// The number of mutation records. `None` if the round ended during the frame.
    pub changes: Option<f64>,
}

impl Player {
    /// Records the frames of rounds from now on.
    pub async fn record_frames(&self) -> Result<()> {
        self.browser().script(&format!("{{ {RECORD_FRAMES} }}"), vec![]).await
    }

    /// The recorded frames.
    ///
    /// # Errors
    /// If there are none.
    pub async fn frames(&self) -> Result<Vec<Frame>> {
        let frames: Vec<Frame> = self.browser().script("return framesOfRound", vec![]).await?;
        ensure!(!frames.is_empty(), "no frame was drawn");
        Ok(frames)
    }
}
