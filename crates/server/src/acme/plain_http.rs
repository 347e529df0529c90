//! The port for plain HTTP: answers the authority's challenge, and redirects everybody else to TLS.

use std::sync::{Arc, Mutex, Once, PoisonError};

use axum::Router;
use axum::extract::{Path, State};
use axum::http::uri::PathAndQuery;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use tracing::warn;

use crate::http::public_url::PublicUrl;
use crate::tls::Tls;

/// The response until there is a certificate: a redirect would only end in a failed TLS handshake.
const NO_CERTIFICATE: &str = "The server has no certificate yet. Its log says why.\n";

/// The token of the latest challenge, and its answer. An order has one name, and so one challenge.
#[derive(Default)]
pub(super) struct Challenges(Mutex<Option<(String, String)>>);

impl Challenges {
    pub(super) fn expect(&self, token: &str, answer: &str) {
        let challenge = Some((token.to_owned(), answer.to_owned()));
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = challenge;
    }

    fn answer(&self, asked: &str) -> Option<String> {
        let challenge = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
        challenge.and_then(|(token, answer)| (token == asked).then_some(answer))
    }
}

/// All routes of the port.
pub(super) fn routes(challenges: Arc<Challenges>, tls: Tls, public_url: &PublicUrl) -> Router {
    let origin = public_url.split().0.to_owned();
    Router::new()
        .route("/.well-known/acme-challenge/{token}", get(answer).with_state(challenges))
        .fallback(async move |uri: Uri, headers: HeaderMap| {
            warn_of_redirect_loop(&headers);
            redirect(&tls, &origin, &uri)
        })
}

async fn answer(State(challenges): State<Arc<Challenges>>, Path(token): Path<String>) -> Response {
    challenges.answer(&token).ok_or(StatusCode::NOT_FOUND).into_response()
}

/// Warns, once, if a proxy says that its visitor already uses HTTPS. The redirect leads that visitor back here.
fn warn_of_redirect_loop(headers: &HeaderMap) {
    static WARNING: Once = Once::new();
    let has = |name: &str, text: &str| {
        let value = headers.get(name).and_then(|value| value.to_str().ok());
        value.is_some_and(|value| value.to_ascii_lowercase().contains(text))
    };
    if has("x-forwarded-proto", "https") || has("forwarded", "proto=https") {
        WARNING.call_once(|| {
            warn!(
                "a proxy or CDN forwards HTTPS requests to the plain HTTP port, so its visitors are redirected \
                 endlessly; make it connect with HTTPS, or replace `--domain` with `--port 80`, `--public-url` and \
                 `--trust-proxy`"
            );
        });
    }
}

/// Redirects to the same path at the configured origin, whatever host the request names.
fn redirect(tls: &Tls, origin: &str, uri: &Uri) -> Response {
    if !tls.has_certificate() {
        return (StatusCode::SERVICE_UNAVAILABLE, NO_CERTIFICATE).into_response();
    }
    let path = uri.path_and_query().map(PathAndQuery::as_str).filter(|path| path.starts_with('/'));
    Redirect::permanent(&format!("{origin}{}", path.unwrap_or("/"))).into_response()
}
