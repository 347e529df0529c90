//! Notices the changes that a browser applies to elements by itself, but not to the picture on a canvas.

use gloo::events::EventListener;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, EventTarget, ResizeObserver};

use crate::browser;

/// The media queries on which the style sheet's colours depend.
const THEMES: [&str; 3] =
    ["(prefers-color-scheme: dark)", "(prefers-contrast: more)", "(forced-colors: active)"];

/// Watches a canvas and its surroundings until it is dropped.
pub(super) struct Watch {
    sizes: Option<ResizeObserver>,
    _on_resize: Closure<dyn Fn()>,
    _listeners: Vec<EventListener>,
}

impl Watch {
    /// Calls `on_move` when the slots may have moved, and `on_loss` when the picture is outdated or gone.
    pub(super) fn start(
        canvas: &Element,
        on_move: impl Fn() + 'static,
        on_loss: impl Fn() + Clone + 'static,
    ) -> Self {
        let on_resize = Closure::<dyn Fn()>::new(on_move);
        let sizes = ResizeObserver::new(on_resize.as_ref().unchecked_ref()).ok();
        if let Some(sizes) = &sizes {
            let neighbours = core::iter::successors(
                canvas.next_element_sibling(),
                Element::next_element_sibling,
            );
            for neighbour in neighbours {
                sizes.observe(&neighbour);
            }
        }
        let listen = |target: &EventTarget, kind| {
            let on_loss = on_loss.clone();
            EventListener::new(target, kind, move |_| on_loss())
        };
        let window = browser::window();
        let document = browser::document();
        let mut listeners = vec![
            listen(&window, "resize"),
            listen(&document.fonts(), "loadingdone"),
            listen(canvas, "contextrestored"),
            // A phone may discard the canvases of a hidden page without any event.
            listen(&document, "visibilitychange"),
        ];
        let resolution = format!("(resolution: {}dppx)", window.device_pixel_ratio());
        for query in THEMES.into_iter().chain([&*resolution]) {
            listeners
                .extend(window.match_media(query).ok().flatten().map(|it| listen(&it, "change")));
        }
        Self { sizes, _on_resize: on_resize, _listeners: listeners }
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        if let Some(sizes) = &self.sizes {
            sizes.disconnect();
        }
    }
}
