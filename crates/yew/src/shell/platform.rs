//! Carries out the commands that leave a transport: with the browser's network and storage, and the player's keys.

use std::rc::Rc;

use protocol::id::RoomId;
use protocol::time::Instant;
use room::engine::Task;
use room::transport::{Incoming, Transport, WebRtc};
use room::{Command, Config, Input, LinkId};

use super::keys::KeyPair;
use super::net::{Network, Sink};
use super::{identity, web};

/// The transport for a session in this browser.
#[must_use]
pub fn transport(config: &Config) -> Transport {
    Transport::new(config, if web::has_web_rtc() { WebRtc::Available } else { WebRtc::Missing })
}

/// The browser, as an [`Engine`](room::engine::Engine) needs it. The session is saved for as long as the tab is open.
pub struct Platform {
    /// The id under which the tab stores its identity and its session.
    stored_as: RoomId,
    network: Network,
    /// The player's key pair, with which the session signs.
    keys: KeyPair,
    /// Receives the results of signing and verifying.
    sink: Sink,
    /// The inputs for the links and sockets that [`Self::page_hides`] has closed.
    lost: Vec<Input>,
}

impl Platform {
    /// Reports to `feed`. Marks this tab's identity as in use.
    pub fn new(stored_as: RoomId, keys: KeyPair, feed: Rc<dyn Fn(Incoming)>) -> Self {
        identity::hold(stored_as);
        let feed_frame = Rc::clone(&feed);
        let sink: Sink = Rc::new(move |input| feed(Incoming::Input(input)));
        let on_frame = Rc::new(move |socket, bytes| feed_frame(Incoming::Frame { socket, bytes }));
        let network = Network::new(Rc::clone(&sink)).with_frames(on_frame);
        Self { stored_as, network, keys, sink, lost: Vec::new() }
    }

    /// Carries out a task. An event is handed back, because only the page can show it.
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

    /// Whether a link goes through the server's relay or a TURN server. The answer about TURN dates from the last call.
    pub fn is_relayed(&self, transport: &Transport, now: Instant, link: LinkId) -> bool {
        transport.is_relayed(now, link)
            || transport.connection(link).is_some_and(|direct| self.network.is_relayed(direct))
    }

    /// Closes the network on `pagehide`, after the session has said goodbye.
    pub fn page_hides(&mut self) {
        identity::release(self.stored_as);
        self.lost.extend(self.network.close_all());
    }

    /// The page is restored from the back/forward cache. Returns the inputs that the engine needs first.
    pub fn page_returns(&mut self) -> Vec<Input> {
        identity::hold(self.stored_as);
        core::mem::take(&mut self.lost)
    }

    fn carry_out_command(&mut self, command: Command) {
        let sink = Rc::clone(&self.sink);
        match command {
            Command::Save(bytes) => identity::save_session(self.stored_as, &bytes),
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
