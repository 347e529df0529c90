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
const CONTINUE_BUTTON: &str = "main [aria-keyshortcuts=Enter]:not([aria-pressed=true])";

/// Listens until it is dropped.
pub(crate) struct ContinueKeys {
    overlay: Rc<Overlay>,
    /// Listens to ← and → during a round, its result and the podium.
    _direction_listeners: Option<(Keyboard, Gamepads)>,
    _confirm_listener: EventListener,
}

impl ContinueKeys {
    /// Listens for Enter and Space. `is_one_key_mode` returns whether these keys also count as presses in a round.
    pub(crate) fn new(is_one_key_mode: fn() -> bool) -> Self {
        let overlay = Overlay::new();
        let shared_overlay = Rc::clone(&overlay);
        let keydown = move |event: &Event| {
            if !is_confirmation(event) {
                return;
            }
            let continues = shared_overlay
                .update_rules(|rules| rules.handle_confirm(event.time_stamp(), is_one_key_mode()));
            if !continues {
                return;
            }
            // If another control has the focus, Enter or Space must activate that control instead. The exception is a
            // key that `OneKey` has already counted as a press, which it marks by preventing the default action.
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
        let _confirm_listener =
            EventListener::new_with_options(&browser::window(), "keydown", options, keydown);
        Self { overlay, _direction_listeners: None, _confirm_listener }
    }

    /// Tells the rules which page is about to be drawn, and listens to ← and → if that page needs them. `extra_keys`
    /// returns whether A, D and gamepads count as presses.
    pub(crate) fn set_page(&mut self, page: Page, extra_keys: fn() -> bool) {
        let is_new_page = self.overlay.set_page(page);
        if !is_new_page {
            return;
        }
        // The rules need the presses of the round too, because the quiet period starts at the last press.
        let listens = matches!(page, Page::Playing | Page::Tally | Page::Result | Page::Podium);
        self._direction_listeners =
            if listens { Some(self.listen_to_directions(extra_keys)) } else { None };
    }

    pub(crate) fn quiet_left_ms(&self) -> Option<u32> {
        self.overlay.quiet_left_ms()
    }

    /// Passes ←, → and a gamepad's confirming buttons to the rules, and continues when the rules say so.
    fn listen_to_directions(&self, extra_keys: fn() -> bool) -> (Keyboard, Gamepads) {
        let overlay = Rc::clone(&self.overlay);
        let on_press = move |press| {
            let continues = overlay.update_rules(|rules| rules.handle_press(press));
            if continues {
                click_continue();
            }
        };
        let overlay = Rc::clone(&self.overlay);
        let on_confirm = move || {
            let continues =
                overlay.update_rules(|rules| rules.handle_confirm(clock::time_stamp(), false));
            if continues {
                click_continue();
            }
        };

        let keyboard = Keyboard::listen(Rc::default(), extra_keys, on_press.clone());
        let gamepads = Gamepads::new(move |(_, press)| on_press(press)).with_confirm(on_confirm);
        gamepads.set_wanted(extra_keys());
        (keyboard, gamepads)
    }
}

/// Whether Enter or Space went down.
fn is_confirmation(event: &Event) -> bool {
    keyboard::as_key_outside_ime(event)
        .is_some_and(|key| keyboard::is_enter_or_space(key) && !key.repeat())
}

/// Clicks the button that continues, unless a sheet or a question is in front of it. Returns whether it did.
fn click_continue() -> bool {
    let Some(button) = find(CONTINUE_BUTTON) else { return false };
    if find("dialog[open], .question").is_some() {
        return false;
    }
    button.click();
    true
}

fn find(selector: &str) -> Option<HtmlElement> {
    browser::document().query_selector(selector).ok()??.dyn_into().ok()
}
