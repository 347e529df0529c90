//! A WebSocket to the signalling server that is opened before there is a session, while a player types its name.
//! The session's socket takes it over, and saves the round trips of TCP, TLS and the WebSocket handshake.

use core::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use protocol::limits::SIGNAL_HEARTBEAT;
use protocol::signalling::{Envelope, Kind};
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
    static WAITING: Cell<Option<Preconnection>> = const { Cell::new(None) };
}

struct Preconnection {
    socket: WebSocket,
    /// The event with the server's answer, once it has arrived.
    answer: Rc<Cell<Option<Event>>>,
    _on_message: EventListener,
    _heartbeats: Interval,
    _when_awake: [EventListener; 2],
}

/// Opens a socket, and closes the one that waited before.
pub(super) fn open(url: &str) {
    close();
    // The session reports the error when its own attempt fails.
    let Ok(socket) = WebSocket::new(url) else { return };
    let answer = Rc::new(Cell::new(None));
    let on_message = EventListener::new(&socket, "message", {
        let answer = Rc::clone(&answer);
        move |event| answer.set(Some(event.clone()))
    });

    let heartbeats = Interval::new(HEARTBEAT_MS, {
        let socket = socket.clone();
        let mut sent = 0;
        move || {
            if sent == MAX_HEARTBEATS || socket.ready_state() != WebSocket::OPEN {
                close();
                return;
            }
            sent += 1;
            let heartbeat = signal::encode(&Envelope::bare(Kind::Heartbeat));
            if socket.send_with_str(&heartbeat).is_err() {
                close();
            }
        }
    });

    WAITING.set(Some(Preconnection {
        socket,
        answer,
        _on_message: on_message,
        _heartbeats: heartbeats,
        // After a sleep or a change of network, a socket can be dead and still seem open.
        _when_awake: page_lifecycle::when_awake(close),
    }));
}

/// Takes the waiting socket, and the event with the server's answer if it has arrived. If the socket has another URL or
/// is closing, closes it and returns `None`.
pub(super) fn take(url: &str) -> Option<(WebSocket, Option<Event>)> {
    let Preconnection { socket, answer, .. } = WAITING.take()?;
    if socket.url() == url && socket.ready_state() < WebSocket::CLOSING {
        return Some((socket, answer.take()));
    }
    // `close` throws only for an invalid code or reason, and none is given.
    let _ = socket.close();
    None
}

fn close() {
    // No socket has an empty URL, so this closes the waiting socket.
    take("");
}
