//! Two fingers on the arrow keys, for benchmarks. Their pace is uneven, like a person's. An even pace would keep the
//! presses in step with the screen's frames and with the presses of other pages.

use std::{
    hash::{BuildHasher as _, RandomState},
    time::Duration,
};

use anyhow::Result;
use serde_json::json;

use super::devtools::InputEvent;
use crate::browser::Browser;

/// The names of the two keys, and their key codes.
const ARROWS: [(&str, u8); 2] = [("ArrowLeft", 37), ("ArrowRight", 39)];

impl Browser {
    /// Presses ← and → in turns, and waits until the page has taken the last key. The time between two presses is
    /// random, from half to one and a half times the mean.
    ///
    /// # Errors
    /// If this is not Chromium.
    pub async fn press_unevenly(&self, presses: u32, presses_a_second: u32) -> Result<()> {
        let events = key_events(presses, Duration::from_secs(1) / presses_a_second);
        self.dispatch("Input.dispatchKeyEvent", events).await
    }
}

/// Each key is held down for half of the time until the next press.
fn key_events(presses: u32, mean_interval: Duration) -> Vec<InputEvent> {
    let random = RandomState::new();
    let mut events = Vec::new();
    for (press, (key, code)) in (0..presses).zip(ARROWS.into_iter().cycle()) {
        let percent = 50 + (random.hash_one(press) % 101) as u32;
        let interval = mean_interval * percent / 100;
        for kind in ["rawKeyDown", "keyUp"] {
            let params =
                json!({ "type": kind, "key": key, "code": key, "windowsVirtualKeyCode": code });
            events.push(InputEvent { params, pause: interval / 2 });
        }
    }
    events
}

#[cfg(test)]
mod tests {
    use super::*;

    fn intervals_ms(presses: u32) -> Vec<u128> {
        let events = key_events(presses, Duration::from_millis(100));
        events.chunks(2).map(|press| (press[0].pause + press[1].pause).as_millis()).collect()
    }

    #[test]
    fn presses_vary_around_the_mean_pace() {
        let intervals = intervals_ms(10_000);

        assert_eq!(intervals.iter().min(), Some(&50));
        assert_eq!(intervals.iter().max(), Some(&150));
        let mean = intervals.iter().sum::<u128>() / 10_000;
        assert!((97..=102).contains(&mean), "{mean}");
    }

    #[test]
    fn two_players_do_not_press_in_step() {
        assert_ne!(intervals_ms(70), intervals_ms(70));
    }
}
