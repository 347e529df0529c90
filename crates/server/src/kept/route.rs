//! `POST /kept-rooms`: reads a request within the bounds on memory, and sends its response.

use std::convert::Infallible;
use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody};
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response as HttpResponse};
use axum::{Extension, Router};
use broker::Source;
use futures_util::{StreamExt, stream};
use seesaw_protocol::kept::{DecodeError, REQUEST_BYTES, Refusal, Request, Response};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::StoreHandle;
use super::memory::Reservation;
use super::rules::RoomRequest;
use crate::http::time::time_header;

/// How long a client may pause while it sends a body. The connection's lifetime bounds the whole body.
const PAUSE_TIMEOUT: Duration = Duration::from_secs(20);

/// A response is handed to its connection in slices of this many bytes, so the connection never copies all of it.
const SLICE_BYTES: usize = 64 * 1024;

/// Why a request gets no [`Response`] with valid lists.
enum Problem {
    /// The response has the status 200 and carries this refusal.
    Refused(Refusal),
    Invalid(DecodeError),
    Slow,
}

/// A router that handles every path and method. Without a store, it responds with [`Refusal::Off`].
pub(crate) fn routes(store: Option<StoreHandle>) -> Router {
    Router::new().fallback(serve).with_state(store)
}

async fn serve(
    State(store): State<Option<StoreHandle>>,
    Extension(source): Extension<Source>,
    body: Body,
) -> HttpResponse {
    let outcome = match &store {
        Some(store) => exchange(store, source, body).await,
        None => read(body, |_| Err(Refusal::Off)).await.and(Err(Problem::Refused(Refusal::Off))),
    };
    let (refusal, bytes) = match outcome {
        Ok(answer) => answer,
        Err(Problem::Refused(refusal)) => {
            let refusal = Some(refusal);
            (refusal, Response { refusal, ..Response::default() }.encode().into())
        }
        Err(Problem::Invalid(error @ DecodeError::TooLarge)) => {
            return (StatusCode::PAYLOAD_TOO_LARGE, format!("{error}\n")).into_response();
        }
        Err(Problem::Invalid(error)) => {
            return (StatusCode::BAD_REQUEST, format!("{error}\n")).into_response();
        }
        Err(Problem::Slow) => return StatusCode::REQUEST_TIMEOUT.into_response(),
    };
    if let Some(store) = store {
        store.statistics.count(refusal);
    }
    send(bytes)
}

/// Returns the refusal and the bytes of the store's response.
async fn exchange(
    store: &StoreHandle,
    source: Source,
    body: Body,
) -> Result<(Option<Refusal>, Bytes), Problem> {
    let mut memory = Reservation::new(&store.memory, source);
    let decoded = Request::decode(&read(body, |bytes| memory.resize(bytes)).await?);
    let (access, request) = decoded.map_err(Problem::Invalid)?;
    let answer = store.exchange(RoomRequest::new(&access, request, memory)).await;
    let (response, memory) = answer.map_err(Problem::Refused)?;
    // Copying a large room takes milliseconds, for which the signalling must not wait.
    let encoded = spawn_blocking(move || {
        (response.refusal, Bytes::from_owner(Unsent { bytes: response.encode(), _memory: memory }))
    });
    encoded.await.map_err(|_| Problem::Refused(Refusal::Failed))
}

/// Reads a request body, and calls `reserve` with the length so far after each frame. If `reserve` fails, the rest of
/// the body is still read and discarded, because a browser can't read a response until it has sent its whole request.
async fn read(
    body: Body,
    mut reserve: impl FnMut(usize) -> Result<(), Refusal>,
) -> Result<Vec<u8>, Problem> {
    if body.size_hint().lower() > REQUEST_BYTES as u64 {
        return Err(Problem::Invalid(DecodeError::TooLarge));
    }
    let mut kept = Ok(Vec::new());
    let mut length = 0;
    let mut frames = body.into_data_stream();
    while let Some(frame) =
        timeout(PAUSE_TIMEOUT, frames.next()).await.map_err(|_| Problem::Slow)?
    {
        let frame = frame.map_err(|_| Problem::Invalid(DecodeError::Malformed))?;
        length += frame.len();
        if length > REQUEST_BYTES {
            return Err(Problem::Invalid(DecodeError::TooLarge));
        }
        kept = kept.and_then(|mut bytes| {
            reserve(length)?;
            bytes.extend_from_slice(&frame);
            Ok(bytes)
        });
    }
    kept.map_err(Problem::Refused)
}

/// A response's bytes, which stay reserved until the connection has taken the last slice.
struct Unsent {
    bytes: Vec<u8>,
    _memory: Reservation,
}

impl AsRef<[u8]> for Unsent {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

fn send(bytes: Bytes) -> HttpResponse {
    let length = bytes.len();
    let slice = move |at| Ok::<_, Infallible>(bytes.slice(at..length.min(at + SLICE_BYTES)));
    let body = Body::from_stream(stream::iter((0..length).step_by(SLICE_BYTES).map(slice)));
    let headers =
        [(header::CONTENT_TYPE, "application/octet-stream"), (header::CACHE_CONTROL, "no-store")];
    // With the time, a newcomer never sees the room's deadlines by its device's clock.
    (headers, [time_header()], [(header::CONTENT_LENGTH, length)], body).into_response()
}
