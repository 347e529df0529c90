//! The time of the simulated world, which no session can read, and the clock of each machine, which
//! its session reads.

use core::fmt;
use core::ops::Add;
use core::time::Duration;

use seesaw_protocol::time::Instant;

/// A point in the simulated world's time, in microseconds since the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment(u64);

impl Moment {
    /// Microseconds since the start of the run.
    #[must_use]
    pub(crate) const fn as_micros(self) -> u64 {
        self.0
    }

    /// How much later this is than `earlier`; zero if it is not later.
    #[must_use]
    pub(crate) const fn since(self, earlier: Self) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }

    /// The reading of the signalling server's clock at this moment.
    pub(crate) const fn at_server(self) -> Instant {
        Instant::from_micros(self.0)
    }

    /// The moment of a reading of the signalling server's clock.
    pub(crate) const fn of_server(instant: Instant) -> Self {
        Self(instant.as_micros())
    }
}

impl Add<Duration> for Moment {
    type Output = Self;

    fn add(self, span: Duration) -> Self {
        Self(self.0.saturating_add(u64::try_from(span.as_micros()).unwrap_or(u64::MAX)))
    }
}

impl fmt::Display for Moment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:3}.{:06} s", self.0 / 1_000_000, self.0 % 1_000_000)
    }
}

/// The monotonic clock of a machine. It starts at an arbitrary reading and runs a little too fast
/// or too slow.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock {
    /// Its reading at the start of the run, in microseconds.
    pub(crate) zero_us: u64,
    /// How much too fast it runs, in parts per million.
    pub(crate) drift_ppm: i64,
    /// How long it has stood still, as some clocks do while the machine sleeps.
    pub(crate) stood_still: Duration,
}

impl Clock {
    /// Its reading.
    pub(crate) fn local(&self, at: Moment) -> Instant {
        let gone = Moment(0) + at.since(Moment(0)).saturating_sub(self.stood_still);
        Instant::from_micros(self.zero_us + gone.0.saturating_add_signed(self.drift(gone.0)))
    }

    /// The moment of a reading, or at most a few microseconds later.
    pub(crate) fn moment(&self, local: Instant) -> Moment {
        let gone = local.as_micros().saturating_sub(self.zero_us);
        // The drift is computed from a reading that drifts itself. That error is at most 1e-8.
        let earliest = gone.saturating_add_signed(-self.drift(gone));
        Moment(earliest.saturating_add(2 + earliest / 50_000_000)) + self.stood_still
    }

    fn drift(&self, micros: u64) -> i64 {
        let micros = i64::try_from(micros).unwrap_or(i64::MAX);
        micros.saturating_mul(self.drift_ppm) / 1_000_000
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reading_has_a_moment() {
        for drift_ppm in [-100, 0, 37, 100] {
            let stood_still = Duration::from_millis(250);
            let clock = Clock { zero_us: 9_000_000_000, drift_ppm, stood_still };
            for at in [300_000, 1_000_000, 123_456_789, 400_000_000] {
                let reading = clock.local(Moment(at));
                let found = clock.moment(reading);
                assert!(clock.local(found) >= reading, "{drift_ppm} ppm at {at}");
                assert!(found.since(Moment(at)) < Duration::from_micros(20), "{drift_ppm} {at}");
            }
        }
    }
}
