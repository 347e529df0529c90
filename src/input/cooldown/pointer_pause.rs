//! Keeps a tap that was meant for the previous page from pressing a button of the next page.
//!
//! During the pause, the style sheet makes the page's controls ignore pointers. The pause ends after a fixed time.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;

use super::rules::REACTION_TIME_MS;
use crate::browser::{self, clock};

/// The attribute of the root element that the style sheet obeys.
const PAUSED_ATTRIBUTE: &str = "data-asleep";

/// The events that indicate a tap or a click. An iPhone may report only the end of a tap.
pub(super) const TAP_EVENTS: [&str; 3] = ["pointerdown", "pointerup", "touchend"];

/// Whether the page's controls currently ignore pointers.
pub(crate) fn is_paused() -> bool {
    browser::root().has_attribute(PAUSED_ATTRIBUTE)
}

/// Watches the pointers until it is dropped.
pub(crate) struct PointerPause {
    /// The time of the last tap in milliseconds.
    last_tap_ms: Rc<Cell<f64>>,
    _end_timer: Option<Timeout>,
    _listeners: [EventListener; 3],
}

impl PointerPause {
    pub(crate) fn new() -> Self {
        let last_tap_ms = Rc::new(Cell::new(f64::NEG_INFINITY));
        let shared_last_tap_ms = Rc::clone(&last_tap_ms);
        let _listeners =
            browser::listen(TAP_EVENTS, move || shared_last_tap_ms.set(clock::time_stamp()));
        Self { last_tap_ms, _end_timer: None, _listeners }
    }

    /// Call this when controls have appeared or moved. A pause begins if the player has just tapped. It also begins
    /// if a tap may be on its way (`expects_tap`), as at the end of a round, where the player may only have hesitated.
    pub(crate) fn handle_controls_change(&mut self, expects_tap: bool) {
        let has_just_tapped =
            clock::time_stamp() < self.last_tap_ms.get() + f64::from(REACTION_TIME_MS);
        if expects_tap || has_just_tapped {
            browser::toggle_root_attribute(PAUSED_ATTRIBUTE, true);
            self._end_timer = Some(Timeout::new(REACTION_TIME_MS, || {
                browser::toggle_root_attribute(PAUSED_ATTRIBUTE, false);
            }));
        }
    }
}

impl Drop for PointerPause {
    fn drop(&mut self) {
        browser::toggle_root_attribute(PAUSED_ATTRIBUTE, false);
    }
}
