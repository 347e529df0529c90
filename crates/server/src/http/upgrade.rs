//! Turns the connection of an HTTP request into a WebSocket (RFC 6455 section 4).

use std::sync::Arc;

use axum::extract::Request;
use axum::http::{HeaderMap, HeaderName, Method, StatusCode, Version, header};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use hyper::upgrade::{OnUpgrade, Parts};
use hyper_util::rt::TokioIo;
use socket2::SockRef;
use tokio_util::either::Either;
use tokio_util::task::TaskTracker;
use tracing::debug;
use tungstenite::handshake::derive_accept_key;

use crate::http::refusal::Reason;
use crate::net::client_stream::Stream;
use crate::net::permits::Permit;

/// The only version of the protocol.
const VERSION: &str = "13";

/// The length of a client's key before it is encoded, in bytes.
const KEY_BYTES: usize = 16;

/// Accepts a WebSocket handshake and spawns `serve`, which gets the stream and any bytes that the client sent after its
/// request. `send_buffer` is the size of the kernel's send buffer, in bytes. An invalid handshake gets an error
/// response that gives the reason.
pub(crate) fn accept<F: Future<Output = ()> + Send + 'static>(
    request: &mut Request,
    send_buffer: usize,
    tasks: &TaskTracker,
    serve: impl FnOnce(Stream, Vec<u8>) -> F + Send + 'static,
) -> Response {
    let response = match handshake(request) {
        Ok(response) => response,
        Err((status, cause)) => {
            let text = format!("This is the address of a WebSocket. {cause}\n");
            let response = (status, [(header::SEC_WEBSOCKET_VERSION, VERSION)], text);
            return Reason::Handshake(cause).attach_to(response);
        }
    };
    let upgrading = hyper::upgrade::on(&mut *request);
    // Hold the connection's permit for as long as the WebSocket is open.
    let permit = request.extensions().get::<Arc<Permit>>().cloned();
    tasks.spawn(async move {
        if let Some((stream, unread)) = upgraded(upgrading, send_buffer).await {
            serve(stream, unread).await;
        }
        drop(permit);
    });
    response
}

/// The response that accepts a handshake, or what is wrong with it (RFC 6455 section 4.2).
fn handshake(request: &Request) -> Result<Response, (StatusCode, &'static str)> {
    let bad = |cause| (StatusCode::BAD_REQUEST, cause);
    let headers = request.headers();
    if request.method() != Method::GET || request.version() != Version::HTTP_11 {
        return Err(bad("It needs a GET of HTTP/1.1."));
    }
    if !is_wanted(headers) || !lists(headers, &header::CONNECTION, "upgrade") {
        return Err(bad("It needs `Upgrade: websocket` and `Connection: Upgrade`."));
    }
    let version = headers.get(header::SEC_WEBSOCKET_VERSION);
    if version.ok_or(bad("`Sec-WebSocket-Version` is missing."))? != VERSION {
        return Err((StatusCode::UPGRADE_REQUIRED, "It needs version 13 of the protocol."));
    }
    let key = headers.get(header::SEC_WEBSOCKET_KEY);
    let key = key.filter(|key| STANDARD.decode(key).is_ok_and(|key| key.len() == KEY_BYTES));
    let key = key.ok_or(bad("`Sec-WebSocket-Key` is not 16 bytes in Base64."))?;
    let accepted = [
        (header::CONNECTION, "Upgrade"),
        (header::UPGRADE, "websocket"),
        (header::SEC_WEBSOCKET_ACCEPT, &derive_accept_key(key.as_bytes())),
    ];
    Ok((StatusCode::SWITCHING_PROTOCOLS, accepted).into_response())
}

/// Waits for the upgrade. Returns the stream and any bytes that the client sent after its request, or `None` if the
/// connection is lost.
async fn upgraded(upgrading: OnUpgrade, send_buffer: usize) -> Option<(Stream, Vec<u8>)> {
    let upgraded = upgrading.await;
    let upgraded =
        upgraded.inspect_err(|error| debug!(%error, "a connection was not upgraded")).ok()?;
    let Ok(Parts { io, read_buf, .. }) = upgraded.downcast::<TokioIo<Stream>>() else {
        unreachable!("all connections have this type");
    };
    let stream = io.into_inner();
    let socket = match stream.stream() {
        Either::Left(stream) => stream,
        Either::Right(stream) => stream.get_ref().0,
    };
    if let Err(error) = SockRef::from(socket).set_send_buffer_size(send_buffer) {
        debug!(%error, "can't set the size of a send buffer");
    }
    // A copy, because hyper's buffer is large and would be kept as long as the socket.
    Some((stream, read_buf.to_vec()))
}

/// Whether a request asks for a WebSocket, even with an invalid handshake. An upgrade to another protocol, such as
/// `h2c`, is ignored (RFC 9110 section 7.8).
pub(crate) fn is_wanted(headers: &HeaderMap) -> bool {
    lists(headers, &header::UPGRADE, "websocket")
}

/// Whether any line of the list-valued header `name` contains `item`, ignoring case.
fn lists(headers: &HeaderMap, name: &HeaderName, item: &str) -> bool {
    let lines = headers.get_all(name).iter().filter_map(|line| line.to_str().ok());
    lines.flat_map(|line| line.split([',', ' ', '\t'])).any(|it| it.eq_ignore_ascii_case(item))
}

#[cfg(test)]
mod tests {
    use axum::body::Body;

    use super::*;

    #[tokio::test]
    async fn a_handshake_has_all_of_its_headers() {
        let complete = [
            ("connection", "keep-alive, Upgrade"),
            ("upgrade", "websocket"),
            ("sec-websocket-version", "13"),
            ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ=="),
        ];
        let status = |skipped: usize| {
            let rest = complete.iter().enumerate().filter(|(nth, _)| *nth != skipped);
            let request =
                rest.fold(Request::get("/"), |it, (_, (name, value))| it.header(*name, *value));
            let mut request = request.body(Body::empty()).expect("a request");
            accept(&mut request, 0, &TaskTracker::new(), |_, _| async {}).status()
        };
        assert_eq!(status(complete.len()), StatusCode::SWITCHING_PROTOCOLS);
        for skipped in 0..complete.len() {
            assert_eq!(status(skipped), StatusCode::BAD_REQUEST);
        }
    }

    #[test]
    fn a_handshake_is_read_as_the_rfc_has_it() {
        let answer = |upgrade: &str, version: &str, key: &str| {
            let request = Request::get("/")
                .header("connection", "keep-alive")
                .header("connection", "UPGRADE")
                .header("upgrade", upgrade)
                .header("sec-websocket-version", version)
                .header("sec-websocket-key", key);
            let request = request.body(Body::empty()).expect("a request");
            handshake(&request).map_err(|(status, _)| status.as_u16())
        };
        let key = "dGhlIHNhbXBsZSBub25jZQ==";
        let accepted = answer("h2c, WebSocket", "13", key).expect("it is correct");
        assert_eq!(accepted.headers()["sec-websocket-accept"], "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
        assert_eq!(answer("websocket", "8", key).err(), Some(426));
        assert_eq!(answer("websocket", "13", "c2hvcnQ=").err(), Some(400));
        assert_eq!(answer("h2c", "13", key).err(), Some(400));
    }
}
