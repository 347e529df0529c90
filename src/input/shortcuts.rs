//! Listens for the keys of [`Shortcut`] and of a remote control, and for the gestures that let a page make sounds.

use gloo::events::{EventListener, EventListenerOptions};
use web_sys::Event;

use super::{keyboard, remote_control};
use crate::browser;
use crate::view_model::Shortcut;

/// Calls `on_shortcut` for each shortcut key, and `on_gesture` for each key and each touch, until the listeners are
/// dropped. Browsers let a page start audio only during such a gesture. A touch counts as a gesture when the finger is
/// lifted.
pub(crate) fn listen(
    on_shortcut: impl Fn(Shortcut) + 'static,
    on_gesture: fn(),
) -> [EventListener; 3] {
    let window = browser::window();
    let keydown = move |event: &Event| {
        on_gesture();
        let Some(event) = keyboard::as_key_outside_ime(event) else { return };
        remote_control::move_focus(event);
        if let Some(shortcut) = Shortcut::of_key(&event.key(), event.repeat()) {
            on_shortcut(shortcut);
        }
    };
    [
        EventListener::new_with_options(
            &window,
            "keydown",
            EventListenerOptions::enable_prevent_default(),
            keydown,
        ),
        EventListener::new(&window, "pointerup", move |_| on_gesture()),
        // A screen reader may press a button without a key or a pointer.
        EventListener::new(&window, "click", move |_| on_gesture()),
    ]
}
