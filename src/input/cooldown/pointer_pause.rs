//! Keeps a tap that was meant for the previous page from pressing a button of the next page.
//!
//! During the pause, the style sheet makes the page's controls ignore pointers. The pause ends after a fixed time.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;

use super::rules::NEW_PAGE_MS;
use crate::browser::{self, clock};

/// The attribute of the root element that the style sheet obeys.
const PAUSED: &str = "data-asleep";

/// The events that show a busy pointer. An iPhone may report a tap by its end alone.
pub(super) const TAP_EVENTS: [&str; 3] = ["pointerdown", "pointerup", "touchend"];

/// Whether the page's controls currently ignore pointers.
pub(crate) fn is_paused() -> bool {
    browser::root().has_attribute(PAUSED)
}

/// Watches the pointers until it is dropped.
pub(crate) struct PointerPause {
    /// The time of the last tap in milliseconds.
    tapped_ms: Rc<Cell<f64>>,
    _end: Option<Timeout>,
    _listeners: [EventListener; 3],
}

impl PointerPause {
    pub(crate) fn new() -> Self {
        let tapped_ms = Rc::new(Cell::new(f64::NEG_INFINITY));
        let last = Rc::clone(&tapped_ms);
        let _listeners = browser::listen(TAP_EVENTS, move || last.set(clock::time_stamp()));
        Self { tapped_ms, _end: None, _listeners }
    }

    /// Call this when controls have appeared or moved. A pause begins if the player has just tapped. It also begins
    /// at the end of a round or a match (`after_round`), because the player may only have hesitated.
    pub(crate) fn controls_change(&mut self, after_round: bool) {
        let has_just_tapped = clock::time_stamp() < self.tapped_ms.get() + f64::from(NEW_PAGE_MS);
        if after_round || has_just_tapped {
            browser::mark_root(PAUSED, true);
            self._end = Some(Timeout::new(NEW_PAGE_MS, || browser::mark_root(PAUSED, false)));
        }
    }
}

impl Drop for PointerPause {
    fn drop(&mut self) {
        browser::mark_root(PAUSED, false);
    }
}
