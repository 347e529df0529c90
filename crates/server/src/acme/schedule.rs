//! When to ask the authority for a certificate. The functions here read no clock.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, SystemTime};

use super::failure::Failure;

/// The longest pause that the server chooses itself. Let's Encrypt allows five failed validations an hour.
const MAX_PAUSE: Duration = Duration::from_hours(1);

/// The longest pause that an authority can ask for. No rate limit of Let's Encrypt lasts longer.
const MAX_RETRY_AFTER: Duration = Duration::from_hours(7 * 24);

/// When a certificate is renewed: with a third of its time left, as Let's Encrypt recommends.
pub(super) fn renewal(validity: &Range<SystemTime>) -> SystemTime {
    let length = validity.end.duration_since(validity.start).unwrap_or_default();
    validity.end - length / 3
}

/// Reads a `Retry-After` header, which has seconds or a date (RFC 9110 section 10.2.3).
pub(super) fn retry_after(text: &str, now: SystemTime) -> Option<Duration> {
    let until = |date: SystemTime| date.duration_since(now).unwrap_or_default();
    let seconds = text.trim().parse().ok().map(Duration::from_secs);
    let pause = seconds.or_else(|| httpdate::parse_http_date(text.trim()).ok().map(until))?;
    Some(pause.min(MAX_RETRY_AFTER))
}

/// The retry backoff: counts the failures of each kind since the last certificate was issued.
#[derive(Default)]
pub(super) struct Pauses(BTreeMap<Failure, u32>);

impl Pauses {
    /// The pause after a failure. It doubles with each failure of the same kind, and is at least what the authority
    /// has asked for (RFC 8555 section 6.6).
    pub(super) fn after(&mut self, failure: Failure, retry_after: Option<Duration>) -> Duration {
        let first = Duration::from_secs(match failure {
            // The network may still be starting, and the attempt costs nothing.
            Failure::Unreached => 1,
            Failure::Unavailable | Failure::RateLimited if retry_after.is_some() => 1,
            Failure::Untrusted | Failure::Unavailable => 10,
            // These attempts count against the authority's rate limits.
            Failure::UnknownName | Failure::Unvalidated | Failure::Unusable => 60,
            // Only waiting or the operator can fix these.
            Failure::RateLimited | Failure::Rejected => MAX_PAUSE.as_secs(),
        });
        let earlier = self.0.entry(failure).or_default();
        let pause = first.saturating_mul(2_u32.saturating_pow(*earlier)).min(MAX_PAUSE);
        *earlier = earlier.saturating_add(1);
        pause.max(retry_after.unwrap_or_default())
    }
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
    fn the_pauses_of_each_kind_double_up_to_an_hour() {
        let mut pauses = Pauses::default();
        for (failure, expected) in [
            (Failure::Unreached, [1, 2, 64, 3_600]),
            (Failure::Unvalidated, [60, 120, 3_600, 3_600]),
        ] {
            let seconds: Vec<_> = (0..40).map(|_| pauses.after(failure, None).as_secs()).collect();
            assert_eq!([0, 1, 6, 39].map(|earlier| seconds[earlier]), expected);
        }
    }

    #[test]
    fn retry_after_has_seconds_or_a_date_and_a_bound() {
        let now = httpdate::parse_http_date("Mon, 01 Jan 2024 00:00:00 GMT").unwrap();
        for (text, seconds) in [
            ("122400", Some(122_400)),
            ("Tue, 02 Jan 2024 10:00:00 GMT", Some(122_400)),
            ("Sun, 31 Dec 2023 00:00:00 GMT", Some(0)),
            ("18446744073709551615", Some(604_800)),
            ("soon", None),
        ] {
            assert_eq!(retry_after(text, now), seconds.map(Duration::from_secs), "{text}");
        }
    }
}
