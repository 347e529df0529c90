//! Measures what a page costs and how soon it shows a press, for `cargo xtask bench`.

use std::{fs, time::Duration};

use anyhow::{Context, Result};

use crate::{
    player::Player,
    wait::{Poll, until},
};

/// The kernel counts CPU time in hundredths of a second, on every Linux that runs a browser.
const TICK: Duration = Duration::from_millis(10);

/// Records when keys go down on this page, and when a count of presses on it was painted: a task that is
/// posted in an animation frame runs after the frame was drawn. It must be urgent, because after a key
/// Chromium holds back all others. If the count changes inside of a frame, it is painted by that frame.
/// Times are in milliseconds since 1970, by the monotonic clock that the pages of a machine share.
const RECORD_PRESSES: &str = "window.presses = { made: [], painted: {} };
    let inFrame = false;
    const afterFrame = act => scheduler.postTask(act, { priority: 'user-blocking' });
    const request = requestAnimationFrame;
    window.requestAnimationFrame = draw => request(time => {
        inFrame = true;
        afterFrame(() => { inFrame = false; });
        draw(time);
    });
    addEventListener('keydown', event => {
        presses.made.push(performance.timeOrigin + event.timeStamp);
    }, { capture: true });
    const paint = count => afterFrame(() => {
        presses.painted[count] ??= performance.timeOrigin + performance.now();
    });
    let drawn = 0;
    window.seesawDrawn = (name, left, right) => {
        if (name === arguments[0] && left + right > drawn) paint(drawn = left + right);
    };
    // A page without a canvas shows its counts as text.
    if (!document.querySelector('canvas')) new MutationObserver(() => {
        const row = document.querySelector(`[data-player-name='${arguments[0]}']`);
        const counts = row?.querySelector('.counts') ?? row;
        if (!counts) return;
        const count = (counts.textContent.match(/\\d+/g) ?? []).reduce((sum, n) => sum + Number(n), 0);
        if (inFrame) paint(count); else request(() => paint(count));
    }).observe(document.body, {
        subtree: true, childList: true, characterData: true,
    });";

/// The work of a browser since its start.
#[derive(Clone, Copy, Debug)]
pub struct Work {
    /// The CPU time of all its processes.
    pub processor: Duration,
    /// The time for which the page's thread was busy.
    pub page: Duration,
}

impl Work {
    /// The work since an earlier call.
    #[must_use]
    pub fn since(self, earlier: Self) -> Self {
        Self {
            processor: self.processor.saturating_sub(earlier.processor),
            page: self.page.saturating_sub(earlier.page),
        }
    }
}

impl Player {
    /// The work of this player's browser up to now.
    ///
    /// # Errors
    /// If this is Firefox, or not Linux.
    pub async fn work(&self) -> Result<Work> {
        let metric = self.browser().metrics().await?;
        Ok(Work {
            processor: cpu_time(self.browser().process_group())?,
            page: Duration::from_secs_f64(metric("TaskDuration")?),
        })
    }

    /// Records presses on this screen from now on, and when it shows those of `name`.
    pub async fn record_presses(&self, name: &str) -> Result<()> {
        self.browser().script::<()>(RECORD_PRESSES, vec![name.into()]).await
    }

    /// The times of the keys of this player, in milliseconds since 1970.
    pub async fn keys_pressed(&self) -> Result<Vec<f64>> {
        self.browser().script("return presses.made", vec![]).await
    }

    /// The times from the keys, which [`keys_pressed`](Self::keys_pressed) returned for the recorded player,
    /// until this screen showed the presses, in milliseconds. Waits until it shows the last one.
    pub async fn delays_after(&self, keys: &[f64]) -> Result<Vec<f64>> {
        let script = "const shown = Object.entries(presses.painted);
            return arguments[0].map((pressed, before) => {
                const times = shown.filter(([count]) => count > before).map(([, time]) => time);
                return times.length > 0 ? Math.min(...times) - pressed : null;
            })";
        until("the last press", async || {
            let delays: Vec<Option<f64>> = self.browser().script(script, vec![keys.into()]).await?;
            let shown: Option<Vec<f64>> = delays.into_iter().collect();
            Ok(shown.map_or_else(|| Poll::Pending("fewer presses".into()), Poll::Ready))
        })
        .await
    }
}

/// The CPU time that the processes of a group have used.
pub(crate) fn cpu_time(group: u32) -> Result<Duration> {
    let mut ticks = 0;
    for entry in fs::read_dir("/proc").context("only Linux tells the time of a process")? {
        let status = fs::read_to_string(entry?.path().join("stat"));
        ticks += status.ok().and_then(|status| ticks_in_group(&status, group)).unwrap_or(0);
    }
    Ok(TICK * ticks)
}

/// The ticks that a process has used, by its line in `/proc/<id>/stat`, if it is in this group.
fn ticks_in_group(status: &str, group: u32) -> Option<u32> {
    // The name of the program, in brackets, may contain anything.
    let (_, fields) = status.rsplit_once(") ")?;
    let fields: Vec<&str> = fields.split(' ').collect();
    let number = |at: usize| fields.get(at)?.parse::<u32>().ok();
    let process_group = number(2)?;
    let user_ticks = number(11)?;
    let system_ticks = number(12)?;
    (process_group == group).then_some(user_ticks + system_ticks)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ticks_of_a_group_are_counted() {
        let status = "7 (a) b) S 1 42 42 0 -1 4194560 1 2 3 4 50 6 0 0 20 0 1 0 9";
        assert_eq!(ticks_in_group(status, 42), Some(56));
        assert_eq!(ticks_in_group(status, 43), None);
        assert_eq!(ticks_in_group("", 42), None);
    }
}
