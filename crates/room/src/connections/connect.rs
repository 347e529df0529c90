//! From a dial at an address to open channels: what the signalling server reports, and the exchange
//! of offers, answers and candidates through it.

use alloc::vec::Vec;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::{Address, PlayerId};
use seesaw_protocol::signalling::{Candidate, Description, Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

use super::negotiation::RemoteCandidate;
use super::signalling::{SIGN_OF_LIFE, ServerEvent};
use super::{CloseCause, Connections, Event, Failure, Link};
use crate::input::{LinkId, SocketId};
use crate::limits;
use crate::outbox::Outbox;
use crate::output::Command;
use crate::state::RoomState;
use crate::token_bucket::TokenBucket;

/// The longest name of a connection that a peer may choose, in bytes. `PeerJS` chooses names of 14
/// bytes, and this crate at most 19. An offer with a longer name is ignored.
const MAX_CONNECTION_NAME_BYTES: usize = 64;

impl Connections {
    /// Handles a message from the signalling server. Ignores it if its socket has been closed since.
    pub(crate) fn handle_signal(
        &mut self,
        now: Instant,
        socket: SocketId,
        envelope: Envelope<Payload>,
        state: &RoomState,
        out: &mut Outbox,
    ) -> Option<Event> {
        if !self.signalling.has_socket(socket) {
            return None;
        }

        // Read this before `handle_message` changes it, to tell a reconnection from the first connection.
        let is_reconnection = self.signalling.has_reached_server();
        match self.signalling.handle_message(now, socket, envelope) {
            ServerEvent::Nothing => None,
            ServerEvent::Registered { replaces_open_socket } => {
                if replaces_open_socket {
                    // The offers or their answers may have been lost with the old socket.
                    let unanswered = self.find_all(&|link| !link.is_answered());
                    self.give_up_offers(unanswered, out);
                }
                // While this host was cut off from the server, a guest may have taken over at a later host address.
                // That rival retries the earlier addresses only every few seconds, so dial it now.
                if is_reconnection && state.remembered() > 1 {
                    for index in self.signalling.rival_addresses() {
                        self.dial_host(now, index, state, out);
                    }
                }
                // Beacons may have been lost with an earlier socket, so the wait for them starts again.
                Some(Event::Beacon)
            }
            // A session with links needs no server, so it goes on even if its address is taken.
            ServerEvent::AddressTaken => {
                let has_no_peers = self.links.values().all(Link::is_pending);
                has_no_peers.then_some(Event::Replaced)
            }
            ServerEvent::HostAddressTaken(index) => {
                self.dial_host(now, index, state, out);
                None
            }
            ServerEvent::FromPeer(envelope) => {
                self.handle_peer_signal(now, socket, envelope, state, out)
            }
        }
    }

    /// Dials a host address, unless a dial is under way.
    fn dial_host(&mut self, now: Instant, index: u8, state: &RoomState, out: &mut Outbox) {
        let address = Address::Host { room: self.room, index };
        if !self.links.values().any(|link| link.is_pending() && link.address() == address) {
            self.dial(now, address, state, out);
        }
    }

    /// Handles an offer, an answer, a candidate, a beacon or an echo that the server has forwarded, or the server's
    /// report that a peer is absent. Malformed and unexpected messages are ignored.
    fn handle_peer_signal(
        &mut self,
        now: Instant,
        socket: SocketId,
        envelope: Envelope<Payload>,
        state: &RoomState,
        out: &mut Outbox,
    ) -> Option<Event> {
        let from: Address = envelope.src?.parse().ok()?;
        if from.room() != self.room {
            return None;
        }
        if from.player() == Some(self.me.player) {
            let is_echo = self.signalling.own_socket() == Some(socket);
            return is_echo.then_some(Event::Echo);
        }

        let Payload { connection_id, sdp, candidate, msg: proof, .. } =
            envelope.payload.unwrap_or_default();
        let connection = connection_id.unwrap_or_default();
        let existing_link =
            self.links.iter_mut().find(|(_, link)| link.is_named(from, &connection));
        match (envelope.kind, existing_link) {
            // The peer restarts ICE on a link that it has dialled.
            (Kind::Offer, Some((&id, link))) if !link.is_offerer() && !link.is_negotiating() => {
                let offer = sdp?;
                let is_accepted = link.accept_description(&offer.sdp, proof.as_deref());
                if is_accepted {
                    link.answer_restart(socket);
                    out.command(Command::MakeAnswer { link: id, offer });
                }
            }
            // The peer dials a new link.
            (Kind::Offer, _) if connection.len() <= MAX_CONNECTION_NAME_BYTES => {
                let offer = sdp?;
                let link = Link::new(Side::Answerer, from, socket, connection, now);
                self.answer_offer(now, link, offer, state, out);
            }
            (Kind::Answer, Some((&id, link))) if link.awaits_answer() => {
                let answer = sdp?;
                let is_accepted = link.accept_description(&answer.sdp, proof.as_deref());
                if !is_accepted {
                    return None;
                }
                out.command(Command::TakeAnswer { link: id, answer });
                for candidate in link.negotiation_mut().record_answer() {
                    out.command(Command::TakeCandidate { link: id, candidate });
                }
                link.send_candidates(out);
                return Some(Event::Answered(id));
            }
            (Kind::Candidate, Some((&id, link))) => {
                let candidate = candidate?;
                match link.negotiation_mut().handle_remote_candidate(candidate) {
                    RemoteCandidate::Add(candidate) => {
                        out.command(Command::TakeCandidate { link: id, candidate });
                    }
                    RemoteCandidate::TooMany if link.is_negotiating() => {
                        self.close(id, CloseCause::TooManyCandidates, out);
                    }
                    // Browsers keep gathering candidates on an open link, so an excess there is only dropped.
                    RemoteCandidate::TooMany | RemoteCandidate::Buffered => {}
                }
            }
            // The heartbeats that a host sends to its own extra sockets also end up here. That is harmless, because the
            // election ignores beacons unless this player is a guest.
            (Kind::Candidate, None) if connection == SIGN_OF_LIFE => return Some(Event::Beacon),
            // Nobody is registered at the address, so the offers to it have failed.
            (Kind::Expire | Kind::Leave, _) => {
                let has_failed = |link: &Link| {
                    link.is_offerer() && link.address() == from && !link.is_answered()
                };
                self.close_where(&has_failed, CloseCause::NobodyAtAddress, out);
            }
            _ => {}
        }
        None
    }

    /// Answers the offer for a new link, if the rate limit and the capacity allow it.
    fn answer_offer(
        &mut self,
        now: Instant,
        mut link: Link,
        offer: Description,
        state: &RoomState,
        out: &mut Outbox,
    ) {
        let from = link.address();
        // Players dial from their own addresses, and never from a host address.
        let Some(player) = from.player() else { return };
        let is_within_rate = self.charge_offer(now, player, state);
        if !is_within_rate {
            return;
        }

        // The offer replaces an earlier one from the same address whose channels have not opened.
        let is_replaced =
            |other: &Link| !other.is_offerer() && other.address() == from && other.is_negotiating();
        self.close_where(&is_replaced, CloseCause::OfferReplaced, out);

        let Some(id) = self.allocate_id(state, out) else { return };
        // The first description of a new link is always accepted.
        link.accept_description(&offer.sdp, None);
        self.links.insert(id, link);
        out.command(Command::MakeAnswer { link: id, offer });
    }

    /// Charges for an offer. Returns `false` if that exceeds the rate limit. Each member has a limit of its own, and
    /// all strangers share one.
    fn charge_offer(&mut self, now: Instant, player: PlayerId, state: &RoomState) -> bool {
        if !state.is_member(player) {
            return self.stranger_offer_limit.take(now, 1);
        }
        // Forget the limits of former members, so that the map stays bounded.
        self.member_offer_limits.retain(|&other, _| state.is_member(other));
        let bucket =
            self.member_offer_limits.entry(player).or_insert(TokenBucket::new(limits::OFFERS, now));
        bucket.take(now, 1)
    }

    fn close_where(
        &mut self,
        should_close: &dyn Fn(&Link) -> bool,
        cause: CloseCause,
        out: &mut Outbox,
    ) {
        for id in self.find_all(should_close) {
            self.close(id, cause, out);
        }
    }

    /// Abandons the unanswered offers whose socket is gone. They may never have reached the server, and would keep this
    /// player from dialling the same address again.
    pub(crate) fn close_lost_offers(&mut self, out: &mut Outbox) {
        let lost = self
            .find_all(&|link| !link.is_answered() && !self.signalling.has_socket(link.socket()));
        self.give_up_offers(lost, out);
    }

    /// Closes these links as [`Failure::OfferLost`], so that a search does not conclude that nobody is at their
    /// addresses.
    fn give_up_offers(&mut self, links: Vec<LinkId>, out: &mut Outbox) {
        for id in links {
            out.close(id);
            self.links.remove(&id);
            self.closed.push_back((id, Failure::OfferLost, CloseCause::OfferLost));
        }
    }

    /// Sends this side's offer or answer to the peer, followed by the candidates that waited for it.
    pub(crate) fn handle_described(
        &mut self,
        id: LinkId,
        description: Description,
        out: &mut Outbox,
    ) {
        let Some(link) = self.links.get_mut(&id) else { return };
        let restart_proof = link.record_own_description(&description.sdp);
        let kind = if link.is_offerer() { Kind::Offer } else { Kind::Answer };
        let payload = Payload { sdp: Some(description), msg: restart_proof, ..Payload::default() };
        out.command(link.signal(kind, payload));
        link.negotiation_mut().record_description_sent();
        link.send_candidates(out);
    }

    /// Sends a local candidate to the peer at once (RFC 8838), unless the negotiation holds it back.
    pub(crate) fn handle_gathered(&mut self, id: LinkId, candidate: Candidate, out: &mut Outbox) {
        let Some(link) = self.links.get_mut(&id) else { return };
        link.negotiation_mut().queue_own_candidate(candidate);
        link.send_candidates(out);
    }
}
