//! When a page next talks to one store, and whether it may write then.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::shared::limits::{IDLE_INTERVAL, INITIAL_BACKOFF, Pacing};

#[derive(Debug)]
pub(super) struct Schedule {
    pacing: Pacing,
    /// When the next request is wanted. `not_before` may delay it.
    due: Instant,
    /// The end of the minimum interval after a write, or of the backoff after a failure.
    not_before: Instant,
    /// The wait after the next failure.
    backoff: Duration,
    next_request: NextRequest,
}

/// What the next request may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NextRequest {
    /// Before the first request and after a failure, the page does not know what the store lacks.
    ReadOnly,
    /// Write only if this page has changes of its own. Otherwise read first: other pages may have stored theirs.
    WriteOwn,
    /// The previous request only read, and left changes unsent. Write them, whichever page made them.
    WriteAll,
}

impl Schedule {
    pub(super) const fn new(pacing: Pacing, now: Instant) -> Self {
        Self {
            pacing,
            due: now,
            not_before: now,
            backoff: INITIAL_BACKOFF,
            next_request: NextRequest::ReadOnly,
        }
    }

    /// When the next request may start, given when a purge is due.
    pub(super) fn next_request_at(&self, purge_due: Option<Instant>) -> Instant {
        let due = purge_due.map_or(self.due, |purge_due| purge_due.min(self.due));
        due.max(self.not_before)
    }

    /// Whether another page can be expected to store its changes here. That is not so on the device.
    pub(super) const fn waits_for_others(&self) -> bool {
        !self.pacing.peer_timeout.is_zero()
    }

    /// Whether the request under way only reads, to find out whether a write is needed.
    pub(super) fn is_write_planned(&self) -> bool {
        self.next_request == NextRequest::WriteAll
    }

    /// Schedules a request for a change. Another page's change waits, because that page will probably store it.
    pub(super) fn record_change(&mut self, now: Instant, is_own: bool) {
        let store_at = if is_own { now } else { now + self.pacing.peer_timeout };
        self.due = self.due.min(store_at);
    }

    /// Makes a request due and cuts any backoff short, because the store may have changed or become reachable again.
    pub(super) fn refresh(&mut self, now: Instant) {
        self.due = now;
        self.not_before = self.not_before.min(now + self.pacing.min_write_interval);
        // A request in flight may have started while the store was unreachable. If it fails, retry soon as well.
        self.backoff = self.pacing.min_write_interval;
    }

    /// Whether the next request may write the unsent changes, given whether some of them are this page's own.
    pub(super) const fn may_write(&self, has_own_changes: bool) -> bool {
        match self.next_request {
            NextRequest::ReadOnly => false,
            NextRequest::WriteOwn => has_own_changes,
            NextRequest::WriteAll => true,
        }
    }

    /// Records that a request has started. `has_unsent` says that there are changes which this request does not write.
    /// The next request is then due at once, and may write them.
    pub(super) fn record_request(&mut self, now: Instant, is_write: bool, has_unsent: bool) {
        if has_unsent {
            self.due = now;
            self.next_request = NextRequest::WriteAll;
        } else {
            self.due = now + IDLE_INTERVAL;
            self.next_request = NextRequest::WriteOwn;
        }
        if is_write {
            self.not_before = now + self.pacing.min_write_interval;
        }
    }

    /// Records that a request has succeeded. `has_unsent` says that the store still lacks changes.
    pub(super) const fn record_success(&mut self, has_unsent: bool, was_write: bool) {
        // Every failure is followed by a read. If that read reset the backoff, a store that refuses only writes would
        // be retried at the shortest interval for ever.
        if was_write || !has_unsent {
            self.backoff = INITIAL_BACKOFF;
        }
    }

    /// Cancels the planned write, because a read has shown that other pages store their changes. `has_unsent` says that
    /// the store still lacks their latest ones.
    pub(super) fn cancel_write(&mut self, now: Instant, has_unsent: bool) {
        self.due = now + if has_unsent { self.pacing.peer_timeout } else { IDLE_INTERVAL };
        self.next_request = NextRequest::WriteOwn;
    }

    /// Backs off after a failed request. The store may have carried it out anyway, so the next request only reads.
    pub(super) fn record_failure(&mut self, now: Instant) {
        self.due = now;
        self.not_before = now + self.backoff;
        self.next_request = NextRequest::ReadOnly;
        self.backoff = IDLE_INTERVAL.min(self.backoff * 2);
    }
}
