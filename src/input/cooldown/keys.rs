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

/// The button that continues. A player who is ready stays so, however often it presses.
const BUTTON: &str = "main [aria-keyshortcuts=Enter]:not([aria-pressed=true])";

/// Listens until it is dropped.
pub(crate) struct ContinueKeys {
    overlay: Rc<Overlay>,
    /// Listens to both sides from the start of a round until the page that offers to go on is gone.
    _sides: Option<(Keyboard, Gamepads)>,
    _enter: EventListener,
}

impl ContinueKeys {
    /// `one_key` returns whether Enter and Space count in a round.
    pub(crate) fn new(one_key: fn() -> bool) -> Self {
        let overlay = Overlay::new();
        let listener = Rc::clone(&overlay);
        let keydown = move |event: &Event| {
            // A control that has the focus gets the key, unless the key was taken as a press.
            let is_free = || {
                event.default_prevented()
                    || find(":is(a, button, input, select, textarea):focus").is_none()
            };
            if is_confirmation(event)
                && listener.tell(|rules| rules.confirm(event.time_stamp(), one_key()))
                && is_free()
                && go_on()
            {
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
        if !self.overlay.show(page) {
            return;
        }
        let listens = matches!(page, Page::Playing | Page::Tally | Page::Result | Page::Podium);
        self._sides = listens.then(|| {
            let overlay = Rc::clone(&self.overlay);
            let press = move |press| {
                if overlay.tell(|rules| rules.press(press)) {
                    go_on();
                }
            };
            let overlay = Rc::clone(&self.overlay);
            let confirm = move || {
                if overlay.tell(|rules| rules.confirm(clock::time_stamp(), false)) {
                    go_on();
                }
            };
            let keyboard = Keyboard::listen(Rc::default(), extra_keys, press.clone());
            let gamepads = Gamepads::new(move |(_, it)| press(it)).confirming(confirm);
            gamepads.set_wanted(extra_keys());
            (keyboard, gamepads)
        });
    }
}

/// Whether Enter or Space went down.
fn is_confirmation(event: &Event) -> bool {
    keyboard::key_for_the_page(event).is_some_and(|key| keyboard::is_switch(key) && !key.repeat())
}

/// Presses the button, unless a sheet or a question is in front of it. Returns whether it did.
fn go_on() -> bool {
    let button = find(BUTTON).filter(|_| find("dialog[open], .question").is_none());
    button.inspect(HtmlElement::click).is_some()
}

fn find(selector: &str) -> Option<HtmlElement> {
    browser::document().query_selector(selector).ok()??.dyn_into().ok()
}
