//! Whether this device has a network, as far as the browser knows. That is only a hint: a server on the same computer
//! answers without a network, some VPNs hide the network, and a network may lead nowhere.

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

/// Calls `on_loss` when the browser reports that the network is gone, until the listener is dropped.
pub(crate) fn when_lost(on_loss: impl Fn() + Clone + 'static) -> [EventListener; 1] {
    browser::listen(["offline"], on_loss)
}
