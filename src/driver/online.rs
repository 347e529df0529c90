//! The backend of a game with people: the transport, the browser's network beneath it, and the player's keys.

use std::rc::Rc;

use game::{Command, Config, Input, LinkId};
use protocol::id::GameId;
use protocol::time::Instant;
use transport::{Incoming, Output, Transport, WebRtc};

use crate::browser::keys::KeyPair;
use crate::browser::{self, address, clock};
use crate::memory::identity;
use crate::net::{Network, Sink};
use crate::view_model::Obstacle;

/// Everything that a session needs to play with other browsers. The session is saved for as long as the tab is open.
pub(crate) struct Online {
    /// The game under which the session is stored.
    game: GameId,
    transport: Transport,
    network: Network,
    /// The player's key pair, with which the session signs.
    keys: KeyPair,
    /// Receives the results of signing and verifying.
    sink: Sink,
}

impl Online {
    /// Reports to `feed`. Marks this tab's identity in the game as in use.
    pub(crate) fn new(config: &Config, keys: KeyPair, feed: Rc<dyn Fn(Incoming)>) -> Self {
        let game = config.invitation.game;
        identity::hold(game);
        let webrtc = if browser::has_web_rtc() { WebRtc::Available } else { WebRtc::Missing };
        let feed_frame = Rc::clone(&feed);
        let sink: Sink = Rc::new(move |input| feed(Incoming::Input(input)));
        let on_frame = Rc::new(move |socket, bytes| feed_frame(Incoming::Frame { socket, bytes }));
        let network = Network::new(Rc::clone(&sink)).with_frames(on_frame);
        Self { game, transport: Transport::new(config, webrtc), network, keys, sink }
    }

    /// Carries out a command of the session.
    pub(crate) fn carry_out(&mut self, command: Command) {
        let sink = Rc::clone(&self.sink);
        match command {
            Command::Save(bytes) => identity::save_session(self.game, &bytes),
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
    pub(crate) fn handle(&mut self, now: Instant, incoming: Incoming) {
        match incoming {
            Incoming::Input(Input::LinkDown { link }) => self.network.drop_link(link),
            Incoming::Input(Input::SocketClosed { socket }) => self.network.drop_socket(socket),
            _ => {}
        }
        self.transport.handle_input(now, incoming);
    }

    /// Forwards the transport's outputs to the network until the transport yields an input for the session.
    pub(crate) fn poll_input(&mut self) -> Option<Input> {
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

    pub(crate) const fn transport(&self) -> &Transport {
        &self.transport
    }

    /// Whether a link goes through the server's relay or a TURN server. The answer about TURN dates from the last call.
    pub(crate) fn is_relayed(&self, now: Instant, link: LinkId) -> bool {
        let connection = self.transport.connection(link);
        self.transport.is_relayed(now, link)
            || connection.is_some_and(|it| self.network.is_relayed(it))
    }

    /// The known reason why this page may fail to reach others, if any.
    pub(crate) fn obstacle(&self) -> Option<Obstacle> {
        match (self.transport.has_relay()?, self.transport.webrtc()) {
            (true, _) => None,
            (false, WebRtc::Silent | WebRtc::Missing) => Some(Obstacle::NoWebRtc),
            (false, WebRtc::Available) if address::wants_relay() => Some(Obstacle::RelayWanted),
            (false, WebRtc::Available) => Some(Obstacle::NoRelay),
        }
    }

    /// Closes the network on `pagehide`. Returns the inputs that the transport needs if the page is restored.
    pub(crate) fn page_hides(&mut self) -> Vec<Input> {
        identity::release(self.game);
        self.network.close_all()
    }

    /// Marks the identity as in use again, after the page is restored from the back/forward cache.
    pub(crate) fn page_returns(&self) {
        identity::hold(self.game);
    }
}
