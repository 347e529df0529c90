//! The errors of requests to the counter, and their HTTP responses.

use std::time::Duration;

use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde_json::json;
use world_counter::{CounterName, InvalidText, Refusal};

use super::limits::{MAX_PAGE, NAMES};
use crate::http::json::JSON;

/// The retry delay for a client when the server is busy or a limit on subscriptions is reached.
const RETRY: Duration = Duration::from_secs(1);

/// How many characters of an unknown parameter's name an error quotes.
const QUOTED_CHARACTERS: usize = 40;

/// The longest cause of a refused table, in bytes. A cause may quote a whole row.
const CAUSE_BYTES: usize = 1_000;

/// Why a request fails. The error messages are written for the client's developer.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Problem {
    #[error("there is no counter of the name `{0}`, and `--counters` has no pattern for it")]
    UnknownCounter(String),
    #[error("there is no counter of the name `{0}`: {InvalidText}")]
    InvalidName(String),
    #[error("this path means the first name of `--counters`, which has only patterns")]
    NoFirstCounter,
    #[error(
        "a request takes 1 to {NAMES} names, in `names` with commas or each in a `name`, and no other parameter"
    )]
    Names,
    #[error("this request takes one name: in the path, or as `name` in the query")]
    WhichName,
    #[error("`limit` is not a whole number from 1 to {MAX_PAGE}")]
    Limit,
    #[error("`prefix` is how the names begin, without `*`")]
    Prefix,
    #[error(
        "this address has made {max} counters in this hour, which is its limit (`--address-counters`)"
    )]
    NewNames { wait: Duration, max: usize },
    #[error("`amount` is not a whole number from 1 on")]
    Amount,
    #[error("`Idempotency-Key` is not 1 to 64 visible ASCII characters")]
    Key,
    #[error("the parameter `{given}` is unknown; this request takes {known}")]
    Parameter { given: String, known: &'static str },
    #[error("`{0}` is given twice, with different values")]
    Twice(&'static str),
    #[error(r#"the body is neither empty, nor a form such as amount=3, nor JSON such as {{"amount":3}}"#)]
    Body,
    #[error("the body is not a client's view: {0}")]
    View(#[source] serde_json::Error),
    #[error("the body is longer than {0} bytes, or is broken off")]
    TooLong(usize),
    #[error("the body did not arrive in time")]
    Slow,
    #[error("this address has counted too much")]
    TooMany(Duration),
    #[error("this address follows as many counters as it may")]
    Subscribers,
    #[error("this counter is a public tally: without the owner's secret it only grows, by one")]
    Tally,
    #[error("this server has no owner: start it with `--counter-secret`")]
    NoOwner,
    #[error("this request needs the header `Authorization: Bearer` with the owner's secret")]
    NotOwner,
    #[error(
        "counters made on demand are listed only with the owner's secret in the header `Authorization: Bearer`, or \
         with `--public-list`"
    )]
    PrivateList,
    #[error("`value` is missing, or is not a whole number of at most 15 digits")]
    Value,
    #[error("the table is not text in UTF-8 or UTF-16; save it as \"CSV UTF-8\"")]
    Encoding,
    #[error(
        "the table has no row with a name and a count; a name is a path that begins with `/`, a URL or a counter's name"
    )]
    NoRows,
    #[error("`{0}` is empty; in a URL, write `#` as `%23`")]
    Empty(String),
    #[error("`dry_run` is neither `true` nor `false`")]
    DryRun,
    #[error("line {line}: {cause}")]
    Row { line: u32, cause: String },
    #[error("the server stops")]
    Stopping,
    #[error(transparent)]
    Refused(Refusal),
}

impl Problem {
    pub(super) fn parameter(given: &str, known: &'static str) -> Self {
        Self::Parameter { given: given.chars().take(QUOTED_CHARACTERS).collect(), known }
    }

    /// A long cause loses its middle, because it begins with the fault and ends with the advice.
    pub(super) fn row(line: u32, mut cause: String) -> Self {
        if cause.len() > CAUSE_BYTES {
            let from = cause.floor_char_boundary(CAUSE_BYTES / 2);
            let to = cause.floor_char_boundary(cause.len() - CAUSE_BYTES / 2);
            cause.replace_range(from..to, " … ");
        }
        Self::Row { line, cause }
    }

    pub(super) fn unknown(name: &str) -> Self {
        let is_valid = CounterName::from_text(name).is_ok();
        if is_valid {
            Self::UnknownCounter(name.to_owned())
        } else {
            Self::InvalidName(name.to_owned())
        }
    }

    fn status(&self) -> StatusCode {
        match self {
            Self::UnknownCounter(_)
            | Self::InvalidName(_)
            | Self::NoFirstCounter
            | Self::Refused(Refusal::UnknownCounter) => StatusCode::NOT_FOUND,
            Self::TooLong(_) => StatusCode::PAYLOAD_TOO_LARGE,
            Self::NotOwner | Self::PrivateList => StatusCode::UNAUTHORIZED,
            Self::Tally | Self::NoOwner => StatusCode::FORBIDDEN,
            Self::Slow => StatusCode::REQUEST_TIMEOUT,
            Self::TooMany(_)
            | Self::NewNames { .. }
            | Self::Subscribers
            | Self::Refused(Refusal::TooFast { .. }) => StatusCode::TOO_MANY_REQUESTS,
            Self::Refused(
                Refusal::KeyReused
                | Refusal::Overflow
                | Refusal::InvalidClient
                | Refusal::TooManyCounters { .. },
            ) => StatusCode::CONFLICT,
            Self::Refused(Refusal::Busy | Refusal::NotStored | Refusal::OldStore)
            | Self::Stopping => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::BAD_REQUEST,
        }
    }

    /// After how many seconds the same request may succeed, if waiting helps.
    fn retry_after(&self) -> Option<u64> {
        let wait = match self {
            Self::TooMany(wait)
            | Self::NewNames { wait, .. }
            | Self::Refused(Refusal::TooFast { retry_after: wait }) => *wait,
            Self::Subscribers => RETRY,
            _ if self.status() == StatusCode::SERVICE_UNAVAILABLE => RETRY,
            _ => return None,
        };
        Some(wait.as_secs().saturating_add(1))
    }

    /// The body of the response.
    pub(crate) fn json(&self) -> String {
        match self {
            Self::UnknownCounter(name) | Self::InvalidName(name) => {
                json!({ "error": self.to_string(), "name": name })
            }
            Self::Refused(Refusal::TooManyCounters { .. }) => {
                json!({ "error": format!("{self} (`--max-counters`)") })
            }
            Self::Tally => json!({ "error": self.to_string(), "most": 1 }),
            _ => json!({ "error": self.to_string() }),
        }
        .to_string()
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let mut response = (self.status(), JSON, self.json()).into_response();
        if let Some(seconds) = self.retry_after() {
            response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
        }
        if self.status() == StatusCode::UNAUTHORIZED {
            response
                .headers_mut()
                .insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        if matches!(self, Self::TooMany(_)) {
            response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
        }
        response
    }
}
