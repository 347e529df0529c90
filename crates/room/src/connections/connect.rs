//! From a dial at an address to open channels: what the signalling server reports, and the exchange
//! of offers, answers and candidates through it.

use alloc::vec::Vec;

use protocol::handshake::Side;
use protocol::id::{Address, PlayerId};
use protocol::signalling::{Candidate, Description, Envelope, Kind, Payload};
use protocol::time::Instant;

use super::negotiation::RemoteCandidate;
use super::signalling::{Notice, SIGN_OF_LIFE};
use super::{Connections, Event, Failure, Link};
use crate::input::{LinkId, SocketId};
use crate::limits;
use crate::outbox::Outbox;
use crate::output::Command;
use crate::state::RoomState;
use crate::token_bucket::TokenBucket;

/// The longest name of a connection that a peer may choose, in bytes. `PeerJS` chooses names of 14
/// bytes, and this crate at most 19. An offer with a longer name is ignored.
const CONNECTION_BYTES: usize = 64;

impl Connections {
    /// A message arrived on a signalling socket.
    pub(crate) fn handle_signal(
        &mut self,
        now: Instant,
        socket: SocketId,
        envelope: Envelope<Payload>,
        state: &RoomState,
        out: &mut Outbox,
    ) -> Option<Event> {
        if !self.signalling.knows(socket) {
            return None;
        }
        let was_reached = self.signalling.was_reached();
        match self.signalling.handle_message(now, socket, envelope) {
            Notice::Nothing => None,
            Notice::Registered { replaces } => {
                self.give_up_offers(self.find_all(&|it| replaces && !it.is_answered()), out);
                // A guest may have taken over while this host was away, and looks for it only now and then.
                if was_reached && state.remembered() > 1 {
                    for index in self.signalling.rival_addresses() {
                        self.dial_host(now, index, state, out);
                    }
                }
                Some(Event::Beacon)
            }
            // A session with links needs no server, so it goes on even if its address is taken.
            Notice::AddressTaken => {
                self.links.values().all(Link::is_attempt).then_some(Event::Replaced)
            }
            Notice::HostAddressTaken(index) => {
                self.dial_host(now, index, state, out);
                None
            }
            Notice::FromPeer(envelope) => {
                self.handle_peer_signal(now, socket, envelope, state, out)
            }
        }
    }

    /// Dials a host address, unless a dial is under way.
    fn dial_host(&mut self, now: Instant, index: u8, state: &RoomState, out: &mut Outbox) {
        let address = Address::Host { game: self.room, index };
        if !self.links.values().any(|it| it.is_attempt() && it.address() == address) {
            self.dial(now, address, state, out);
        }
    }

    fn handle_peer_signal(
        &mut self,
        now: Instant,
        socket: SocketId,
        envelope: Envelope<Payload>,
        state: &RoomState,
        out: &mut Outbox,
    ) -> Option<Event> {
        let from: Address = envelope.src?.parse().ok()?;
        if from.game() != self.room {
            return None;
        } else if from.player() == Some(self.me.player) {
            return (self.signalling.own() == Some(socket)).then_some(Event::Echo);
        }
        let Payload { connection_id, sdp, candidate, msg: proof, .. } =
            envelope.payload.unwrap_or_default();
        let connection = connection_id.unwrap_or_default();
        let named = self.links.iter_mut().find(|(_, it)| it.is_named(from, &connection));
        match (envelope.kind, named) {
            // The peer restarts ICE on a link that it has dialled.
            (Kind::Offer, Some((&id, link))) if !link.is_offerer() && !link.is_negotiating() => {
                let offer = sdp.filter(|it| link.accept_description(&it.sdp, proof.as_deref()))?;
                link.answer_restart(socket);
                out.command(Command::MakeAnswer { link: id, offer });
            }
            (Kind::Offer, _) if connection.len() <= CONNECTION_BYTES => {
                let link = Link::new(Side::Answerer, from, socket, connection, now);
                self.answer(now, link, sdp?, state, out);
            }
            (Kind::Answer, Some((&id, link))) if link.awaits_answer() => {
                let answer = sdp.filter(|it| link.accept_description(&it.sdp, proof.as_deref()))?;
                out.command(Command::TakeAnswer { link: id, answer });
                for candidate in link.negotiation_mut().answer() {
                    out.command(Command::TakeCandidate { link: id, candidate });
                }
                return Some(Event::Answered(id));
            }
            (Kind::Candidate, Some((&id, link))) => {
                match link.negotiation_mut().pass_remote(candidate?) {
                    RemoteCandidate::Add(candidate) => {
                        out.command(Command::TakeCandidate { link: id, candidate });
                    }
                    RemoteCandidate::TooMany if link.is_negotiating() => self.close(id, out),
                    // Browsers go on to gather candidates on a link that is up.
                    RemoteCandidate::TooMany | RemoteCandidate::Held => {}
                }
            }
            // A host also sends itself such messages, on each of its sockets. Only a guest heeds them.
            (Kind::Candidate, None) if connection == SIGN_OF_LIFE => return Some(Event::Beacon),
            // Nobody is registered at the address, so the offers to it have failed.
            (Kind::Expire | Kind::Leave, _) => {
                self.close_where(
                    &|it| it.is_offerer() && it.address() == from && !it.is_answered(),
                    out,
                );
            }
            _ => {}
        }
        None
    }

    /// A player dials. Its offer replaces one from the same address that is still being answered.
    fn answer(
        &mut self,
        now: Instant,
        mut link: Link,
        offer: Description,
        state: &RoomState,
        out: &mut Outbox,
    ) {
        let from = link.address();
        if !from.player().is_some_and(|player| self.admit_offer(now, player, state)) {
            return;
        }
        self.close_where(
            &|it| !it.is_offerer() && it.address() == from && it.is_negotiating(),
            out,
        );
        let Some(id) = self.allocate_id(state, out) else { return };
        link.accept_description(&offer.sdp, None);
        self.links.insert(id, link);
        out.command(Command::MakeAnswer { link: id, offer });
    }

    fn admit_offer(&mut self, now: Instant, player: PlayerId, state: &RoomState) -> bool {
        if !state.is_member(player) {
            return self.strangers.take(now, 1);
        }
        self.offers.retain(|&it, _| state.is_member(it));
        self.offers.entry(player).or_insert(TokenBucket::new(limits::OFFERS, now)).take(now, 1)
    }

    fn close_where(&mut self, is_closed: &dyn Fn(&Link) -> bool, out: &mut Outbox) {
        self.find_all(is_closed).into_iter().for_each(|id| self.close(id, out));
    }

    /// Abandons the unanswered offers whose socket is gone. They may never have reached the server, and would keep this
    /// player from dialling the same address again.
    pub(crate) fn close_lost_offers(&mut self, out: &mut Outbox) {
        let lost = self.find_all(&|it| !it.is_answered() && !self.signalling.knows(it.socket()));
        self.give_up_offers(lost, out);
    }

    fn give_up_offers(&mut self, links: Vec<LinkId>, out: &mut Outbox) {
        for id in links {
            out.close(id);
            self.links.remove(&id);
            self.closed.push_back((id, Failure::OfferLost));
        }
    }

    /// This side's description of a link is ready.
    pub(crate) fn handle_described(
        &mut self,
        id: LinkId,
        description: Description,
        out: &mut Outbox,
    ) {
        let Some(link) = self.links.get_mut(&id) else { return };
        let msg = link.describe(&description.sdp);
        let kind = if link.is_offerer() { Kind::Offer } else { Kind::Answer };
        let payload = Payload { sdp: Some(description), msg, ..Payload::default() };
        out.command(link.signal(kind, payload));
        for candidate in link.negotiation_mut().describe() {
            out.command(link.signal_candidate(candidate));
        }
    }

    /// A candidate of this side is ready. It is sent as it comes (RFC 8838), but after the description.
    pub(crate) fn handle_gathered(&mut self, id: LinkId, candidate: Candidate, out: &mut Outbox) {
        let Some(link) = self.links.get_mut(&id) else { return };
        if let Some(candidate) = link.negotiation_mut().pass_own(candidate) {
            out.command(link.signal_candidate(candidate));
        }
    }
}
