//! A one-shot timer for a session. Browsers throttle a hidden tab's timers to once a second or less, but not a
//! worker's timers. The alarm therefore runs in a small worker, and falls back to a window timer if no worker starts.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::Array;
use seesaw_protocol::time::Instant;
use wasm_bindgen::JsValue;
use web_sys::{Blob, Url, Worker};

use crate::shell::clock;

/// The worker's script. It receives a delay in milliseconds, and posts a message when the delay is over. A new delay
/// cancels the previous one.
const SCRIPT: &str = "let t;onmessage=e=>{clearTimeout(t);t=setTimeout(postMessage,e.data,0)}";

/// Rings once, at the earliest instant that was set since it last rang. The callback must therefore check the time.
#[doc(alias = "timer")]
pub struct Alarm {
    ring: Rc<dyn Fn()>,
    rings_at: Option<Instant>,
    worker: Option<TimerWorker>,
    window_timer: Option<Timeout>,
}

impl Alarm {
    /// An alarm that is not set.
    pub fn new(ring: impl Fn() + 'static) -> Self {
        let ring: Rc<dyn Fn()> = Rc::new(ring);
        let worker = TimerWorker::start(&ring).ok();
        Self { ring, rings_at: None, worker, window_timer: None }
    }

    /// Makes the alarm ring no later than `deadline`. `None` changes nothing.
    ///
    /// The alarm is never postponed: nearly every message moves the session's next wake-up, and telling the worker
    /// each time costs more than a needless ring.
    pub fn set(&mut self, deadline: Option<Instant>, now: Instant) {
        let Some(deadline) = deadline else { return };
        if self.rings_at.is_some_and(|rings_at| rings_at <= deadline) {
            return;
        }

        self.rings_at = Some(deadline);
        self.window_timer = None;
        let millis = clock::millis_until(deadline, now);
        let is_set_in_worker = self.worker.as_ref().is_some_and(|worker| worker.set(millis));
        if !is_set_in_worker {
            let ring = Rc::clone(&self.ring);
            self.window_timer = Some(Timeout::new(millis, move || ring()));
        }
    }

    /// Marks the alarm as not set. Call this after it has rung.
    pub fn rang(&mut self) {
        self.rings_at = None;
    }
}

/// A worker that runs [`SCRIPT`]. Dropping it ends the worker.
struct TimerWorker {
    worker: Worker,
    /// Whether the worker has failed. A browser reports a failed start only later, as an event.
    failed: Rc<Cell<bool>>,
    _on_message: EventListener,
    _on_error: EventListener,
}

impl TimerWorker {
    fn start(ring: &Rc<dyn Fn()>) -> Result<Self, JsValue> {
        let script = Blob::new_with_str_sequence(&Array::of1(&SCRIPT.into()))?;
        let url = Url::create_object_url_with_blob(&script)?;
        // The URL is not revoked, because Safari may load the script later.
        let worker = Worker::new(&url)?;

        let failed = Rc::new(Cell::new(false));
        let on_message = EventListener::new(&worker, "message", {
            let ring = Rc::clone(ring);
            move |_| ring()
        });
        let on_error = EventListener::new(&worker, "error", {
            let ring = Rc::clone(ring);
            let failed = Rc::clone(&failed);
            // The worker's timer is lost, so ring now. The callback checks the time and sets the alarm again, which
            // then uses a window timer.
            move |_| {
                failed.set(true);
                ring();
            }
        });
        Ok(Self { worker, failed, _on_message: on_message, _on_error: on_error })
    }

    /// Starts the worker's timer. Returns `false` if the worker has failed or the message can't be posted.
    fn set(&self, millis: u32) -> bool {
        !self.failed.get() && self.worker.post_message(&millis.into()).is_ok()
    }
}

impl Drop for TimerWorker {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests {
    use super::*;
    use core::time::Duration;
    use js_sys::{Function, Promise};
    use wasm_bindgen_futures::JsFuture;
    use wasm_bindgen_test::wasm_bindgen_test;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    /// After what time an alarm rings that is set to ring in five milliseconds.
    async fn rings_after(change: impl Fn(&mut Alarm)) -> Duration {
        let set_at = clock::now();
        let mut kept = None;
        let ringing = Promise::new(&mut |resolve: Function, _| {
            let mut alarm = Alarm::new(move || {
                resolve.call0(&JsValue::NULL).unwrap();
            });
            change(&mut alarm);
            // The earliest instant that was set counts.
            alarm.set(Some(set_at + Duration::from_secs(3_600)), set_at);
            alarm.set(Some(set_at + Duration::from_millis(5)), set_at);
            alarm.set(Some(set_at + Duration::from_secs(3_600)), set_at);
            kept = Some(alarm);
        });
        JsFuture::from(ringing).await.unwrap();
        clock::now().saturating_since(set_at)
    }

    #[wasm_bindgen_test]
    async fn it_rings_on_time_with_a_worker_and_without() {
        // A timer may be early by the resolution of the browser's clock.
        let earliest = Duration::from_millis(4);
        assert!(rings_after(|alarm| assert!(alarm.worker.is_some())).await >= earliest);
        assert!(rings_after(|alarm| alarm.worker = None).await >= earliest);
    }

    #[wasm_bindgen_test]
    async fn a_failed_worker_is_replaced_by_a_window_timer() {
        let failed = |alarm: &mut Alarm| alarm.worker.as_ref().unwrap().failed.set(true);
        assert!(rings_after(failed).await >= Duration::from_millis(4));
    }
}
