//! Keeps a hidden page up to date. It has no frames, and its timers are slowed down, but its player must hear the
//! countdown and read it in the tab's title.

use core::time::Duration;

use protocol::time::Instant;

use crate::browser::alarm::Alarm;
use crate::browser::clock;

/// The delay before a change is drawn, so that one drawing covers many changes.
const DELAY: Duration = Duration::from_millis(60);

/// Rings when a hidden page is to be drawn.
pub(super) struct Unseen {
    alarm: Alarm,
    due: Option<Instant>,
}

impl Unseen {
    pub(super) fn new(ring: impl Fn() + 'static) -> Self {
        Self { alarm: Alarm::new(ring), due: None }
    }

    /// The page may look different now.
    pub(super) fn change_comes(&mut self) {
        self.ring_by(clock::now() + DELAY);
    }

    /// Records a drawing. `next` is when the page will next change without any input.
    pub(super) fn drawn(&mut self, next: Option<Instant>) {
        self.due = None;
        self.alarm.rang();
        if let Some(next) = next {
            self.ring_by(next);
        }
    }

    fn ring_by(&mut self, then: Instant) {
        self.due = Some(self.due.map_or(then, |due| due.min(then)));
        self.alarm.set(self.due, clock::now());
    }
}
