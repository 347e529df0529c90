//! Finds the sheet that is open: a modal dialog, which makes the rest of the page inert.

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::browser;

/// The sheet that is open, if one is. A sheet that was opened from another lies in front of it.
pub(crate) fn topmost_open_sheet() -> Option<Element> {
    let sheets = browser::document().query_selector_all("dialog[open]").ok()?;
    Some(sheets.item(sheets.length().checked_sub(1)?)?.unchecked_into())
}

pub(crate) fn is_menu_open() -> bool {
    matches!(browser::document().query_selector(".menu dialog[open]"), Ok(Some(_)))
}

/// Calls `on_change` when a sheet may have opened or closed, until the listeners are dropped.
pub(crate) fn listen(on_change: impl Fn() + Clone + 'static) -> [EventListener; 2] {
    // A sheet takes the focus when it opens. Its event `close` does not bubble.
    ["focusin", "close"].map(|kind| {
        let on_change = on_change.clone();
        let options = EventListenerOptions::run_in_capture_phase();
        EventListener::new_with_options(&browser::window(), kind, options, move |_| on_change())
    })
}
