//! User input: how a player operates the elements of a page with the input devices that it has
//! ([`Device`]): a mouse and a keyboard, a keyboard only, or fingers on a touch screen.

mod devtools;
mod fingers;
mod keyboard;
mod thumbs;
mod touch;

use std::time::SystemTime;

use anyhow::{Result, bail, ensure};
use serde::Deserialize;
use serde_json::json;
use thirtyfour::{By, Key};

pub use self::keyboard::Arrow;
use crate::{
    browser::{Browser, Device},
    element::{Element, Role},
};

/// How many times Tab is pressed to reach an element. No page has half as many tab stops.
const MAX_TAB_STOPS: usize = 60;

/// Where the keyboard focus is.
#[derive(Debug, Deserialize)]
struct Focus {
    /// On the wanted element.
    on_target: bool,
    /// On the page as a whole.
    on_page: bool,
    /// Whether a person sees the focus: it has an outline and is inside the viewport.
    visible: bool,
    /// The beginning of the HTML of the focused element.
    html: String,
}

/// Returns a [`Focus`].
const READ_FOCUS: &str = "const active = document.activeElement ?? document.body;
    const box = active.getBoundingClientRect();
    const style = getComputedStyle(active);
    const outlined = style.outlineStyle !== 'none' && parseFloat(style.outlineWidth) >= 1
        && style.outlineColor !== 'rgba(0, 0, 0, 0)';
    const inside = box.width > 0 && box.height > 0 && box.bottom > 0 && box.right > 0
        && box.top < innerHeight && box.left < innerWidth;
    return {
        on_target: active === arguments[0],
        on_page: active === document.body || active === document.documentElement,
        visible: outlined && inside,
        html: active.outerHTML.slice(0, 160),
    }";

impl Browser {
    /// Waits for an element, and clicks it with the mouse, taps it with a finger, or goes to it
    /// with Tab and presses Enter.
    ///
    /// # Errors
    /// If something covers the element, or Tab does not lead to it.
    pub async fn click(&self, role: Role, name: &str) -> Result<()> {
        self.find_and(role, name, async |element| match self.device() {
            Device::Desktop => Ok(element.web_element().click().await?),
            Device::Phone => self.tap(element).await,
            Device::Keyboard => {
                self.tab_to(element).await?;
                self.send_keys([Key::Enter.value()]).await
            }
        })
        .await
    }

    /// Clicks the first element that a selector finds, with the mouse.
    pub async fn click_at(&self, selector: &str) -> Result<()> {
        Ok(self.driver().find(By::Css(selector)).await?.click().await?)
    }

    /// Double-clicks a point of the viewport. Both clicks have one time stamp, however slow the machine is.
    pub async fn double_click_at(&self, (x, y): (u32, u32)) -> Result<()> {
        let now = SystemTime::UNIX_EPOCH.elapsed()?.as_secs_f64();
        for count in [1, 2] {
            for kind in ["mousePressed", "mouseReleased"] {
                let event = json!({
                    "type": kind, "x": x, "y": y, "button": "left", "clickCount": count, "timestamp": now,
                });
                self.cdp()?.send_raw("Input.dispatchMouseEvent", event).await?;
            }
        }
        Ok(())
    }

    /// Waits for a form field, and types a text in place of its value.
    pub async fn fill(&self, role: Role, name: &str, text: &str) -> Result<()> {
        self.find_and(role, name, async |element| self.replace_value(element, text).await).await
    }

    async fn replace_value(&self, element: &Element, text: &str) -> Result<()> {
        match self.device() {
            Device::Desktop => {
                element.web_element().send_keys(Key::Control + "a").await?;
                Ok(element.web_element().send_keys(text).await?)
            }
            Device::Keyboard => {
                self.tab_to(element).await?;
                element.web_element().send_keys(Key::Control + "a").await?;
                self.send_keys(text.chars()).await
            }
            Device::Phone => {
                self.tap(element).await?;
                // A long touch and “Select all” in its menu have this effect.
                self.script::<()>("arguments[0].select()", vec![element.to_argument()?]).await?;
                // An on-screen keyboard inserts text without key events.
                self.cdp()?.send_raw("Input.insertText", json!({ "text": text })).await?;
                Ok(())
            }
        }
    }

    /// Goes to an element with Tab, and checks that the focus is visible at each stop.
    async fn tab_to(&self, element: &Element) -> Result<()> {
        for _ in 0..MAX_TAB_STOPS {
            let focus: Focus = self.script(READ_FOCUS, vec![element.to_argument()?]).await?;
            if focus.on_target {
                ensure!(focus.visible, "the focus on {} is invisible", focus.html);
                return Ok(());
            }
            self.send_keys([Key::Tab.value()]).await?;
            let focus: Focus = self.script(READ_FOCUS, vec![element.to_argument()?]).await?;
            ensure!(focus.on_page || focus.visible, "the focus on {} is invisible", focus.html);
        }
        bail!("Tab does not lead to {}", element.web_element().outer_html().await?)
    }
}
