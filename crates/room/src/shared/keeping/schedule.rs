//! What a page remembers of its requests to one store, for the [plan](super::plan) to decide on.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::shared::limits::{
    IDLE_INTERVAL, INITIAL_BACKOFF, PURGE_CREDIT, Pacing, SMALL_PIECE_BYTES,
};

#[derive(Debug)]
pub(super) struct Schedule {
    pacing: Pacing,
    pub(super) view: View,
    pub(super) space: Space,
    /// When the page reads the store, unless it makes another request first.
    pub(super) read_at: Instant,
    /// The end of the minimum interval after a write of changes, or of the backoff after a failure.
    pub(super) not_before: Instant,
    /// The wait after the next failure.
    backoff: Duration,
    /// When all purges so far would have ended, had they run at the allowed rate.
    purges_paid_until: Instant,
    /// Whether the last write had changes, rather than only tidying.
    pub(super) has_last_written_changes: bool,
}

/// How well the page's index shows the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum View {
    /// The page has not read the store yet, or does not know what has become of a request.
    Unknown,
    /// Other pages may have written since the last response.
    Old,
    /// A response has just arrived.
    Fresh,
}

/// What the store's refusals have shown about its space.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Space {
    Enough,
    /// The store has refused a write, and the page has not finished tidying since.
    Short,
    /// The store has refused the changes that still wait.
    Full,
}

impl Schedule {
    pub(super) const fn new(pacing: Pacing, now: Instant) -> Self {
        Self {
            pacing,
            view: View::Unknown,
            space: Space::Enough,
            read_at: now,
            not_before: now,
            backoff: INITIAL_BACKOFF,
            purges_paid_until: now,
            has_last_written_changes: false,
        }
    }

    /// From when on the rate of purges allows another small piece.
    pub(super) fn purge_allowed_at(&self) -> Instant {
        self.purges_paid_until + self.purge_time(SMALL_PIECE_BYTES) - PURGE_CREDIT
    }

    /// Makes a request due and cuts any backoff short, because the store may have changed or become reachable again.
    pub(super) fn refresh(&mut self, now: Instant) {
        self.read_at = now;
        self.not_before = self.not_before.min(now + self.pacing.min_write_interval);
        // A request in flight may have started while the store was unreachable. If it fails, retry soon as well.
        self.backoff = self.pacing.min_write_interval;
    }

    pub(super) fn record_end_of_tidying(&mut self) {
        if self.space == Space::Short {
            self.space = Space::Enough;
        }
    }

    pub(super) fn record_wait(&mut self) {
        if self.view == View::Fresh {
            self.view = View::Old;
        }
    }

    pub(super) fn record_request(&mut self, now: Instant) {
        self.read_at = now + IDLE_INTERVAL;
        self.view = View::Old;
    }

    pub(super) fn record_write(&mut self, now: Instant, has_changes: bool) {
        self.has_last_written_changes = has_changes;
        if has_changes {
            self.not_before = now + self.pacing.min_write_interval;
        }
    }

    pub(super) fn record_purge(&mut self, now: Instant, bytes: usize) {
        self.purges_paid_until = self.purges_paid_until.max(now) + self.purge_time(bytes);
    }

    /// Records that a request has succeeded. `has_own` says that this page has changes to write.
    pub(super) fn record_success(&mut self, was_write: bool, has_own: bool) {
        // The view stays unknown if a write that nobody awaits has left meanwhile.
        if self.view == View::Old {
            self.view = View::Fresh;
        }
        // Every failure is followed by a read. If that read reset the backoff, a store that refuses only writes would
        // be retried at the shortest interval for ever.
        if was_write || !has_own {
            self.backoff = INITIAL_BACKOFF;
        }
    }

    /// Backs off after a failed request. The store may have carried it out anyway.
    pub(super) fn record_failure(&mut self, now: Instant) {
        self.view = View::Unknown;
        self.not_before = now + self.backoff;
        self.backoff = IDLE_INTERVAL.min(self.backoff * 2);
    }

    /// Records that the store has no space for a write, which had changes or only tidied.
    pub(super) fn record_lack_of_space(&mut self, has_changes: bool) {
        self.space = self.space.max(if has_changes { Space::Full } else { Space::Short });
    }

    /// Records that the store no longer lacks the changes that it has refused.
    pub(super) fn record_changes_stored(&mut self) {
        self.space = self.space.min(Space::Short);
    }

    fn purge_time(&self, bytes: usize) -> Duration {
        self.pacing.purge_time_per_byte * u32::try_from(bytes).unwrap_or(u32::MAX)
    }
}
