//! Detects that the page has slept or was stalled, from the times at which the shell calls the session.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::input::Input;
use crate::limits;
use crate::logging::{Log, seconds};
use crate::stall::StallDetector;

/// The state of the page, as far as the session knows it.
#[derive(Clone, Debug)]
pub(crate) struct PageLifecycle {
    called_at: Instant,
    /// When the last timer or message came.
    last_timer_or_message_at: Instant,
    stall_detector: StallDetector,
    woke_at: Option<Instant>,
    was_last_sleep_brief: bool,
    /// How long the present stall has lasted so far. Each of the user's actions during a stall reveals a part of it.
    stall_so_far: Duration,
    log: Log,
}

/// What the timing of a call from the shell reveals about the time since the previous call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CallTiming {
    /// The session may have missed messages: it was resumed, or the gap was too long for a session with peers.
    pub(crate) may_have_missed_messages: bool,
    /// For how long the page was stalled.
    pub(crate) stalled_for: Duration,
    /// The call comes long after the time that the session had asked for, so the page has slept.
    pub(crate) has_slept: bool,
    /// The page has slept, or has said that it was hidden or offline.
    pub(crate) was_away: bool,
}

impl PageLifecycle {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            called_at: now,
            last_timer_or_message_at: now,
            stall_detector: StallDetector::default(),
            woke_at: None,
            was_last_sleep_brief: false,
            stall_so_far: Duration::ZERO,
            log: Log::new("seesaw_room::page"),
        }
    }

    /// Records a call from the shell, and returns what its timing reveals. The session had asked to be woken at `wake`.
    /// `input` is `None` for an action of the user.
    pub(crate) fn record_call(
        &mut self,
        now: Instant,
        wake: Option<Instant>,
        input: Option<&Input>,
    ) -> CallTiming {
        let is_resumed = matches!(input, Some(Input::Resumed));
        let is_timer_or_message = input.is_some_and(Input::shows_listening);
        let is_long_ago = |at| at + limits::SLEEP_THRESHOLD < now;

        let previous_call = self.called_at;
        self.called_at = now;
        if is_resumed || is_long_ago(self.last_timer_or_message_at) {
            self.woke_at = Some(now);
        }
        if is_timer_or_message {
            self.last_timer_or_message_at = now;
        }

        // A tick can't have been due before the call that requested it.
        let tick_due_at = wake.map(|at| at.max(previous_call));
        let stalled_for = self.stall_detector.record(now, tick_due_at, is_timer_or_message);
        let has_slept = wake.is_some_and(is_long_ago);
        if has_slept && let Some(due_at) = tick_due_at {
            self.was_last_sleep_brief = now < due_at + limits::BRIEF_SLEEP;
            let span = seconds(now.saturating_since(due_at));
            self.log.warn(
                now,
                format_args!("this page runs again: it was frozen or asleep for at least {span}"),
            );
        } else {
            self.stall_so_far += stalled_for;
        }
        if is_timer_or_message {
            self.log_end_of_stall(now);
        }

        CallTiming {
            may_have_missed_messages: is_resumed || is_long_ago(previous_call),
            stalled_for,
            has_slept,
            was_away: has_slept || is_resumed,
        }
    }

    fn log_end_of_stall(&mut self, now: Instant) {
        let stall = core::mem::take(&mut self.stall_so_far);
        if stall >= limits::LOGGED_STALL {
            self.log.info(
                now,
                format_args!(
                    "this page stalled: it was too busy to read messages for {}",
                    seconds(stall)
                ),
            );
        }
    }

    /// When to wake a session whose next work is due at `wake`.
    pub(crate) fn next_wake(&self, wake: Option<Instant>) -> Option<Instant> {
        self.stall_detector.next_wake(wake)
    }

    pub(crate) const fn was_last_sleep_brief(&self) -> bool {
        self.was_last_sleep_brief
    }

    /// Whether the page has only just woken up, so that inputs from the time of its sleep may still arrive.
    pub(crate) fn is_waking(&self, now: Instant) -> bool {
        self.woke_at.is_some_and(|at| now.saturating_since(at) < limits::WAKING)
    }
}

#[cfg(test)]
mod tests {

    use super::*;

    const START: Instant = Instant::from_micros(0);
    const MICRO: Duration = Duration::from_micros(1);

    #[test]
    fn a_long_time_between_two_calls_is_a_sleep() {
        let long = limits::SLEEP_THRESHOLD + MICRO;
        for (time, wake, input, may_have_missed_messages, has_slept, was_away) in [
            (limits::SLEEP_THRESHOLD, Some(START), Input::Tick, false, false, false),
            (long, Some(START), Input::Tick, true, true, true),
            (long, None, Input::Tick, true, false, false),
            (MICRO, None, Input::Resumed, true, false, true),
        ] {
            let waking = PageLifecycle::new(START).record_call(START + time, wake, Some(&input));

            let case = alloc::format!("after {time:?}, with the wake-up {wake:?}");
            assert_eq!(waking.may_have_missed_messages, may_have_missed_messages, "{case}");
            assert_eq!(waking.has_slept, has_slept, "{case}");
            assert_eq!(waking.was_away, was_away, "{case}");
        }
    }

    #[test]
    fn a_page_is_waking_for_some_seconds() {
        let mut page = PageLifecycle::new(START);
        page.record_call(START, None, Some(&Input::Resumed));
        let end = START + limits::WAKING;
        assert!(page.is_waking(end - MICRO));
        assert!(!page.is_waking(end));
    }

    #[test]
    fn a_page_that_only_takes_actions_of_its_user_is_waking_too() {
        for (input, is_waking) in [(None, true), (Some(&Input::Tick), false)] {
            let mut page = PageLifecycle::new(START);
            let end = START + 2 * limits::SLEEP_THRESHOLD;
            page.record_call(START + limits::SLEEP_THRESHOLD, None, input);
            assert!(!page.record_call(end, None, Some(&Input::Tick)).may_have_missed_messages);
            assert_eq!(page.is_waking(end), is_waking);
        }
    }
}
