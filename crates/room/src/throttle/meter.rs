//! Measures the queueing delay of one link from its round trips.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::limits;

/// The recent queueing delays of one link.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct DelayMeter {
    last: Duration,
    recorded_at: Option<Instant>,
    /// The delay that two round trips have shown, of which the second began after the first had ended.
    lasting: Duration,
    /// The end and the delay of the second of those round trips.
    reference: (Instant, Duration),
    /// The present [`limits::DELAY_WINDOW`], and the window before it.
    windows: [Window; 2],
    window_ends_at: Instant,
    is_relayed: bool,
    /// Until then, a round trip may have been measured on the link's former path.
    changes_path_until: Instant,
}

#[derive(Clone, Copy, Debug, Default)]
struct Window {
    /// The shortest round trip on the direct path, and on the relay.
    shortest: [Option<Duration>; 2],
    longest_lasting: Duration,
}

impl DelayMeter {
    /// Records the link's path. Each path has its own shortest round trip, so a longer path is not taken for a queue.
    pub(crate) fn set_relayed(&mut self, now: Instant, is_relayed: bool) {
        if is_relayed != self.is_relayed && self.recorded_at.is_some() {
            // A guest reports each round trip with its next ping.
            self.changes_path_until = now + limits::CLOCK_INTERVAL;
        }
        self.is_relayed = is_relayed;
    }

    /// Records a round trip that has ended `now`.
    pub(crate) fn record(&mut self, now: Instant, round_trip: Duration) {
        self.recorded_at = Some(now);
        if now < self.changes_path_until {
            return;
        }
        if now >= self.window_ends_at {
            self.window_ends_at = now + limits::DELAY_WINDOW;
            self.windows = [Window::default(), self.windows[0]];
        }

        let base = self.lower_base(round_trip);
        self.last = round_trip.saturating_sub(base + limits::JITTER).min(limits::LONGEST_DELAY);

        // One hiccup delays all pings that are under way, so only a later ping can show that there is a queue.
        let (reference_ended_at, reference_delay) = self.reference;
        if now.saturating_since(reference_ended_at) >= round_trip {
            self.lasting = self.last.min(reference_delay);
            self.reference = (now, self.last);
            let present = &mut self.windows[0];
            present.longest_lasting = present.longest_lasting.max(self.lasting);
        }
    }

    /// Returns the shortest recent round trip on the present path, including this one.
    fn lower_base(&mut self, round_trip: Duration) -> Duration {
        let path = usize::from(self.is_relayed);
        let [present, previous] = &mut self.windows;
        let shortest = present.shortest[path].map_or(round_trip, |it| it.min(round_trip));
        present.shortest[path] = Some(shortest);
        previous.shortest[path].map_or(shortest, |it| it.min(shortest))
    }

    /// The queueing delay of the last round trip.
    pub(crate) const fn last(&self) -> Duration {
        self.last
    }

    /// The present queueing delay, as far as it has lasted for two round trips.
    pub(super) const fn lasting(&self) -> Duration {
        self.lasting
    }

    /// The longest recent queueing delay that has lasted for two round trips.
    pub(crate) fn longest(&self) -> Duration {
        let [present, previous] = self.windows;
        present.longest_lasting.max(previous.longest_lasting)
    }

    /// By how much the next round trip is overdue.
    pub(super) fn overdue(&self, now: Instant) -> Duration {
        let Some(at) = self.recorded_at else { return Duration::ZERO };
        now.saturating_since(at + limits::CLOCK_INTERVAL + limits::JITTER)
    }
}
