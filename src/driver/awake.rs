//! Keeps the screen on for as long as the game's [`Wakefulness`] asks.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;

use crate::browser::{self, wake_lock::WakeLock};
use crate::view_model::Wakefulness;

/// A page that nobody has touched for this many milliseconds is unattended. The system's own delay follows.
const UNATTENDED_MS: u32 = 60_000;

/// The events that show that somebody is there. A screen reader may send nothing but a click.
const TOUCHES: [&str; 3] = ["pointerdown", "keydown", "click"];

/// Owns the wake lock of a session, and releases it when dropped.
pub(super) struct Awake {
    state: Rc<State>,
    _touches: [EventListener; 3],
}

#[derive(Default)]
struct State {
    wakefulness: Cell<Wakefulness>,
    lock: WakeLock,
    /// Releases the lock of an unattended page.
    timer: Cell<Option<Timeout>>,
}

impl Awake {
    pub(super) fn new() -> Self {
        let state = Rc::<State>::default();
        let shared_state = Rc::clone(&state);
        Self { state, _touches: browser::listen(TOUCHES, move || shared_state.restart()) }
    }

    /// Call this with the wakefulness of each new snapshot.
    pub(super) fn follow(&self, wakefulness: Wakefulness) {
        let before = self.state.wakefulness.replace(wakefulness);
        if before != wakefulness {
            self.state.restart();
        }
    }

    /// Requests the lock again, for a person who has just used the page or come back to it.
    pub(super) fn renew(&self) {
        self.state.lock.renew();
        self.state.restart();
    }
}

impl State {
    /// Takes or releases the lock, and starts the wait for a touch anew.
    fn restart(self: &Rc<Self>) {
        let wakefulness = self.wakefulness.get();
        self.lock.set_wanted(wakefulness != Wakefulness::Never);
        if wakefulness != Wakefulness::WhileAttended {
            self.timer.set(None);
            return;
        }
        let state = Rc::downgrade(self);
        let release = move || {
            if let Some(state) = state.upgrade() {
                state.lock.set_wanted(false);
            }
        };
        self.timer.set(Some(Timeout::new(UNATTENDED_MS, release)));
    }
}
