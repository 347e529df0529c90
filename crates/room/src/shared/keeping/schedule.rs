//! When a page next talks to one store, and whether it may write then.

use core::time::Duration;

use protocol::time::Instant;

use crate::shared::limits::{FIRST_RETRY, IDLE_INTERVAL, Pacing};

#[derive(Debug)]
pub(super) struct Schedule {
    pacing: Pacing,
    /// When there is something to do.
    due: Instant,
    /// The end of the gap after a write, or of the wait after a failure.
    not_before: Instant,
    /// The wait after the next failure.
    retry: Duration,
    may: May,
}

/// What the next request may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum May {
    /// It is the first request, or follows a failure, so the page does not know what the store lacks.
    OnlyRead,
    /// The changes of other pages wait for a read, which may show that those pages have stored them.
    WriteOwn,
    /// It follows a read that was made for the waiting changes.
    WriteAll,
}

impl Schedule {
    pub(super) const fn new(pacing: Pacing, now: Instant) -> Self {
        Self { pacing, due: now, not_before: now, retry: FIRST_RETRY, may: May::OnlyRead }
    }

    pub(super) fn next(&self) -> Instant {
        self.due.max(self.not_before)
    }

    /// A change waits to be stored.
    pub(super) fn record_change(&mut self, now: Instant, is_own: bool) {
        self.due = self.due.min(if is_own { now } else { now + self.pacing.patience });
    }

    /// The store may have changed, or may be within reach again.
    pub(super) fn look(&mut self, now: Instant) {
        (self.due, self.not_before) = (now, self.not_before.min(now + self.pacing.gap));
        // A request that is under way may still fail for the old reason.
        self.retry = self.pacing.gap;
    }

    pub(super) const fn may_write(&self, is_own: bool) -> bool {
        match self.may {
            May::OnlyRead => false,
            May::WriteOwn => is_own || self.pacing.patience.is_zero(),
            May::WriteAll => true,
        }
    }

    pub(super) fn record_request(&mut self, now: Instant, is_write: bool, has_more: bool) {
        (self.due, self.may) =
            if has_more { (now, May::WriteAll) } else { (now + IDLE_INTERVAL, May::WriteOwn) };
        if is_write {
            self.not_before = now + self.pacing.gap;
        }
    }

    /// The store has answered. If it lacks nothing, there is nothing to do for a while.
    pub(super) fn record_answer(&mut self, now: Instant, has_more: bool, was_write: bool) {
        if was_write || !has_more {
            self.retry = FIRST_RETRY;
        }
        if self.may == May::WriteAll && !has_more {
            self.due = now + IDLE_INTERVAL;
            self.may = May::WriteOwn;
        }
    }

    /// The request may or may not have been carried out, so the next one is a read.
    pub(super) fn record_failure(&mut self, now: Instant) {
        (self.due, self.not_before, self.may) = (now, now + self.retry, May::OnlyRead);
        self.retry = IDLE_INTERVAL.min(self.retry * 2);
    }
}
