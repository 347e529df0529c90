//! When a page may *purge* a store: replace the pieces that hold removed data.
//!
//! A purge writes live data again, so its rate is limited. Only a page that has just written to the store, or has just
//! opened it, looks for removed data. Otherwise all members would answer one removal with a purge each.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::shared::limits::{PURGE_CREDIT, PURGE_TIME_PER_BYTE};

#[derive(Debug, Default)]
pub(super) struct Purges {
    /// When a purge is wanted, if the store has removed data.
    wanted_at: Option<Instant>,
    /// When all purges so far would have ended, had they run at the allowed rate.
    paid_until: Instant,
}

impl Purges {
    /// Plans a purge after a delay, unless an earlier one is planned.
    pub(super) fn plan(&mut self, now: Instant, delay: Duration) {
        let at = now + delay;
        self.wanted_at = Some(self.wanted_at.map_or(at, |planned| planned.min(at)));
    }

    pub(super) const fn cancel(&mut self) {
        self.wanted_at = None;
    }

    /// When the planned purge would be due without a limit on the rate.
    pub(super) const fn wanted_at(&self) -> Option<Instant> {
        self.wanted_at
    }

    /// When the planned purge is due.
    pub(super) fn due(&self) -> Option<Instant> {
        Some(self.wanted_at?.max(self.allowed_at()))
    }

    /// From when on the rate allows another purge.
    pub(super) fn allowed_at(&self) -> Instant {
        self.paid_until - PURGE_CREDIT
    }

    /// Records that a purge writes a piece of this length.
    pub(super) fn record(&mut self, now: Instant, bytes: usize) {
        let cost = PURGE_TIME_PER_BYTE * u32::try_from(bytes).unwrap_or(u32::MAX);
        self.paid_until = self.paid_until.max(now) + cost;
    }
}
