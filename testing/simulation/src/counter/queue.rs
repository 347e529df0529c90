//! The queue of future events, ordered by time. The current time is that of the last event taken from it.

use core::time::Duration;
use std::collections::BTreeMap;

use seesaw_protocol::time::Instant;

#[derive(Debug)]
pub(crate) struct Queue<E> {
    /// By time, and for one time in the order in which they were planned.
    events: BTreeMap<(Instant, u64), E>,
    planned: u64,
    now: Instant,
}

impl<E> Queue<E> {
    pub(crate) fn new() -> Self {
        Self { events: BTreeMap::new(), planned: 0, now: Instant::from_micros(0) }
    }

    pub(crate) const fn now(&self) -> Instant {
        self.now
    }

    /// Plans an event that happens after this span.
    pub(crate) fn after(&mut self, span: Duration, event: E) {
        self.planned += 1;
        self.events.insert((self.now + span, self.planned), event);
    }

    /// Takes out the next event and moves the present time to it.
    pub(crate) fn pop(&mut self) -> Option<E> {
        let ((at, _), event) = self.events.pop_first()?;
        self.now = at;
        Some(event)
    }
}
