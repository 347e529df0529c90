//! When to ask the authority for a certificate. The functions here read no clock.

use std::ops::Range;
use std::time::{Duration, SystemTime};

/// The longest pause between two attempts. Let's Encrypt allows five failed validations an hour.
const LONGEST_PAUSE: Duration = Duration::from_secs(3_600);

/// How an attempt has failed.
#[derive(Clone, Copy, Debug)]
pub(super) enum Failure {
    /// The authority was not reached, as while a machine starts. Another attempt costs nothing.
    Unreached,
    /// The authority has refused, or its certificate is of no use. It counts such attempts.
    Refused,
}

/// When a certificate is renewed: with a third of its time left, as Let's Encrypt recommends.
pub(super) fn renewal(validity: &Range<SystemTime>) -> SystemTime {
    let length = validity.end.duration_since(validity.start).unwrap_or_default();
    validity.end - length / 3
}

/// The pause after a failure that follows `earlier` others. It doubles each time.
pub(super) fn pause(failure: Failure, earlier: u32) -> Duration {
    let first = match failure {
        Failure::Unreached => Duration::from_secs(1),
        Failure::Refused => Duration::from_secs(60),
    };
    first.saturating_mul(2_u32.saturating_pow(earlier)).min(LONGEST_PAUSE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_for_ninety_days_is_renewed_after_sixty() {
        let day = |number: u64| SystemTime::UNIX_EPOCH + Duration::from_secs(number * 86_400);
        assert_eq!(renewal(&(day(10)..day(100))), day(70));
    }

    #[test]
    fn pauses_double_up_to_an_hour() {
        let seconds =
            |failure| [0, 1, 6, u32::MAX].map(|earlier| pause(failure, earlier).as_secs());
        assert_eq!(seconds(Failure::Unreached), [1, 2, 64, 3_600]);
        assert_eq!(seconds(Failure::Refused), [60, 120, 3_600, 3_600]);
    }
}
