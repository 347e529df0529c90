//! When the page is hidden, shown again from the back/forward cache, or wakes up.

use gloo::events::EventListener;
use wasm_bindgen::JsCast;
use web_sys::{PageTransitionEvent, VisibilityState};

use crate::shell::web;

/// Listens until the listeners are dropped.
///
/// - `on_hide`: the page is being unloaded, or enters the back/forward cache.
/// - `on_return`: the page is restored from that cache.
/// - `on_wake`: the tab became visible, or the network came back.
pub fn listen(
    on_hide: impl Fn() + 'static,
    on_return: impl Fn() + 'static,
    on_wake: impl Fn() + Clone + 'static,
) -> [EventListener; 4] {
    let window = web::window();
    let [online, visible] = when_awake(on_wake);
    [
        EventListener::new(&window, "pagehide", move |_| on_hide()),
        EventListener::new(&window, "pageshow", move |event| {
            let event = event.dyn_ref::<PageTransitionEvent>();
            if event.is_some_and(PageTransitionEvent::persisted) {
                on_return();
            }
        }),
        online,
        visible,
    ]
}

/// Calls `act` when the network comes back and when the tab becomes visible, until the listeners are
/// dropped.
pub fn when_awake(act: impl Fn() + Clone + 'static) -> [EventListener; 2] {
    let [online] = web::listen(["online"], act.clone());
    [online, when_visible(act)]
}

/// Calls `act` when the tab becomes visible, until the listener is dropped.
pub fn when_visible(act: impl Fn() + 'static) -> EventListener {
    when_seen_or_hidden(move |is_visible| {
        if is_visible {
            act();
        }
    })
}

/// Calls `act` when the tab becomes visible or hidden, with whether it is visible, until the listener is dropped.
pub fn when_seen_or_hidden(act: impl Fn(bool) + 'static) -> EventListener {
    EventListener::new(&web::document(), "visibilitychange", move |_| {
        act(is_visible());
    })
}

/// Logs when the tab is hidden or shown, and when the network goes or comes, until the listeners are dropped.
pub(super) fn log_changes() -> [EventListener; 3] {
    let [offline] = web::listen(["offline"], || log::warn!("the browser reports no network"));
    let [online] = web::listen(["online"], || log::info!("the browser reports a network again"));
    let visibility = when_seen_or_hidden(|is_visible| {
        log::info!("this tab is {}", if is_visible { "visible again" } else { "hidden" });
    });
    [offline, online, visibility]
}

/// Whether the tab is visible.
pub fn is_visible() -> bool {
    web::document().visibility_state() == VisibilityState::Visible
}
