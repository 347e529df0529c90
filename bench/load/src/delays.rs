//! Measured times, and their percentiles.

use std::time::Duration;

/// Times in the order in which they were measured.
#[derive(Clone, Debug, Default)]
pub(crate) struct Delays(Vec<Duration>);

impl Delays {
    pub(crate) fn add(&mut self, delay: Duration) {
        self.0.push(delay);
    }

    pub(crate) fn append(&mut self, mut others: Self) {
        self.0.append(&mut others.0);
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// The time that `percent` percent of the times do not exceed, in milliseconds; the longest time for 100.
    /// Zero if nothing was measured.
    pub(crate) fn percentile_ms(&self, percent: usize) -> f64 {
        harness::percentile_ms(&self.0, percent).unwrap_or_default()
    }
}
