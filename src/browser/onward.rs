//! Lets keys and gamepads press the button that continues after a round or a match.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlElement};

use crate::browser::gamepad::Gamepads;
use crate::browser::keyboard::{self, Keyboard};
use crate::browser::sleep::Sleep;
use crate::browser::{self, clock};
use crate::view_model::{Onward, Page};

/// The button that continues. A player who is ready stays so, however often it presses.
const BUTTON: &str = "main [aria-keyshortcuts=Enter]:not([aria-pressed=true])";

/// The attribute of the root element by which the style sheet hides the hint that names these keys.
const RUNS_ON: &str = "data-runs-on";

/// Listens until it is dropped.
pub(crate) struct OnwardKeys {
    shared: Rc<Shared>,
    /// Listens to both sides from the start of a round until the page that offers to go on is gone.
    sides: Option<(Keyboard, Gamepads)>,
    _enter: EventListener,
}

#[derive(Default)]
struct Shared {
    onward: RefCell<Onward>,
    /// Shows the hint.
    opens: Cell<Option<Timeout>>,
}

impl OnwardKeys {
    pub(crate) fn new() -> Self {
        let shared = Rc::new(Shared::default());
        let listener = Rc::clone(&shared);
        let keydown = move |event: &Event| {
            if is_confirmation(event)
                && listener.tell(|onward| onward.confirm(event.time_stamp()))
                && find(":is(a, button, input, select, textarea):focus").is_none()
                && go_on()
            {
                event.prevent_default();
            }
        };
        let options = EventListenerOptions::enable_prevent_default();
        let _enter =
            EventListener::new_with_options(&browser::window(), "keydown", options, keydown);
        Self { shared, sides: None, _enter }
    }

    /// Call this when another page is shown. `extra_keys` returns whether A, D and gamepads play.
    pub(crate) fn page_appears(&mut self, page: Page, extra_keys: fn() -> bool, sleep: &Sleep) {
        self.shared.tell(|onward| onward.page_appears(page, clock::time_stamp()));
        let (shared, prolong_sleep) = (Rc::clone(&self.shared), sleep.prolonger());
        let is_offered = matches!(page, Page::Result | Page::Podium);
        let press = move |press| {
            if is_offered {
                prolong_sleep();
            }
            if shared.tell(|onward| onward.press(press)) {
                go_on();
            }
        };
        self.sides = (is_offered || matches!(page, Page::Playing | Page::Tally)).then(|| {
            let keyboard = Keyboard::listen(Rc::default(), extra_keys, press.clone());
            let gamepads = Gamepads::new(move |(_, it)| press(it)).confirming();
            gamepads.set_wanted(extra_keys());
            (keyboard, gamepads)
        });
    }
}

impl Shared {
    /// Tells [`Onward`] of an event, and hides the hint for as long as a key that it names would do nothing.
    fn tell<T>(&self, event: impl FnOnce(&mut Onward) -> T) -> T {
        let mut onward = self.onward.borrow_mut();
        let answer = event(&mut onward);
        if let Some(opens_at_ms) = onward.opens_at_ms() {
            browser::mark_root(RUNS_ON, true);
            let show = || browser::mark_root(RUNS_ON, false);
            self.opens.set(Some(browser::timer_until(opens_at_ms, show)));
        }
        answer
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
