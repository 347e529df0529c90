//! Response headers that make browsers restrict what a page may do, and what others may do to it.
//! The content security policy, which depends on the page, is in [`crate::site`].

use std::sync::Arc;

use axum::Router;
use axum::http::{HeaderName, HeaderValue, header};
use axum::response::Response;
use tower::util::MapResponseLayer;

/// Disables the browser APIs that the app does not use, so that injected code can't use them either.
const PERMISSIONS: &str = "camera=(), microphone=(), geolocation=(), payment=(), usb=(), serial=(), \
                           hid=(), midi=(), display-capture=()";

/// For two years browsers use TLS only. Subdomains are left to their operators.
const HSTS: &str = "max-age=63072000";

const HEADERS: [(HeaderName, &str); 5] = [
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    // Other sites need not learn which page somebody came from.
    (header::REFERRER_POLICY, "no-referrer"),
    // Pages of other sites that open this one get no reference to it, and the reverse.
    (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
    // Other sites can't embed the files. Signalling responses are fetched with CORS, to which this header does not
    // apply.
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    (HeaderName::from_static("permissions-policy"), PERMISSIONS),
];

/// Adds the headers to all responses of `router` that do not set them themselves; with `hsts` also
/// HTTP Strict Transport Security (RFC 6797), which tells browsers to use TLS only from now on.
pub(crate) fn secure(router: Router, hsts: bool) -> Router {
    let hsts = hsts.then_some((header::STRICT_TRANSPORT_SECURITY, HSTS));
    let parsed = |(name, value)| (name, HeaderValue::from_static(value));
    let headers: Arc<[_]> = HEADERS.into_iter().chain(hsts).map(parsed).collect();
    // One layer sets all headers, because each layer costs a few allocations per request.
    router.layer(MapResponseLayer::new(move |mut response: Response| {
        for (name, value) in &*headers {
            response.headers_mut().entry(name).or_insert_with(|| value.clone());
        }
        response
    }))
}
