//! Shows the lab, `crates/lab`. It is a WebAssembly module of its own, which the page loads when it is first shown.

use crate::browser;

/// The function of `index.html` that loads the module and calls its `show`. It returns a promise.
const ENTRY: &str = "seesawLab";

/// Draws the lab in the page's present language, or takes it away. Calls `on_failure` if it can't be loaded.
pub(crate) fn show(is_shown: bool, on_failure: impl FnOnce() + 'static) {
    let done = |outcome: Option<_>| {
        if outcome.is_none() {
            on_failure();
        }
    };
    browser::call_page(ENTRY, &is_shown.into(), done);
}
