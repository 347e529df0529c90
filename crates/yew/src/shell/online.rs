//! Carries out the commands of a session: with the transport, the browser's network beneath it, and the player's keys.

use std::rc::Rc;

use protocol::id::RoomId;
use protocol::time::Instant;
use room::transport::{Incoming, Output, Transport, WebRtc};
use room::{Command, Config, Input, LinkId};

use super::keys::KeyPair;
use super::net::{Network, Sink};
use super::{clock, identity, web};

/// Everything that a session needs to reach other browsers. The session is saved for as long as the tab is open.
pub struct Online {
    /// The id under which the tab stores its identity and its session.
    stored_as: RoomId,
    transport: Transport,
    network: Network,
    /// The player's key pair, with which the session signs.
    keys: KeyPair,
    /// Receives the results of signing and verifying.
    sink: Sink,
    /// The inputs for the links and sockets that [`Self::page_hides`] has closed.
    lost: Vec<Input>,
}

impl Online {
    /// Reports to `feed`. Marks this tab's identity as in use.
    pub fn new(
        config: &Config,
        stored_as: RoomId,
        keys: KeyPair,
        feed: Rc<dyn Fn(Incoming)>,
    ) -> Self {
        identity::hold(stored_as);
        let webrtc = if web::has_web_rtc() { WebRtc::Available } else { WebRtc::Missing };
        let feed_frame = Rc::clone(&feed);
        let sink: Sink = Rc::new(move |input| feed(Incoming::Input(input)));
        let on_frame = Rc::new(move |socket, bytes| feed_frame(Incoming::Frame { socket, bytes }));
        let network = Network::new(Rc::clone(&sink)).with_frames(on_frame);
        Self {
            stored_as,
            transport: Transport::new(config, webrtc),
            network,
            keys,
            sink,
            lost: Vec::new(),
        }
    }

    /// Carries out a command of the session.
    pub fn carry_out(&mut self, command: Command) {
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
            command => self.transport.carry_out(clock::now(), command),
        }
    }

    /// Passes an event from the browser to the transport, and drops a link or socket that has closed.
    pub fn handle(&mut self, now: Instant, incoming: Incoming) {
        match incoming {
            Incoming::Input(Input::LinkDown { link }) => self.network.drop_link(link),
            Incoming::Input(Input::SocketClosed { socket }) => self.network.drop_socket(socket),
            _ => {}
        }
        self.transport.handle_input(now, incoming);
    }

    /// Forwards the transport's outputs to the network until the transport yields an input for the session.
    pub fn poll_input(&mut self) -> Option<Input> {
        loop {
            match self.transport.poll_output()? {
                Output::Input(input) => return Some(input),
                Output::Command(command) => self.network.carry_out(command),
                Output::Frame { socket, channel, bytes } => {
                    self.network.send_frame(socket, channel, &bytes);
                }
            }
        }
    }

    /// Records that the page's user has acted. See [`Transport::record_action`].
    pub fn record_action(&mut self, now: Instant) {
        self.transport.record_action(now);
    }

    /// The transport.
    #[must_use]
    pub const fn transport(&self) -> &Transport {
        &self.transport
    }

    /// Whether a link goes through the server's relay or a TURN server. The answer about TURN dates from the last call.
    pub fn is_relayed(&self, now: Instant, link: LinkId) -> bool {
        let connection = self.transport.connection(link);
        self.transport.is_relayed(now, link)
            || connection.is_some_and(|it| self.network.is_relayed(it))
    }

    /// Closes the network on `pagehide`, after the session has said goodbye.
    pub fn page_hides(&mut self) {
        identity::release(self.stored_as);
        self.lost.extend(self.network.close_all());
    }

    /// The page is restored from the back/forward cache. Returns the inputs that [`handle`](Self::handle) needs first.
    pub fn page_returns(&mut self) -> Vec<Input> {
        identity::hold(self.stored_as);
        core::mem::take(&mut self.lost)
    }
}
