//! Catches the Back button, and the swipe from a phone's edge that means the same.
//!
//! A page can't cancel that navigation. Instead it pushes a history entry with its own address, so that Back leads to
//! the same page.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use wasm_bindgen::JsValue;

use crate::browser;

/// The state of the entry that the page has added.
const GUARD: &str = "guard";

/// Listens for Back until it is dropped.
pub(crate) struct BackGuard {
    is_armed: Rc<Cell<bool>>,
    /// The fragment of the entry that was added last.
    guarded: Rc<Cell<Option<String>>>,
    _listener: EventListener,
}

impl BackGuard {
    /// Calls `on_back` for each step back that is caught.
    pub(crate) fn new(on_back: impl Fn() + 'static) -> Self {
        let is_armed = Rc::new(Cell::new(false));
        let guarded = Rc::new(Cell::new(None));
        let listener = EventListener::new(&browser::window(), "popstate", {
            let is_armed = Rc::clone(&is_armed);
            let guarded = Rc::clone(&guarded);
            move |_| {
                if is_on_guard() || guarded.take() != fragment() {
                    return;
                }
                if is_armed.get() {
                    guarded.set(add_entry());
                    on_back();
                } else if let Ok(history) = browser::window().history() {
                    // This guard entry is left over from a match. Skip it, or Back would take two presses.
                    let _ = history.back();
                }
            }
        });
        Self { is_armed, guarded, _listener: listener }
    }

    /// Starts to catch Back, or stops.
    pub(crate) fn set_armed(&self, is_armed: bool) {
        if !self.is_armed.replace(is_armed) && is_armed {
            self.guarded.set(add_entry());
        }
    }
}

pub(super) fn is_on_guard() -> bool {
    let state = browser::window().history().and_then(|history| history.state());
    state.is_ok_and(|state| state == GUARD)
}

fn fragment() -> Option<String> {
    browser::window().location().hash().ok()
}

/// Pushes the guard entry, unless it is already current, as after a reload. Returns the entry's fragment.
fn add_entry() -> Option<String> {
    if !is_on_guard() {
        browser::window().history().ok()?.push_state(&JsValue::from(GUARD), "").ok()?;
    }
    fragment()
}
