//! The sleep of the page that the session runs in (the browser's page lifecycle).

use protocol::time::Instant;

use crate::limits;

/// The state of the page, as far as the session knows it.
#[derive(Clone, Debug)]
pub(super) struct PageLifecycle {
    called_at: Instant,
    woke_at: Option<Instant>,
}

impl PageLifecycle {
    pub(super) const fn new(now: Instant) -> Self {
        Self { called_at: now, woke_at: None }
    }

    /// The shell calls the session. Returns whether the page slept since the last call.
    pub(super) fn record_call(&mut self, now: Instant) -> bool {
        let called_at = core::mem::replace(&mut self.called_at, now);
        now.saturating_since(called_at) > limits::SLEEP_THRESHOLD
    }

    /// The page slept, or may have slept.
    pub(super) fn wake(&mut self, now: Instant) {
        self.woke_at = Some(now);
    }

    /// Whether the page woke up just now. It may still get what happened while it slept.
    pub(super) fn is_waking(&self, now: Instant) -> bool {
        self.woke_at.is_some_and(|at| now.saturating_since(at) < limits::WAKING)
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;

    const START: Instant = Instant::from_micros(0);
    const MICRO: Duration = Duration::from_micros(1);

    #[test]
    fn a_long_time_between_two_calls_is_a_sleep() {
        let slept = |time| PageLifecycle::new(START).record_call(START + time);
        assert!(!slept(limits::SLEEP_THRESHOLD) && slept(limits::SLEEP_THRESHOLD + MICRO));
    }

    #[test]
    fn a_page_is_waking_for_some_seconds() {
        let mut page = PageLifecycle::new(START);
        page.wake(START);
        let end = START + limits::WAKING;
        assert!(page.is_waking(end - MICRO) && !page.is_waking(end));
    }
}
