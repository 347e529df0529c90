//! Catches the Back button, and the swipe from a phone's edge that means the same.
//!
//! A page can't cancel that navigation. Instead it pushes a history entry with its own address, the *guard*, so that
//! Back leads to the same page. Safari's Back skips an entry that was not pushed soon after a gesture. So the guard is
//! pushed at a tap or a key, which may be long before it is needed.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::EventListener;
use wasm_bindgen::JsValue;

use crate::browser;

/// The beginning of the guard's state. The fragment of the entry before it follows.
const GUARD: &str = "guard";

/// Listens for Back until it is dropped.
pub(crate) struct BackGuard {
    state: Rc<State>,
    _back: EventListener,
    _gestures: [EventListener; 4],
}

#[derive(Default)]
struct State {
    is_armed: Cell<bool>,
    /// `Some` while the guard is the present entry.
    fragments: RefCell<Option<Fragments>>,
}

/// The fragments of the two entries. They differ once the host has replaced the link.
struct Fragments {
    before_guard: String,
    of_guard: String,
}

impl BackGuard {
    /// Calls `on_back` for each step back that is caught.
    pub(crate) fn new(on_back: impl Fn() + 'static) -> Self {
        let state = Rc::<State>::default();
        state.guard();

        let shared = Rc::clone(&state);
        let _back = EventListener::new(&browser::window(), "popstate", move |_| {
            shared.handle_navigation(&on_back);
        });
        let shared = Rc::clone(&state);
        let _gestures = browser::listen(browser::GESTURES, move || shared.guard());
        Self { state, _back, _gestures }
    }

    /// Starts to catch Back, or stops. Also call this after the page has changed its address.
    pub(crate) fn set_armed(&self, is_armed: bool) {
        self.state.is_armed.set(is_armed);
        self.state.read_entry();
    }
}

impl State {
    /// Pushes the guard if the person has just used the page, unless it is the present entry, as after a reload.
    fn guard(&self) {
        if !is_on_guard()
            && has_recent_gesture()
            && let Ok(history) = browser::window().history()
        {
            // Some browsers refuse hundreds of changes in a minute. The next gesture tries again.
            let _ = history.push_state(&format!("{GUARD}{}", fragment()).into(), "");
        }
        self.read_entry();
    }

    fn read_entry(&self) {
        let Some(state) = entry_state() else { return };
        let Some(before_guard) = state.strip_prefix(GUARD) else { return };
        let of_guard = fragment();
        // The guards of versions up to 0.1.15 have no fragment in their state.
        let before_guard =
            if before_guard.is_empty() { &of_guard } else { before_guard }.to_owned();
        self.fragments.replace(Some(Fragments { before_guard, of_guard }));
    }

    fn handle_navigation(&self, on_back: &impl Fn()) {
        if is_on_guard() {
            self.read_entry();
            return;
        }
        let Some(Fragments { before_guard, of_guard }) = self.fragments.take() else { return };
        if fragment() != before_guard {
            // The person has entered another address.
            return;
        }

        let Ok(history) = browser::window().history() else { return };
        if before_guard != of_guard {
            let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&of_guard));
        }
        if self.is_armed.get() {
            self.guard();
            on_back();
        } else {
            // Nothing needs a question now. Skip this entry too, or Back would take two presses.
            let _ = history.back();
        }
    }
}

pub(super) fn is_on_guard() -> bool {
    entry_state().is_some_and(|state| state.starts_with(GUARD))
}

fn entry_state() -> Option<String> {
    browser::window().history().ok()?.state().ok()?.as_string()
}

fn fragment() -> String {
    browser::window().location().hash().unwrap_or_default()
}

/// Whether the page has *transient activation*. A browser that does not say so is assumed to have it.
fn has_recent_gesture() -> bool {
    let activation = browser::property(&browser::window().navigator(), "userActivation");
    browser::property(&activation, "isActive") != JsValue::FALSE
}
