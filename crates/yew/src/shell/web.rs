//! Small helpers for the window, the document and JavaScript's values.

use gloo::events::EventListener;
use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
pub use wasm_bindgen_futures::spawn_local as spawn;
use web_sys::{Document, Window};

/// The name of the `meta` element that holds the URL of a `PeerServer`'s WebSocket. The URL includes the key, and is
/// relative to the page.
pub const SIGNALLING_META: &str = "seesaw-signalling";

/// The page's window.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
pub fn window() -> Window {
    web_sys::window().expect("the page runs in a window, never in a worker")
}

/// The page's document.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
pub fn document() -> Document {
    window().document().expect("a window has a document")
}

/// Calls `act` for each event of these kinds in the window, until the listeners are dropped.
pub fn listen<const KINDS: usize>(
    kinds: [&'static str; KINDS],
    act: impl Fn() + Clone + 'static,
) -> [EventListener; KINDS] {
    kinds.map(|kind| {
        let act = act.clone();
        EventListener::new(&window(), kind, move |_| act())
    })
}

/// Whether this browser has WebRTC, without which it connects through the relay only.
#[must_use]
pub(super) fn has_web_rtc() -> bool {
    has(&window(), "RTCPeerConnection")
}

/// Reads a property. Returns `undefined` if the property is missing, its getter throws, or `object` is not an object.
#[must_use]
pub fn property(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

/// Whether an object has a property of this name with a truthy value. Some interfaces are missing
/// in some browsers, or outside of a secure context.
#[must_use]
pub fn has(object: &JsValue, name: &str) -> bool {
    property(object, name).is_truthy()
}

/// The content of the `meta` element with this name; `None` if the page has no such element.
#[must_use]
pub fn meta(name: &str) -> Option<String> {
    let selector = format!("meta[name=\"{name}\"]");
    let element = document().query_selector(&selector).ok()??;
    element.get_attribute("content")
}

/// Writes a line to the console, for developers.
pub fn log(line: &str) {
    web_sys::console::info_1(&line.into());
}

/// Calls a function that returns a promise. `done` gets its value, or `None` if the call failed.
pub fn call(function: &Function, argument: &JsValue, done: impl FnOnce(Option<JsValue>) + 'static) {
    let called = function.call1(&JsValue::UNDEFINED, argument);
    spawn(async move {
        let result = match called {
            // `resolve` accepts both a promise and a plain value.
            Ok(promise) => JsFuture::from(Promise::resolve(&promise)).await,
            Err(error) => Err(error),
        };
        done(result.ok());
    });
}

/// Fetches a file and reads the body with the `Response` method named `method`: `json` or `text`.
///
/// # Errors
///
/// The browser's exception if the request fails or `method` can't read the body. The response itself if it has an error
/// status.
pub async fn fetch(file: &str, method: &str) -> Result<JsValue, JsValue> {
    let response = JsFuture::from(window().fetch_with_str(file)).await?;
    if !has(&response, "ok") {
        return Err(response);
    }
    let read: Function = property(&response, method).dyn_into()?;
    let content: Promise = read.call0(&response)?.dyn_into()?;
    JsFuture::from(content).await
}

/// Whether the page's address has the parameter `relay`, which forbids direct connections.
#[must_use]
pub fn wants_relay() -> bool {
    seesaw_protocol::relay::has_relay_parameter(&window().location().href().unwrap_or_default())
}
