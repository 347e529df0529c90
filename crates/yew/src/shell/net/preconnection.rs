//! A WebSocket to the signalling server that is opened before there is a session, while a player types its name.
//! The session's socket takes it over, and saves the round trips of TCP, TLS and the WebSocket handshake.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use seesaw_protocol::limits::SIGNAL_HEARTBEAT;
use seesaw_protocol::signalling::{Envelope, Kind};
use web_sys::{Event, WebSocket};

use super::signal;
use crate::shell::page_lifecycle;

/// The number of heartbeats sent before the socket is closed: one minute's worth. After that, a page on which nobody
/// joins costs the server nothing.
const MAX_HEARTBEATS: u32 = 12;

#[expect(clippy::cast_possible_truncation, reason = "it is five seconds")]
const HEARTBEAT_MS: u32 = SIGNAL_HEARTBEAT.as_millis() as u32;

thread_local! {
    /// The socket that waits for a session.
    static PRECONNECTION: Cell<Option<Preconnection>> = const { Cell::new(None) };
}

struct Preconnection {
    socket: WebSocket,
    /// The server's latest message, normally its confirmation of the socket. It is replayed to the session.
    server_message: Rc<Cell<Option<Event>>>,
    _on_message: EventListener,
    _heartbeats: Interval,
    _when_awake: [EventListener; 2],
}

/// Opens a socket in advance, and keeps it alive with heartbeats until a session [takes](take) it. Closes any socket
/// that was opened in advance before.
pub(super) fn open(url: &str) {
    close();
    // The session reports the error when its own attempt fails.
    let Ok(socket) = WebSocket::new(url) else { return };
    let server_message = Rc::new(Cell::new(None));
    let on_message = EventListener::new(&socket, "message", {
        let server_message = Rc::clone(&server_message);
        move |event| server_message.set(Some(event.clone()))
    });

    let heartbeats = Interval::new(HEARTBEAT_MS, {
        let socket = socket.clone();
        let mut heartbeats_sent = 0;
        move || {
            if heartbeats_sent == MAX_HEARTBEATS || socket.ready_state() != WebSocket::OPEN {
                close();
                return;
            }
            heartbeats_sent += 1;
            let heartbeat = signal::encode(&Envelope::bare(Kind::Heartbeat));
            if socket.send_with_str(&heartbeat).is_err() {
                close();
            }
        }
    });

    PRECONNECTION.set(Some(Preconnection {
        socket,
        server_message,
        _on_message: on_message,
        _heartbeats: heartbeats,
        // After a sleep or a change of network, a socket can be dead and still seem open.
        _when_awake: page_lifecycle::when_awake(close),
    }));
}

/// Takes the socket that was opened in advance, and the server's message if one has arrived. If the socket has another
/// URL or is closing, closes it and returns `None`.
pub(super) fn take(url: &str) -> Option<(WebSocket, Option<Event>)> {
    let Preconnection { socket, server_message, .. } = PRECONNECTION.take()?;
    if socket.url() == url && socket.ready_state() < WebSocket::CLOSING {
        return Some((socket, server_message.take()));
    }
    // `close` throws only for an invalid code or reason, and none is given.
    let _ = socket.close();
    None
}

fn close() {
    // `take` closes the socket if its URL differs, and no socket has an empty URL.
    take("");
}
