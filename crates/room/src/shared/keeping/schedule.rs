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

    /// When the next request may start.
    pub(super) fn next(&self) -> Instant {
        self.due.max(self.not_before)
    }

    /// Schedules a request for a change. Another page's change waits, because that page will probably store it.
    pub(super) fn record_change(&mut self, now: Instant, is_own: bool) {
        let store_at = if is_own { now } else { now + self.pacing.peer_timeout };
        self.due = self.due.min(store_at);
    }

    /// Makes a request due and cuts any backoff short, because the store may have changed or become reachable again.
    pub(super) fn refresh(&mut self, now: Instant) {
        self.due = now;
        self.not_before = self.not_before.min(now + self.pacing.gap);
        // A request that is under way may still fail for the old reason, so its retry must come soon too.
        self.retry = self.pacing.gap;
    }

    /// Whether the next request may write the unsent changes. `is_own` says that some of them are this page's own.
    pub(super) const fn may_write(&self, is_own: bool) -> bool {
        match self.may {
            May::OnlyRead => false,
            May::WriteOwn => is_own || self.pacing.peer_timeout.is_zero(),
            May::WriteAll => true,
        }
    }

    /// Records that a request has started. `has_unsent` says that it leaves changes behind, which the next request
    /// then writes.
    pub(super) fn record_request(&mut self, now: Instant, is_write: bool, has_unsent: bool) {
        if has_unsent {
            self.due = now;
            self.may = May::WriteAll;
        } else {
            self.due = now + IDLE_INTERVAL;
            self.may = May::WriteOwn;
        }
        if is_write {
            self.not_before = now + self.pacing.gap;
        }
    }

    /// Records that a request has succeeded. `has_unsent` says that the store still lacks changes.
    pub(super) fn record_success(&mut self, now: Instant, has_unsent: bool, was_write: bool) {
        // A read between two failing writes must not reset the backoff.
        if was_write || !has_unsent {
            self.retry = FIRST_RETRY;
        }
        if self.may == May::WriteAll && !has_unsent {
            // The read has shown that the store has the waiting changes, so the planned write is not needed.
            self.due = now + IDLE_INTERVAL;
            self.may = May::WriteOwn;
        }
    }

    /// Backs off after a failed request. The store may have carried it out anyway, so the next request only reads.
    pub(super) fn record_failure(&mut self, now: Instant) {
        self.due = now;
        self.not_before = now + self.retry;
        self.may = May::OnlyRead;
        self.retry = IDLE_INTERVAL.min(self.retry * 2);
    }
}
