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
}

impl Unseen {
    pub(super) fn new(ring: impl Fn() + 'static) -> Self {
        Self { alarm: Alarm::new(ring) }
    }

    /// The page may look different now.
    pub(super) fn change_comes(&mut self) {
        let now = clock::now();
        self.alarm.set(Some(now + DELAY), now);
    }

    /// Records a drawing. `next` is when the page will next change without any input.
    pub(super) fn drawn(&mut self, next: Option<Instant>) {
        self.alarm.rang();
        self.alarm.set(next, clock::now());
    }
}
