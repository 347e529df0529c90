//! Whether this device has a network, as far as the browser knows.

use gloo::events::EventListener;

use crate::browser;

/// Whether this device has a network. A browser that can't tell reports `true`.
#[must_use]
pub(crate) fn is_online() -> bool {
    browser::window().navigator().on_line()
}

/// Calls `on_change` with [`is_online`] when that changes, until the listeners are dropped.
pub(crate) fn listen(on_change: impl Fn(bool) + Clone + 'static) -> [EventListener; 2] {
    browser::listen(["online", "offline"], move || on_change(is_online()))
}
