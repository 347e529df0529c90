//! Responses in JSON.

use axum::http::{HeaderName, header};

/// The headers of a JSON response that must not be cached.
pub(crate) const JSON: [(HeaderName, &str); 2] =
    [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-store")];
