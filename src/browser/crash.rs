//! Detects a WebAssembly trap, which ends the app. A panic causes a trap, and so does running out of stack or memory.

use gloo::events::EventListener;
use js_sys::WebAssembly;
use wasm_bindgen::JsCast;

use crate::browser;

/// The events that report an uncaught exception, each with the property that holds the exception. The first is for
/// event handlers, and the second for promise callbacks.
const REPORTS: [(&str, &str); 2] = [("error", "error"), ("unhandledrejection", "reason")];

/// Calls `report` once the app has trapped. Nothing else of the app may run then, because a trap can
/// leave its data in any state. The browser writes the trap and its stack to the console.
pub(crate) fn on_trap(report: impl Fn() + Clone + 'static) {
    for (kind, property) in REPORTS {
        let report = report.clone();
        let listener = EventListener::new(&browser::window(), kind, move |event| {
            let exception = browser::property(event, property);
            if exception.is_instance_of::<WebAssembly::RuntimeError>() {
                report();
            }
        });
        // Leak the listeners. They must exist before the app's first value and outlive its last, so no value of the app
        // could own them.
        listener.forget();
    }
}
