//! The browser's network behind one type, [`Network`]: the signalling WebSocket, the WebRTC peer connections and their
//! data channels.
//!
//! This module makes no decisions. It turns each callback of the browser into an [`Input`] for the session, and carries
//! out each [`Command`] that concerns the network. Dropping a socket, a connection or a channel closes it, and it then
//! reports no more events.

mod call;
mod channel;
mod ice;
mod ice_log;
mod link;
mod offer;
mod preconnection;
mod signal;
mod socket;
mod substitutes;

use std::collections::BTreeMap;
use std::rc::Rc;

use seesaw_protocol::id::Address;
use seesaw_protocol::peer::Channel;
use seesaw_room::{Command, Input, LinkId, SocketId};

pub use ice::{site_has_ice, warm_up};
use link::{ClosingLink, Connection, Link};
pub use offer::prepare as prepare_offer;
pub use socket::Socket;
#[cfg(feature = "hooks")]
pub(crate) use socket::server_route;
pub use substitutes::{Substitutes, set_substitutes, substitutes};

/// The function that takes each [`Input`] of the network, as it happens.
pub type Sink = Rc<dyn Fn(Input)>;

/// The function that takes each binary message of a socket.
pub type FrameSink = Rc<dyn Fn(SocketId, Vec<u8>)>;

/// Opens the socket that a session is going to ask for, with this address and token.
pub fn preconnect(address: Address, token: &str) {
    if let Ok(url) = socket::url(&address.to_peer_id(), token) {
        preconnection::open(&url);
    }
}

/// All open sockets and links.
pub struct Network {
    sink: Sink,
    frame_sink: FrameSink,
    sockets: BTreeMap<SocketId, Socket>,
    links: BTreeMap<LinkId, Link>,
    /// Links that wait for their last messages to leave.
    closing_links: Vec<ClosingLink>,
}

impl Network {
    /// A network with nothing open. It reports to `sink`.
    #[must_use]
    pub fn new(sink: Sink) -> Self {
        Self {
            sink,
            frame_sink: Rc::new(|_, _| {}),
            sockets: BTreeMap::new(),
            links: BTreeMap::new(),
            closing_links: Vec::new(),
        }
    }

    /// Adds a sink for the relay's frames.
    #[must_use]
    pub fn with_frames(self, frame_sink: FrameSink) -> Self {
        Self { frame_sink, ..self }
    }

    /// Sends a relay frame. A frame of the live channel is dropped if the socket's send buffer is too full.
    pub fn send_frame(&self, socket: SocketId, channel: Channel, bytes: &[u8]) {
        if let Some(socket) = self.sockets.get(&socket) {
            socket.send_frame(channel, bytes);
        }
    }

    /// Carries out a command. A failure is reported as the closing of the link or socket.
    pub fn carry_out(&mut self, command: Command) {
        match command {
            Command::OpenSocket { socket: id, address, token } => {
                let sink = Rc::clone(&self.sink);
                let frame_sink = Rc::clone(&self.frame_sink);
                match Socket::open(id, &address.to_peer_id(), &token, sink, frame_sink) {
                    Ok(socket) => drop(self.sockets.insert(id, socket)),
                    Err(_) => (self.sink)(Input::SocketClosed { socket: id }),
                }
            }
            Command::CloseSocket { socket } => self.drop_socket(socket),
            Command::Signal { socket, envelope } => {
                if let Some(socket) = self.sockets.get(&socket) {
                    socket.send(&envelope);
                }
            }
            Command::MakeOffer { link } => self.negotiate(link, offer::take, Link::make_offer),
            Command::MakeAnswer { link, offer } => {
                self.negotiate(link, || None, |link| link.make_answer(&offer));
            }
            Command::TakeAnswer { link, answer } => {
                self.with_link(link, |link| link.set_remote_answer(&answer));
            }
            Command::TakeCandidate { link, candidate } => {
                self.with_link(link, |link| link.add_remote_candidate(&candidate));
            }
            Command::Send { link, channel, bytes } => {
                self.with_link(link, |link| link.send(channel, &bytes));
            }
            Command::Close { link } => self.close(link),
            // The network has nothing to do for these.
            Command::Sign { .. } | Command::Verify { .. } | Command::Save(_) => {}
        }
    }

    /// Whether a link goes through a TURN server. The browser's statistics are asynchronous, so this returns the result
    /// of the last finished query, and starts a new query.
    #[must_use]
    pub fn is_relayed(&self, link: LinkId) -> bool {
        self.links.get(&link).is_some_and(Link::is_relayed)
    }

    /// Drops a link without waiting for its last messages.
    pub fn drop_link(&mut self, link: LinkId) {
        drop(self.links.remove(&link));
    }

    /// Drops a socket.
    pub fn drop_socket(&mut self, socket: SocketId) {
        drop(self.sockets.remove(&socket));
    }

    /// Closes all links and sockets at once, when the page is unloaded. Returns the inputs that report them as closed,
    /// which the session needs if the page is restored from the back/forward cache.
    pub fn close_all(&mut self) -> Vec<Input> {
        self.closing_links.clear();
        let links = core::mem::take(&mut self.links);
        let sockets = core::mem::take(&mut self.sockets);
        let links_down = links.keys().map(|&link| Input::LinkDown { link });
        let sockets_closed = sockets.keys().map(|&socket| Input::SocketClosed { socket });
        links_down.chain(sockets_closed).collect()
    }

    /// Calls `start` to make the WebRTC offer or answer of a link, and first creates the link if it is new. A new link
    /// uses the peer connection from `take_prepared`, if there is one. If no connection can be created, the link is
    /// reported as down.
    fn negotiate(
        &mut self,
        id: LinkId,
        take_prepared: fn() -> Option<Connection>,
        start: impl FnOnce(&Link),
    ) {
        if let Some(link) = self.links.get(&id) {
            start(link);
            return;
        }
        match take_prepared().map_or_else(Connection::new, Ok) {
            Ok(connection) => {
                let link = Link::new(id, connection, &self.sink);
                start(&link);
                self.links.insert(id, link);
            }
            // Browsers refuse when there are too many connections, or while the network is down.
            Err(error) => {
                ice_log::log_failure("create a connection", &error);
                (self.sink)(Input::LinkDown { link: id });
            }
        }
    }

    /// Acts on a link. A command for a link that went down meanwhile does nothing.
    fn with_link(&self, id: LinkId, act: impl FnOnce(&Link)) {
        if let Some(link) = self.links.get(&id) {
            act(link);
        }
    }

    /// Closes a link once its last messages have left. Also frees the links that have finished closing.
    fn close(&mut self, id: LinkId) {
        self.closing_links.retain(|link| !link.is_closed());
        if let Some(link) = self.links.remove(&id) {
            self.closing_links.push(link.close());
        }
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests;
