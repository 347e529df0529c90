//! Installs the service worker (see `static/sw-settings.js`), which keeps the app for visits without a network,
//! and learns from it when a newer version of the app is ready.
//!
//! The page asks, and the worker answers only if it has a newer version. The page asks when it was
//! drawn for the first time, when it becomes visible, and when the network comes back.

use gloo::events::EventListener;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::ServiceWorkerContainer;

use crate::browser;
use crate::browser::page_lifecycle;

/// The worker's script, in the page's own folder.
const SCRIPT: &str = "sw.js";

/// Asks the worker and listens for its answers, until it is dropped.
pub(crate) struct UpdateWatch {
    _on_message: EventListener,
    _when_awake: [EventListener; 2],
}

impl UpdateWatch {
    /// Installs the worker, and calls `on_update` when a newer version is ready. `None` where a page
    /// can't have a worker, for instance over plain HTTP from another machine.
    pub(crate) fn start(on_update: impl Fn() + 'static) -> Option<Self> {
        let workers = workers()?;
        install(&workers);
        ask(&workers);
        let on_message = EventListener::new(&workers, "message", move |_| on_update());
        let when_awake = page_lifecycle::when_awake(move || ask(&workers));
        Some(Self { _on_message: on_message, _when_awake: when_awake })
    }
}

/// `navigator.serviceWorker`. `None` outside of a secure context, and in a sandboxed page, where reading it throws.
fn workers() -> Option<ServiceWorkerContainer> {
    let workers = browser::property(&browser::window().navigator(), "serviceWorker");
    workers.is_object().then(|| workers.unchecked_into())
}

/// Installs the worker, or looks for a newer script. The game works without a worker, so a refusal
/// is only logged.
fn install(workers: &ServiceWorkerContainer) {
    let installed = JsFuture::from(workers.register(SCRIPT));
    browser::spawn(async move {
        if let Err(refusal) = installed.await {
            web_sys::console::debug_2(&"no service worker:".into(), &refusal);
        }
    });
}

/// Asks the worker that controls this page, if any, whether there is a newer version. The message is this page's
/// `head`, which names all files of the running version.
fn ask(workers: &ServiceWorkerContainer) {
    let head = browser::document().query_selector("head").ok().flatten();
    if let (Some(worker), Some(head)) = (workers.controller(), head) {
        // `post_message` throws only for values that can't be cloned, and a string can.
        let _ = worker.post_message(&head.inner_html().into());
    }
}
