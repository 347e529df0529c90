//! Response headers that make browsers restrict what a page may do, and what others may do to it.
//! The content security policy, which depends on the page, is in [`crate::site`].

use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};

use crate::http::json;

/// Disables the browser APIs that the app does not use, so that injected code can't use them either.
pub(crate) const PERMISSIONS: &str = "camera=(), microphone=(), geolocation=(), payment=(), usb=(), serial=(), \
                           hid=(), midi=(), display-capture=()";

/// Tells browsers to use only TLS for two years. It does not cover subdomains, which may have other operators.
const HSTS: &str = "max-age=63072000";

/// The port of an `https` URL that names none.
const HTTPS_PORT: u16 = 443;

/// The headers that protect any response.
const FOR_ALL: [(HeaderName, &str); 3] = [
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    // Pages of other sites that open this one get no reference to it, and the reverse. JSON needs it too, because
    // another site can open any URL in a window.
    (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
    // Other sites can't embed the files. Signalling responses are fetched with CORS, to which this header does not
    // apply.
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
];

/// The headers that restrict a document or a script. JSON can neither run code nor load anything, and these would be a
/// third of a counter's response.
const FOR_ACTIVE_CONTENT: [(HeaderName, &str); 2] = [
    // Other sites need not learn which page somebody came from.
    (header::REFERRER_POLICY, "no-referrer"),
    (HeaderName::from_static("permissions-policy"), PERMISSIONS),
];

/// The headers for the responses of a port. By default there are none.
#[derive(Default)]
pub(crate) struct Defaults {
    for_all: Vec<(HeaderName, HeaderValue)>,
    for_active_content: Vec<(HeaderName, HeaderValue)>,
    has_hsts: bool,
}

impl Defaults {
    /// The security headers. `has_hsts` enables HTTP Strict Transport Security (RFC 6797), which tells browsers to use
    /// only TLS from now on.
    pub(crate) fn secure(has_hsts: bool) -> Self {
        let parsed = |(name, value)| (name, HeaderValue::from_static(value));
        Self {
            for_all: FOR_ALL.map(parsed).into(),
            for_active_content: FOR_ACTIVE_CONTENT.map(parsed).into(),
            has_hsts,
        }
    }

    /// The HSTS header for the response to a request with these headers, if the visitor came to port 443.
    ///
    /// A browser applies HSTS to every port of a host name. A server on another port may share its name with services
    /// that have no TLS. The visitor's port is the one in `Host`, because a router may forward 443 to another port.
    pub(crate) fn hsts_for(&self, request: &HeaderMap) -> Option<HeaderValue> {
        if !self.has_hsts {
            return None;
        }
        let host = Authority::try_from(request.get(header::HOST)?.as_bytes()).ok()?;
        let port = host.port_u16().unwrap_or(HTTPS_PORT);
        (port == HTTPS_PORT).then(|| HeaderValue::from_static(HSTS))
    }

    /// Adds those headers that a response needs and has not set itself.
    pub(crate) fn add_to(&self, headers: &mut HeaderMap) {
        add_missing(&self.for_all, headers);
        let is_json = headers.get(header::CONTENT_TYPE).is_some_and(|it| it == json::MEDIA_TYPE);
        if !is_json {
            add_missing(&self.for_active_content, headers);
        }
    }
}

fn add_missing(defaults: &[(HeaderName, HeaderValue)], headers: &mut HeaderMap) {
    for (name, value) in defaults {
        headers.entry(name).or_insert_with(|| value.clone());
    }
}
