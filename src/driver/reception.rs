//! Runs a [side of the reception](game::reception) on a signalling socket of its own.
//!
//! The reception is the way into a game by its join code. A *side* is the sans-IO state machine of one participant,
//! such as a newcomer who knocks, or the host who answers.

use core::cell::RefCell;
use std::rc::Rc;

use game::reception::{Action, Heard, Side};
use seesaw_room::{Input, SocketId};
use seesaw_yew::shell::net::Socket;
use yew::Callback;

use crate::browser::alarm::Alarm;
use crate::browser::clock;

/// A side of the reception with its socket. Dropping it closes the socket.
pub(crate) struct ReceptionDriver<S> {
    side: S,
    socket: Option<Socket>,
    /// An alarm rather than a window timer, because a host's tab is hidden while the host sends the code to friends.
    alarm: Alarm,
    /// The pending events, oldest first. Closing the socket discards that socket's events.
    pending_events: Rc<RefCell<Vec<Heard>>>,
    on_event_queued: Callback<()>,
}

impl<S: Side> ReceptionDriver<S> {
    /// Starts a side. `on_event_queued` is called for each new event, and must cause a call of
    /// [`Self::process_events`].
    pub(crate) fn start(side: S, on_event_queued: Callback<()>) -> Self {
        let pending_events = Rc::default();
        let send_event = event_sender(&pending_events, &on_event_queued);
        let alarm = Alarm::new(move || send_event(Heard::Tick));
        let mut driver = Self { side, socket: None, alarm, pending_events, on_event_queued };
        driver.process_events();
        driver
    }

    pub(crate) const fn side(&self) -> &S {
        &self.side
    }

    /// Applies `act` to the side, and then carries out the resulting actions.
    pub(crate) fn update_side(&mut self, act: impl FnOnce(&mut S)) {
        act(&mut self.side);
        self.process_events();
    }

    /// Feeds the pending events to the side, and carries out its actions.
    pub(crate) fn process_events(&mut self) {
        loop {
            while let Some(action) = self.side.poll_output() {
                self.carry_out(action);
            }

            let mut pending_events = self.pending_events.borrow_mut();
            if pending_events.is_empty() {
                break;
            }
            let next = pending_events.remove(0);
            if next == Heard::Tick {
                self.alarm.rang();
            }
            self.side.handle_input(clock::now(), next);
        }
        self.alarm.set(self.side.next_wake(), clock::now());
    }

    fn carry_out(&mut self, action: Action) {
        match action {
            Action::Send(envelope) => {
                if let Some(socket) = &self.socket {
                    socket.send(&envelope);
                }
            }
            Action::Open { id, token } => {
                self.close_socket();
                self.open_socket(&id, &token);
            }
            Action::Close => self.close_socket(),
        }
    }

    /// Closes the socket, and discards its pending events, which the side would attribute to the next socket.
    fn close_socket(&mut self) {
        self.socket = None;
        self.pending_events.borrow_mut().retain(|event| *event == Heard::Tick);
    }

    /// Opens a signalling socket. A failure is reported to the side as a closed socket.
    fn open_socket(&mut self, peer_id: &str, token: &str) {
        let send_event = event_sender(&self.pending_events, &self.on_event_queued);
        let sink = Rc::new(move |input| match input {
            Input::Signalled { envelope, .. } => send_event(Heard::Signal(envelope)),
            Input::ForeignServer => send_event(Heard::ForeignServer),
            Input::NetworkChanged { .. } => send_event(Heard::NetworkChanged),
            _ => send_event(Heard::Closed),
        });
        // A side has one socket at a time, so any id will do. A side does not use the relay, so relay frames are
        // ignored.
        match Socket::open(SocketId(0), peer_id, token, sink, Rc::new(|_, _| {})) {
            Ok(socket) => self.socket = Some(socket),
            Err(_) => self.pending_events.borrow_mut().push(Heard::Closed),
        }
    }
}

/// Returns a function that queues an event in `pending_events`, and then calls `on_event_queued`.
fn event_sender(
    pending_events: &Rc<RefCell<Vec<Heard>>>,
    on_event_queued: &Callback<()>,
) -> impl Fn(Heard) + use<> {
    let pending_events = Rc::clone(pending_events);
    let on_event_queued = on_event_queued.clone();
    move |event| {
        pending_events.borrow_mut().push(event);
        on_event_queued.emit(());
    }
}
