//! Takes a request about a kept room to the server that also does the signalling.

use js_sys::{Object, Reflect, Uint8Array};
use protocol::kept::{ROUTE, Refusal, Request, Response};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortController, Url};

use crate::shell::net;
use crate::shell::web::window;

/// A browser finishes a request after its page is gone, but only for bodies of 64 kB together.
const KEEPALIVE_BYTES: usize = 16_000;

/// A request that takes longer, with one more millisecond for each ten bytes that it sends, has failed. That is enough
/// for a whole state on a slow mobile network.
const TIMEOUT_MS: u32 = 60_000;

/// Sends the request before it returns. The result is `None` if the server can't be reached.
pub(super) fn exchange(
    request: &Request,
    access: &[u8; 32],
) -> impl Future<Output = Option<Response>> + use<> {
    let started = start(&request.encode(access));
    async move {
        let (fetching, _timeout) = started.ok()?;
        let response: web_sys::Response = fetching.await.ok()?.unchecked_into();
        let refusal = match response.status() {
            200 => {
                let body = JsFuture::from(response.array_buffer().ok()?).await.ok()?;
                match Response::decode(&Uint8Array::new(&body).to_vec()) {
                    Ok(response) => return Some(response),
                    Err(_) => Refusal::Off,
                }
            }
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
}

fn start(body: &[u8]) -> Result<(JsFuture, gloo::timers::callback::Timeout), JsValue> {
    let signalling = net::signalling_server()?;
    let base = signalling.strip_prefix("ws").map_or(signalling.clone(), |it| format!("http{it}"));
    let url = Url::new_with_base(&format!(".{ROUTE}"), &base)?.href();
    let (options, abort) = (Object::new(), AbortController::new()?);
    for (name, value) in [
        ("method", "POST".into()),
        ("body", Uint8Array::from(body).into()),
        ("keepalive", (body.len() <= KEEPALIVE_BYTES).into()),
        ("signal", JsValue::from(abort.signal())),
    ] {
        Reflect::set(&options, &name.into(), &value)?;
    }
    let limit = TIMEOUT_MS.saturating_add(u32::try_from(body.len() / 10).unwrap_or(u32::MAX));
    let fetching = window().fetch_with_str_and_init(&url, options.unchecked_ref());
    Ok((fetching.into(), gloo::timers::callback::Timeout::new(limit, move || abort.abort())))
}
