//! The browser's interfaces: the lab's place in the document, the address, the language, the focus and the cache.

use core::cell::RefCell;

use gloo::events::EventListener;
use wasm_bindgen::prelude::*;
use web_sys::{Document, Element, HtmlElement, Window};
use yew::{AppHandle, Renderer};

use super::{Lab, Msg};

/// The files of this module, beside the page.
const FILES: [&str; 2] = ["lab.js", "lab_bg.wasm"];

thread_local! {
    /// The lab and its element, while it is shown.
    static SHOWN: RefCell<Option<(AppHandle<Lab>, Element)>> = const { RefCell::new(None) };
}

/// Draws the lab, in the page's present language, or takes it away.
///
/// The lab is mounted beside the app's element, not inside it, because two nested copies of Yew would mistake each
/// other's listeners for their own.
///
/// # Errors
/// The browser's exception, if the element can't be made.
#[wasm_bindgen]
pub fn show(is_shown: bool) -> Result<(), JsValue> {
    match (SHOWN.take(), is_shown) {
        (Some((lab, root)), true) => {
            lab.send_message(Msg::Redraw);
            SHOWN.set(Some((lab, root)));
        }
        (Some((lab, root)), false) => {
            lab.destroy();
            root.remove();
        }
        (None, true) => {
            let root = document().create_element("div")?;
            root.set_id("lab");
            document().body().ok_or(JsValue::NULL)?.append_child(&root)?;
            SHOWN.set(Some((Renderer::with_root(root.clone()).render(), root)));
        }
        (None, false) => {}
    }
    Ok(())
}

/// Calls `on_address` when the reader changes the address, and has the service worker cache the lab for offline use.
/// Both stop when the listeners are dropped.
pub(super) fn listen(on_address: impl Fn() + 'static) -> Vec<EventListener> {
    let mut listeners = vec![EventListener::new(&window(), "hashchange", move |_| on_address())];
    // Pages over plain HTTP have no service worker.
    let workers = window().navigator().service_worker();
    if !workers.is_undefined() {
        // The worker caches only files that are fetched through it. On a first visit it takes control after the files
        // were loaded, so fetch them again now, and whenever a worker takes control.
        let ask = || {
            for file in &FILES {
                _ = window().fetch_with_str(file);
            }
        };
        ask();
        listeners.push(EventListener::new(&workers, "controllerchange", move |_| ask()));
    }
    listeners
}

pub(super) fn fragment() -> String {
    window().location().hash().unwrap_or_default()
}

/// Changes the fragment of the address, in a new entry of the browser's history or in the present one.
pub(super) fn write_address(fragment: &str, is_new_entry: bool) {
    // Some browsers refuse a sustained rate above ten changes a second. The next change then corrects the address.
    let _ = window().history().and_then(|history| {
        if is_new_entry {
            history.push_state_with_url(&JsValue::NULL, "", Some(fragment))
        } else {
            history.replace_state_with_url(&JsValue::NULL, "", Some(fragment))
        }
    });
}

/// The BCP 47 tag of the language that the app has set.
pub(super) fn language() -> String {
    document().document_element().and_then(|root| root.get_attribute("lang")).unwrap_or_default()
}

/// Keeps the keyboard focus on the page.
#[derive(Default)]
pub(super) struct Focus(Option<Element>);

impl Focus {
    pub(super) fn before_drawing(&mut self) {
        // Without a visible focus the reader uses a finger or a mouse, and the page must not scroll.
        self.0 = find(":focus-visible");
    }

    /// Focuses the heading after the first render, and the element with the id `fallback` if the focused one is gone.
    pub(super) fn after_drawing(&mut self, is_first: bool, fallback: &str) {
        let target = match self.0.take() {
            _ if is_first => find("#lab h1"),
            Some(focused) if !focused.is_connected() => document().get_element_by_id(fallback),
            _ => None,
        };
        if let Some(target) = target {
            // It fails only for an element that can't have the focus.
            let _ = target.unchecked_into::<HtmlElement>().focus();
        }
    }
}

fn find(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok().flatten()
}

fn window() -> Window {
    web_sys::window().expect("the lab runs in a window")
}

fn document() -> Document {
    window().document().expect("a window has a document")
}
