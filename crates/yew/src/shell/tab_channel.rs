//! Messages between the tabs of this app in one browser, through a `BroadcastChannel`.

use gloo::events::EventListener;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{BroadcastChannel, MessageEvent};

/// An open channel. Dropping it closes it.
pub(crate) struct TabChannel {
    channel: BroadcastChannel,
    _on_message: EventListener,
}

/// Sends on the channel that a message came from.
pub(crate) struct Reply<'channel>(&'channel BroadcastChannel);

impl TabChannel {
    /// Opens the channel of this name, and calls `on_message` for each message of another tab.
    /// `None` where the browser has no such channels.
    pub(crate) fn open(
        name: &str,
        on_message: impl Fn(Reply<'_>, String) + 'static,
    ) -> Option<Self> {
        let channel = BroadcastChannel::new(name).ok()?;
        let on_message = EventListener::new(&channel, "message", {
            let channel = channel.clone();
            move |event| {
                let event = event.dyn_ref::<MessageEvent>();
                let message = event.map_or(JsValue::NULL, MessageEvent::data);
                on_message(Reply(&channel), message.as_string().unwrap_or_default());
            }
        });
        Some(Self { channel, _on_message: on_message })
    }

    /// Sends a message to the other tabs.
    pub(crate) fn send(&self, message: &str) {
        Reply(&self.channel).send(message);
    }
}

impl Reply<'_> {
    /// Sends a message to the other tabs.
    pub(crate) fn send(&self, message: &str) {
        // `post_message` throws only on a closed channel, which has no listener any more.
        let _ = self.0.post_message(&message.into());
    }
}

impl Drop for TabChannel {
    fn drop(&mut self) {
        self.channel.close();
    }
}
