//! Finds out whether the page's site is a plain file server. A WebSocket does not say why it has failed, but a request
//! for its address does.

use seesaw_yew::shell::web::{SIGNALLING_META, meta};

use crate::browser;

/// The signalling server's WebSocket in `index.html`, unless an operator has named another one.
const SOCKET: &str = "peerjs?key=peerjs";

/// The route at which that server gives out ids.
const NEW_ID: &str = "peerjs/id";

/// Whether the page expects its own site to introduce the players, and the site answers that it has no such routes. A
/// server that is down, or behind a proxy that blocks WebSockets, is not missing.
pub(crate) async fn is_missing() -> bool {
    probe().await == Some(Response::Missing) && request(SOCKET).await == Response::Missing
}

/// Logs whether the server answers an ordinary request, which tells a stopped server from blocked WebSockets.
pub(crate) async fn log_reachability() {
    probe().await;
}

/// Asks the server for an id, and logs the outcome. Returns `None` if the server is not the page's own site.
async fn probe() -> Option<Response> {
    if meta(SIGNALLING_META).as_deref() != Some(SOCKET) {
        log::info!("this site uses a signalling server at another address");
        return None;
    }

    let response = request(NEW_ID).await;
    let outcome = match response {
        Response::Success => "succeeds".into(),
        Response::Missing => "finds no such route, or is forbidden".into(),
        Response::Error(status) => format!("fails with status {status}"),
        Response::None => "gets no response".into(),
    };
    log::info!("an ordinary HTTP request to the signalling server {outcome}");
    Some(response)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Response {
    Success,
    /// File servers answer a request for a missing file with 404 or 403, or with the site's first page.
    Missing,
    Error(u16),
    None,
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a status has three digits"
)]
async fn request(route: &str) -> Response {
    match browser::fetch(route, "text").await {
        Ok(body) if body.as_string().is_some_and(|body| body.contains(SIGNALLING_META)) => {
            Response::Missing
        }
        Ok(_) => Response::Success,
        Err(error) => match browser::property(&error, "status").as_f64() {
            Some(403.0 | 404.0) => Response::Missing,
            Some(status) => Response::Error(status as u16),
            None => Response::None,
        },
    }
}
