//! Takes a request about a kept room to the server that also does the signalling.

use core::cell::Cell;
use core::time::Duration;

use gloo::timers::callback::Timeout;
use js_sys::{Function, Object, Promise, Reflect, Uint8Array};
use protocol::kept::{ROOM_BYTES, ROUTE, Refusal, Request, Response};
use protocol::time::Instant;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortController, Url};

use crate::shell::web::{property, window};
use crate::shell::{clock, net};

/// A browser finishes a request after its page is gone, but only for bodies of 64 kB together.
const KEEPALIVE_BYTES: usize = 16_000;

/// A request has failed when nothing has arrived for so long. A page can't see the progress of an upload, so each byte
/// that it sends adds [`UPLOAD_PER_BYTE`] to the first wait.
const SILENCE: Duration = Duration::from_secs(60);

/// That of a line of 32 kbit/s.
const UPLOAD_PER_BYTE: Duration = Duration::from_micros(250);

/// Replace [`SILENCE`] once when the network has come back: before the answer begins, and within the answer.
const DOUBTED_SILENCE: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(5)];

/// No valid answer is longer: all pieces of a room, and ample room for their ids.
const ANSWER_BYTES: usize = ROOM_BYTES + (1 << 16);

/// A request that was sent.
pub(super) struct Exchange {
    fetching: Promise,
    abort: AbortController,
    /// When the upload should have ended, or when the last bytes have arrived.
    silent_since: Cell<Instant>,
    has_begun: Cell<bool>,
    timeout: Cell<Option<Timeout>>,
}

impl Exchange {
    pub(super) fn start(request: &Request, access: &[u8; 32]) -> Result<Self, JsValue> {
        let signalling = net::signalling_server()?;
        let body = request.encode(access);
        let base =
            signalling.strip_prefix("ws").map_or(signalling.clone(), |it| format!("http{it}"));
        let url = Url::new_with_base(&format!(".{ROUTE}"), &base)?.href();
        let options = Object::new();
        let abort = AbortController::new()?;
        for (name, value) in [
            ("method", "POST".into()),
            ("body", Uint8Array::from(&body[..]).into()),
            ("keepalive", (body.len() <= KEEPALIVE_BYTES).into()),
            ("signal", JsValue::from(abort.signal())),
        ] {
            Reflect::set(&options, &name.into(), &value)?;
        }
        let upload = UPLOAD_PER_BYTE * u32::try_from(body.len()).unwrap_or(u32::MAX);
        let exchange = Self {
            fetching: window().fetch_with_str_and_init(&url, options.unchecked_ref()),
            abort,
            silent_since: Cell::new(clock::now() + upload),
            has_begun: Cell::new(false),
            timeout: Cell::new(None),
        };
        exchange.allow(SILENCE);
        Ok(exchange)
    }

    /// The result is `None` if the server can't be reached.
    pub(super) async fn answer(&self) -> Option<Response> {
        let response: web_sys::Response =
            JsFuture::from(self.fetching.clone()).await.ok()?.unchecked_into();
        let refusal = match response.status() {
            200 => match Response::decode(&self.download(&response).await?) {
                Ok(response) => return Some(response),
                Err(_) => Refusal::Off,
            },
            // An older server, or a PeerServer.
            404 | 405 | 501 => Refusal::Off,
            // A proxy may have a limit of its own.
            413 => Refusal::RoomFull,
            // A proxy whose server is down.
            502..=504 => return None,
            _ => Refusal::Failed,
        };
        Some(Response { refusal: Some(refusal), ..Response::default() })
    }

    /// Gives the request up soon, unless it makes progress.
    pub(super) fn doubt(&self) {
        self.allow(DOUBTED_SILENCE[usize::from(self.has_begun.get())]);
    }

    async fn download(&self, response: &JsValue) -> Option<Vec<u8>> {
        let call = |on: &JsValue, name| property(on, name).dyn_ref::<Function>()?.call0(on).ok();
        let reader = call(&property(response, "body"), "getReader")?;
        let mut bytes = Vec::new();
        self.has_begun.set(true);
        while bytes.len() <= ANSWER_BYTES {
            self.silent_since.set(clock::now());
            self.allow(SILENCE);
            let read = JsFuture::from(Promise::resolve(&call(&reader, "read")?)).await.ok()?;
            match property(&read, "value").dyn_ref::<Uint8Array>() {
                Some(chunk) => bytes.extend(chunk.to_vec()),
                None => return Some(bytes),
            }
        }
        self.abort.abort();
        None
    }

    fn allow(&self, silence: Duration) {
        let millis = clock::millis_until(self.silent_since.get() + silence, clock::now());
        let abort = self.abort.clone();
        self.timeout.set(Some(Timeout::new(millis, move || abort.abort())));
    }
}
