//! Responses in JSON.

use axum::http::{HeaderName, HeaderValue, header};

/// The media type of JSON.
pub(crate) const MEDIA_TYPE: &str = "application/json";

/// The headers of a JSON response that must not be cached.
pub(crate) const JSON: [(HeaderName, HeaderValue); 2] = [
    (header::CONTENT_TYPE, HeaderValue::from_static(MEDIA_TYPE)),
    (header::CACHE_CONTROL, HeaderValue::from_static("no-store")),
];
