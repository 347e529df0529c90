//! Closes a question on Escape or on a tap outside it, like a sheet. The browser does this only for a modal dialog. A
//! question is not modal, because the game continues behind it.

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::cooldown::pointer_pause;
use super::keyboard;
use crate::browser;

/// Calls `dismiss` for Escape, until the listener is dropped. `dismiss` returns whether it closed the question. If so,
/// the event is consumed, so that it does not also close a sheet.
pub(crate) fn on_escape(dismiss: impl Fn() -> bool + 'static) -> EventListener {
    listen("keydown", move |event| {
        let Some(key) = keyboard::as_key_outside_ime(event) else { return };
        if key.key() != "Escape" || key.repeat() {
            return;
        }
        let was_dismissed = dismiss();
        if was_dismissed {
            event.prevent_default();
            event.stop_propagation();
        }
    })
}

/// Calls `dismiss` for a click or a tap outside `question`, until the listener is dropped.
pub(crate) fn on_tap_outside(question: Element, dismiss: impl Fn() + 'static) -> EventListener {
    listen("pointerup", move |event| {
        // Pointers are paused for a moment after a tap has opened the question. Without this check, the second tap of a
        // double tap would dismiss the question at once.
        if pointer_pause::is_paused() {
            return;
        }
        let target = event.target();
        let is_on_question = question.contains(target.as_ref().and_then(JsCast::dyn_ref));
        if !is_on_question {
            dismiss();
        }
    })
}

/// Listens on the window in the capture phase, so that `handler` gets the event before any element does.
fn listen(kind: &'static str, handler: impl Fn(&Event) + 'static) -> EventListener {
    let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
    EventListener::new_with_options(&browser::window(), kind, options, handler)
}
