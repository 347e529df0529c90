//! A WebSocket to the signalling server that the page names.

use core::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::{ArrayBuffer, Uint8Array};
use protocol::limits::{QUEUED_SIGNALS, SIGNAL_BYTES, SIGNAL_LEASE};
use protocol::peer::Channel;
use protocol::relay::{self, FRAME_BYTES};
use protocol::signalling::{CLOSE_REPLACED, Envelope, Kind, Payload};
use room::transport::limits::SOCKET_BACKLOG_BYTES;
use room::{Input, SocketId};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{BinaryType, CloseEvent, MessageEvent, Url, WebSocket};

use super::{FrameSink, Sink, preconnection, signal};
use crate::shell::web::{SIGNALLING_META, meta, window};

/// The URL for a page without [`SIGNALLING_META`]: the server that has served the page.
const OWN_SERVER: &str = "peerjs?key=peerjs";

/// A socket that is open or being opened. Dropping it closes it, and nothing more is reported.
pub struct Socket {
    inner: Rc<Inner>,
    _listeners: [EventListener; 4],
}

struct Inner {
    id: SocketId,
    sink: Sink,
    frame_sink: FrameSink,
    socket: WebSocket,
    /// Messages to be sent once the socket is open, at most [`QUEUED_SIGNALS`].
    send_queue: RefCell<Vec<String>>,
}

impl Socket {
    /// Starts to open a socket, or takes over the one that was opened ahead.
    ///
    /// # Errors
    ///
    /// The browser's exception, if the server's URL is invalid or the page may not open it.
    pub fn open(
        id: SocketId,
        peer_id: &str,
        token: &str,
        sink: Sink,
        frame_sink: FrameSink,
    ) -> Result<Self, JsValue> {
        let url = url(peer_id, token)?;
        let (socket, early_message) = match preconnection::take(&url) {
            Some(opened) => opened,
            None => (WebSocket::new(&url)?, None),
        };
        socket.set_binary_type(BinaryType::Arraybuffer);

        let inner = Rc::new(Inner { id, sink, frame_sink, socket, send_queue: RefCell::default() });
        let on = |kind, handle: fn(&Inner, &JsValue)| {
            let inner = Rc::clone(&inner);
            let target = inner.socket.clone();
            EventListener::new(&target, kind, move |event| handle(&inner, event))
        };
        let listeners = [
            on("open", |inner, _| inner.on_open()),
            on("message", Inner::on_message),
            // `close` always follows an error, but possibly much later.
            on("error", |inner, _| inner.report_closed()),
            on("close", Inner::on_close),
        ];

        // Replay what the server sent before these listeners existed.
        if let Some(early_message) = early_message {
            inner.on_message(&early_message);
        }
        Ok(Self { inner, _listeners: listeners })
    }

    /// Sends a message, at once or as soon as the socket is open. If too many messages are waiting, reports the socket
    /// as closed instead.
    pub fn send(&self, envelope: &Envelope<Payload>) {
        let text = signal::encode(envelope);
        if self.inner.socket.ready_state() != WebSocket::CONNECTING {
            self.inner.send_text(&text);
            return;
        }

        let mut send_queue = self.inner.send_queue.borrow_mut();
        if send_queue.len() < QUEUED_SIGNALS {
            send_queue.push(text);
        } else {
            drop(send_queue);
            self.inner.report_closed();
        }
    }

    /// Sends a relay frame if the socket is open. A live frame is dropped if it would wait behind a large backlog.
    pub(super) fn send_frame(&self, channel: Channel, bytes: &[u8]) {
        let socket = &self.inner.socket;
        let would_arrive_late =
            channel == Channel::Live && socket.buffered_amount() as usize > SOCKET_BACKLOG_BYTES;
        if socket.ready_state() == WebSocket::OPEN && !would_arrive_late {
            // Sending throws only before the socket is open.
            let _ = socket.send_with_u8_array(bytes);
        }
    }
}

impl Drop for Socket {
    fn drop(&mut self) {
        // `close` throws only for an invalid code or reason, and none is given.
        let _ = self.inner.socket.close();
    }
}

impl Inner {
    fn on_open(&self) {
        for text in self.send_queue.take() {
            self.send_text(&text);
        }
    }

    /// Drops the text unless the socket is open. A closing socket would drop it too, but log an error in the console.
    fn send_text(&self, text: &str) {
        if self.socket.ready_state() == WebSocket::OPEN {
            // Sending throws only before the socket is open.
            let _ = self.socket.send_with_str(text);
        }
    }

    /// Reports a message or a frame. A server that sends anything else is not a signalling server, and the socket
    /// counts as closed.
    fn on_message(&self, event: &JsValue) {
        let data = event.dyn_ref::<MessageEvent>().map_or(JsValue::NULL, MessageEvent::data);
        if let Some(frame) = data.dyn_ref::<ArrayBuffer>()
            && frame.byte_length() as usize <= FRAME_BYTES
        {
            (self.frame_sink)(self.id, Uint8Array::new(frame).to_vec());
            return;
        }

        let text = data.as_string().filter(|text| text.len() <= SIGNAL_BYTES);
        match text.as_deref().and_then(signal::decode) {
            Some(envelope) => (self.sink)(Input::Signalled { socket: self.id, envelope }),
            None => self.report_closed(),
        }
    }

    /// If another client has taken over this address, reports the id as taken rather than the socket as closed.
    /// Reconnecting would make the two clients take the address from each other in turn.
    fn on_close(&self, event: &JsValue) {
        let code = event.dyn_ref::<CloseEvent>().map(CloseEvent::code);
        if code == Some(CLOSE_REPLACED) {
            let envelope = Envelope::bare(Kind::IdTaken);
            (self.sink)(Input::Signalled { socket: self.id, envelope });
        } else {
            self.report_closed();
        }
    }

    /// Tells the session that the socket is closed. This may happen more than once, such as for `error` and then
    /// `close`, until the shell has handled the first report and dropped the socket.
    fn report_closed(&self) {
        (self.sink)(Input::SocketClosed { socket: self.id });
    }
}

/// The address of a new socket, by the protocol of `PeerServer`.
pub(super) fn url(id: &str, token: &str) -> Result<String, JsValue> {
    let server = signalling_server()?;
    // `http` and `https` become `ws` and `wss`, as WebSocket itself does it in newer browsers.
    let (scheme, rest) = server.strip_prefix("http").map_or(("", &*server), |rest| ("ws", rest));
    let token = js_sys::encode_uri_component(token);
    // A server that supports neither leases nor the relay ignores both parameters.
    let lease = SIGNAL_LEASE.as_secs();
    let relay = relay::PARAMETER;
    Ok(format!("{scheme}{rest}&id={id}&token={token}&lease={lease}&{relay}=1"))
}

/// The absolute URL of the signalling server, with the scheme in which the page names it.
pub(crate) fn signalling_server() -> Result<String, JsValue> {
    let server = meta(SIGNALLING_META).unwrap_or_else(|| OWN_SERVER.into());
    Ok(Url::new_with_base(&server, &window().location().href()?)?.href())
}
