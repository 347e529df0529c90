//! Stops a click on the warning about a lost focus from reaching the paddles beneath it.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Element, PointerEvent};

use crate::browser;

/// How long the warning outlasts its cause, in milliseconds. A window gets the focus before it gets the click that gave
/// it the focus, and that click must still hit the warning.
const LINGER_MS: u32 = 500;

/// The maximum time and distance between the clicks of a double click. A later click is taken as a deliberate press of
/// the paddle. Double clicks are detected here because `pointerdown` does not carry the browser's click count.
const DOUBLE_CLICK_MS: f64 = 250.0;
const DOUBLE_CLICK_PX: u32 = 4;

/// Call this when the focus returns. Calls `on_end` when the warning may go, unless the timer is dropped first.
pub(crate) fn linger(on_end: impl FnOnce() + 'static) -> Timeout {
    Timeout::new(LINGER_MS, on_end)
}

/// Calls `on_input` for each click, tap and key in the window, until the listeners are dropped. A click or a double
/// click on the warning reaches no element.
pub(crate) fn listen(
    warning: Element,
    on_input: impl Fn() + Clone + 'static,
) -> [EventListener; 2] {
    let window = browser::window();
    let options = EventListenerOptions::run_in_capture_phase();
    let on_key = on_input.clone();
    // The previous click, if it hit the warning.
    let mut warning_click = None;
    [
        EventListener::new_with_options(&window, "keydown", options, move |_| on_key()),
        EventListener::new_with_options(&window, "pointerdown", options, move |event| {
            let click: &PointerEvent = event.unchecked_ref();
            let hits_warning = click.target().as_ref() == Some(warning.as_ref());
            // The first half of a double click may remove the warning, so that the second half lands on a paddle.
            let is_second_click =
                warning_click.as_ref().is_some_and(|first| is_double_click(first, click));
            warning_click = hits_warning.then(|| click.clone());
            if hits_warning || is_second_click {
                click.stop_propagation();
            }
            on_input();
        }),
    ]
}

fn is_double_click(first: &PointerEvent, second: &PointerEvent) -> bool {
    second.pointer_type() == "mouse"
        && second.time_stamp() - first.time_stamp() < DOUBLE_CLICK_MS
        && second.client_x().abs_diff(first.client_x()) <= DOUBLE_CLICK_PX
        && second.client_y().abs_diff(first.client_y()) <= DOUBLE_CLICK_PX
}
