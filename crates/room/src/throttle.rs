//! Slows a page down while its messages queue up, whether in the host's thread, on its uplink or in the relay.
//!
//! There is one measure, the *queueing delay* (RFC 6817): by how much a link's round trip exceeds its recent minimum.
//! Each guest measures its own round trip, and reports it with its next ping. A host takes the delay that more than half
//! of the players have, so that no minority can slow it down.
//!
//! The [`Throttle`] follows a rising delay at once, and a falling one gradually. The sender of each kind of repeated
//! message adds that delay to its interval. A host also sends the control messages that can wait at
//! [a rate that falls as the delay rises](limits::BYTES_PER_DELAY).
//!
//! A crowd can fill a queue so quickly that the measurements are held back too. There the delay is never less than the
//! time by which a guest's next pong is overdue, or the host's next tick. A smaller room keeps its pace if a pong is
//! lost, or if a hidden page gets few ticks.

mod meter;

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::limits;
use crate::stall::StallDetector;

pub(crate) use meter::DelayMeter;

/// How much this page holds its messages back.
#[derive(Clone, Debug, Default)]
pub(crate) struct Throttle {
    delay: Duration,
    /// The part of the delay that follows the measurements.
    smoothed: Duration,
    is_host: bool,
    updated_at: Instant,
    /// The time of the present input.
    now: Instant,
    /// When the control messages that were sent have used up their share of time.
    busy_until: Instant,
    ticks: StallDetector,
    /// By how much the tick is overdue.
    tick_overdue: Duration,
    /// The buffer in which a host sorts the delays of the players.
    sorted: Vec<Duration>,
}

/// Measuring.
impl Throttle {
    /// Records an input. `wake` is the time for which the host of a crowd has asked, and `None` for any other page.
    pub(crate) fn record_input(&mut self, now: Instant, wake: Option<Instant>, is_tick: bool) {
        // A tick can't have been due before the input that requested it.
        let tick_due_at = wake.map(|at| at.max(self.now));
        self.tick_overdue += self.ticks.record(now, tick_due_at, is_tick);
        if is_tick {
            self.tick_overdue = Duration::ZERO;
        }
        self.now = now;
    }

    /// When to wake a page whose next work is due at `wake`. An overdue tick must come even if its work is done.
    pub(crate) fn next_wake(&self, wake: Option<Instant>) -> Option<Instant> {
        self.ticks.next_wake(wake)
    }

    pub(crate) fn is_update_due(&self) -> bool {
        self.now >= self.updated_at + limits::THROTTLE_STEP
    }

    /// Follows the queueing delay that more than half of the players have.
    pub(crate) fn update_as_host(&mut self, guests: &mut dyn Iterator<Item = &DelayMeter>) {
        self.set_role(true);
        self.sorted.clear();
        // The host counts as a player without a delay, so a single guest is never the majority.
        self.sorted.push(Duration::ZERO);
        for delay in guests.map(DelayMeter::last) {
            let position = self.sorted.partition_point(|&other| other < delay);
            self.sorted.insert(position, delay);
        }
        let median = self.sorted[(self.sorted.len() - 1) / 2];
        self.update(median, self.tick_overdue);
    }

    /// Follows the queueing delay of the link to the host, if there is one.
    pub(crate) fn update_as_guest(&mut self, host: Option<&DelayMeter>, is_crowd: bool) {
        self.set_role(false);
        let measured = host.map_or(Duration::ZERO, DelayMeter::lasting);
        let overdue = match host {
            Some(host) if is_crowd => host.overdue(self.now),
            _ => Duration::ZERO,
        };
        self.update(measured, overdue);
    }

    /// The delay of a slow host says nothing about its successor's guests, nor the other way round.
    fn set_role(&mut self, is_host: bool) {
        if self.is_host != is_host {
            self.is_host = is_host;
            self.smoothed = Duration::ZERO;
        }
    }

    fn update(&mut self, measured: Duration, overdue: Duration) {
        let elapsed = self.now.saturating_since(self.updated_at).min(limits::RECOVERY);
        self.updated_at = self.now;

        // A measurement is a second old, so a delay that fell as fast would fill the queue again at once. And a router
        // drops packets instead of delaying them further. So the delay moves gradually towards twice the measured one.
        let step = millis(elapsed);
        let whole = millis(limits::RECOVERY);
        let moved = (millis(self.smoothed) * (whole - step) + 2 * millis(measured) * step) / whole;
        let moved = Duration::from_millis(moved.into());
        self.smoothed = moved.max(measured).min(limits::LONGEST_DELAY);

        self.delay = self.smoothed.max(overdue).min(limits::LONGEST_DELAY);
    }
}

/// Holding messages back.
impl Throttle {
    pub(crate) const fn delay(&self) -> Duration {
        self.delay
    }

    /// Whether this page hosts, and is [behind](limits::BEHIND).
    pub(crate) fn is_behind(&self) -> bool {
        self.is_host && self.delay > limits::BEHIND
    }

    /// Records that a control message was sent. However large it is, it holds others back for a bounded time.
    pub(crate) fn record_control_message(&mut self, bytes: usize) {
        if self.is_host {
            let bytes = u32::try_from(bytes).unwrap_or(u32::MAX);
            let share = self.delay * bytes / limits::BYTES_PER_DELAY;
            let busy_until = self.busy_until.max(self.now) + share;
            self.busy_until = busy_until.min(self.now + limits::LONGEST_DELAY);
        }
    }

    /// When the next control message that can wait may be sent; `None` if it may be sent now.
    pub(crate) fn busy_until(&self) -> Option<Instant> {
        // A timer for each small message would take longer than its share, and keep a slow thread busy.
        let is_busy = self.busy_until > self.now + limits::JITTER;
        is_busy.then_some(self.busy_until)
    }
}

fn millis(span: Duration) -> u32 {
    u32::try_from(span.as_millis()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests;
