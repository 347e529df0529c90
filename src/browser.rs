//! Thin wrappers around the Web APIs that the app uses, one file for each, such as the clipboard or the wake lock. Those
//! that any room needs, such as the network, are in [`shell`](seesaw_yew::shell). Keys, fingers and gamepads are in
//! `input`. Other modules use `web_sys` only for the types of elements and events.
//!
//! A function that starts a listener or a timer returns a value, and dropping that value stops it. A task that
//! [`spawn`] starts can't be cancelled.

pub(crate) mod address;
pub(crate) mod back;
pub(crate) mod canvas;
pub(crate) mod clipboard;
pub(crate) mod crash;
pub(crate) mod focus;
pub(crate) mod game_server;
pub(crate) mod grace;
pub(crate) mod lab;
pub(crate) mod language;
pub(crate) mod motion;
pub(crate) mod online;
pub(crate) mod reachable_origin;
pub(crate) mod reactions;
pub(crate) mod service_worker;
pub(crate) mod share_sheet;
pub(crate) mod sheets;
pub(crate) mod sound;
pub(crate) mod vibration;
pub(crate) mod wake_lock;

use gloo::events::{EventListener, EventListenerOptions};
use js_sys::JsString;
pub(crate) use seesaw_yew::shell::storage;
use seesaw_yew::shell::web::{SIGNALLING_META, call, meta};
pub(crate) use seesaw_yew::shell::web::{
    document, fetch, has, listen, log, property, spawn, window,
};
pub(crate) use seesaw_yew::shell::{alarm, clock, keys, page_lifecycle, random};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Event};

/// The events after which a browser allows what takes a gesture. The paddles cancel their touches, and so make no
/// `click`. An iPhone may report only one of the two ends of a tap.
pub(crate) const GESTURES: [&str; 4] = ["click", "keydown", "pointerup", "touchend"];

/// The `html` element.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
pub(crate) fn root() -> Element {
    document().document_element().expect("a document has a root")
}

/// Sets or removes an attribute of the `html` element, for the style sheet.
pub(crate) fn toggle_root_attribute(name: &str, is_marked: bool) {
    // This fails only for an invalid attribute name.
    let _ = root().toggle_attribute_with_force(name, is_marked);
}

/// Calls `on_change` when another tab writes to the storage that all tabs share, until the listener is dropped.
pub(crate) fn when_storage_changes(on_change: impl Fn() + 'static) -> EventListener {
    EventListener::new(&window(), "storage", move |_| on_change())
}

/// Has the browser ask before the page is reloaded or closed, until the listener is dropped.
pub(crate) fn ask_before_unloading() -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&window(), "beforeunload", options, Event::prevent_default)
}

/// Whether the screen reader Orca can run here, which takes a desktop of Linux or another Unix.
pub(crate) fn may_have_orca() -> bool {
    let is_unix = window().navigator().user_agent().is_ok_and(|agent| agent.contains("X11"));
    // An Android tablet can claim to be such a desktop.
    let touch = window().match_media("(pointer: coarse)").ok().flatten();
    is_unix && !touch.is_some_and(|query| query.matches())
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

/// Whether the page names a signalling server. Without that server, only games on this device can be played.
#[must_use]
pub(crate) fn has_signalling() -> bool {
    meta(SIGNALLING_META).is_some_and(|address| !address.is_empty())
}

/// A text in small letters. The browser converts it, because Rust's tables would add kilobytes to the first download.
pub(crate) fn lower_case(text: &str) -> String {
    JsString::from(text).to_lower_case().into()
}

/// Calls `done` with the key pair that is stored under `name`. `index.html` loads the script for that only now, when a
/// player enters a game.
pub(crate) fn open_keys(name: &str, done: impl FnOnce(Option<keys::KeyPair>) + 'static) {
    keys::KeyPair::open_with(property(&window(), "seesawKeys").unchecked_ref(), name, done);
}

/// Calls the function of `index.html` with this name, which loads a script and returns a promise.
fn call_page(function: &str, argument: &JsValue, done: impl FnOnce(Option<JsValue>) + 'static) {
    call(property(&window(), function).unchecked_ref(), argument, done);
}
