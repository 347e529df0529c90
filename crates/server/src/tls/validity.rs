//! Reads when a certificate is valid, and warns if the operator's certificate is served outside that period.

use std::ops::Range;
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use httpdate::fmt_http_date;
use tracing::warn;
use x509_cert::der::{self, Decode};

/// The period in which a certificate in DER is valid.
pub(crate) fn validity(certificate: &[u8]) -> der::Result<Range<SystemTime>> {
    let certificate = x509_cert::Certificate::from_der(certificate)?;
    let validity = certificate.tbs_certificate().validity();
    let [start, end] = [validity.not_before, validity.not_after]
        .map(|time| SystemTime::UNIX_EPOCH + time.to_unix_duration());
    Ok(start..end)
}

/// Warns once if the certificate in `--tls-cert` is not valid yet, and once when it has expired.
#[derive(Debug, Default)]
pub(super) struct ValidityWatch(Mutex<Limits>);

/// The limits of the certificate's period. Each is removed with its warning.
#[derive(Debug, Default)]
struct Limits {
    start: Option<SystemTime>,
    end: Option<SystemTime>,
}

impl ValidityWatch {
    /// Checks a newly loaded certificate, which replaces the previous one.
    pub(super) fn watch(&self, certificate: &[u8]) {
        let limits = match validity(certificate) {
            Ok(period) => Limits { start: Some(period.start), end: Some(period.end) },
            // rustls serves some certificates that this stricter parser rejects. Those are not checked.
            Err(_) => Limits::default(),
        };
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = limits;
        self.check();
    }

    pub(super) fn check(&self) {
        let now = SystemTime::now();
        let warning = self.0.lock().unwrap_or_else(PoisonError::into_inner).take_warning(now);
        if let Some(warning) = warning {
            warn!("the certificate of `--tls-cert` {warning}");
        }
    }
}

impl Limits {
    fn take_warning(&mut self, now: SystemTime) -> Option<String> {
        if let Some(start) = self.start.take_if(|start| now < *start) {
            let start = fmt_http_date(start);
            return Some(format!("is not valid until {start}; check this machine's clock"));
        }
        if let Some(end) = self.end.take_if(|end| now >= *end) {
            let end = fmt_http_date(end);
            return Some(format!(
                "expired on {end}, so browsers refuse it; renew it (with `--self-signed`, delete both files and \
                 restart)"
            ));
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_certificate_that_was_not_valid_yet_gets_the_warning_of_its_expiry() {
        let hour = |number| SystemTime::UNIX_EPOCH + Duration::from_hours(number);
        let mut limits = Limits { start: Some(hour(2)), end: Some(hour(3)) };

        assert!(limits.take_warning(hour(0)).unwrap().contains("not valid until"));
        assert_eq!(limits.take_warning(hour(1)), None);
        assert_eq!(limits.take_warning(hour(2)), None);
        assert!(limits.take_warning(hour(3)).unwrap().contains("expired"));
        assert_eq!(limits.take_warning(hour(4)), None);
    }
}
