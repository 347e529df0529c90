//! Keeps a player who is still tapping on the previous page from pressing the buttons of the next page.
//!
//! While the page sleeps, the style sheet makes its controls ignore pointers. The page wakes once the tapping pauses.

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;

use crate::browser::{self, clock};
use crate::view_model::PAUSE_MS;

/// The attribute of the root element that the style sheet obeys.
const ASLEEP: &str = "data-asleep";

/// The events that show a busy pointer. An iPhone may report a tap by its end alone.
const INPUT: [&str; 3] = ["pointerdown", "pointerup", "touchend"];

thread_local! {
    /// The page has one state, also while a practice is shown in front of a lobby.
    static SHARED: RefCell<Weak<Shared>> = const { RefCell::new(Weak::new()) };
}

/// Watches the pointers until it is dropped.
pub(crate) struct Sleep {
    shared: Rc<Shared>,
    _listeners: [EventListener; 3],
}

#[derive(Default)]
struct Shared {
    last_input_ms: Cell<Option<f64>>,
    wakes: RefCell<Option<Timeout>>,
}

impl Sleep {
    pub(crate) fn new() -> Self {
        let shared = SHARED.with_borrow(Weak::upgrade).unwrap_or_default();
        SHARED.set(Rc::downgrade(&shared));
        let watcher = Rc::clone(&shared);
        let listeners = browser::listen(INPUT, move || {
            watcher.last_input_ms.set(Some(clock::time_stamp()));
            watcher.prolong();
        });
        Self { shared, _listeners: listeners }
    }

    /// A function that keeps a sleeping page asleep, for other input than that of pointers.
    pub(crate) fn prolonger(&self) -> impl Fn() + Clone + use<> {
        let shared = Rc::clone(&self.shared);
        move || shared.prolong()
    }

    /// Call this when controls have appeared or moved. The page sleeps if a pointer was active a moment ago. It also
    /// sleeps if a round or a match has just ended, because the player may only have paused.
    pub(crate) fn controls_change(&self, after_round: bool) {
        let is_recent = |then| clock::time_stamp() - then < f64::from(PAUSE_MS);
        if after_round || self.shared.last_input_ms.get().is_some_and(is_recent) {
            self.shared.sleep();
        }
    }
}

impl Shared {
    fn prolong(&self) {
        if browser::root().has_attribute(ASLEEP) {
            self.sleep();
        }
    }

    fn sleep(&self) {
        browser::mark_root(ASLEEP, true);
        self.wakes.replace(Some(Timeout::new(PAUSE_MS, || browser::mark_root(ASLEEP, false))));
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        browser::mark_root(ASLEEP, false);
    }
}
