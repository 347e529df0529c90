//! Lets keys and gamepads press the button that continues after a round or a match.

use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlElement};

use super::overlay::Overlay;
use crate::browser::{self, clock};
use crate::input::gamepad::Gamepads;
use crate::input::keyboard::{self, Keyboard};
use crate::view_model::Page;

/// The button that continues. It does not match once it is pressed, so further keys can't undo a player's "ready".
const BUTTON: &str = "main [aria-keyshortcuts=Enter]:not([aria-pressed=true])";

/// Listens until it is dropped.
pub(crate) struct ContinueKeys {
    overlay: Rc<Overlay>,
    /// Listens to ← and → during a round, its result and the podium.
    _sides: Option<(Keyboard, Gamepads)>,
    _enter: EventListener,
}

impl ContinueKeys {
    /// Listens for Enter and Space. `one_key` returns whether these keys also count as presses in a round.
    pub(crate) fn new(one_key: fn() -> bool) -> Self {
        let overlay = Overlay::new();
        let shared_overlay = Rc::clone(&overlay);
        let keydown = move |event: &Event| {
            if !is_confirmation(event) {
                return;
            }
            let continues =
                shared_overlay.update_rules(|rules| rules.confirm(event.time_stamp(), one_key()));
            if !continues {
                return;
            }
            // A control that has the focus gets the key, unless the key was taken as a press.
            let is_for_control = !event.default_prevented()
                && find(":is(a, button, input, select, textarea):focus").is_some();
            if is_for_control {
                return;
            }
            let has_clicked = click_continue();
            if has_clicked {
                event.prevent_default();
            }
        };

        let options = EventListenerOptions::enable_prevent_default();
        let _enter =
            EventListener::new_with_options(&browser::window(), "keydown", options, keydown);
        Self { overlay, _sides: None, _enter }
    }

    /// Call this before a page is drawn. `extra_keys` returns whether A, D and gamepads play.
    pub(crate) fn show(&mut self, page: Page, extra_keys: fn() -> bool) {
        let is_new_page = self.overlay.show(page);
        if !is_new_page {
            return;
        }
        // The rules need the presses of the round too, because the rest is measured from the last one.
        let listens = matches!(page, Page::Playing | Page::Tally | Page::Result | Page::Podium);
        self._sides = if listens { Some(self.listen_to_sides(extra_keys)) } else { None };
    }

    /// Passes ←, → and a gamepad's confirming buttons to the rules, and continues when the rules say so.
    fn listen_to_sides(&self, extra_keys: fn() -> bool) -> (Keyboard, Gamepads) {
        let overlay = Rc::clone(&self.overlay);
        let on_press = move |press| {
            let continues = overlay.update_rules(|rules| rules.press(press));
            if continues {
                click_continue();
            }
        };
        let overlay = Rc::clone(&self.overlay);
        let on_confirm = move || {
            let continues = overlay.update_rules(|rules| rules.confirm(clock::time_stamp(), false));
            if continues {
                click_continue();
            }
        };

        let keyboard = Keyboard::listen(Rc::default(), extra_keys, on_press.clone());
        let gamepads = Gamepads::new(move |(_, press)| on_press(press)).confirming(on_confirm);
        gamepads.set_wanted(extra_keys());
        (keyboard, gamepads)
    }
}

/// Whether Enter or Space went down.
fn is_confirmation(event: &Event) -> bool {
    keyboard::key_for_the_page(event).is_some_and(|key| keyboard::is_switch(key) && !key.repeat())
}

/// Clicks the button that continues, unless a sheet or a question is in front of it. Returns whether it did.
fn click_continue() -> bool {
    let Some(button) = find(BUTTON) else { return false };
    if find("dialog[open], .question").is_some() {
        return false;
    }
    button.click();
    true
}

fn find(selector: &str) -> Option<HtmlElement> {
    browser::document().query_selector(selector).ok()??.dyn_into().ok()
}
