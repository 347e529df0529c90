//! Faults that a test asks for: forged messages, and networks, servers and players that fail.

use game::message::{self, Message};
use practice::{Loopback, Signatures};
use seesaw_protocol::handshake::{Side, Transcript, hash_description, hash_hello};
use seesaw_protocol::id::{Address, PlayerId};
use seesaw_protocol::invitation::InviteCodes;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Hello};
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_room::{Input, LinkId, SocketId};

use super::{Clients, GAME, LiveDelivery};

impl Clients {
    /// Delivers bytes to a client as if they came from the other end of its link to `from`.
    ///
    /// # Panics
    /// The two have no link.
    pub fn forge_bytes(&mut self, from: usize, to: usize, channel: Channel, bytes: Vec<u8>) {
        let link = self.link(to, from).expect("the two are linked");
        self.input(to, Input::Received { link, channel, bytes });
    }

    /// Delivers a message to a client as if it came from the other end of its link to `from`.
    ///
    /// # Panics
    /// The two have no link, or the message is too long to be encoded.
    pub fn forge(&mut self, from: usize, to: usize, channel: Channel, message: &Message) {
        let bytes = message::encode(message).expect("a test's message is small");
        self.forge_bytes(from, to, channel, bytes);
    }

    /// Opens a link from a mute client to `to`, without the mute client's session dialling. `to` then waits for a
    /// hello, which [`Self::greet`] sends.
    ///
    /// # Panics
    /// If `to` does not answer.
    pub fn dial(&mut self, client: usize, to: usize) {
        let player = self.clients[client].config.player();
        let payload = Payload {
            connection_id: Some("dialled".into()),
            sdp: Some(Loopback::description(client, LinkId(u32::MAX))),
            ..Payload::default()
        };
        let src = Some(Address::Player { room: GAME, player }.to_peer_id());
        let envelope = Envelope { src, payload: Some(payload), ..Envelope::bare(Kind::Offer) };
        self.input(to, Input::Signalled { socket: SocketId(1), envelope });
        let link = self.link(to, client).expect("an offer is answered");
        self.input(to, Input::LinkUp { link });
    }

    /// Performs the handshake with `to` on behalf of a mute client: sends `hello`, and a proof signed with the client's
    /// key. The client's session is removed, because it would close the link on seeing the effects of the forgeries.
    ///
    /// # Panics
    /// The two have no open link.
    pub fn greet(&mut self, client: usize, to: usize, hello: &Hello) {
        self.vanish(client);
        let link = self.link(to, client).expect("the two are linked");
        let (offerer, sdp) = self.loopback.descriptions(client, to).expect("the two are linked");
        let theirs = self.clients[to].sent.iter().rev().find_map(|sent| match &sent.message {
            Message::Room(RoomMessage::Hello(hello)) if sent.link == link => {
                Some(hash_hello(hello))
            }
            _ => None,
        });
        let mut hellos = [hash_hello(hello), theirs.expect("the other side has sent a hello")];
        let mut side = Side::Offerer;
        if offerer != client {
            hellos.reverse();
            side = Side::Answerer;
        }
        let [offer, answer] = sdp.map(|sdp| hash_description(&sdp));
        let [offerers_hello, answerers_hello] = hellos;
        let transcript = Transcript { offer, answer, offerers_hello, answerers_hello };
        let signer = self.clients[client].signer;
        let statement = transcript.statement(side);
        let signature = (self.signatures.sign)(signer, statement);
        let code = self.clients[client].config.invitation.code;
        let invitation = InviteCodes::new(code).prove(statement);
        let proof = Message::Room(RoomMessage::Proof { signature, invitation });
        self.forge(client, to, Channel::Control, &Message::Room(RoomMessage::Hello(hello.clone())));
        // The hello alone may be refused.
        if self.link(to, client).is_some() {
            self.forge(client, to, Channel::Control, &proof);
        }
    }

    /// Removes a client without a word: it handles nothing more, and its peers are not told.
    pub fn vanish(&mut self, client: usize) {
        self.clients[client].vanished = true;
        self.lose_sockets(client);
    }

    /// A client's page sleeps, as on a locked phone: it handles nothing until [`Self::wake_up`].
    pub fn fall_asleep(&mut self, client: usize) {
        self.clients[client].asleep = Some(Vec::new());
    }

    /// Wakes a sleeping client. It first gets the overdue tick, and then the inputs that arrived while it slept.
    pub fn wake_up(&mut self, client: usize) {
        let waiting = self.clients[client].asleep.take().unwrap_or_default();
        self.handle(client, Input::Tick);
        for queued in waiting {
            self.handle(client, queued);
        }
        self.settle();
    }

    /// Closes a client's sockets at the signalling server.
    pub fn drop_sockets(&mut self, client: usize) {
        self.loopback.drop_sockets(client, true);
        self.settle();
    }

    /// Closes a client's sockets at the signalling server, and the client is not told, as if a router had
    /// forgotten its connections.
    pub fn lose_sockets(&mut self, client: usize) {
        self.loopback.drop_sockets(client, false);
    }

    /// Breaks a client's connections to the signalling server. Only the client notices.
    pub fn half_close_sockets(&mut self, client: usize) {
        self.loopback.half_close_sockets(client);
        self.settle();
    }

    /// A client loses its network, until [`Self::restore_network`].
    pub fn lose_network(&mut self, client: usize) {
        self.offline.insert(client);
        self.drop_sockets(client);
    }

    /// A client that lost its network has it again.
    pub fn restore_network(&mut self, client: usize) {
        self.offline.remove(&client);
    }

    /// Partitions the network: from now on no message passes between `group` and the other clients. All of them still
    /// reach the signalling server. An empty group ends the partition.
    pub fn part(&mut self, group: &[usize]) {
        self.partitioned = group.iter().copied().collect();
    }

    /// Cuts the path between two clients, until ICE is restarted on their link.
    pub fn cut_path(&mut self, client: usize, other: usize) {
        self.cut_path = Some((client, other));
    }

    /// From now on no connection between two clients comes up. Open ones stay.
    pub fn block_paths(&mut self) {
        self.paths_blocked = true;
    }

    /// From now on the server alters the session descriptions that it forwards, like a man in the middle who
    /// substitutes certificates.
    pub fn swap_descriptions(&mut self) {
        self.server_swaps = true;
    }

    /// From now on all clients sign and verify like this.
    pub fn set_signatures(&mut self, signatures: Signatures) {
        self.signatures = signatures;
    }

    /// From now on no new socket to the signalling server opens. Open ones stay.
    pub fn stop_server(&mut self) {
        self.server_down = true;
    }

    /// From now on the network treats messages on live channels like this.
    pub fn set_live_delivery(&mut self, live: LiveDelivery) {
        self.live = live;
    }

    /// From now on a player's end of a new link opens only after the peer's first message has
    /// arrived on it.
    pub fn open_links_late(&mut self, player: PlayerId) {
        self.opens_late = Some(player);
    }

    /// From now on a client's handshakes name this version of the protocol.
    pub fn set_version(&mut self, client: usize, version: u32) {
        self.clients[client].version = Some(version);
    }
}
