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

/// The period of the certificate in `--tls-cert`, until the one warning about that certificate has been logged.
#[derive(Debug, Default)]
pub(super) struct ValidityWatch(Mutex<Option<Range<SystemTime>>>);

impl ValidityWatch {
    /// Checks a newly loaded certificate, which replaces the previous one.
    pub(super) fn watch(&self, certificate: &[u8]) {
        // rustls serves some certificates that this stricter parser rejects. Those are not checked.
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = validity(certificate).ok();
        self.check();
    }

    pub(super) fn check(&self) {
        let now = SystemTime::now();
        let mut watched = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(period) = watched.take_if(|period| !period.contains(&now)) else { return };
        drop(watched);
        if now < period.start {
            let start = fmt_http_date(period.start);
            warn!(
                "the certificate of `--tls-cert` is not valid until {start}; check this machine's clock"
            );
        } else {
            let end = fmt_http_date(period.end);
            warn!(
                "the certificate of `--tls-cert` expired on {end}, so browsers refuse it; renew it, and restart or \
                 reload the server (with `--self-signed`, delete both files and restart)"
            );
        }
    }
}
