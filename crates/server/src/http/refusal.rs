//! Logs why a client was turned away before it had a WebSocket. Browsers hide the response to a failed handshake from
//! the page, so only the server can tell.
//!
//! Several layers may refuse a request. Each attaches its reason to the response, and the port logs that reason once.
//! Nothing of the request is logged, because its URL may hold a token or an invitation.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use tracing::debug;

/// The reason for refusing anything from a source that is over its rate limit.
pub(crate) const RATE_LIMITED: &str = "its address has sent too much (--address-rate)";

/// Why a request is refused.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Reason {
    /// The request has reached a WebSocket's route, but is not a valid handshake. The text says what it lacks.
    Handshake(&'static str),
    /// A reason that applies to other requests too. It is logged only if the request has asked for a WebSocket.
    General(&'static str),
}

impl Reason {
    /// The response with this reason, which is not sent to the client.
    pub(crate) fn attach_to(self, response: impl IntoResponse) -> Response {
        let mut response = response.into_response();
        response.extensions_mut().insert(self);
        response
    }
}

/// Logs a response if it refuses a WebSocket. `wants_websocket` says whether the request has asked for an upgrade.
pub(super) fn log_response(wants_websocket: bool, response: &Response) {
    let status = response.status().as_u16();
    let reason = match response.extensions().get() {
        Some(Reason::Handshake(_)) if !wants_websocket => {
            "the request has no `Upgrade: websocket`; a proxy may not pass WebSockets on"
        }
        _ if !wants_websocket || status == StatusCode::SWITCHING_PROTOCOLS => return,
        Some(Reason::Handshake(lack)) => &format!("the handshake is invalid. {lack}"),
        Some(Reason::General(reason)) => reason,
        None => "no WebSocket is available at its path",
    };
    debug!(status, reason, "refused a WebSocket");
}

/// Logs that a connection is closed before its first request, which may have been for a WebSocket.
pub(super) fn log_connection(reason: &str) {
    debug!(reason, "refused a connection");
}
