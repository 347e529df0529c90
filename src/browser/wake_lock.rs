//! Keeps the screen on (W3C Screen Wake Lock), where the browser can. A phone that shows the lobby's QR
//! code, or only watches a round, would go dark, and its page would leave the game.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::{Function, Promise};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use crate::browser::{self, page_lifecycle};

/// A lock that keeps the screen on while it is wanted. Dropping it releases the lock.
#[derive(Default)]
pub(crate) struct WakeLock {
    shared: Rc<Shared>,
}

#[derive(Default)]
struct Shared {
    wanted: Cell<bool>,
    /// The browser's `WakeLockSentinel`. The browser releases it when the page is hidden.
    lock: RefCell<JsValue>,
    /// Listeners that retry a refused request at each gesture, until the lock is granted.
    gestures: RefCell<Vec<EventListener>>,
}

impl WakeLock {
    /// Requests the lock, or releases it.
    pub(crate) fn set_wanted(&self, wanted: bool) {
        if self.shared.wanted.replace(wanted) == wanted {
            return;
        }
        if wanted {
            request(&self.shared);
        } else {
            self.shared.hold(JsValue::NULL);
        }
    }

    /// Requests the lock again if it is wanted. The browser has released it if the page was hidden.
    pub(crate) fn renew(&self) {
        if self.shared.wanted.get() {
            request(&self.shared);
        }
    }
}

/// Keeps the screen on, whatever happens on the page, until it is dropped.
pub(crate) struct AlwaysAwake {
    _visible: EventListener,
}

impl AlwaysAwake {
    /// Requests the lock, now and whenever the page becomes visible.
    pub(crate) fn new() -> Self {
        let lock = WakeLock::default();
        lock.set_wanted(true);
        Self { _visible: page_lifecycle::when_visible(move || lock.renew()) }
    }
}

impl Drop for WakeLock {
    fn drop(&mut self) {
        self.set_wanted(false);
    }
}

impl Shared {
    /// Stores `lock` and releases the previous lock. Also releases `lock` if no lock is wanted any more.
    fn hold(&self, lock: JsValue) {
        self.gestures.take();
        release(&self.lock.replace(lock));
        if !self.wanted.get() {
            release(&self.lock.take());
        }
    }
}

fn request(shared: &Rc<Shared>) {
    let Some(promise) = promised_lock() else { return };
    let shared = Rc::clone(shared);
    browser::spawn(async move {
        match JsFuture::from(promise).await {
            Ok(lock) => shared.hold(lock),
            // There was no gesture, the battery is low, or the page was hidden again.
            Err(_) => await_gesture(&shared),
        }
    });
}

/// Safari grants a page its first lock only just after a gesture.
fn await_gesture(shared: &Rc<Shared>) {
    let mut gestures = shared.gestures.borrow_mut();
    if shared.wanted.get() && gestures.is_empty() {
        let shared = Rc::clone(shared);
        gestures.extend(browser::listen(browser::GESTURES, move || request(&shared)));
    }
}

fn promised_lock() -> Option<Promise> {
    let navigator = browser::window().navigator();
    // `web-sys` has this interface only behind a compiler flag.
    call(&browser::property(&navigator, "wakeLock"), "request")?.dyn_into().ok()
}

fn release(lock: &JsValue) {
    // Releasing succeeds even if the lock was already released.
    let _ = call(lock, "release");
}

fn call(object: &JsValue, method: &str) -> Option<JsValue> {
    let method: Function = browser::property(object, method).dyn_into().ok()?;
    method.call0(object).ok()
}
