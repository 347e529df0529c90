//! Runs a [side of the reception](transport::reception) on a signalling socket of its own.
//!
//! The reception is the way into a game by its join code. A *side* is the sans-IO state machine of one participant,
//! such as a newcomer who knocks, or the host who answers.

use core::cell::RefCell;
use std::rc::Rc;

use room::{Input, SocketId};
use seesaw_yew::shell::net::Socket;
use transport::reception::{Action, Heard, Side};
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
    heard: Rc<RefCell<Vec<Heard>>>,
    on_news: Callback<()>,
}

impl<S: Side> ReceptionDriver<S> {
    /// Starts a side. `on_news` is called for each new event, and must cause a call of [`Self::work`].
    pub(crate) fn start(side: S, on_news: Callback<()>) -> Self {
        let heard = Rc::default();
        let report = reporter(&heard, &on_news);
        let alarm = Alarm::new(move || report(Heard::Tick));
        let mut driver = Self { side, socket: None, alarm, heard, on_news };
        driver.work();
        driver
    }

    pub(crate) const fn side(&self) -> &S {
        &self.side
    }

    /// Applies `act` to the side, and then carries out the resulting actions.
    pub(crate) fn tell(&mut self, act: impl FnOnce(&mut S)) {
        act(&mut self.side);
        self.work();
    }

    /// Feeds the pending events to the side, and carries out its actions.
    pub(crate) fn work(&mut self) {
        loop {
            while let Some(action) = self.side.poll_output() {
                self.carry_out(action);
            }

            let mut heard = self.heard.borrow_mut();
            if heard.is_empty() {
                break;
            }
            let next = heard.remove(0);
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
        self.heard.borrow_mut().retain(|heard| *heard == Heard::Tick);
    }

    /// Opens a signalling socket. The side hears of a failure as if the socket had closed.
    fn open_socket(&mut self, peer_id: &str, token: &str) {
        let report = reporter(&self.heard, &self.on_news);
        let sink = Rc::new(move |input| match input {
            Input::Signalled { envelope, .. } => report(Heard::Signal(envelope)),
            _ => report(Heard::Closed),
        });
        // A side has one socket at a time, so any id will do. It does not use the relay, so frames are ignored.
        match Socket::open(SocketId(0), peer_id, token, sink, Rc::new(|_, _| {})) {
            Ok(socket) => self.socket = Some(socket),
            Err(_) => self.heard.borrow_mut().push(Heard::Closed),
        }
    }
}

/// Returns a function that queues an event in `heard`, and then calls `on_news`.
fn reporter(heard: &Rc<RefCell<Vec<Heard>>>, on_news: &Callback<()>) -> impl Fn(Heard) + use<> {
    let heard = Rc::clone(heard);
    let on_news = on_news.clone();
    move |news| {
        heard.borrow_mut().push(news);
        on_news.emit(());
    }
}
