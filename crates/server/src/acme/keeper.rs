//! Keeps the server's certificate valid: serves the stored certificate at first, and renews it whenever it is due.

use std::error::Error;
use std::time::{Duration, SystemTime};

use httpdate::fmt_http_date;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};
use tracing::{error, info, warn};

use super::AcmeError;
use super::authority::Authority;
use super::certificate::Issued;
use super::failure::{Failure, OrderError};
use super::schedule::{self, Pauses};
use super::store::Store;
use crate::tls::Tls;

/// The timeout of an order, in case the authority accepts a connection and never responds.
const ORDER_TIMEOUT: Duration = Duration::from_secs(300);

/// How often the wall clock is checked while waiting for a renewal. Timers stop while a machine is suspended.
const CALENDAR_INTERVAL: Duration = Duration::from_secs(600);

/// The task that obtains and renews the certificate.
pub(crate) struct Keeper {
    authority: Authority,
    store: Store,
    tls: Tls,
    /// When the next certificate is ordered.
    due: SystemTime,
    /// When the certificate that is served expires, if there is one.
    valid_until: Option<SystemTime>,
}

impl Keeper {
    /// Puts the stored certificate into `tls`, if there is one.
    pub(super) fn new(authority: Authority, store: Store, tls: Tls) -> Result<Self, AcmeError> {
        let stored = store.certificate()?;
        let mut keeper =
            Self { authority, store, tls, due: SystemTime::UNIX_EPOCH, valid_until: None };
        match stored.as_deref().map(Issued::from_pem) {
            Some(Ok(issued)) => keeper.serve(issued, "the stored certificate is served"),
            Some(Err(error)) => warn!(%error, "the stored certificate will be replaced"),
            None => {}
        }
        Ok(keeper)
    }

    /// Runs until it is cancelled.
    pub(crate) async fn run(mut self) {
        let mut pauses = Pauses::default();
        loop {
            while let Ok(left) = self.due.duration_since(SystemTime::now()) {
                sleep(left.min(CALENDAR_INTERVAL)).await;
            }
            let Err(error) = self.renew().await else {
                pauses = Pauses::default();
                continue;
            };
            let response = self.authority.last_response();
            let failure = Failure::of(&error, response.map(|head| head.status));
            let pause = pauses.after(failure, response.and_then(|head| head.retry_after));
            let causes = std::iter::successors(error.source(), |cause| (*cause).source());
            let cause = causes.last().map(ToString::to_string);
            let status = response.map(|head| head.status.as_u16()).filter(|&status| status >= 300);
            warn!(
                %error,
                cause,
                status,
                next_attempt_in = ?pause,
                current_valid_until = self.valid_until.map(fmt_http_date),
                "no certificate was obtained: {failure}"
            );
            sleep(pause).await;
        }
    }

    async fn renew(&mut self) -> Result<(), OrderError> {
        let config = self.authority.config();
        info!(domain = %config.domain, authority = %config.directory, "ordering a certificate");
        let pem = timeout(ORDER_TIMEOUT, self.authority.order()).await??.into_bytes();
        let issued = Issued::from_pem(&pem)?;
        let store = self.store.clone();
        if let Ok(Err(error)) = spawn_blocking(move || store.keep_certificate(&pem)).await {
            let cause = error.source().map(ToString::to_string);
            error!(%error, cause, "the new certificate is lost at the next start");
        }
        self.serve(issued, "a new certificate is served");
        if self.due <= SystemTime::now() { Err(OrderError::AlreadyDue) } else { Ok(()) }
    }

    fn serve(&mut self, Issued { key, validity }: Issued, news: &str) {
        self.tls.set_certificate(key);
        self.due = schedule::renewal(&validity);
        self.valid_until = Some(validity.end);
        info!(
            valid_until = fmt_http_date(validity.end),
            renewal = fmt_http_date(self.due),
            "{news}"
        );
    }
}
