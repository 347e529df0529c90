//! Response headers that make browsers restrict what a page may do, and what others may do to it.
//! The content security policy, which depends on the page, is in [`crate::site`].

use axum::http::{HeaderMap, HeaderName, HeaderValue, header};

/// Disables the browser APIs that the app does not use, so that injected code can't use them either.
pub(crate) const PERMISSIONS: &str = "camera=(), microphone=(), geolocation=(), payment=(), usb=(), serial=(), \
                           hid=(), midi=(), display-capture=()";

/// Tells browsers to use only TLS for two years. It does not cover subdomains, which may have other operators.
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

/// The headers for all responses of a port. By default there are none.
#[derive(Default)]
pub(crate) struct Defaults(Vec<(HeaderName, HeaderValue)>);

impl Defaults {
    /// The security headers. `hsts` adds HTTP Strict Transport Security (RFC 6797), which tells browsers to use only
    /// TLS from now on.
    pub(crate) fn secure(hsts: bool) -> Self {
        let hsts = hsts.then_some((header::STRICT_TRANSPORT_SECURITY, HSTS));
        let parsed = |(name, value)| (name, HeaderValue::from_static(value));
        Self(HEADERS.into_iter().chain(hsts).map(parsed).collect())
    }

    /// Adds those headers that a response has not set itself.
    pub(crate) fn add_to(&self, headers: &mut HeaderMap) {
        headers.reserve(self.0.len());
        for (name, value) in &self.0 {
            headers.entry(name).or_insert_with(|| value.clone());
        }
    }
}
