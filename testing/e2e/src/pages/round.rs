//! A round: its countdown, and the time in which presses count.

use anyhow::{Context as _, Result};
use serde::Deserialize;

use crate::{
    browser::Browser,
    element::{Element, Role},
    wait::{Poll, until},
};

/// A player's presses as a screen shows them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub struct Score {
    /// Presses of →.
    pub right: u64,
    /// Presses of ←.
    pub left: u64,
    /// The smaller of the two.
    pub balanced: u64,
}

impl Score {
    /// The score for these presses.
    #[must_use]
    pub fn of(right: u64, left: u64) -> Self {
        Self { right, left, balanced: right.min(left) }
    }
}

/// The page of a round.
#[derive(Clone, Copy, Debug)]
pub struct Round<'a>(pub(crate) &'a Browser);

impl Round<'_> {
    /// A player's score, or `None` if this screen does not show it.
    pub async fn score(self, name: &str) -> Result<Option<Score>> {
        let script = "const row = document.querySelector(
                `[data-player-name=\"${arguments[0]}\"]:has(.counts)`);
            if (!row) return null;
            const [left, right] = row.querySelector('.counts').textContent.match(/\\d+/g).map(Number);
            return { left, right, balanced: Number(row.querySelector('.balanced').textContent) }";
        self.0.script(script, vec![name.into()]).await
    }

    /// The seconds left.
    pub async fn time_left(self) -> Result<u64> {
        let text = async |clock: &Element| clock.text().await;
        let clock = self.0.find_and(Role::Timer, "Time left", text).await?;
        clock.parse().with_context(|| format!("the clock shows “{clock}”"))
    }

    /// Waits until at most `seconds` are left.
    pub async fn wait_for_time_left(self, seconds: u64) -> Result<()> {
        until(format!("the clock to show {seconds}"), async || {
            let left = self.time_left().await?;
            Ok(Poll::ready_if(left <= seconds, left))
        })
        .await
    }

    /// Waits until this screen shows at least `at_least` presses of a player.
    pub async fn wait_for_presses(self, name: &str, at_least: u64) -> Result<()> {
        until(format!("{at_least} presses of {name}"), async || {
            let seen = self.score(name).await?;
            let presses = seen.map_or(0, |score| score.right + score.left);
            Ok(Poll::ready_if(presses >= at_least, format!("{seen:?}")))
        })
        .await
    }

    /// Waits until this screen shows this score of a player.
    ///
    /// # Errors
    /// If the round ends or hides its scores before, or the player has no score in it.
    pub async fn wait_for_score(self, name: &str, score: Score) -> Result<()> {
        let mut last = None;
        until(format!("{score:?} of {name}"), async || {
            let seen = self.score(name).await?.with_context(|| {
                format!("the page shows no score of {name}; the last one was {last:?}")
            })?;
            last = Some(seen);
            Ok(Poll::ready_if(seen == score, format!("{seen:?}")))
        })
        .await
    }
}
