//! Keeps a player who is still tapping on the previous page from pressing the buttons of the next page.
//!
//! While the page sleeps, the style sheet makes its controls ignore pointers. The page wakes once the tapping pauses.

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;

use crate::browser::{self, clock};
use crate::view_model::{PAUSE_MS, Page, RunOn};

/// The attribute of the root element that the style sheet obeys.
const ASLEEP: &str = "data-asleep";

/// The events that show a busy pointer. An iPhone may report a tap by its end alone.
const INPUT: [&str; 3] = ["pointerdown", "pointerup", "touchend"];

/// Taps that are more milliseconds apart are single clicks. They must not keep the buttons asleep for many seconds.
const SLOWEST_TAPS_MS: f64 = 2_500.0;

thread_local! {
    /// The page has one state, also while a practice is shown in front of a lobby.
    static SHARED: RefCell<Weak<Shared>> = const { RefCell::new(Weak::new()) };
}

/// Watches the pointers until it is dropped.
pub(crate) struct Sleep {
    shared: Rc<Shared>,
    _listeners: [EventListener; 3],
}

struct Shared {
    taps: RefCell<RunOn>,
    wakes: Cell<Option<Timeout>>,
}

impl Default for Shared {
    fn default() -> Self {
        Self { taps: RunOn::new(PAUSE_MS.into(), SLOWEST_TAPS_MS).into(), wakes: Cell::default() }
    }
}

impl Sleep {
    pub(crate) fn new() -> Self {
        let shared = SHARED.with_borrow(Weak::upgrade).unwrap_or_default();
        SHARED.set(Rc::downgrade(&shared));
        let watcher = Rc::clone(&shared);
        let listeners = browser::listen(INPUT, move || {
            watcher.taps.borrow_mut().hit(clock::time_stamp());
            watcher.prolong();
        });
        Self { shared, _listeners: listeners }
    }

    /// A function that keeps a sleeping page asleep, for other input than that of pointers.
    pub(crate) fn prolonger(&self) -> impl Fn() + Clone + use<> {
        let shared = Rc::clone(&self.shared);
        move || shared.prolong()
    }

    /// Call this when another page is shown, before [`Self::controls_change`].
    pub(crate) fn page_appears(&self, page: Page) {
        self.shared.taps.borrow_mut().show(page);
    }

    /// Call this when controls have appeared or moved. The page sleeps if the pointers have not paused. It also sleeps
    /// if a round or a match has just ended, because the player may only have hesitated.
    pub(crate) fn controls_change(&self, after_round: bool) {
        if after_round || clock::time_stamp() < self.shared.taps.borrow().pauses_at_ms() {
            self.shared.sleep();
        }
    }
}

impl Shared {
    fn prolong(self: &Rc<Self>) {
        if browser::root().has_attribute(ASLEEP) {
            self.sleep();
        }
    }

    fn sleep(self: &Rc<Self>) {
        browser::mark_root(ASLEEP, true);
        let shared = Rc::downgrade(self);
        self.wakes.set(Some(Timeout::new(PAUSE_MS, move || {
            if let Some(shared) = shared.upgrade() {
                shared.wake_after_pause();
            }
        })));
    }

    /// Wakes the page at once, or later for a player who has tapped slowly in the round.
    fn wake_after_pause(self: &Rc<Self>) {
        let shared = Rc::downgrade(self);
        let wake = move || {
            browser::mark_root(ASLEEP, false);
            if let Some(shared) = shared.upgrade() {
                shared.taps.borrow_mut().forget();
            }
        };
        let pauses_at_ms = self.taps.borrow().pauses_at_ms();
        self.wakes.set(Some(browser::timer_until(pauses_at_ms, wake)));
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        browser::mark_root(ASLEEP, false);
    }
}
