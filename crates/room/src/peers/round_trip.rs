//! How long the answer to a ping may take on one path.
//!
//! This is TCP's retransmission timeout (RFC 6298 section 2, after V. Jacobson, *Congestion Avoidance and Control*,
//! 1988), without its minimum of a second. It grows with the path's round trip, and four times as much with the
//! variation of it. So it also grows for a while after the peer's page has stood still.

use core::time::Duration;

/// The round trips that were measured on a path.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct RoundTrips {
    /// The moving average; `None` before the first measurement.
    smoothed: Option<Duration>,
    /// The moving average of the deviation from `smoothed`.
    variation: Duration,
}

impl RoundTrips {
    /// Updates the moving averages with a measurement. The weights are those of RFC 6298 section 2.
    pub(super) fn record(&mut self, round_trip: Duration) {
        if let Some(smoothed) = self.smoothed {
            let deviation = smoothed.abs_diff(round_trip);
            self.smoothed = Some((smoothed * 7 + round_trip) / 8);
            self.variation = (self.variation * 3 + deviation) / 4;
        } else {
            self.smoothed = Some(round_trip);
            self.variation = round_trip / 2;
        }
    }

    /// The moving average. It is zero before the first measurement.
    pub(super) fn average(&self) -> Duration {
        self.smoothed.unwrap_or_default()
    }

    /// The time after which an answer is overdue. It is zero before the first measurement.
    pub(super) fn timeout(&self) -> Duration {
        self.average() + self.variation * 4
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn timeout_ms(round_trips_ms: &[u64]) -> u128 {
        let mut round_trips = RoundTrips::default();
        for &ms in round_trips_ms {
            round_trips.record(Duration::from_millis(ms));
        }
        round_trips.timeout().as_millis()
    }

    #[test]
    fn the_timeout_follows_the_formulas_of_the_standard() {
        assert_eq!(timeout_ms(&[80]), 80 + 4 * 40);
        assert_eq!(timeout_ms(&[80, 160]), 90 + 4 * 50);
    }

    #[test]
    fn a_late_answer_is_forgotten_after_some_quick_ones() {
        let late = [&[20; 30][..], &[820]].concat();
        assert_eq!(timeout_ms(&late), 920);
        assert!(timeout_ms(&[&late[..], &[20; 30]].concat()) < 50);
    }
}
