//! The owner of the connections: the sockets to the signalling server, and each link from a dial at an address to
//! open channels. Only it knows of session descriptions and ICE. It does not know who is at the other end.

mod close_cause;
mod connect;
mod link;
mod negotiation;
mod signalling;
#[cfg(any(test, feature = "testing"))]
mod testing;
#[cfg(test)]
mod tests;

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use litemap::LiteMap;
use seesaw_proof::key::Statement;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::{Address, PlayerId, Replica, RoomId};
use seesaw_protocol::time::Instant;

use crate::input::{LinkId, SocketId};
use crate::limits;
use crate::outbox::Outbox;
use crate::output::Command;
use crate::server_traits::Echoes;
use crate::state::RoomState;
use crate::token_bucket::TokenBucket;
pub(crate) use close_cause::CloseCause;
pub(crate) use link::{Binding, Failure, Link};
use signalling::Signalling;

/// What a message of the signalling server means for the rest of the session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    /// Another tab has most likely taken over this player: the address is taken, and no link is established.
    Replaced,
    /// The peer of a link has answered an offer.
    Answered(LinkId),
    /// A beacon has come, or some may have been lost with a socket that was replaced.
    Beacon,
    /// A message that this player has sent to itself has come back.
    Echo,
}

/// The sockets and the links of a session.
#[derive(Clone, Debug)]
pub(crate) struct Connections {
    room: RoomId,
    me: Replica,
    signalling: Signalling,
    links: LiteMap<LinkId, Link>,
    last_id: u32,
    /// The rate limit on offers from strangers.
    stranger_offer_limit: TokenBucket,
    /// The rate limit on offers from each member.
    member_offer_limits: LiteMap<PlayerId, TokenBucket>,
    /// The links that are gone, until [`poll_closed`](Self::poll_closed) reports them.
    closed: VecDeque<(LinkId, Failure, CloseCause)>,
}

impl Connections {
    /// Opens this player's address at the signalling server.
    pub(crate) fn new(room: RoomId, me: Replica, token: String, seed: u64, now: Instant) -> Self {
        Self {
            room,
            me,
            // A xorshift generator with a seed of 0 would only ever give 0.
            signalling: Signalling::new(room, me.player, token, seed | 1, now),
            links: LiteMap::new(),
            last_id: 0,
            stranger_offer_limit: TokenBucket::new(limits::STRANGERS, now),
            member_offer_limits: LiteMap::new(),
            closed: VecDeque::new(),
        }
    }

    /// Begins a link to the player or host at an address, with an offer. Returns `None` if there is
    /// no socket to send it through, or no capacity for another link.
    pub(crate) fn dial(
        &mut self,
        now: Instant,
        address: Address,
        state: &RoomState,
        out: &mut Outbox,
    ) -> Option<LinkId> {
        let socket = self.signalling.own_socket()?;
        let id = self.allocate_id(state, out)?;
        let connection = format!("dc_{}-{}", self.me.incarnation, id.0);
        self.links.insert(id, Link::new(Side::Offerer, address, socket, connection, now));
        out.command(Command::MakeOffer { link: id });
        Some(id)
    }

    /// Marks both channels as open. Returns the data that the handshake must cover, or `None` if the link is unknown or
    /// was already open.
    pub(crate) fn open(&mut self, id: LinkId) -> Option<Binding> {
        self.links.get_mut(&id)?.open()
    }

    /// Marks a link as established. `restart_key` is a secret of the two ends, which authenticates ICE restarts.
    pub(crate) fn establish(&mut self, id: LinkId, restart_key: Statement) {
        if let Some(link) = self.links.get_mut(&id) {
            link.establish(restart_key);
        }
    }

    /// Closes a link.
    pub(crate) fn close(&mut self, id: LinkId, cause: CloseCause, out: &mut Outbox) {
        out.close(id);
        self.lose(id, cause);
    }

    /// Forgets a link that is closed or lost, and queues it for [`poll_closed`](Self::poll_closed).
    pub(crate) fn lose(&mut self, id: LinkId, cause: CloseCause) {
        if let Some(link) = self.links.remove(&id) {
            self.closed.push_back((id, link.failure(), cause));
        }
    }

    /// The next link that is gone, whoever has closed it.
    pub(crate) fn poll_closed(&mut self) -> Option<(LinkId, Failure, CloseCause)> {
        self.closed.pop_front()
    }

    /// Closes all links and sockets. These links are not reported.
    pub(crate) fn close_all(&mut self, out: &mut Outbox) {
        let links = core::mem::take(&mut self.links);
        for &id in links.keys() {
            out.close(id);
        }
        self.signalling.close();
    }

    /// Restarts ICE (RFC 8445 section 9) on links with a silent peer, before they time out. `silence_of` gives a link's
    /// peer and the start of its silence. A path dies when a router forgets it, or when a machine changes its network.
    /// If the signalling server is still reachable, the two ends find a new path, and no sent message is lost.
    pub(crate) fn advance_links(
        &mut self,
        now: Instant,
        silence_of: &dyn Fn(LinkId) -> Option<(PlayerId, Instant)>,
        out: &mut Outbox,
    ) {
        let open_socket =
            if self.signalling.is_open() { self.signalling.own_socket() } else { None };
        for (&id, link) in self.links.iter_mut() {
            if let Some(deadline) = link.deadline() {
                // The link is still connecting.
                out.wake_at(deadline);
                continue;
            }
            let Some(socket) = open_socket else { continue };
            if !link.is_offerer() {
                // Only the offerer restarts ICE, so that the two ends never do it at once.
                continue;
            }
            let Some((player, silent_since)) = silence_of(id) else { continue };
            if link.was_restarted_for(silent_since) {
                continue;
            }

            let restart_at = silent_since + limits::ICE_RESTART_AFTER;
            if restart_at > now {
                out.wake_at(restart_at);
            } else {
                link.restart(Address::Player { room: self.room, player }, socket, silent_since);
                out.command(Command::MakeOffer { link: id });
            }
        }
    }

    /// Returns the id for a new link. At [`limits::LINKS`], first closes the oldest pending link that a stranger has
    /// offered. Otherwise anybody who knows the room's id could lock members out with offers. Returns `None` if there
    /// is no such link to close.
    fn allocate_id(&mut self, state: &RoomState, out: &mut Outbox) -> Option<LinkId> {
        if self.links.len() >= limits::LINKS {
            let is_pending_from_stranger = |link: &Link| {
                let is_member =
                    link.address().player().is_some_and(|player| state.is_member(player));
                link.is_pending() && !link.is_offerer() && !is_member
            };
            let oldest = self.find_all(&is_pending_from_stranger).first().copied()?;
            self.close(oldest, CloseCause::TooManyLinks, out);
        }
        self.last_id += 1;
        Some(LinkId(self.last_id))
    }
}

/// Queries about the links.
impl Connections {
    pub(crate) fn get(&self, id: LinkId) -> Option<&Link> {
        self.links.get(&id)
    }

    /// All links, from the oldest.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (LinkId, &Link)> {
        self.links.iter().map(|(&id, link)| (id, link))
    }

    fn find_all(&self, is_wanted: &dyn Fn(&Link) -> bool) -> Vec<LinkId> {
        self.iter().filter(|(_, link)| is_wanted(link)).map(|(id, _)| id).collect()
    }
}

/// The signalling server.
impl Connections {
    /// Whether the server has registered this player's address.
    pub(crate) fn has_server(&self) -> bool {
        self.signalling.is_open()
    }

    /// Whether all allowed attempts to reach the server have failed, and none has ever succeeded.
    pub(crate) fn is_server_unreachable(&self) -> bool {
        !self.signalling.has_reached_server()
            && self.signalling.failures() >= limits::SERVER_ATTEMPTS
    }

    pub(crate) fn has_first_host_address(&self) -> bool {
        self.signalling.has_first_host_address()
    }

    pub(crate) fn has_host_socket(&self) -> bool {
        self.signalling.has_host_socket()
    }

    /// Registers a host address, or gives it up.
    pub(crate) fn set_hosting(&mut self, now: Instant, is_host: bool) {
        if is_host { self.signalling.start_hosting(now) } else { self.signalling.stop_hosting() }
    }

    /// As the host: sends a player a sign of life that bypasses the relay.
    pub(crate) fn send_beacon(&mut self, now: Instant, player: PlayerId) {
        self.signalling.send_beacon(now, player);
    }

    /// Asks for an [`Event::Echo`].
    pub(crate) fn send_echo(&mut self) {
        self.signalling.send_echo();
    }

    pub(crate) fn handle_socket_closed(&mut self, now: Instant, socket: SocketId) {
        self.signalling.handle_closed(now, socket);
    }

    pub(crate) const fn echoes(&self) -> Echoes {
        self.signalling.echoes()
    }

    pub(crate) const fn record_foreign_server(&mut self) {
        self.signalling.record_foreign_server();
    }

    pub(crate) fn handle_new_network(&mut self, now: Instant, socket: SocketId) {
        self.signalling.replace_if_untestable(now, socket);
    }

    /// Extends all timeouts by a span in which this page was stalled.
    pub(crate) fn extend_deadlines(&mut self, span: Duration) {
        self.signalling.extend_deadlines(span);
        for (_, link) in self.links.iter_mut() {
            link.extend_deadlines(span);
        }
    }

    pub(crate) fn handle_sleep(&mut self, now: Instant, was_brief: bool) {
        self.signalling.handle_sleep(now, was_brief);
    }

    /// Opens closed sockets at once, and tests the others.
    pub(crate) fn retry(&mut self, now: Instant) {
        self.signalling.retry(now);
    }

    /// Sends the heartbeats and reopens the sockets that are due, and moves the sockets' commands to the outbox.
    pub(crate) fn advance_sockets(&mut self, now: Instant, out: &mut Outbox) {
        if let Some(at) = self.signalling.advance(now) {
            out.wake_at(at);
        }
        for command in self.signalling.take_commands() {
            out.command(command);
        }
    }
}
