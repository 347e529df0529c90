//! Makes live messages rarer while the host of a large game is behind.
//!
//! The host measures its *backlog* by its [stalls](seesaw_room::StallDetector): the time for which it handles other
//! inputs while a tick is overdue. It adds its longest recent backlog to the interval of its live messages, and so returns
//! to the usual pace when it has caught up. Its guests need not be told: while they hear their host rarely, each sends one
//! live message for each that it hears.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::limits;

/// How much rarer than usual this page's live messages are.
#[derive(Clone, Debug, Default)]
pub(super) struct Throttle {
    /// As the host: the time that is added to each interval. It changes only in [`Self::advance`], so that the time of
    /// the next message does not move with each input.
    delay: Duration,
    /// The delay right after the last stall.
    peak_delay: Duration,
    stalled_at: Instant,
    /// The backlog of the last stall, up to `stalled_at`.
    backlog: Duration,
    /// As a guest: when the host's last two live messages arrived, the newer one first.
    heard_at: [Instant; 2],
}

impl Throttle {
    /// Records that this page was stalled for a time. A long stall is reported in several parts.
    pub(super) fn record_stall(&mut self, now: Instant, span: Duration) {
        // The first part is whatever has blocked the page, such as a slow frame. Fewer messages would not shorten it.
        let is_first_part = now > self.stalled_at + span;
        self.backlog = if is_first_part { Duration::ZERO } else { self.backlog + span };
        self.advance(now);
        self.peak_delay = self.delay.max(self.backlog).min(limits::LONGEST_LIVE_INTERVAL);
        self.stalled_at = now;
    }

    /// Lets the delay fall evenly from its peak, to zero after [`limits::RECOVERY`].
    pub(super) fn advance(&mut self, now: Instant) {
        let millis = |span: Duration| u32::try_from(span.as_millis()).unwrap_or(u32::MAX);
        let remaining = (self.stalled_at + limits::RECOVERY).saturating_since(now);
        self.delay = self.peak_delay * millis(remaining) / millis(limits::RECOVERY);
    }

    /// Whether this page has stalled lately.
    pub(super) const fn is_behind(&self) -> bool {
        !self.delay.is_zero()
    }

    /// As the host: the time between two live messages that are `usual` apart while it keeps up.
    pub(super) fn interval_of_host(&self, usual: Duration) -> Duration {
        (usual + self.delay).min(limits::LONGEST_LIVE_INTERVAL)
    }

    /// As a guest: records that counts or gestures have arrived from the host.
    pub(super) const fn record_heard(&mut self, now: Instant) {
        self.heard_at = [now, self.heard_at[0]];
    }

    /// As a guest: how long to wait after a live message that was sent at `sent_at`. The wait is bounded, because that
    /// message or the host's may be lost.
    pub(super) fn interval_of_guest(
        &self,
        now: Instant,
        sent_at: Option<Instant>,
        usual: Duration,
    ) -> Duration {
        let [last, previous] = self.heard_at;
        let longest_gap = last.saturating_since(previous).max(now.saturating_since(last));
        let is_host_slow = longest_gap > limits::SLOW_HOST_GAP;
        let has_sent_since = sent_at.is_some_and(|at| at >= last);
        if is_host_slow && has_sent_since { limits::LONGEST_LIVE_INTERVAL } else { usual }
    }
}
