//! Closes a question in the ways that close a sheet. The browser does this only for a modal dialog, and a question is
//! none, because the game goes on behind it.

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::cooldown::pointer_pause;
use super::keyboard;
use crate::browser;

/// Calls `dismiss` for Escape, until the listener is dropped. If it returns `true`, the key closes nothing else.
pub(crate) fn on_escape(dismiss: impl Fn() -> bool + 'static) -> EventListener {
    listen("keydown", move |event| {
        let key = keyboard::key_for_the_page(event);
        if key.is_some_and(|key| key.key() == "Escape" && !key.repeat()) && dismiss() {
            event.prevent_default();
            event.stop_propagation();
        }
    })
}

/// Calls `dismiss` for a click or a tap beside `question`, until the listener is dropped. The second half of the double
/// tap that has raised the question does not count.
pub(crate) fn on_tap_beside(question: Element, dismiss: impl Fn() + 'static) -> EventListener {
    listen("pointerup", move |event| {
        let target = event.target();
        if !pointer_pause::is_paused()
            && !question.contains(target.as_ref().and_then(JsCast::dyn_ref))
        {
            dismiss();
        }
    })
}

fn listen(kind: &'static str, act: impl Fn(&Event) + 'static) -> EventListener {
    let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
    EventListener::new_with_options(&browser::window(), kind, options, act)
}
