//! Reads the browser's preferred languages and the page's offered languages, fetches translations, and sets the page's
//! `lang` attribute.

use wasm_bindgen::JsValue;

use crate::browser;

/// A language that a `script` element of `index.html` offers. The element is of type `text/plain`, so
/// the browser does not load its file.
pub(crate) struct OfferedLanguage {
    /// The BCP 47 tag, from the attribute `lang`.
    pub(crate) code: &'static str,
    /// The language's own name, from the attribute `title`.
    pub(crate) name: &'static str,
    /// The file with its strings, from the attribute `src`.
    pub(crate) file: &'static str,
}

/// The BCP 47 tags of the languages that the person prefers, the best first.
pub(crate) fn preferred() -> impl Iterator<Item = String> {
    let tags = browser::window().navigator().languages();
    tags.into_iter().filter_map(|tag: JsValue| tag.as_string())
}

/// Marks the page as being in this language, for the browser and for screen readers.
pub(crate) fn mark_page(code: &str) {
    // `set_attribute` throws only for an invalid attribute name.
    let _ = browser::root().set_attribute("lang", code);
}

/// The languages that the page offers besides English. Their strings are leaked, which is harmless for so few.
#[must_use]
pub(crate) fn offered() -> Vec<OfferedLanguage> {
    let scripts = browser::document().get_elements_by_tag_name("script");
    let mut offered = Vec::new();
    for index in 0..scripts.length() {
        let Some(script) = scripts.item(index) else { continue };
        let attribute = |name| script.get_attribute(name).map(|value| &*value.leak());
        if let Some(code) = attribute("lang") {
            let name = attribute("title").unwrap_or(code);
            offered.push(OfferedLanguage {
                code,
                name,
                file: attribute("src").unwrap_or_default(),
            });
        }
    }
    offered
}

/// Fetches the file with the strings of a language; `None` if it can't be fetched.
pub(crate) async fn fetch_strings(file: &str) -> Option<String> {
    browser::fetch(file, "text").await.ok()?.as_string()
}
