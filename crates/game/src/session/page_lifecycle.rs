//! The sleep of the page that the session runs in (the browser's page lifecycle).

use protocol::time::Instant;

use crate::limits;

/// The state of the page, as far as the session knows it.
#[derive(Clone, Debug)]
pub(super) struct PageLifecycle {
    called_at: Instant,
    woke_at: Option<Instant>,
}

/// What the timing of a call from the shell reveals about the time since the previous call.
#[derive(Clone, Copy, Debug)]
pub(super) struct Waking {
    /// The session may have missed messages: it was resumed, or the gap was too long for a session with peers.
    pub(super) was_deaf: bool,
    /// The call comes long after the time that the session had asked for, so the page has slept.
    pub(super) is_late: bool,
    /// The page has slept, or has said that it was hidden or offline.
    pub(super) was_away: bool,
}

impl PageLifecycle {
    pub(super) const fn new(now: Instant) -> Self {
        Self { called_at: now, woke_at: None }
    }

    /// The shell calls the session, which had asked to be woken at `wake`.
    pub(super) fn record_call(
        &mut self,
        now: Instant,
        wake: Option<Instant>,
        is_resumed: bool,
    ) -> Waking {
        let called_at = core::mem::replace(&mut self.called_at, now);
        let was_deaf = is_resumed || now.saturating_since(called_at) > limits::SLEEP_THRESHOLD;
        if was_deaf {
            self.woke_at = Some(now);
        }
        let is_late = wake.is_some_and(|at| at + limits::SLEEP_THRESHOLD < now);
        Waking { was_deaf, is_late, was_away: is_late || is_resumed }
    }

    /// Whether the page has only just woken up, so that inputs from the time of its sleep may still arrive.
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
        let call = |time, wake, is_resumed| {
            let waking = PageLifecycle::new(START).record_call(START + time, wake, is_resumed);
            [waking.was_deaf, waking.is_late, waking.was_away]
        };
        assert_eq!(call(limits::SLEEP_THRESHOLD, Some(START), false), [false; 3]);
        assert_eq!(call(limits::SLEEP_THRESHOLD + MICRO, Some(START), false), [true; 3]);
        assert_eq!(call(limits::SLEEP_THRESHOLD + MICRO, None, false), [true, false, false]);
        assert_eq!(call(MICRO, None, true), [true, false, true]);
    }

    #[test]
    fn a_page_is_waking_for_some_seconds() {
        let mut page = PageLifecycle::new(START);
        page.record_call(START, None, true);
        let end = START + limits::WAKING;
        assert!(page.is_waking(end - MICRO) && !page.is_waking(end));
    }
}
