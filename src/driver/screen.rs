//! Decides when the page is drawn: when it would look different, and in time for the next frame. While nothing
//! changes, the page requests no frames.
//!
//! Most inputs, such as a ping, change nothing that is shown. A quiet page therefore compares snapshots in a task of
//! its own. After a drawing, and after a press of this player, it draws at the beginning of the next frame instead, so
//! that one drawing shows everything that has arrived. A slow device has fewer frames, and so draws less often.
//! While messages are waiting, only this player's presses are drawn before them.

use core::cell::{Cell, RefCell};
use core::time::Duration;
use std::rc::Rc;

use game::Snapshot;
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use protocol::time::Instant;

use crate::browser::motion::{self, Still};
use crate::browser::{self, clock};
use crate::view_model::{self, Page};

/// The event that the next drawing waits for.
#[derive(Default)]
enum Wait {
    /// A change.
    #[default]
    Change,
    /// A zero-delay timer, which runs after the messages and timers that are already due.
    Turn { _timer: Timeout },
    /// The next frame.
    Frame { requested_at: Instant, _request: AnimationFrame },
}

impl Wait {
    fn for_frame(&mut self, on_frame: impl Fn() + 'static) {
        if !matches!(self, Self::Frame { .. }) {
            let _request = request_animation_frame(move |_| on_frame());
            *self = Self::Frame { requested_at: clock::now(), _request };
        }
    }
}

/// When a change is to be drawn, from the least urgent to the most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Due {
    #[default]
    Nothing,
    /// The browser prefers frames to messages. A busy host that drew in every frame would delay all its guests.
    AfterMessages,
    Now,
}

/// A counter that rises with each late frame and falls with each punctual frame, but not below zero.
#[derive(Clone, Copy, Debug, Default)]
struct LateFrames(u8);

impl LateFrames {
    /// A frame is late if the page has waited this long for it, or if a task has been waiting this long. Below 15
    /// frames a second, motion looks broken anyway.
    const LATE: Duration = Duration::from_millis(67);
    /// The count at which a device is too slow for motion. It takes more than a second to get there.
    const TOO_MANY: u8 = 20;

    /// The count after a frame that took `wait`. Once a device is too slow, the count stays, because its frames would
    /// be late again as soon as the animations resumed.
    fn after(self, wait: Duration) -> Self {
        if self.are_too_many() {
            self
        } else if wait >= Self::LATE {
            Self(self.0 + 1)
        } else {
            Self(self.0.saturating_sub(1))
        }
    }

    const fn are_too_many(self) -> bool {
        self.0 >= Self::TOO_MANY
    }
}

/// Measures how long the browser defers tasks, which include other players' messages. When frames are slow and keys are
/// fast, Chromium runs only frames and key handlers.
#[derive(Default)]
struct TaskProbe {
    /// When the probe's task was posted, until it has run.
    posted_at: Rc<Cell<Option<Instant>>>,
    task: Option<Timeout>,
}

impl TaskProbe {
    /// How long the probe's task has been waiting. If the task has run, posts a new one and returns zero.
    fn wait(&mut self, now: Instant) -> Duration {
        if let Some(posted_at) = self.posted_at.get() {
            return now.saturating_since(posted_at);
        }
        self.posted_at.set(Some(now));
        let posted_at = Rc::clone(&self.posted_at);
        self.task = Some(browser::soon(move || posted_at.set(None)));
        Duration::ZERO
    }
}

/// The snapshot that the page shows, and the time at which it is given the next one.
#[derive(Default)]
pub(super) struct Screen {
    shown: RefCell<Option<Rc<Snapshot>>>,
    wait: RefCell<Wait>,
    /// The most urgent change that waits for the next frame.
    due: Cell<Due>,
    /// Reset whenever the app moves to another page.
    late_frames: Cell<LateFrames>,
    tasks: RefCell<TaskProbe>,
    /// Held while the calm version is on.
    still: RefCell<Option<Still>>,
    /// Rings when the shown time changes.
    timer: RefCell<Option<(Instant, Timeout)>>,
    drawings: Cell<u64>,
}

impl Screen {
    /// How often the page was drawn.
    pub(super) fn drawings(&self) -> u64 {
        self.drawings.get()
    }

    /// Schedules a drawing, because the page may have changed. Calls `on_turn` when it is due, unless a drawing is
    /// already scheduled.
    pub(super) fn change_comes(&self, on_turn: impl Fn() + 'static) {
        let mut wait = self.wait.borrow_mut();
        match *wait {
            Wait::Change => *wait = Wait::Turn { _timer: browser::soon(on_turn) },
            Wait::Turn { .. } => {}
            Wait::Frame { .. } => self.due.set(self.due.get().max(Due::AfterMessages)),
        }
    }

    /// Schedules `on_frame` for the next frame after this player's press. During an animation a task would miss that
    /// frame, because Chromium defers tasks after a key until it has painted. A device that is too slow has no
    /// animations, so there the task is in time and no frame is requested.
    pub(super) fn press_comes(&self, on_frame: impl Fn() + 'static) {
        if !motion::is_too_slow() {
            self.due.set(Due::Now);
            self.wait.borrow_mut().for_frame(on_frame);
        }
    }

    /// To be called when the turn comes, before the page is drawn.
    pub(super) fn turn_comes(&self) {
        self.wait.take();
    }

    /// To be called when a requested frame begins. Returns when the page must be drawn.
    pub(super) fn frame_begins(&self) -> Due {
        let now = clock::now();
        let backlog = self.tasks.borrow_mut().wait(now);
        if let Wait::Frame { requested_at, .. } = self.wait.take() {
            let wait = now.saturating_since(requested_at).max(backlog);
            self.late_frames.set(self.late_frames.get().after(wait));
        }
        match self.due.take() {
            Due::AfterMessages if backlog.is_zero() => Due::Now,
            due => due,
        }
    }

    /// Returns the snapshot if the page looks different with it, and then calls `on_frame` when the next frame begins.
    pub(super) fn draw(
        &self,
        mut snapshot: Snapshot,
        on_frame: impl Fn() + 'static,
    ) -> Option<Rc<Snapshot>> {
        let mut shown = self.shown.borrow_mut();
        if let Some(shown) = &*shown {
            view_model::keep_rows(&mut snapshot, shown);
            if view_model::look_alike(shown, &mut snapshot) {
                return None;
            }
            if Page::of(shown).heading_of() != Page::of(&snapshot).heading_of() {
                self.late_frames.take();
            }
        }
        let is_calm = self.late_frames.get().are_too_many() || motion::is_reduced();
        if is_calm != self.still.borrow().is_some() {
            self.still.replace(is_calm.then(Still::new));
        }
        let snapshot = Rc::new(snapshot);
        *shown = Some(Rc::clone(&snapshot));
        self.drawings.set(self.drawings.get() + 1);
        self.wait.borrow_mut().for_frame(on_frame);
        Some(snapshot)
    }

    /// Calls `ring` once, at the instant at which the shown time changes.
    pub(super) fn set_timer(&self, then: Option<Instant>, ring: impl Fn() + 'static) {
        let mut timer = self.timer.borrow_mut();
        if timer.as_ref().map(|(then, _)| *then) != then {
            *timer = then.map(|then| {
                let millis = clock::millis_until(then, clock::now());
                (then, Timeout::new(millis, ring))
            });
        }
    }

    /// Marks the timer as not set. Call this after it has rung.
    pub(super) fn rang(&self) {
        self.timer.take();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_too_slow(waits_ms: &[u64]) -> bool {
        let waits = waits_ms.iter().copied().map(Duration::from_millis);
        waits.fold(LateFrames::default(), LateFrames::after).are_too_many()
    }

    #[test]
    fn a_device_keeps_its_motion_unless_most_frames_are_late() {
        assert!(!is_too_slow(&[50; 1_000]), "20 frames a second");
        assert!(!is_too_slow(&[5_000, 17].repeat(500)), "every other frame is late");
        assert!(!is_too_slow(&[100; 19]), "a short stall");
        assert!(is_too_slow(&[100, 100, 17].repeat(20)));
    }

    #[test]
    fn a_slow_device_stays_calm_when_that_makes_its_frames_punctual() {
        assert!(is_too_slow(&[[100; 300], [17; 300]].concat()));
    }
}
