//! What the election reads of the rest of the session, and what follows from it.

use alloc::vec::Vec;

use protocol::id::{Address, GameId, PlayerId, Replica};
use protocol::stage::{Claim, Stage, Term};
use protocol::time::Instant;

use super::case::{Case, Position, Via};
use super::discovery::{Discovery, DiscoveryStep, Searcher};
use crate::clock::Clock;
use crate::limits;
use crate::numbers::Numbers;
use crate::session::connections::Connections;
use crate::session::membership::{Membership, Presence};
use crate::session::part::Part;
use crate::session::peers::{Peer, Peers};
use crate::state::GameState;

/// A view of the owners below the election.
pub(crate) struct Facts<'a> {
    pub(crate) now: Instant,
    pub(crate) game: GameId,
    pub(crate) me: Replica,
    /// Whether the page woke up just now.
    pub(crate) is_waking: bool,
    pub(crate) clock: &'a Clock,
    pub(crate) state: &'a GameState,
    pub(crate) numbers: &'a Numbers,
    pub(crate) connections: &'a Connections,
    pub(crate) peers: &'a Peers,
    pub(crate) membership: &'a Membership,
}

impl Facts<'_> {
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
        let (term, known) = (claim.map(|claim| claim.term), self.state.host_term());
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
        self.numbers.is_term_possible(self.now, self.state.host_term().map(|it| it.number), number)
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
            .then_some(Address::Player { game: self.game, player })
    }

    /// Whether this player has never reached the signalling server although it needs to: to find the
    /// host of a game, or as the host of a lobby that nobody can find.
    pub(super) fn is_cut_off(&self, part: Part) -> bool {
        let is_in_lobby = || self.state.stage().is_some_and(|record| record.stage == Stage::Lobby);
        self.connections.is_cut_off()
            && if part.is_host() {
                self.presence().players().len() <= 1 && is_in_lobby()
            } else {
                !self.is_member()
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
        match (self.is_member(), self.membership.has_old_state()) {
            (true, _) => Searcher::Member,
            (false, true) => Searcher::Upgraded,
            (false, false) => Searcher::Newcomer,
        }
    }

    /// The addresses that a step of a search dials.
    pub(super) fn addresses(&self, step: DiscoveryStep) -> Vec<Address> {
        let game = self.game;
        if step == DiscoveryStep::DialFurther {
            return (1..limits::HOST_ADDRESSES)
                .map(|index| Address::Host { game, index })
                .collect();
        }
        let host = self.state.host_term().map(|term| term.host.player);
        let host = host.filter(|&it| it != self.me.player && self.peers.with_player(it).is_none());
        let known = host.map(|player| Address::Player { game, player });
        known.into_iter().chain([Address::Host { game, index: 0 }]).collect()
    }
}
