//! One data channel of a link: makes it, sends on it and reports its events.

use core::cell::Cell;

use gloo::events::EventListener;
use js_sys::{ArrayBuffer, Uint8Array};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::transport::PACKET_BYTES;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Event, MessageEvent, RtcDataChannel, RtcDataChannelInit, RtcDataChannelState,
    RtcDataChannelType, RtcPeerConnection,
};

use super::call::call;

/// The bytes that may be buffered in the live channel before deltas are held back: a few packets. Each link has such a
/// buffer, and all of them share one uplink, so anything beyond would be outdated when it arrives.
const CONGESTED_BYTES: u32 = 4 * 1024;

/// The bytes to which the buffer must shrink before deltas are sent again.
const DRAINED_BYTES: u32 = 1024;

/// An event of a channel.
pub(super) enum ChannelEvent {
    Opened,
    Received(Vec<u8>),
    Closed,
    Drained,
}

/// The outcome of sending a message.
pub(super) enum SendOutcome {
    /// The channel accepted the message.
    Accepted,
    /// The channel accepted the message, and its buffer has just grown beyond [`CONGESTED_BYTES`].
    BecameCongested,
    /// The channel did not accept the message.
    Failed,
}

/// A pre-negotiated data channel: each side creates it with the same id. It closes with its peer connection.
pub(super) struct DataChannel {
    channel: RtcDataChannel,
    congested: Cell<bool>,
}

impl DataChannel {
    /// Creates the channel on a new connection. The error is the exception, or a returned value that is not a channel.
    pub(super) fn new(connection: &RtcPeerConnection, which: Channel) -> Result<Self, JsValue> {
        let init = RtcDataChannelInit::new();
        init.set_negotiated(true);
        init.set_id(which.id());
        if which == Channel::Live {
            init.set_ordered(false);
            init.set_max_retransmits(0);
        }
        let channel: RtcDataChannel =
            call(connection, "createDataChannel", &[&which.label().into(), &init])?.dyn_into()?;
        channel.set_binary_type(RtcDataChannelType::Arraybuffer);
        channel.set_buffered_amount_low_threshold(DRAINED_BYTES);
        Ok(Self { channel, congested: Cell::new(false) })
    }

    /// Calls `report` for each event, until the listeners are dropped.
    pub(super) fn listen(
        &self,
        report: impl Fn(ChannelEvent) + Clone + 'static,
    ) -> [EventListener; 4] {
        let on = |kind, read: fn(&Event) -> ChannelEvent| {
            let report = report.clone();
            EventListener::new(&self.channel, kind, move |event| report(read(event)))
        };
        [
            on("open", |_| ChannelEvent::Opened),
            on("message", |event| ChannelEvent::Received(message_bytes(event))),
            on("close", |_| ChannelEvent::Closed),
            on("bufferedamountlow", |_| ChannelEvent::Drained),
        ]
    }

    pub(super) fn is_open(&self) -> bool {
        self.channel.ready_state() == RtcDataChannelState::Open
    }

    /// Sends a message. Congestion is reported only once, until [`Self::take_congested`] clears the flag.
    pub(super) fn send(&self, bytes: &[u8]) -> SendOutcome {
        if self.channel.send_with_u8_array(bytes).is_err() {
            return SendOutcome::Failed;
        }
        if self.channel.buffered_amount() <= CONGESTED_BYTES {
            return SendOutcome::Accepted;
        }
        let was_congested = self.congested.replace(true);
        if was_congested { SendOutcome::Accepted } else { SendOutcome::BecameCongested }
    }

    /// Clears the congestion flag, and returns its previous value.
    pub(super) fn take_congested(&self) -> bool {
        self.congested.take()
    }

    /// Closes the channel after everything that was sent on it has left (W3C WebRTC section 6.2.1).
    pub(super) fn close(&self) {
        self.channel.close();
    }
}

/// The bytes of a message. The app never sends text, so a text message becomes an empty one, which the session refuses.
/// An oversized message is cut to one byte over the limit, so that the session refuses it too.
fn message_bytes(event: &Event) -> Vec<u8> {
    let data = event.dyn_ref::<MessageEvent>().map_or(JsValue::NULL, MessageEvent::data);
    let Some(buffer) = data.dyn_ref::<ArrayBuffer>() else { return Vec::new() };
    let max_len = u32::try_from(PACKET_BYTES + 1).expect("the bound is a few kilobytes");
    let len = buffer.byte_length().min(max_len);
    Uint8Array::new_with_byte_offset_and_length(buffer, 0, len).to_vec()
}
