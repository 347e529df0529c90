//! Recorders of what changes on a screen, by the page's own clock and frames.

use std::{fmt, time::Duration};

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::player::Player;

/// A time in which no score changed on a screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap {
    /// By the page's clock.
    pub time: Duration,
    /// The animation frames that the page drew in this time. An idle machine draws 60 a second, a
    /// busy one fewer, so the number does not grow because the page gets less of the processor.
    pub frames: u64,
}

impl fmt::Display for Gap {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} ms ({} frames)", self.time.as_millis(), self.frames)
    }
}

/// A change of a score: when, in milliseconds, and after how many frames.
#[derive(Clone, Copy, Debug, Deserialize)]
struct ScoreChange {
    at: f64,
    frame: u64,
}

impl Player {
    /// Records from now on when the scores of these players grow on this screen.
    pub async fn record_score_changes(&self, players: &[&str]) -> Result<()> {
        let script = "window.scoreChanges = [];
            let frame = 0;
            const count = () => { frame += 1; requestAnimationFrame(count); };
            requestAnimationFrame(count);
            const shown = {};
            window.seesawDrawn = (name, left, right) => {
                if (arguments[0].includes(name) && left + right > (shown[name] ?? 0))
                    scoreChanges.push({ at: performance.now(), frame });
                shown[name] = left + right;
            };";
        self.browser().script::<()>(script, vec![players.into()]).await
    }

    /// The longest gap between two recorded changes of scores.
    ///
    /// # Errors
    /// If fewer than two changes were recorded.
    pub async fn longest_score_gap(&self) -> Result<Gap> {
        let changes: Vec<ScoreChange> =
            self.browser().script("return scoreChanges", vec![]).await?;
        let gaps = changes.windows(2).map(|pair| Gap {
            time: Duration::from_secs_f64((pair[1].at - pair[0].at).max(0.0) / 1_000.0),
            frames: pair[1].frame - pair[0].frame,
        });
        gaps.max_by_key(|gap| gap.time).context("no score has changed")
    }
}

impl Player {
    /// Records from now on what the timer shows during countdowns. Polling from outside could miss
    /// one of its seconds. It goes by the timer's label, because a busy page changes `data-page` later.
    pub async fn record_countdown(&self) -> Result<()> {
        let script = "window.countdown = [];
            new MutationObserver(() => {
                const timer = document.querySelector('[role=timer]');
                const shown = timer?.ariaLabel === 'Countdown' && timer.textContent;
                if (shown && shown !== countdown.at(-1)) countdown.push(shown);
            }).observe(document, {
                subtree: true, attributes: true, childList: true, characterData: true,
            });";
        self.browser().script(script, vec![]).await
    }

    /// Everything that the timer has shown during countdowns, in order.
    pub async fn countdown_texts(&self) -> Result<Vec<String>> {
        self.browser().script("return countdown", vec![]).await
    }
}
