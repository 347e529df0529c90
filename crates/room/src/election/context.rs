//! What the election reads of the rest of the session, and what follows from it.

use alloc::vec::Vec;

use protocol::id::{Address, PlayerId, Replica, RoomId};
use protocol::stage::{Claim, Term};
use protocol::time::Instant;

use super::case::{Case, Position, Via};
use super::discovery::{Discovery, DiscoveryStep, Searcher};
use crate::clock::Clock;
use crate::conditions::Conditions;
use crate::connections::Connections;
use crate::limits;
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

    pub(super) fn is_member(&self) -> bool {
        self.state.is_member(self.me.player)
    }

    pub(super) fn is_alone(&self) -> bool {
        self.presence().is_alone(self.me.player)
    }

    pub(super) fn knows_time(&self) -> bool {
        self.clock.samples() >= limits::CLOCK_BURST
    }

    /// The case of a peer's claim.
    pub(super) fn case(
        &self,
        sender: &Peer,
        claim: Option<Claim>,
        via: Via,
        position: Position,
    ) -> Case {
        let term = claim.map(|claim| claim.term);
        let known = self.state.host_term();
        let holder = term.map(|term| term.host.player);
        Case {
            via,
            order: term.cmp(&known),
            position,
            is_from_holder: holder == Some(sender.player()),
            are_members: self.state.is_member(sender.player())
                && holder.is_some_and(|it| self.state.is_member(it)),
            is_possible: term.is_some_and(|term| self.is_possible(term.number)),
            is_lone: sender.hosted_alone(),
            is_over: term.max(known).is_some_and(|term| self.is_over(term)),
        }
    }

    pub(super) fn is_possible(&self, number: u32) -> bool {
        self.terms.is_possible(self.now, self.state.host_term(), number)
    }

    /// Whether a term's holder was removed, or runs in a later incarnation, which does not host.
    pub(super) fn is_over(&self, Term { host, .. }: Term) -> bool {
        let is_later = |it: Replica| it.player == host.player && it.incarnation > host.incarnation;
        self.state.is_removed(host.player)
            || is_later(self.me)
            || self.peers.iter().any(|(_, it)| is_later(it.replica()))
    }

    /// Whether a peer besides `rival` follows this host. A guest that is missing after a sleep may follow the rival.
    pub(super) fn has_follower_besides(&self, rival: PlayerId) -> bool {
        self.peers.iter().any(|(_, it)| {
            it.player() != rival && it.follows(self.me) && !it.liveness().is_missing_since_wake()
        })
    }

    /// The address of an alleged host. `None` if it is no member or is linked, or if any player is being dialled.
    pub(super) fn unmet(&self, player: PlayerId) -> Option<Address> {
        let dials = self
            .connections
            .iter()
            .any(|(_, it)| it.is_offerer() && it.is_attempt() && it.address().player().is_some());
        (self.state.is_member(player) && self.peers.with_player(player).is_none() && !dials)
            .then_some(Address::Player { game: self.room, player })
    }

    /// Whether this player has never reached the signalling server, and can do nothing without it: as a newcomer that
    /// depends on a host, or as the host of a room that waits for newcomers, who can't find it.
    pub(super) fn is_cut_off(&self, role: Role) -> bool {
        self.connections.is_cut_off()
            && if role.is_host() {
                self.presence().players().len() <= 1 && self.conditions.needs_newcomers
            } else {
                !self.is_member() && !self.conditions.newcomer_may_host
            }
    }

    /// A search for a host that is known to be alive. A newcomer has nothing to host, and never claims.
    pub(super) fn search_for_living_host(&self) -> Discovery {
        if self.is_member() {
            Discovery::of_living_host(self.me.player, self.now)
        } else {
            Discovery::new(self.now)
        }
    }

    pub(super) fn searcher(&self) -> Searcher {
        let may_found = self.membership.has_old_state() || self.conditions.newcomer_may_host;
        match (self.is_member(), may_found) {
            (true, _) => Searcher::Member,
            (false, true) => Searcher::Founder,
            (false, false) => Searcher::Newcomer,
        }
    }

    /// The addresses that a step of a search dials.
    pub(super) fn addresses(&self, step: DiscoveryStep) -> Vec<Address> {
        let room = self.room;
        if step == DiscoveryStep::DialFurther {
            return (1..limits::HOST_ADDRESSES)
                .map(|index| Address::Host { game: room, index })
                .collect();
        }
        let host = self.state.host_term().map(|term| term.host.player);
        let host = host.filter(|&it| it != self.me.player && self.peers.with_player(it).is_none());
        let known = host.map(|player| Address::Player { game: room, player });
        known.into_iter().chain([Address::Host { game: room, index: 0 }]).collect()
    }
}
