//! Responses in JSON.

use axum::http::{HeaderName, header};

/// The headers of a response in JSON that no cache may keep.
pub(crate) const JSON: [(HeaderName, &str); 2] =
    [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-store")];
