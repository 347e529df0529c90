//! Carries out the commands that leave a transport: with the browser's network and storage, and the player's keys.

use std::rc::Rc;

use gloo::events::EventListener;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Task;
use seesaw_room::transport::{Incoming, Transport, WebRtc};
use seesaw_room::{Command, Config, Input, LinkId};

use super::keys::KeyPair;
use super::net::{Network, Sink};
use super::{identity, page_lifecycle, web};

/// The transport for a session in this browser.
#[must_use]
pub fn transport(config: &Config) -> Transport {
    Transport::new(config, if web::has_web_rtc() { WebRtc::Available } else { WebRtc::Missing })
}

/// The browser, as an [`Engine`](seesaw_room::engine::Engine) needs it. The session is saved for as long as the tab is
/// open.
pub struct Platform {
    /// The id under which the tab stores its identity and its session.
    storage_id: RoomId,
    network: Network,
    /// The player's key pair, with which the session signs.
    keys: KeyPair,
    /// Receives the results of signing and verifying.
    sink: Sink,
    /// The inputs for the links and sockets that [`Self::page_hides`] has closed.
    close_notifications: Vec<Input>,
    _lifecycle_log: [EventListener; 3],
}

impl Platform {
    /// Sets up the I/O, which passes each of its events to `on_incoming`. Marks this tab's identity as in use.
    pub fn new(storage_id: RoomId, keys: KeyPair, on_incoming: Rc<dyn Fn(Incoming)>) -> Self {
        identity::hold(storage_id);
        let on_incoming_frame = Rc::clone(&on_incoming);
        let sink: Sink = Rc::new(move |input| on_incoming(Incoming::Input(input)));
        let on_frame =
            Rc::new(move |socket, bytes| on_incoming_frame(Incoming::Frame { socket, bytes }));
        let network = Network::new(Rc::clone(&sink)).with_frames(on_frame);
        Self {
            storage_id,
            network,
            keys,
            sink,
            close_notifications: Vec::new(),
            _lifecycle_log: page_lifecycle::log_changes(),
        }
    }

    /// Carries out a command or sends a relay frame. If the task is an event, returns it for the caller to show.
    pub fn carry_out<E>(&mut self, task: Task<E>) -> Option<E> {
        match task {
            Task::Command(command) => self.carry_out_command(command),
            Task::Frame { socket, channel, bytes } => {
                self.network.send_frame(socket, channel, &bytes);
            }
            Task::Event(event) => return Some(event),
        }
        None
    }

    /// Drops the link or socket that `incoming` reports as closed. Call this before the transport handles the input.
    pub fn before_input(&mut self, incoming: &Incoming) {
        match *incoming {
            Incoming::Input(Input::LinkDown { link }) => self.network.drop_link(link),
            Incoming::Input(Input::SocketClosed { socket }) => self.network.drop_socket(socket),
            _ => {}
        }
    }

    /// Whether a link goes through the server's relay or a TURN server. TURN is detected asynchronously, so that part
    /// of the result comes from a query that an earlier call has started.
    pub fn is_relayed(&self, transport: &Transport, now: Instant, link: LinkId) -> bool {
        transport.is_relayed(now, link)
            || transport.connection(link).is_some_and(|direct| self.network.is_relayed(direct))
    }

    /// Closes the network and marks the tab's identity as free. Call this on `pagehide`, after the session's goodbye.
    pub fn page_hides(&mut self) {
        identity::release(self.storage_id);
        self.close_notifications.extend(self.network.close_all());
    }

    /// Call this when the page is restored from the back/forward cache. Returns the inputs that report the links and
    /// sockets that [`Self::page_hides`] has closed. Handle these inputs before any others.
    pub fn page_returns(&mut self) -> Vec<Input> {
        identity::hold(self.storage_id);
        core::mem::take(&mut self.close_notifications)
    }

    fn carry_out_command(&mut self, command: Command) {
        let sink = Rc::clone(&self.sink);
        match command {
            Command::Save(bytes) => identity::save_session(self.storage_id, &bytes),
            Command::Sign { statement } => self.keys.sign(&statement, move |signature| {
                sink(Input::Signed { statement, signature });
            }),
            Command::Verify { link, checks } => {
                self.keys
                    .verify(&checks, move |are_valid| sink(Input::Verified { link, are_valid }));
            }
            command => self.network.carry_out(command),
        }
    }
}
