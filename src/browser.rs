//! Thin wrappers around the Web APIs that the app uses, one file for each, such as the clipboard or the wake lock. The
//! network has a module of its own, `net`. Other modules use `web_sys` only for the types of elements and events.
//!
//! A function that starts a listener or a timer returns a value, and dropping that value stops it. A task that
//! [`spawn`] starts can't be cancelled.

pub(crate) mod address;
pub(crate) mod alarm;
pub(crate) mod back;
pub(crate) mod canvas;
pub(crate) mod clipboard;
pub(crate) mod clock;
pub(crate) mod crash;
pub(crate) mod fingers;
pub(crate) mod focus;
pub(crate) mod gamepad;
pub(crate) mod grace;
pub(crate) mod key_sets;
pub mod keyboard;
pub(crate) mod keys;
pub(crate) mod lab;
pub(crate) mod language;
pub(crate) mod motion;
pub(crate) mod one_key;
pub(crate) mod online;
pub(crate) mod onward;
pub(crate) mod paddles;
pub(crate) mod page_lifecycle;
pub(crate) mod random;
pub(crate) mod reachable_origin;
pub mod reactions;
mod remote;
pub(crate) mod service_worker;
pub(crate) mod share_sheet;
pub(crate) mod sheets;
pub(crate) mod shortcuts;
pub(crate) mod sleep;
pub(crate) mod sound;
pub mod storage;
pub(crate) mod tab_channel;
pub(crate) mod vibration;
pub(crate) mod wake_lock;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::{Function, JsString, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
pub(crate) use wasm_bindgen_futures::spawn_local as spawn;
use web_sys::{Document, Element, Window};

/// The page's window.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
pub(crate) fn window() -> Window {
    web_sys::window().expect("the app runs in a window, never in a worker")
}

/// The page's document.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
fn document() -> Document {
    window().document().expect("a window has a document")
}

/// The `html` element.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
fn root() -> Element {
    document().document_element().expect("a document has a root")
}

/// Sets or removes an attribute of the `html` element, for the style sheet.
fn mark_root(name: &str, is_marked: bool) {
    // This fails only for an invalid attribute name.
    let _ = root().toggle_attribute_with_force(name, is_marked);
}

/// Gives the tab this title.
pub(crate) fn set_title(title: &str) {
    if document().title() != title {
        document().set_title(title);
    }
}

/// The element of `index.html` that the app is drawn into. Until then it shows a static shell.
///
/// # Panics
///
/// If the page has no element with the id `app`.
#[must_use]
pub(crate) fn shell() -> Element {
    document().get_element_by_id("app").expect("index.html has the element")
}

/// Calls `act` for each event of these kinds in the window, until the listeners are dropped.
fn listen<const KINDS: usize>(
    kinds: [&'static str; KINDS],
    act: impl Fn() + Clone + 'static,
) -> [EventListener; KINDS] {
    kinds.map(|kind| {
        let act = act.clone();
        EventListener::new(&window(), kind, move |_| act())
    })
}

/// Calls `act` once events have this time stamp, unless the returned timer is dropped first.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the cast saturates")]
fn timer_until(time_stamp_ms: f64, act: impl FnOnce() + 'static) -> Timeout {
    Timeout::new((time_stamp_ms - clock::time_stamp()).ceil() as u32, act)
}

/// Whether this browser has WebRTC, without which it plays through the relay only.
#[must_use]
pub(crate) fn has_web_rtc() -> bool {
    has(&window(), "RTCPeerConnection")
}

/// The name of the `meta` element that holds the URL of a `PeerServer`'s WebSocket. The URL includes the key, and is
/// relative to the page.
pub(crate) const SIGNALLING_META: &str = "seesaw-signalling";

/// Whether the page names a signalling server. Without that server, only games on this device can be played.
#[must_use]
pub(crate) fn has_signalling() -> bool {
    meta(SIGNALLING_META).is_some_and(|address| !address.is_empty())
}

/// Reads a property. Returns `undefined` if the property is missing, its getter throws, or `object` is not an object.
#[must_use]
pub(crate) fn property(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

/// Whether an object has a property of this name with a truthy value. Some interfaces are missing
/// in some browsers, or outside of a secure context.
#[must_use]
fn has(object: &JsValue, name: &str) -> bool {
    property(object, name).is_truthy()
}

/// The content of the `meta` element with this name; `None` if the page has no such element.
#[must_use]
pub(crate) fn meta(name: &str) -> Option<String> {
    let selector = format!("meta[name=\"{name}\"]");
    let element = document().query_selector(&selector).ok()??;
    element.get_attribute("content")
}

/// A text in small letters. The browser converts it, because Rust's tables would add kilobytes to the first download.
pub(crate) fn lower_case(text: &str) -> String {
    JsString::from(text).to_lower_case().into()
}

/// Writes a line to the console, for developers.
pub(crate) fn log(line: &str) {
    web_sys::console::info_1(&line.into());
}

/// Calls the function of `index.html` with this name, which loads a script and returns a promise.
fn call_page(function: &str, argument: &JsValue, done: impl FnOnce(Option<JsValue>) + 'static) {
    call(property(&window(), function).unchecked_ref(), argument, done);
}

/// Calls a function that returns a promise. `done` gets its value, or `None` if the call failed.
fn call(function: &Function, argument: &JsValue, done: impl FnOnce(Option<JsValue>) + 'static) {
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
pub(crate) async fn fetch(file: &str, method: &str) -> Result<JsValue, JsValue> {
    let response = JsFuture::from(window().fetch_with_str(file)).await?;
    if !has(&response, "ok") {
        return Err(response);
    }
    let read: Function = property(&response, method).dyn_into()?;
    let content: Promise = read.call0(&response)?.dyn_into()?;
    JsFuture::from(content).await
}
