//! Stops the clock of a page. The game then stands still, so that a state that lasts for seconds can be
//! looked at for as long as it takes on a slow machine.
//!
//! All players of a game must stop together: one who goes on alone loses the others.

use anyhow::Result;

use crate::player::Player;

/// Replaces `performance.now`, by which the game measures time, and gives the window three functions.
/// A page that stands still sends no heartbeats to the signalling server, so this script does.
const STOPPABLE: &str = r#"
    const now = performance.now.bind(performance);
    let lost = 0;
    let stopped = null;
    performance.now = () => (stopped ?? now()) - lost;
    window.stopClock = () => { stopped ??= now(); };
    window.startClock = () => {
        if (stopped !== null) lost += now() - stopped;
        stopped = null;
    };
    window.stopClockAt = page => {
        const root = document.documentElement;
        const stop = (_, observer) => {
            if (root.dataset.page !== page) return;
            stopClock();
            observer.disconnect();
        };
        new MutationObserver(stop).observe(root, { attributeFilter: ['data-page'] });
    };
    window.WebSocket = class extends WebSocket {
        constructor(...address) {
            super(...address);
            const beat = () => this.readyState === WebSocket.OPEN && this.send('{"type":"HEARTBEAT"}');
            setInterval(beat, 5000);
        }
    };"#;

impl Player {
    /// Makes the clock stoppable in each page opened from now on.
    pub async fn make_clock_stoppable(&self) -> Result<()> {
        self.browser().add_preload_script(STOPPABLE).await
    }

    /// Makes the clock of the open page stoppable, which works in every engine.
    pub async fn make_clock_of_page_stoppable(&self) -> Result<()> {
        self.browser().script(STOPPABLE, Vec::new()).await
    }

    /// Stops the clock, unless it stands still.
    pub async fn stop_clock(&self) -> Result<()> {
        self.browser().script("stopClock()", Vec::new()).await
    }

    /// Lets the clock stop by itself as soon as this page is shown; [`page`](Self::page) has the names.
    pub async fn stop_clock_at(&self, page: &str) -> Result<()> {
        self.browser().script("stopClockAt(arguments[0])", vec![page.into()]).await
    }

    /// Lets the clock go on from where it stopped.
    pub async fn start_clock(&self) -> Result<()> {
        self.browser().script("startClock()", Vec::new()).await
    }
}
