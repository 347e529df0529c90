//! Why an order gave no certificate, and what the operator can do about it.

use std::error::Error as _;
use std::fmt::{self, Display, Formatter};
use std::io;

use axum::http::StatusCode;
use instant_acme::{Error, Problem};
use tokio::time::error::Elapsed;
use tokio_rustls::rustls;

use super::certificate::UnusableCertificate;

/// The error of an order.
#[derive(Debug, thiserror::Error)]
pub(super) enum OrderError {
    #[error(transparent)]
    Authority(#[from] Error),
    #[error("the authority does not answer")]
    Timeout(#[from] Elapsed),
    #[error("the new certificate can't be used: {0}")]
    Unusable(#[from] UnusableCertificate),
    #[error("the new certificate is due for renewal already: is this machine's clock right?")]
    AlreadyDue,
}

/// A kind of failure. Each kind has its own retry delay, and its own advice, which [`Display`] writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Failure {
    Unreached,
    Untrusted,
    Unavailable,
    RateLimited,
    UnknownName,
    Unvalidated,
    Rejected,
    Unusable,
}

impl Failure {
    /// Classifies `error`. `status` is the HTTP status of the authority's last response.
    pub(super) fn of(error: &OrderError, status: Option<StatusCode>) -> Self {
        let is_overloaded = status == Some(StatusCode::TOO_MANY_REQUESTS);
        let is_broken = status.is_some_and(|status| status.is_server_error());
        match error {
            OrderError::Authority(Error::Api(problem))
                if let Some(kind) = Self::of_problem(problem) =>
            {
                kind
            }
            _ if is_overloaded => Self::RateLimited,
            _ if is_broken => Self::Unavailable,
            OrderError::Authority(Error::Api(_)) => Self::Rejected,
            OrderError::Authority(Error::Timeout(_)) => Self::Unavailable,
            OrderError::Authority(Error::Other(_)) if is_of_tls(error) => Self::Untrusted,
            OrderError::Authority(Error::Other(_)) | OrderError::Timeout(_) => Self::Unreached,
            _ => Self::Unusable,
        }
    }

    /// Classifies a problem document by its error type (RFC 8555 section 6.7).
    fn of_problem(problem: &Problem) -> Option<Self> {
        match problem.r#type.as_deref()?.strip_prefix("urn:ietf:params:acme:error:")? {
            "rateLimited" => Some(Self::RateLimited),
            "serverInternal" | "badNonce" => Some(Self::Unavailable),
            "dns" => Some(Self::UnknownName),
            "connection" | "incorrectResponse" | "tls" | "unauthorized" => Some(Self::Unvalidated),
            _ => None,
        }
    }
}

impl Display for Failure {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Unreached => "the authority can't be reached",
            Self::Untrusted => "TLS with the authority fails; check the clock and `--acme-roots`",
            Self::Unavailable => "the authority is out of service",
            Self::RateLimited => "the authority's rate limit is reached",
            Self::UnknownName => "the authority can't resolve the name; check its DNS records",
            Self::Unvalidated => "the name must lead to this machine, and port 80 must be open",
            Self::Rejected => "the authority rejects the name, the account or the request",
            Self::Unusable => "the authority's answer is of no use; check `--acme-directory`",
        })
    }
}

fn is_of_tls(error: &OrderError) -> bool {
    let mut cause = error.source();
    while let Some(error) = cause.filter(|error| !error.is::<rustls::Error>()) {
        // `io::Error::source` skips the error that it wraps, so look at the wrapped error explicitly.
        let wrapped = error.downcast_ref::<io::Error>().and_then(io::Error::get_ref);
        cause = wrapped.map_or_else(|| error.source(), |wrapped| Some(wrapped));
    }
    cause.is_some()
}
