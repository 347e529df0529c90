//! Lets keys and gamepads press the button that continues after a round or a match.

use core::cell::RefCell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlElement};

use crate::browser::gamepad::Gamepads;
use crate::browser::keyboard::{self, Keyboard};
use crate::browser::sleep::Sleep;
use crate::browser::{self, clock};
use crate::view_model::Onward;

/// The button that continues. A player who is ready stays so, however often it presses.
const BUTTON: &str = "main [aria-keyshortcuts=Enter]:not([aria-pressed=true])";

/// Listens until it is dropped.
pub(crate) struct OnwardKeys {
    onward: Rc<RefCell<Onward>>,
    /// Only on a page that offers to go on, so that a round pays nothing for them.
    sides: Option<(Keyboard, Gamepads)>,
    _enter: EventListener,
}

impl OnwardKeys {
    pub(crate) fn new() -> Self {
        let onward = Rc::new(RefCell::new(Onward::default()));
        let shared = Rc::clone(&onward);
        let keydown = move |event: &Event| {
            if is_confirmation(event) && shared.borrow_mut().confirm(event.time_stamp()) && go_on()
            {
                event.prevent_default();
            }
        };
        let options = EventListenerOptions::enable_prevent_default();
        let _enter =
            EventListener::new_with_options(&browser::window(), "keydown", options, keydown);
        Self { onward, sides: None, _enter }
    }

    /// Call this when another page is shown. `extra_keys` returns whether A, D and gamepads play.
    pub(crate) fn page_appears(
        &mut self,
        is_offered: bool,
        extra_keys: fn() -> bool,
        sleep: &Sleep,
    ) {
        self.onward.borrow_mut().page_appears(is_offered, clock::time_stamp());
        let (onward, prolong_sleep) = (Rc::clone(&self.onward), sleep.prolonger());
        let press = move |press| {
            prolong_sleep();
            if onward.borrow_mut().press(press) {
                go_on();
            }
        };
        self.sides = is_offered.then(|| {
            let keyboard = Keyboard::listen(Rc::default(), extra_keys, press.clone());
            let gamepads = Gamepads::new(move |(_, it)| press(it)).confirming();
            gamepads.set_wanted(extra_keys());
            (keyboard, gamepads)
        });
    }
}

/// Whether Enter or Space went down, and no control takes it.
fn is_confirmation(event: &Event) -> bool {
    keyboard::key_for_the_page(event).is_some_and(|key| {
        matches!(key.key().as_str(), "Enter" | " ")
            && !(key.repeat() || key.ctrl_key() || key.alt_key() || key.meta_key())
            && find(":is(a, button, input, select, textarea):focus").is_none()
    })
}

/// Presses the button, unless a sheet or a question is in front of it. Returns whether it did.
fn go_on() -> bool {
    let button = find(BUTTON).filter(|_| find("dialog[open], .question").is_none());
    button.inspect(HtmlElement::click).is_some()
}

fn find(selector: &str) -> Option<HtmlElement> {
    browser::document().query_selector(selector).ok()??.dyn_into().ok()
}
