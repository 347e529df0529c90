//! Key events, through WebDriver's actions.

use anyhow::{Result, bail};
use serde_json::{Value, json};
use thirtyfour::{Key, common::command::Command};

use crate::browser::Browser;

/// The time from a key going down to its going up, and from there to the next key, in milliseconds.
/// This makes 17 presses a second, which is fast for a person, and a third of the 50 above which
/// the game doubts a count.
pub(super) const KEY_TIME_MS: u64 = 30;

/// How many arrows are pressed to reach a button. No page has half as many rows and columns.
const MAX_ARROWS: usize = 30;

/// One of the two keys that the game counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrow {
    /// ←
    Left,
    /// →
    Right,
}

impl Arrow {
    fn key(self) -> Key {
        match self {
            Self::Left => Key::Left,
            Self::Right => Key::Right,
        }
    }
}

impl Browser {
    /// Presses and releases arrow keys one after the other.
    pub(crate) async fn press_arrows(&self, arrows: impl IntoIterator<Item = Arrow>) -> Result<()> {
        self.send_keys(arrows.into_iter().map(|arrow| arrow.key().value())).await
    }

    /// Presses F2, which opens and closes the statistics.
    pub async fn press_statistics_key(&self) -> Result<()> {
        self.send_keys([Key::F2.value()]).await
    }

    /// Goes to the button with this name by the arrow keys, and presses Enter, as a remote control does.
    ///
    /// # Errors
    /// If the arrows do not lead there.
    pub async fn steer_to(&self, name: &str) -> Result<()> {
        let next_key = "const scope = document.querySelector('dialog[open]') ?? document;
            const goal = [...scope.querySelectorAll('button')].find(it => it.textContent === arguments[0]);
            if (document.activeElement === goal) return 'enter';
            if (!document.activeElement.matches('a, button, input')) return 'down';
            const [from, to] = [document.activeElement, goal].map(it => it.getBoundingClientRect());
            if (to.top >= from.bottom) return 'down';
            if (to.bottom <= from.top) return 'up';
            return to.left < from.left ? 'left' : 'right'";
        for _ in 0..MAX_ARROWS {
            let key = match self.script::<String>(next_key, vec![name.into()]).await?.as_str() {
                "enter" => return self.send_keys([Key::Enter.value()]).await,
                "down" => Key::Down,
                "up" => Key::Up,
                "left" => Key::Left,
                _ => Key::Right,
            };
            self.send_keys([key.value()]).await?;
        }
        bail!("the arrow keys do not lead to “{name}”")
    }

    /// Types characters wherever the focus is.
    pub async fn type_characters(&self, characters: &str) -> Result<()> {
        self.send_keys(characters.chars()).await
    }

    /// Presses and releases keys one after the other, given by their WebDriver code points.
    pub(super) async fn send_keys(&self, keys: impl IntoIterator<Item = char>) -> Result<()> {
        let mut actions = Vec::new();
        for key in keys {
            for direction in ["keyDown", "keyUp"] {
                actions.push(json!({ "type": direction, "value": key }));
                actions.push(json!({ "type": "pause", "duration": KEY_TIME_MS }));
            }
        }
        self.perform_key_actions(actions).await
    }

    async fn perform_key_actions(&self, actions: Vec<Value>) -> Result<()> {
        let keyboard = json!([{ "type": "key", "id": "keyboard", "actions": actions }]);
        self.driver().cmd(Command::PerformActions(keyboard.into())).await?;
        Ok(())
    }

    /// Presses and releases ← and → at the same time, `times` times.
    pub(crate) async fn press_both_arrows(&self, times: usize) -> Result<()> {
        let both = [Arrow::Left, Arrow::Right].map(|arrow| arrow.key().value());
        let mut actions = Vec::new();
        for _ in 0..times {
            for direction in ["keyDown", "keyUp"] {
                actions.extend(both.map(|key| json!({ "type": direction, "value": key })));
                actions.push(json!({ "type": "pause", "duration": KEY_TIME_MS }));
            }
        }
        self.perform_key_actions(actions).await
    }
}
