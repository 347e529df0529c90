//! Sends a request about a kept room to the server that also does the signalling.

use core::cell::Cell;
use core::time::Duration;

use gloo::timers::callback::Timeout;
use js_sys::{Function, Object, Promise, Reflect, Uint8Array};
use seesaw_protocol::kept::{ROOM_BYTES, ROUTE, Refusal, Request, Response};
use seesaw_protocol::time::Instant;
use seesaw_room::shared::ServerTime;
use seesaw_room::shared::limits::CLOSING_REQUEST_BYTES;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::AbortController;

use crate::hooks::server_time;
use crate::shell::web::{property, window};
use crate::shell::{clock, net};

/// A request fails when nothing has arrived for this long. A page can't see the progress of an upload, so each byte
/// that it sends adds [`UPLOAD_PER_BYTE`] to the first wait.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The time to send one byte over a connection of 32 kbit/s.
const UPLOAD_PER_BYTE: Duration = Duration::from_micros(250);

/// Replaces [`IDLE_TIMEOUT`] once if the network comes back before the response has begun.
const SHORT_RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

/// Replaces [`IDLE_TIMEOUT`] once if the network comes back during the download.
const SHORT_DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(5);

/// The longest valid response: all pieces of a room, and ample space for their ids.
const MAX_RESPONSE_BYTES: usize = ROOM_BYTES + (1 << 16);

/// The body of a response.
enum Body {
    Complete(Vec<u8>),
    /// It exceeds [`MAX_RESPONSE_BYTES`], so the download was aborted.
    TooLarge,
}

/// A request that was sent.
pub(super) struct Exchange {
    response_promise: Promise,
    abort: AbortController,
    started_at: Instant,
    /// When the upload should have ended, or when the last bytes have arrived.
    idle_since: Cell<Instant>,
    is_downloading: Cell<bool>,
    timeout: Cell<Option<Timeout>>,
}

impl Exchange {
    /// Posts `request` with the room's access token, and starts the timeout.
    pub(super) fn start(request: &Request, access_token: &[u8; 32]) -> Result<Self, JsValue> {
        let url = net::server_route(ROUTE)?;
        let body = request.encode(access_token);

        let options = Object::new();
        let abort = AbortController::new()?;
        for (name, value) in [
            ("method", "POST".into()),
            ("body", Uint8Array::from(&body[..]).into()),
            // This lets the request outlive its page.
            ("keepalive", (body.len() <= CLOSING_REQUEST_BYTES).into()),
            ("signal", JsValue::from(abort.signal())),
        ] {
            Reflect::set(&options, &name.into(), &value)?;
        }

        let upload_time = UPLOAD_PER_BYTE * u32::try_from(body.len()).unwrap_or(u32::MAX);
        let started_at = clock::now();
        let exchange = Self {
            response_promise: window().fetch_with_str_and_init(&url, options.unchecked_ref()),
            abort,
            started_at,
            idle_since: Cell::new(started_at + upload_time),
            is_downloading: Cell::new(false),
            timeout: Cell::new(None),
        };
        exchange.set_timeout(IDLE_TIMEOUT);
        Ok(exchange)
    }

    /// Waits for the response's headers, and returns the time that they name. The body may take much longer, so its
    /// arrival would be a poor measurement.
    pub(super) async fn server_time(&self) -> Option<ServerTime> {
        let response = self.head().await?;
        if response.status() != 200 {
            // An error may come from a proxy, which has a clock of its own.
            return None;
        }
        server_time::named_by(&response, self.started_at)
    }

    /// Waits for the response. An HTTP error becomes a refusal. Returns `None` if the server can't be reached or the
    /// download fails.
    pub(super) async fn response(&self) -> Option<Response> {
        let response = self.head().await?;
        let refusal = match response.status() {
            200 => match self.download(&response).await? {
                Body::Complete(bytes) => match Response::decode(&bytes) {
                    Ok(response) => return Some(response),
                    Err(_) => Refusal::Off,
                },
                Body::TooLarge => Refusal::Failed,
            },
            // The server does not keep rooms: it is an older version, a PeerServer or a plain file server.
            404 | 405 | 501 => Refusal::Off,
            // The request is too large, possibly for a proxy in front of the server.
            413 => Refusal::RoomFull,
            // A proxy whose server is down.
            502..=504 => return None,
            _ => Refusal::Failed,
        };
        Some(Response { refusal: Some(refusal), ..Response::default() })
    }

    /// Aborts the request soon, unless it makes progress.
    pub(super) fn shorten_timeout(&self) {
        let timeout =
            if self.is_downloading.get() { SHORT_DOWNLOAD_TIMEOUT } else { SHORT_RESPONSE_TIMEOUT };
        self.set_timeout(timeout);
    }

    /// Waits for the response's status and headers. Returns `None` if the server can't be reached.
    async fn head(&self) -> Option<web_sys::Response> {
        let response = JsFuture::from(self.response_promise.clone()).await.ok()?;
        Some(response.unchecked_into())
    }

    /// Reads the body as a stream, so that each chunk restarts the timeout. Returns `None` if the download fails.
    async fn download(&self, response: &JsValue) -> Option<Body> {
        let call = |target: &JsValue, name| {
            property(target, name).dyn_ref::<Function>()?.call0(target).ok()
        };
        let reader = call(&property(response, "body"), "getReader")?;

        let mut bytes = Vec::new();
        self.is_downloading.set(true);
        while bytes.len() <= MAX_RESPONSE_BYTES {
            self.idle_since.set(clock::now());
            self.set_timeout(IDLE_TIMEOUT);
            let read = JsFuture::from(Promise::resolve(&call(&reader, "read")?)).await.ok()?;
            match property(&read, "value").dyn_ref::<Uint8Array>() {
                Some(chunk) => bytes.extend(chunk.to_vec()),
                // The stream has ended.
                None => return Some(Body::Complete(bytes)),
            }
        }
        self.abort.abort();
        Some(Body::TooLarge)
    }

    /// Schedules the request's abort for when it has been idle for `max_idle`. This replaces the previous timeout.
    fn set_timeout(&self, max_idle: Duration) {
        let millis = clock::millis_until(self.idle_since.get() + max_idle, clock::now());
        let abort = self.abort.clone();
        self.timeout.set(Some(Timeout::new(millis, move || abort.abort())));
    }
}
