//! Keeps a tap that was meant for the previous page from pressing a button of the next page.
//!
//! While the page sleeps, the style sheet makes its controls ignore pointers. It wakes after a fixed time.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;

use crate::browser::{self, clock};
use crate::view_model::NEW_PAGE_MS;

/// The attribute of the root element that the style sheet obeys.
const ASLEEP: &str = "data-asleep";

/// The events that show a busy pointer. An iPhone may report a tap by its end alone.
pub(super) const TAP_EVENTS: [&str; 3] = ["pointerdown", "pointerup", "touchend"];

pub(super) fn is_asleep() -> bool {
    browser::root().has_attribute(ASLEEP)
}

/// Watches the pointers until it is dropped.
pub(crate) struct Sleep {
    /// The time of the last tap in milliseconds.
    tapped_ms: Rc<Cell<f64>>,
    _wakes: Option<Timeout>,
    _listeners: [EventListener; 3],
}

impl Sleep {
    pub(crate) fn new() -> Self {
        let tapped_ms = Rc::new(Cell::new(f64::NEG_INFINITY));
        let last = Rc::clone(&tapped_ms);
        let _listeners = browser::listen(TAP_EVENTS, move || last.set(clock::time_stamp()));
        Self { tapped_ms, _wakes: None, _listeners }
    }

    /// Call this when controls have appeared or moved. The page sleeps if a pointer is busy. It also sleeps if a round
    /// or a match has just ended, because the player may only have hesitated.
    pub(crate) fn controls_change(&mut self, after_round: bool) {
        if after_round || clock::time_stamp() < self.tapped_ms.get() + f64::from(NEW_PAGE_MS) {
            browser::mark_root(ASLEEP, true);
            self._wakes = Some(Timeout::new(NEW_PAGE_MS, || browser::mark_root(ASLEEP, false)));
        }
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        browser::mark_root(ASLEEP, false);
    }
}
