//! The system's share sheet (`navigator.share`). Phones have one; pages may use it in a secure
//! context only.

use wasm_bindgen_futures::JsFuture;
use web_sys::ShareData;

use crate::browser;

/// Whether the page may open a share sheet.
#[must_use]
pub(crate) fn is_available() -> bool {
    browser::has(&browser::window().navigator(), "share")
}

/// Opens the share sheet with a title and a link. `text` precedes the link, and may be empty.
pub(crate) fn open(title: &str, text: &str, link: &str) {
    let data = ShareData::new();
    data.set_title(title);
    data.set_text(text);
    data.set_url(link);
    let shared = JsFuture::from(browser::window().navigator().share_with_data(&data));
    // The promise is rejected when the person cancels, which needs no message.
    browser::spawn(async { drop(shared.await) });
}
