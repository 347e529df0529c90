//! A WebSocket to the signalling server that the page names, or to its substitute.

use core::cell::{Cell, RefCell};
use core::fmt;
use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::{ArrayBuffer, Uint8Array};
use seesaw_protocol::limits::{QUEUED_SIGNALS, SIGNAL_BYTES, SIGNAL_LEASE};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::{self, FRAME_BYTES};
use seesaw_protocol::signalling::{CLIENT_VERSION, CLOSE_REPLACED, Envelope, Kind, Payload};
use seesaw_room::logging::{Log, server_text};
use seesaw_room::transport::limits::SOCKET_BACKLOG_BYTES;
use seesaw_room::{Input, SocketId};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{BinaryType, CloseEvent, MessageEvent, Url, WebSocket};

use super::{FrameSink, Sink, preconnection, signal, substitutes};
use crate::shell::clock;
use crate::shell::web::{SIGNALLING_META, meta, window};

/// The URL for a page without [`SIGNALLING_META`]: the server that has served the page.
const OWN_SERVER: &str = "peerjs?key=peerjs";

/// The close code of a socket that has ended without a closing handshake (RFC 6455 section 7.4.1).
const CLOSE_ABNORMAL: u16 = 1006;

/// The close code "Service Restart", which our server sends when it shuts down.
const CLOSE_RESTART: u16 = 1012;

thread_local! {
    static LOG: RefCell<Log> = const { RefCell::new(Log::new("seesaw_yew::websocket")) };
}

/// A socket that is open or being opened. Dropping it closes it, and nothing more is reported.
pub struct Socket {
    inner: Rc<Inner>,
    _listeners: [EventListener; 5],
}

struct Inner {
    id: SocketId,
    sink: Sink,
    frame_sink: FrameSink,
    socket: WebSocket,
    /// Messages to be sent once the socket is open, at most [`QUEUED_SIGNALS`].
    send_queue: RefCell<Vec<String>>,
    has_opened: Cell<bool>,
    has_logged_end: Cell<bool>,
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
        let url = url(peer_id, token).inspect_err(log_invalid_url)?;
        let (socket, early_message) = match preconnection::take(&url) {
            Some(opened) => opened,
            None => (WebSocket::new(&url).inspect_err(log_invalid_url)?, None),
        };
        socket.set_binary_type(BinaryType::Arraybuffer);
        if Url::new(&url)?.host() != window().location().host()? {
            sink(Input::ForeignServer);
        }

        let inner = Rc::new(Inner {
            id,
            sink,
            frame_sink,
            has_opened: Cell::new(socket.ready_state() == WebSocket::OPEN),
            has_logged_end: Cell::new(false),
            socket,
            send_queue: RefCell::default(),
        });
        let on = |kind, handle: fn(&Inner, &JsValue)| {
            let inner = Rc::clone(&inner);
            let target = inner.socket.clone();
            EventListener::new(&target, kind, move |event| handle(&inner, event))
        };
        let sink = Rc::clone(&inner.sink);
        let listeners = [
            on("open", |inner, _| inner.on_open()),
            on("message", Inner::on_message),
            // `close` always follows an error, but possibly much later.
            on("error", |inner, _| inner.on_error()),
            on("close", Inner::on_close),
            EventListener::new(&window(), "online", move |_| {
                sink(Input::NetworkChanged { socket: id });
            }),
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
            self.inner.report_closed(format_args!("took too long to open"));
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
    /// A browser never tells a page why a WebSocket has failed, not even the HTTP status of a refusal.
    fn on_error(&self) {
        let what = if self.has_opened.get() { "broke off" } else { "could not be opened" };
        self.report_closed(format_args!("{what}"));
    }

    fn on_open(&self) {
        self.has_opened.set(true);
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
            None => self.report_closed(format_args!("sent something that is not signalling")),
        }
    }

    /// If another client has taken over this address, reports the id as taken rather than the socket as closed.
    /// Reconnecting would make the two clients take the address from each other in turn.
    fn on_close(&self, event: &JsValue) {
        let event = event.dyn_ref::<CloseEvent>();
        let code = event.map(CloseEvent::code).unwrap_or_default();
        if code == CLOSE_REPLACED {
            let envelope = Envelope::bare(Kind::IdTaken);
            (self.sink)(Input::Signalled { socket: self.id, envelope });
            return;
        }

        let reason = event.map(CloseEvent::reason).unwrap_or_default();
        let meaning = match code {
            CLOSE_ABNORMAL => "the connection was cut".into(),
            CLOSE_RESTART => "the server is stopping or restarting".into(),
            _ if reason.is_empty() => "the server gave no reason".into(),
            _ => server_text(&reason).to_string(),
        };
        self.report_closed(format_args!("closed with code {code}: {meaning}"));
    }

    /// Tells the session that the socket is closed. This may happen more than once, such as for `error` and then
    /// `close`, until the shell has handled the first report and dropped the socket.
    fn report_closed(&self, what_happened: fmt::Arguments<'_>) {
        let was_logged = self.has_logged_end.replace(true);
        if !was_logged {
            warn(what_happened);
        }
        (self.sink)(Input::SocketClosed { socket: self.id });
    }
}

/// The exception is not logged, because it quotes the URL with the token.
fn log_invalid_url(_exception: &JsValue) {
    warn(format_args!("has an invalid URL, or one that this page may not open"));
}

fn warn(what_happened: fmt::Arguments<'_>) {
    LOG.with_borrow_mut(|log| {
        log.warn(
            clock::now(),
            format_args!("a WebSocket to the signalling server {what_happened}"),
        );
    });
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
    Ok(format!(
        "{scheme}{rest}&id={id}&token={token}&version={CLIENT_VERSION}&lease={lease}&{relay}=1"
    ))
}

/// The URL of an HTTP route of the signalling server.
#[cfg(feature = "hooks")]
pub(crate) fn server_route(route: &str) -> Result<String, JsValue> {
    let server = signalling_server()?;
    // `ws` and `wss` become `http` and `https`.
    let base = server.strip_prefix("ws").map_or(server.clone(), |rest| format!("http{rest}"));
    Ok(Url::new_with_base(&format!(".{route}"), &base)?.href())
}

/// The absolute URL of the signalling server, with the scheme in which the page names it.
fn signalling_server() -> Result<String, JsValue> {
    if let Some(substitutes) = substitutes() {
        return Ok(substitutes.signalling.into());
    }
    let server = meta(SIGNALLING_META).unwrap_or_else(|| OWN_SERVER.into());
    Ok(Url::new_with_base(&server, &window().location().href()?)?.href())
}
