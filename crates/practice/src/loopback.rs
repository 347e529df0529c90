//! A network in memory that joins sessions of one process: signalling, and connections between
//! sessions, without loss or delay and in order.
//!
//! A shell hands each [`Command`] of a session to [`Loopback::carry_out`], and feeds the sessions
//! with what [`Loopback::poll_input`] returns. [`Practice`](crate::Practice) does so for bots in the
//! app; `sessions::Clients` does so for tests, and adds faults.

use std::collections::VecDeque;

use seesaw_protocol::id::Address;
use seesaw_protocol::signalling::{Description, Envelope, Kind, Payload};
use seesaw_room::{Command, Input, LinkId, SocketId};

/// One client's end of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct End {
    client: usize,
    link: LinkId,
}

/// A client's socket to the signalling server, registered under an address.
#[derive(Clone, Copy, Debug)]
struct Socket {
    client: usize,
    id: SocketId,
    address: Address,
}

/// The network. The caller chooses the clients' numbers.
///
/// All collections are plain lists, because a few dozen sessions put at most a hundred entries in each.
#[derive(Clone, Debug, Default)]
pub struct Loopback {
    sockets: Vec<Socket>,
    connections: Vec<[End; 2]>,
    /// Inputs on their way to a client, the next one first.
    inputs: VecDeque<(usize, Input)>,
}

impl Loopback {
    /// Carries out what a client's session asks of the network. Other commands are ignored.
    #[doc(alias = "execute")]
    pub fn carry_out(&mut self, client: usize, command: Command) {
        match command {
            Command::OpenSocket { socket, address, .. } => self.open(client, socket, address),
            Command::CloseSocket { socket } => {
                self.sockets.retain(|held| (held.client, held.id) != (client, socket));
            }
            Command::Signal { socket, envelope } => self.relay(client, socket, envelope),
            Command::MakeOffer { link } => self.describe(End { client, link }),
            Command::MakeAnswer { link, offer } => {
                let end = End { client, link };
                // An offer on a link that is connected restarts ICE, which changes nothing here.
                if let Some(offerer) = End::described(&offer)
                    && self.other(end).is_none()
                {
                    self.connections.push([offerer, end]);
                }
                self.describe(end);
            }
            Command::TakeAnswer { link, .. } => self.link_up(End { client, link }),
            Command::Send { link, channel, bytes } => {
                if let Some(End { client, link }) = self.other(End { client, link }) {
                    self.post(client, Input::Received { link, channel, bytes: bytes.into_vec() });
                }
            }
            Command::Close { link } => self.close(End { client, link }),
            // The network needs no candidates and gathers none.
            Command::TakeCandidate { .. }
            | Command::Sign { .. }
            | Command::Verify { .. }
            | Command::Save(_) => {}
        }
    }

    /// Adds an input for a client after all others that are on their way.
    pub fn post(&mut self, client: usize, input: Input) {
        self.inputs.push_back((client, input));
    }

    /// The next input, and the client that must handle it. The caller carries out the client's
    /// outputs before it asks for another one.
    pub fn poll_input(&mut self) -> Option<(usize, Input)> {
        self.inputs.pop_front()
    }

    /// The id by which `client` knows its latest connection to `other`. `None` if the two have no connection, or have
    /// not yet exchanged offer and answer.
    #[must_use]
    pub fn link(&self, client: usize, other: usize) -> Option<LinkId> {
        self.connections.iter().rev().find_map(|[a, b]| match (a.client, b.client) {
            ends if ends == (client, other) => Some(a.link),
            ends if ends == (other, client) => Some(b.link),
            _ => None,
        })
    }

    /// The latest connection between two clients: the client that made the offer, and the session
    /// descriptions of the offer and of the answer.
    #[must_use]
    pub fn descriptions(&self, client: usize, other: usize) -> Option<(usize, [String; 2])> {
        let between = |[a, b]: &&[End; 2]| {
            (a.client, b.client) == (client, other) || (b.client, a.client) == (client, other)
        };
        let ends = self.connections.iter().rev().find(between)?;
        Some((ends[0].client, ends.map(End::to_text)))
    }

    /// Makes the server forget a client's sockets. If `told`, the client gets an [`Input::SocketClosed`] for each.
    pub fn drop_sockets(&mut self, client: usize, told: bool) {
        let dropped: Vec<_> =
            self.sockets.extract_if(.., |socket| socket.client == client).collect();
        if told {
            for Socket { id: socket, .. } in dropped {
                self.post(client, Input::SocketClosed { socket });
            }
        }
    }

    /// A client's connections to the server break, and only the client notices: to the server its
    /// sockets are still open.
    pub fn half_close_sockets(&mut self, client: usize) {
        let held = self.sockets.iter().filter(|socket| socket.client == client);
        let ids: Vec<_> = held.map(|socket| socket.id).collect();
        for socket in ids {
            self.post(client, Input::SocketClosed { socket });
        }
    }

    fn open(&mut self, client: usize, id: SocketId, address: Address) {
        let held = self.sockets.iter_mut().find(|held| held.address == address);
        let kind = match held {
            // As `PeerServer` does with a client that comes back: the new socket takes the place of
            // the old one, and the client is not told.
            Some(held) if held.client == client => {
                held.id = id;
                return;
            }
            Some(_) => Kind::IdTaken,
            None => {
                self.sockets.push(Socket { client, id, address });
                Kind::Open
            }
        };
        self.post(client, Input::Signalled { socket: id, envelope: Envelope::bare(kind) });
    }

    fn holder(&self, address: Address) -> Option<Socket> {
        self.sockets.iter().find(|held| held.address == address).copied()
    }

    /// Delivers a message to the socket that holds its destination. An offer to an address that no
    /// socket holds comes back as expired.
    fn relay(&mut self, client: usize, id: SocketId, envelope: Envelope<Payload>) {
        let sender = self.sockets.iter().find(|held| (held.client, held.id) == (client, id));
        let Some(&sender) = sender else { return };
        let dst = envelope.dst.as_deref().and_then(|dst| dst.parse().ok());
        let holder = dst.and_then(|address| self.holder(address));
        if let Some(Socket { client, id: socket, .. }) = holder {
            let envelope = Envelope { src: Some(sender.address.to_peer_id()), ..envelope };
            self.post(client, Input::Signalled { socket, envelope });
        } else if envelope.kind == Kind::Offer {
            let envelope = Envelope { src: envelope.dst, ..Envelope::bare(Kind::Expire) };
            self.post(client, Input::Signalled { socket: id, envelope });
        }
    }

    /// Gives a client its session description. It names only the client and the link, which is all that the peer needs.
    fn describe(&mut self, end: End) {
        let description = Self::description(end.client, end.link);
        self.post(end.client, Input::Described { link: end.link, description });
    }

    /// The session description of a client for one of its links.
    #[must_use]
    pub fn description(client: usize, link: LinkId) -> Description {
        Description { kind: String::new(), sdp: End { client, link }.to_text() }
    }

    fn link_up(&mut self, end: End) {
        if let Some(other) = self.other(end) {
            for End { client, link } in [other, end] {
                self.post(client, Input::LinkUp { link });
            }
        }
    }

    fn close(&mut self, end: End) {
        if let Some(End { client, link }) = self.other(end) {
            self.connections.retain(|ends| !ends.contains(&end));
            self.post(client, Input::LinkDown { link });
        }
    }

    /// The client at the other end of a client's link.
    #[must_use]
    pub fn peer(&self, client: usize, link: LinkId) -> Option<usize> {
        self.other(End { client, link }).map(|end| end.client)
    }

    fn other(&self, end: End) -> Option<End> {
        self.connections.iter().find_map(|&[a, b]| match end {
            _ if end == a => Some(b),
            _ if end == b => Some(a),
            _ => None,
        })
    }
}

/// An end is written as the numbers of its client and its link.
impl End {
    fn to_text(self) -> String {
        format!("{} {}", self.client, self.link.0)
    }

    fn described(description: &Description) -> Option<Self> {
        let (client, link) = description.sdp.split_once(' ')?;
        Some(Self { client: client.parse().ok()?, link: LinkId(link.parse().ok()?) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use seesaw_protocol::id::{PlayerId, RoomId};
    use seesaw_protocol::peer::Channel;

    const GAME: RoomId = RoomId::from_random(77);

    fn open(loopback: &mut Loopback, client: usize, address: Address) -> Kind {
        let token = String::new();
        let open = Command::OpenSocket { socket: SocketId(1), address, token };
        loopback.carry_out(client, open);
        match loopback.poll_input() {
            Some((told, Input::Signalled { envelope, .. })) if told == client => envelope.kind,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn an_address_belongs_to_one_socket_at_a_time() {
        let mut loopback = Loopback::default();
        let address = Address::Host { room: GAME, index: 0 };
        assert_eq!(open(&mut loopback, 0, address), Kind::Open);
        assert_eq!(open(&mut loopback, 1, address), Kind::IdTaken);
        loopback.carry_out(0, Command::CloseSocket { socket: SocketId(1) });
        assert_eq!(open(&mut loopback, 1, address), Kind::Open);
        loopback.drop_sockets(1, true);
        let closed = Input::SocketClosed { socket: SocketId(1) };
        assert_eq!(loopback.poll_input(), Some((1, closed)));
        assert_eq!(open(&mut loopback, 0, address), Kind::Open);
    }

    #[test]
    fn an_offer_to_an_address_that_nobody_holds_expires() {
        let mut loopback = Loopback::default();
        let [here, there] =
            [1, 2].map(|bits| Address::Player { room: GAME, player: PlayerId::from_random(bits) });
        open(&mut loopback, 0, here);
        let dst = Some(there.to_peer_id());
        let envelope = Envelope { dst: dst.clone(), ..Envelope::bare(Kind::Offer) };
        loopback.carry_out(0, Command::Signal { socket: SocketId(1), envelope });
        let expired = Envelope { src: dst, ..Envelope::bare(Kind::Expire) };
        let told = Input::Signalled { socket: SocketId(1), envelope: expired };
        assert_eq!(loopback.poll_input(), Some((0, told)));
    }

    #[test]
    fn a_closed_connection_carries_nothing_more() {
        let mut loopback = Loopback::default();
        let link = LinkId(4);
        let theirs = LinkId(9);
        loopback.carry_out(0, Command::MakeOffer { link });
        let Some((0, Input::Described { description: offer, .. })) = loopback.poll_input() else {
            panic!("an offer is described to the client that makes it");
        };
        loopback.carry_out(1, Command::MakeAnswer { link: theirs, offer });
        assert_eq!(loopback.link(0, 1), Some(link));
        assert_eq!(loopback.link(1, 0), Some(theirs));
        loopback.poll_input();

        let send = Command::Send { link: theirs, channel: Channel::Live, bytes: vec![7].into() };
        let received = Input::Received { link, channel: Channel::Live, bytes: vec![7] };
        loopback.carry_out(1, send.clone());
        assert_eq!(loopback.poll_input(), Some((0, received)));
        loopback.carry_out(0, Command::Close { link });
        assert_eq!(loopback.poll_input(), Some((1, Input::LinkDown { link: theirs })));
        loopback.carry_out(1, send);
        assert_eq!(loopback.poll_input(), None);
        assert_eq!(loopback.link(0, 1), None);
    }
}
