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
    meta(SIGNALLING_META).as_deref() == Some(SOCKET) && lacks(NEW_ID).await && lacks(SOCKET).await
}

/// File servers answer a request for a missing file with 404 or 403, or with the site's first page.
async fn lacks(route: &str) -> bool {
    match browser::fetch(route, "text").await {
        Ok(body) => body.as_string().is_some_and(|body| body.contains(SIGNALLING_META)),
        Err(response) => {
            matches!(browser::property(&response, "status").as_f64(), Some(403.0 | 404.0))
        }
    }
}
