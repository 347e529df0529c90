//! Finds out whether the page's site is a plain file server. A WebSocket does not say why it has failed, but a request
//! for its address does.

use seesaw_yew::shell::net;
use seesaw_yew::shell::web::{SIGNALLING_META, meta};

use crate::browser::{self, clock};
use crate::view_model::SiteServer;

/// The signalling server's WebSocket in `index.html`, unless an operator has named another one.
const SOCKET: &str = "peerjs?key=peerjs";

/// The route at which that server gives out ids.
const NEW_ID: &str = "peerjs/id";

/// The `meta` element by which our server marks the pages that it serves.
const SERVED_META: &str = "seesaw-served";

/// Whether the page expects its own site to introduce the players, and has no sign that the site can. Our server's mark
/// is such a sign even if its routes fail, because a proxy that has lost its backend may answer 404 too.
pub(crate) fn may_be_missing() -> bool {
    is_at_own_site() && meta(SERVED_META).is_none()
}

/// Asks the page's site whether it has a signalling server.
pub(crate) async fn find() -> SiteServer {
    let mut response = request_id().await;
    if response == Response::Missing {
        // A proxy may pass on the WebSocket's route alone.
        response = request(SOCKET).await;
    }
    match response {
        Response::Missing => SiteServer::Missing { has_ice: net::site_has_ice().await },
        Response::Success | Response::Error(..500) => SiteServer::Present,
        Response::Error(_) | Response::None => SiteServer::Unknown,
    }
}

/// Logs whether the server answers an ordinary request, which tells a stopped server from blocked WebSockets.
pub(crate) async fn log_reachability() {
    if !is_at_own_site() || net::substitutes().is_some() {
        log::info!("this site uses a signalling server at another address");
        return;
    }
    request_id().await;
}

fn is_at_own_site() -> bool {
    meta(SIGNALLING_META).as_deref() == Some(SOCKET)
}

/// Asks the page's site for an id, and logs the outcome.
async fn request_id() -> Response {
    let response = request(NEW_ID).await;
    let outcome = match response {
        Response::Success => "succeeds".into(),
        Response::Missing => "finds no such route, or is forbidden".into(),
        Response::Error(status) => format!("fails with status {status}"),
        Response::None => "gets no response".into(),
    };
    log::info!("an ordinary HTTP request to the signalling server {outcome}");
    response
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Response {
    Success,
    /// File servers answer a request for a missing file with 404, 403 or 410, or with an HTML page.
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
    // The time keeps caches from repeating an answer from before the site had a server. PeerJS does the same.
    let separator = if route.contains('?') { '&' } else { '?' };
    let url = format!("{route}{separator}ts={}", clock::wall_millis());
    match browser::fetch(&url, "text").await {
        Ok(body) if body.as_string().is_some_and(|body| body.trim_start().starts_with('<')) => {
            Response::Missing
        }
        Ok(_) => Response::Success,
        Err(error) => match browser::property(&error, "status").as_f64() {
            Some(403.0 | 404.0 | 410.0) => Response::Missing,
            Some(status) => Response::Error(status as u16),
            None => Response::None,
        },
    }
}
