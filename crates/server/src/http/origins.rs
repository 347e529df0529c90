//! Decides which web pages may use the signalling and the world counter: pages of any origin, as
//! with `PeerServer`, or those of the origins (RFC 6454) that the operator lists.
//!
//! CORS keeps other pages from reading responses, but not from opening a WebSocket or from sending a
//! simple `POST`. Therefore both are refused if the `Origin` header, which browsers set and pages
//! can't change, is not allowed (RFC 6455 section 10.2). Programs that are not browsers send none and
//! are accepted.

use std::str::FromStr;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::Response;
use seesaw_protocol::signalling::TIME_HEADER;
use tower_http::cors::{AllowHeaders, AllowOrigin, CorsLayer};
use url::Url;

use crate::http::json::JSON;
use crate::http::refusal::Reason;
use crate::http::upgrade;

/// The origins whose pages may use the signalling and the counter. The default is any.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AllowedOrigins(Option<Arc<[Origin]>>);

/// An origin such as `https://seesaw.example`, as browsers write it into the `Origin` header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin(HeaderValue);

/// The error of parsing an [`Origin`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "an origin is a scheme, a host and possibly a port, such as https://seesaw.example, without a path \
     and without `*`"
)]
pub struct OriginError;

impl FromStr for Origin {
    type Err = OriginError;

    /// Normalizes equivalent spellings: letter case, a default port, a trailing slash, and a host in Unicode or in
    /// Punycode.
    fn from_str(text: &str) -> Result<Self, OriginError> {
        let url = Url::parse(text).map_err(|_| OriginError)?;
        let host = url.host_str().filter(|host| !host.contains('*')).ok_or(OriginError)?;
        let has_more = !["", "/"].contains(&url.path())
            || url.authority().contains('@')
            || url.query().or(url.fragment()).is_some();
        if has_more {
            return Err(OriginError);
        }
        let port = url.port().map(|port| format!(":{port}")).unwrap_or_default();
        let origin = format!("{}://{}{port}", url.scheme(), host.to_ascii_lowercase());
        HeaderValue::from_str(&origin).map(Self).map_err(|_| OriginError)
    }
}

impl AllowedOrigins {
    /// Only these origins, and the server's own.
    #[must_use]
    pub fn only(origins: Vec<Origin>) -> Self {
        Self(Some(origins.into()))
    }

    /// Whether a page may use the signalling, given its request's headers.
    fn allow(&self, headers: &HeaderMap) -> bool {
        match (&self.0, headers.get(header::ORIGIN)) {
            (None, _) | (_, None) => true,
            (Some(list), Some(origin)) => {
                list.iter().any(|allowed| allowed.0 == origin) || is_own(origin, headers)
            }
        }
    }

    /// Adds the CORS headers to the responses of `routes`, and refuses WebSockets and `POST`s of other
    /// origins.
    pub(crate) fn guard(&self, routes: Router) -> Router {
        let cors = CorsLayer::new()
            .allow_origin(match &self.0 {
                None => AllowOrigin::mirror_request(),
                Some(list) => AllowOrigin::list(list.iter().map(|origin| origin.0.clone())),
            })
            .allow_headers(AllowHeaders::mirror_request())
            .allow_methods([Method::GET, Method::HEAD, Method::POST])
            .expose_headers([header::RETRY_AFTER, HeaderName::from_static(TIME_HEADER)]);
        if self.0.is_none() {
            return routes.layer(cors);
        }
        let origins = self.clone();
        let check = move |request: Request, next: Next| {
            let origins = origins.clone();
            async move { refuse_others(&origins, request, next).await }
        };
        routes.layer(middleware::from_fn(check)).layer(cors)
    }
}

async fn refuse_others(origins: &AllowedOrigins, request: Request, next: Next) -> Response {
    let is_unguarded = upgrade::is_wanted(request.headers()) || request.method() == Method::POST;
    if is_unguarded && !origins.allow(request.headers()) {
        let reason = Reason::General("its page's origin is not allowed (--cors-origin)");
        // To a page, a response that it may not read looks like a network failure, and it would retry for ever.
        let readable = [(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*")];
        let body = r#"{"error":"the server's `--cors-origin` does not allow this page's origin"}"#;
        return reason.attach_to((StatusCode::FORBIDDEN, readable, JSON, body));
    }
    next.run(request).await
}

/// Whether the page came from this server, that is, whether the host of `origin` matches the `Host` header.
fn is_own(origin: &HeaderValue, headers: &HeaderMap) -> bool {
    let host = headers.get(header::HOST).map(HeaderValue::as_bytes);
    let origin = origin.as_bytes();
    let of_origin = origin.strip_prefix(b"https://").or_else(|| origin.strip_prefix(b"http://"));
    let usual_port: &[u8] = if origin.starts_with(b"https") { b":443" } else { b":80" };
    let host = host.map(|host| host.strip_suffix(usual_port).unwrap_or(host));
    host.zip(of_origin).is_some_and(|(host, of_origin)| host.eq_ignore_ascii_case(of_origin))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(origin: Option<&'static str>) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(header::HOST, HeaderValue::from_static("seesaw.example"));
        if let Some(origin) = origin {
            headers.insert(header::ORIGIN, HeaderValue::from_static(origin));
        }
        headers
    }

    #[test]
    fn only_listed_origins_and_the_servers_own_are_allowed() {
        let listed = "https://a.example".parse().expect("an origin");
        let origins = AllowedOrigins::only(vec![listed]);
        for allowed in [None, Some("https://a.example"), Some("https://seesaw.example")] {
            assert!(origins.allow(&request(allowed)), "{allowed:?}");
        }
        let others = [
            "https://b.example",
            "http://a.example",
            "https://a.example.b.example",
            "null",
            "https://seesaw.example.b.example",
        ];
        for other in others {
            assert!(!origins.allow(&request(Some(other))), "{other}");
            assert!(AllowedOrigins::default().allow(&request(Some(other))), "{other}");
        }
    }

    #[test]
    fn an_origin_is_kept_as_browsers_write_it() {
        for (text, origin) in [
            ("http://localhost:8080", "http://localhost:8080"),
            ("HTTPS://A.example:443/", "https://a.example"),
            ("http://[0:0::1]:80", "http://[::1]"),
            ("https://bücher.example", "https://xn--bcher-kva.example"),
            ("capacitor://Localhost", "capacitor://localhost"),
        ] {
            assert_eq!(text.parse(), Ok(Origin(HeaderValue::from_static(origin))));
        }
        let others = ["*", "null", "a.example", "localhost:80", "https://", "https://*.example"];
        for text in others.into_iter().chain(["https://a.example/b", "https://u@a.example"]) {
            assert_eq!(text.parse::<Origin>(), Err(OriginError), "{text}");
        }
    }
}
