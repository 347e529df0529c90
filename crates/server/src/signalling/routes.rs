//! The routes of the signalling server: `/peerjs` and everything below it, as `PeerServer` has
//! them.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, RawQuery, Request, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};
use broker::{ConnectParams, Source};
use tokio_util::task::TaskTracker;
use uuid::Uuid;

use super::socket;
use crate::http::query::parameter;
use crate::http::refusal::Reason;
use crate::http::time::time_header;
use crate::http::upgrade;
use crate::net::client_stream::Stream;
use crate::signalling::realm::Realm;

/// The size of a signalling socket's kernel send buffer. It is small because a flood that is buffered there would be
/// sent before all other messages.
const SEND_BUFFER_BYTES: usize = 64 * 1024;

/// The state that the handlers share.
#[derive(Clone, Debug)]
struct SignallingState {
    realm: Arc<Realm>,
    /// Counts the open sockets; the server waits for them when it stops.
    tasks: TaskTracker,
    allow_discovery: bool,
}

/// The routes. As with `PeerServer`, the path of a
/// socket ends in `peerjs` whatever the key is, and the key in other paths is not checked.
pub(crate) fn routes(realm: Arc<Realm>, tasks: TaskTracker, allow_discovery: bool) -> Router {
    Router::new()
        .route("/peerjs", get(open_socket).fallback(refuse_method))
        .route("/{key}/id", get(new_id))
        .route("/{key}/peers", get(peers))
        .with_state(SignallingState { realm, tasks, allow_discovery })
}

/// Accepts a socket. The broker checks the parameters; a refusal is a message on the socket.
async fn open_socket(
    State(SignallingState { realm, tasks, .. }): State<SignallingState>,
    Extension(source): Extension<Source>,
    RawQuery(query): RawQuery,
    mut request: Request,
) -> Response {
    let query = query.unwrap_or_default();
    let params = connect_params(&query);
    let wants_relay = parameter(&query, seesaw_protocol::relay::PARAMETER) == "1";
    upgrade::accept(&mut request, SEND_BUFFER_BYTES, &tasks, move |stream, unread| {
        if wants_relay {
            keep_unsent_short(&stream);
        }
        socket::serve(stream, unread, source, (params, wants_relay), realm)
    })
}

/// The router's usual response to a wrong method, with a reason for the log.
async fn refuse_method() -> Response {
    Reason::Handshake("It needs a GET.").attach_to(StatusCode::METHOD_NOT_ALLOWED)
}

/// Limits the unsent bytes in the kernel, so that a slow client's frames wait in its outbox, where live frames can
/// expire. On systems without this socket option, frames start to expire only once the send buffer is full.
fn keep_unsent_short(stream: &Stream) {
    #[cfg(target_os = "linux")]
    {
        /// About one second of the traffic that a guest receives.
        const UNSENT_BYTES: u32 = 8 * 1024;
        let socket = match stream.stream() {
            tokio_util::either::Either::Left(stream) => stream,
            tokio_util::either::Either::Right(stream) => stream.get_ref().0,
        };
        let _ = socket2::SockRef::from(socket).set_tcp_notsent_lowat(UNSENT_BYTES);
    }
    #[cfg(not(target_os = "linux"))]
    let _ = stream;
}

/// Reads the parameters from a query. A missing parameter is empty, and so is a lease that is not
/// a number of seconds.
fn connect_params(query: &str) -> ConnectParams {
    let parameter = |name| parameter(query, name);
    let lease = parameter("lease").parse().ok().map(Duration::from_secs);
    ConnectParams { key: parameter("key"), id: parameter("id"), token: parameter("token"), lease }
}

/// A random, unused id. `PeerJS` requests one for users who did not choose an id. A room's page reads the time here.
async fn new_id(Path(_key): Path<String>) -> impl IntoResponse {
    ([(header::CACHE_CONTROL, "no-store")], [time_header()], Uuid::new_v4().to_string())
}

/// The registered ids as a JSON list, if the configuration allows it.
async fn peers(State(state): State<SignallingState>, Path(_key): Path<String>) -> Response {
    if !state.allow_discovery {
        return (StatusCode::UNAUTHORIZED, "Unauthorized").into_response();
    }
    let ids = state.realm.peer_ids();
    let json = serde_json::to_string(&ids).expect("a list of strings can be serialized");
    ([(header::CONTENT_TYPE, "application/json")], json).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connect_params_are_read_from_the_query() {
        let read = connect_params("key=peerjs&id=a%20b+c&token=t&version=1.5.4&lease=15&id=second");
        let lease = Some(Duration::from_secs(15));
        assert_eq!(read, ConnectParams { lease, ..ConnectParams::new("a b c", "t") });
        let none = connect_params("&&=&%ff=%&lease=-1");
        assert_eq!(none.id.as_str(), "");
        assert_eq!(none.lease, None);
    }
}
