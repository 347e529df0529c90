//! From a dial at an address to open channels: what the signalling server reports, and the exchange
//! of offers, answers and candidates through it.

use alloc::format;
use alloc::string::String;

use protocol::handshake::Side;
use protocol::id::Address;
use protocol::peer::{Channel, Message};
use protocol::signalling::{Candidate, Description, Envelope, Kind, Payload};
use protocol::time::Instant;

use super::Session;
use super::discovery::DialEnd;
use super::links::{Link, RemoteCandidate};
use super::role::Role;
use crate::input::{LinkId, SocketId};
use crate::output::Command;
use crate::signalling::Notice;
use crate::snapshot::Ending;

/// The longest name of a connection that a peer may choose, in bytes. `PeerJS` chooses names of 14
/// bytes, and this crate at most 19. An offer with a longer name is ignored.
const CONNECTION_BYTES: usize = 64;

impl Session {
    /// Begins a link to the player or host at an address, with an offer. Returns `None` if there is
    /// no socket to send it through, or no room for a link.
    pub(super) fn dial(&mut self, now: Instant, address: Address) -> Option<LinkId> {
        let socket = self.signalling.own()?;
        let id = self.allocate_link(now)?;
        let connection = format!("dc_{}-{}", self.me.incarnation, id.0);
        self.links.insert(id, Link::new(Side::Offerer, address, socket, connection, now));
        self.outbox.command(Command::MakeOffer { link: id });
        Some(id)
    }

    /// The id of a new link. If all links are in use, the oldest attempt of a stranger is closed,
    /// because anybody who knows the game's id can make offers.
    fn allocate_link(&mut self, now: Instant) -> Option<LinkId> {
        if let Some(id) = self.links.allocate_id() {
            return Some(id);
        }
        let state = self.replicated.state();
        let is_strangers = |link: &Link| {
            let player = link.address().player();
            let is_member = player.is_some_and(|player| state.is_member(player));
            link.is_attempt() && !link.is_offerer() && !is_member
        };
        let oldest = self.links.find(&is_strangers)?;
        self.close_link(now, oldest);
        self.links.allocate_id()
    }

    /// A message arrived on a signalling socket.
    pub(super) fn handle_signalling(
        &mut self,
        now: Instant,
        socket: SocketId,
        envelope: Envelope<Payload>,
    ) {
        if !self.signalling.knows(socket) {
            return;
        }
        match self.signalling.handle_message(now, socket, envelope) {
            Notice::Nothing => {}
            // A session with links needs no server, so it goes on even if its address is taken. Without
            // a link, another tab has most likely taken over the player.
            Notice::AddressTaken if self.links.established().is_empty() => {
                self.end(Ending::Replaced);
            }
            Notice::AddressTaken => {}
            Notice::HostAddressTaken(index) => {
                let address = Address::Host { game: self.game, index };
                let is_dial = |link: &Link| link.is_attempt() && link.address() == address;
                if self.links.find_all(&is_dial).is_empty() {
                    self.dial(now, address);
                }
            }
            Notice::FromPeer(envelope) => self.handle_peer_signal(now, socket, envelope),
        }
    }

    fn handle_peer_signal(&mut self, now: Instant, socket: SocketId, envelope: Envelope<Payload>) {
        let Some(from) = envelope.src.as_deref().and_then(|src| src.parse::<Address>().ok()) else {
            return;
        };
        if from.game() != self.game || from.player() == Some(self.me.player) {
            return;
        }
        let payload = envelope.payload.unwrap_or_default();
        let connection = payload.connection_id.unwrap_or_default();
        match envelope.kind {
            Kind::Offer => {
                if let Some(offer) = payload.sdp {
                    let proof = payload.msg.as_deref();
                    self.handle_offer(now, socket, from, connection, offer, proof);
                }
            }
            Kind::Answer => {
                let id = self.links.named(from, &connection);
                if let (Some(id), Some(answer)) = (id, payload.sdp) {
                    self.handle_answer(id, answer, payload.msg.as_deref());
                }
            }
            Kind::Candidate => {
                let id = self.links.named(from, &connection);
                if let (Some(id), Some(candidate)) = (id, payload.candidate) {
                    self.handle_candidate(now, id, candidate);
                }
            }
            Kind::Expire | Kind::Leave => self.handle_absence(now, from),
            _ => {}
        }
    }

    /// A player dials, or restarts ICE on a link that it has dialled. A later offer from the same
    /// address replaces one that is still being answered.
    fn handle_offer(
        &mut self,
        now: Instant,
        socket: SocketId,
        from: Address,
        connection: String,
        offer: Description,
        proof: Option<&str>,
    ) {
        let Some(player) = from.player().filter(|_| connection.len() <= CONNECTION_BYTES) else {
            return;
        };
        if let Some(id) = self.links.named(from, &connection)
            && let Some(link) = self.links.get_mut(id)
            && !link.is_offerer()
            && !link.is_negotiating()
        {
            if link.accept_description(&offer.sdp, proof) {
                link.answer_restart(socket);
                self.outbox.command(Command::MakeAnswer { link: id, offer });
            }
            return;
        }
        let is_admitted = if self.state().is_member(player) {
            self.links.account(now, player).admit_offer(now)
        } else {
            self.strangers.take(now, 1)
        };
        if !is_admitted {
            return;
        }
        let is_replaced =
            |link: &Link| !link.is_offerer() && link.address() == from && link.is_negotiating();
        for id in self.links.find_all(&is_replaced) {
            self.close_link(now, id);
        }
        let Some(id) = self.allocate_link(now) else { return };
        let mut link = Link::new(Side::Answerer, from, socket, connection, now);
        link.accept_description(&offer.sdp, None);
        self.links.insert(id, link);
        self.outbox.command(Command::MakeAnswer { link: id, offer });
    }

    fn handle_answer(&mut self, id: LinkId, answer: Description, proof: Option<&str>) {
        let Some(link) = self.links.get_mut(id) else { return };
        if link.negotiation_mut().is_answered() || !link.accept_description(&answer.sdp, proof) {
            return;
        }
        if let Some(peer) = link.peer_mut() {
            // ICE was restarted, and the peer may be about to give the link up. So the next ping is due at once.
            peer.liveness.forget_pings();
        }
        let candidates = link.negotiation_mut().answer();
        self.outbox.command(Command::TakeAnswer { link: id, answer });
        for candidate in candidates {
            self.outbox.command(Command::TakeCandidate { link: id, candidate });
        }
    }

    fn handle_candidate(&mut self, now: Instant, id: LinkId, candidate: Candidate) {
        let Some(link) = self.links.get_mut(id) else { return };
        let is_needed = link.is_negotiating();
        match link.negotiation_mut().pass_remote(candidate) {
            RemoteCandidate::Add(candidate) => {
                self.outbox.command(Command::TakeCandidate { link: id, candidate });
            }
            RemoteCandidate::TooMany if is_needed => self.close_link(now, id),
            // Browsers go on to gather candidates on a link that is up.
            RemoteCandidate::TooMany | RemoteCandidate::Held => {}
        }
    }

    /// The server reports that nobody is registered at an address: the offers to it have failed.
    fn handle_absence(&mut self, now: Instant, address: Address) {
        let has_failed =
            |link: &Link| link.is_offerer() && link.address() == address && !link.is_answered();
        for id in self.links.find_all(&has_failed) {
            self.close_link(now, id);
        }
    }

    /// Gives up the offers whose socket is gone, and that nobody has answered. They may never have reached the
    /// server, and would keep this player from dialling the same address again.
    pub(super) fn close_lost_offers(&mut self, now: Instant) {
        let signalling = &self.signalling;
        let is_lost = |link: &Link| !link.is_answered() && !signalling.knows(link.socket());
        for id in self.links.find_all(&is_lost) {
            self.end_dial(id, DialEnd::Lost);
            self.close_link(now, id);
        }
    }

    /// This side's description of a link is ready.
    pub(super) fn handle_described(&mut self, id: LinkId, description: Description) {
        let Some(link) = self.links.get_mut(id) else { return };
        let msg = link.describe(&description.sdp);
        let kind = if link.is_offerer() { Kind::Offer } else { Kind::Answer };
        let payload = Payload { sdp: Some(description), msg, ..Payload::default() };
        self.outbox.command(link.signal(kind, payload));
        for candidate in link.negotiation_mut().describe() {
            self.outbox.command(link.signal_candidate(candidate));
        }
    }

    /// A candidate of this side is ready. It is sent as it comes (RFC 8838), but after the description.
    pub(super) fn handle_gathered(&mut self, id: LinkId, candidate: Candidate) {
        let Some(link) = self.links.get_mut(id) else { return };
        if let Some(candidate) = link.negotiation_mut().pass_own(candidate) {
            self.outbox.command(link.signal_candidate(candidate));
        }
    }

    /// Both channels of a link are open.
    pub(super) fn handle_link_up(&mut self, now: Instant, id: LinkId) {
        let hello = self.hello(id);
        let link = self.links.get_mut(id);
        let Some(early) = link.and_then(|link| link.open(now, &hello)) else { return };
        self.outbox.send(id, Message::Hello(hello));
        for bytes in early {
            self.take_message(now, id, Channel::Control, &bytes);
        }
    }

    /// A link was closed by the peer, or is lost. Messages that arrived before are handled first, even if
    /// their signatures are still being verified: a player that leaves sends its last presses with them.
    pub(super) fn handle_link_down(&mut self, now: Instant, id: LinkId) {
        match self.links.get_mut(id).and_then(Link::unverified_mut) {
            Some(unverified) => unverified.record_link_down(),
            None => self.drop_link(now, id),
        }
    }

    /// Closes a link.
    pub(super) fn close_link(&mut self, now: Instant, id: LinkId) {
        self.outbox.close(id);
        self.drop_link(now, id);
    }

    /// A link is closed or lost.
    pub(super) fn drop_link(&mut self, now: Instant, id: LinkId) {
        let Some(link) = self.links.remove(id) else { return };
        if self.role.host_link() == Some(id) {
            self.lose_host(now, &link);
        } else if let Role::Host(hosting) = &mut self.role {
            if let Some(peer) = link.peer().filter(|peer| !peer.said_goodbye) {
                hosting.record_loss(peer.player());
            }
            self.update_presence(now);
        } else {
            self.end_dial(id, link.failure());
        }
    }
}
