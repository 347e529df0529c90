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
        let mut sorted = self.0.clone();
        sorted.sort_unstable();
        let rank = (sorted.len() * percent).div_ceil(100);
        sorted.get(rank.saturating_sub(1)).map_or(0.0, |delay| delay.as_secs_f64() * 1e3)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentile_is_the_nearest_rank() {
        let mut delays = Delays::default();
        assert_eq!(delays.percentile_ms(99), 0.0);
        for ms in (1..=200).rev() {
            delays.add(Duration::from_millis(ms));
        }
        let percentiles = [50, 99, 100].map(|percent| delays.percentile_ms(percent));
        assert_eq!(percentiles, [100.0, 198.0, 200.0]);
    }
}
