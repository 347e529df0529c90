//! Entity tags, with which clients ask only for what has changed (RFC 9110 section 13.1.2).

use axum::http::{HeaderMap, header};

/// Whether `If-None-Match` contains this tag, by the weak comparison.
pub(crate) fn is_known(headers: &HeaderMap, etag: &str) -> bool {
    let etag = etag.trim_start_matches("W/");
    let values = headers.get_all(header::IF_NONE_MATCH).iter();
    let mut tags =
        values.filter_map(|value| value.to_str().ok()).flat_map(|value| value.split(','));
    tags.any(|tag| tag.trim() == "*" || tag.trim().trim_start_matches("W/") == etag)
}
