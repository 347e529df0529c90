//! Copies text to the clipboard. The Clipboard API exists only in secure contexts, so a page served over plain HTTP on
//! a local network falls back to `execCommand`.

use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{HtmlDocument, HtmlInputElement};

use crate::browser;

/// The outcome of a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Copied {
    /// The text is in the clipboard.
    Yes,
    /// The browser refused. The text is selected, so that the person can copy it.
    OnlySelected,
}

/// Copies the value of the text field with this id, and then calls `done`. Without such a field
/// nothing happens.
pub(crate) fn copy_field(id: &str, done: impl FnOnce(Copied) + 'static) {
    let Some(field) = browser::document().get_element_by_id(id) else { return };
    // A `textarea` may be used as an `input` here: both have `value` and `select`.
    let field: HtmlInputElement = field.unchecked_into();
    let navigator = browser::window().navigator();
    if !browser::has(&navigator, "clipboard") {
        done(copy_selection(&field));
        return;
    }
    let written = navigator.clipboard().write_text(&field.value());
    browser::spawn(async move {
        let copied = match JsFuture::from(written).await {
            Ok(_) => Copied::Yes,
            Err(_) => copy_selection(&field),
        };
        done(copied);
    });
}

/// Copies through `execCommand`, which needs no permission and no secure context.
fn copy_selection(field: &HtmlInputElement) -> Copied {
    field.select();
    let document = browser::document();
    let document = document.dyn_ref::<HtmlDocument>();
    let copied = document.is_some_and(|document| document.exec_command("copy").unwrap_or(false));
    if copied { Copied::Yes } else { Copied::OnlySelected }
}
