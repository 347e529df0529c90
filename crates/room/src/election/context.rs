//! The election's read-only view of the rest of the session, and the queries on it.

use alloc::vec::Vec;
use core::fmt::Display;

use seesaw_protocol::id::{Address, PlayerId, Replica, RoomId};
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::Instant;

use super::case::{Case, Position, Via};
use super::discovery::{Discovery, DiscoveryStep, Searcher};
use crate::clock::Clock;
use crate::conditions::Conditions;
use crate::connections::Connections;
use crate::input::LinkId;
use crate::limits;
use crate::logging::player_name;
use crate::membership::{Membership, Presence};
use crate::peers::{Peer, Peers};
use crate::role::Role;
use crate::state::RoomState;
use crate::terms::Terms;

/// A view of the owners below the election.
pub(crate) struct Context<'a> {
    pub(crate) now: Instant,
    pub(crate) room: RoomId,
    pub(crate) me: Replica,
    /// Whether the page woke up just now.
    pub(crate) is_waking: bool,
    /// Whether this page hosts, and is [behind](limits::BEHIND).
    pub(crate) is_behind: bool,
    pub(crate) clock: &'a Clock,
    pub(crate) state: &'a RoomState,
    pub(crate) conditions: &'a Conditions,
    pub(crate) terms: &'a Terms,
    pub(crate) connections: &'a Connections,
    pub(crate) peers: &'a Peers,
    pub(crate) membership: &'a Membership,
}

impl Context<'_> {
    pub(super) fn presence(&self) -> &Presence {
        self.membership.presence()
    }

    /// A player's name, for the log.
    pub(super) fn name(&self, player: PlayerId) -> impl Display {
        player_name(self.state.profile(player).map(|profile| &profile.name))
    }

    /// The name of a link's peer, for the log.
    pub(super) fn peer_name(&self, link: LinkId) -> impl Display {
        player_name(self.peers.name(link, self.state))
    }

    pub(super) fn is_member(&self) -> bool {
        self.state.is_member(self.me.player)
    }

    pub(super) fn is_alone(&self) -> bool {
        self.presence().is_alone(self.me.player)
    }

    /// Whether at least two players are connected besides the host.
    pub(super) fn has_several_guests(&self) -> bool {
        self.presence().players().len() > 2
    }

    /// Whether this player's clock is synchronised with the host's.
    pub(super) fn is_clock_synchronised(&self) -> bool {
        self.clock.samples() >= limits::CLOCK_BURST
    }

    /// Collects what [`judge`](super::judge) needs to know about a peer's claim.
    pub(super) fn case(
        &self,
        sender: &Peer,
        claim: Option<Claim>,
        via: Via,
        position: Position,
    ) -> Case {
        let term = claim.map(|claim| claim.term);
        let known_term = self.state.host_term();
        let holder = term.map(|term| term.host.player);
        Case {
            via,
            order: term.cmp(&known_term),
            position,
            is_from_holder: holder == Some(sender.player()),
            are_members: self.state.is_member(sender.player())
                && holder.is_some_and(|holder| self.state.is_member(holder)),
            is_possible: term.is_some_and(|term| self.is_term_plausible(term.number)),
            is_lone: sender.hosted_alone(),
            is_over: term.max(known_term).is_some_and(|term| self.is_over(term)),
        }
    }

    /// Whether the rate limit on term numbers allows a rise to `number`.
    pub(super) fn is_term_plausible(&self, number: u32) -> bool {
        self.terms.is_possible(self.now, self.state.host_term(), number)
    }

    /// Rule 1: whether a term is over, because its holder was removed or has reloaded its page.
    pub(super) fn is_over(&self, Term { host, .. }: Term) -> bool {
        let is_reloaded_holder = |replica: Replica| {
            replica.player == host.player && replica.incarnation > host.incarnation
        };
        self.state.is_removed(host.player)
            || is_reloaded_holder(self.me)
            || self.peers.iter().any(|(_, peer)| is_reloaded_holder(peer.replica()))
    }

    /// Whether a peer besides `rival` follows this host. A guest that has missed a ping since this page woke up, and
    /// answered none, does not count: it may have switched to the rival while this page slept.
    pub(super) fn has_follower_besides(&self, rival: PlayerId) -> bool {
        self.peers.iter().any(|(_, peer)| {
            peer.player() != rival
                && peer.follows(self.me)
                && !peer.liveness().is_missing_since_wake()
        })
    }

    /// The address at which to dial a player that a peer has named as the host. Returns `None` if that player is not a
    /// member or is already linked, or while a dial to any player is under way.
    pub(super) fn address_if_worth_dialling(&self, player: PlayerId) -> Option<Address> {
        let is_dialling_a_player = self.connections.iter().any(|(_, link)| {
            link.is_offerer() && link.is_pending() && link.address().player().is_some()
        });
        let is_linked = self.peers.with_player(player).is_some();
        if !self.state.is_member(player) || is_linked || is_dialling_a_player {
            return None;
        }
        Some(Address::Player { room: self.room, player })
    }

    /// Whether this player has failed to reach the signalling server at all, and can do nothing without it.
    pub(super) fn is_cut_off(&self, role: Role) -> bool {
        if !self.connections.is_server_unreachable() {
            return false;
        }
        if role.is_host() {
            // The host is alone, and the newcomers that it needs can't find it.
            self.presence().players().len() <= 1 && self.conditions.needs_newcomers
        } else {
            // A newcomer that may not host depends on finding a host.
            !self.is_member() && !self.conditions.newcomer_may_host
        }
    }

    /// A search for a host that is believed to be alive. A member claims a term itself if the search takes too long.
    pub(super) fn search_for_living_host(&self) -> Discovery {
        if self.is_member() {
            Discovery::of_living_host(self.me.player, self.now)
        } else {
            Discovery::new(self.now)
        }
    }

    /// Rule 1: classifies this player by whether it may claim a term when its search finds nobody.
    pub(super) fn searcher(&self) -> Searcher {
        if self.is_member() {
            Searcher::Member
        } else if self.membership.has_unreadable_save() || self.conditions.newcomer_may_host {
            Searcher::Founder
        } else {
            Searcher::Newcomer
        }
    }

    /// The addresses that a step of a search dials.
    pub(super) fn addresses(&self, step: DiscoveryStep) -> Vec<Address> {
        let room = self.room;
        if step == DiscoveryStep::DialFurther {
            return (1..limits::HOST_ADDRESSES)
                .map(|index| Address::Host { room, index })
                .collect();
        }

        let mut addresses = Vec::new();
        // The holder of the highest known term can also be reached at its own address.
        if let Some(Term { host, .. }) = self.state.host_term()
            && host.player != self.me.player
            && self.peers.with_player(host.player).is_none()
        {
            addresses.push(Address::Player { room, player: host.player });
        }
        addresses.push(Address::Host { room, index: 0 });
        addresses
    }
}
