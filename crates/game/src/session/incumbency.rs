//! A group that works keeps its host (ADR 0003).
//!
//! Any member can claim the next term, and nobody can check that it has lost the host. So a guest that hears its
//! host follows no other, as in Raft (D. Ongaro, *Consensus: Bridging Theory and Practice*, 2014, section 4.2.3),
//! and a host that has a guest does not step down. If two hosts have guests, one of them must. The one that holds
//! the game's first host address stays: it is the *incumbent*.

use protocol::id::PlayerId;
use protocol::stage::Claim;
use protocol::time::Instant;

use super::Session;
use super::links::{Link, Peer};
use super::role::Role;
use crate::input::LinkId;

impl Session {
    /// Whether this player is the incumbent, and stays the host whatever `rival` says.
    pub(super) fn is_incumbent_against(&self, rival: PlayerId) -> bool {
        let Role::Host(hosting) = &self.role else { return false };
        // The guests of a host that has slept may have given up their links, and followed the rival.
        let is_follower = |peer: &Peer| {
            peer.player() != rival
                && peer.follows(self.me)
                && !peer.liveness.is_missing_since_wake()
        };
        self.signalling.has_first_host_address()
            && !hosting.yields_to(rival)
            && self.links.peers().any(is_follower)
    }

    /// Whether this player is the guest of somebody other than `rival`.
    pub(super) fn has_host_besides(&self, rival: PlayerId) -> bool {
        let host = self.role.host_link().and_then(|id| self.links.peer(id));
        host.is_some_and(|host| host.player() != rival)
    }

    /// A peer names the highest term that it knows.
    pub(super) fn record_claim(&mut self, id: LinkId, claim: Claim) {
        let Some(peer) = self.links.peer_mut(id) else { return };
        let is_new_follower = claim.term.host == self.me && !peer.follows(self.me);
        peer.claim = Some(claim);
        if is_new_follower && self.is_host() {
            // It has ignored the reports that it got while it followed another host.
            self.send_presence(id);
        }
    }

    /// Follows a claim that this player has put off because it had a host: in a round that of the successor
    /// as soon as the host is silent or has lied, and that of any member once the host is lost.
    pub(super) fn advance_deferred_claims(&mut self, now: Instant) {
        if self.is_host() || (self.has_host() && !self.state().is_in_round()) {
            return;
        }
        let host_link = self.role.host_link().and_then(|id| self.links.get(id));
        let host = host_link.and_then(Link::peer);
        let trusted = host.filter(|_| !host_link.is_some_and(Link::has_refusals));
        let Some(due) = trusted.map_or(Some(now), |host| host.liveness.suspicious_from()) else {
            return;
        };
        let has_claim = |link: &Link| {
            let Some(peer) = link.peer() else { return false };
            // A host that has lied may have named another successor since this player made its standby link.
            let is_next = |host: &Peer| {
                self.presence.successor(host.player()) == Some(peer.player())
                    || (trusted.is_none() && link.is_offerer())
            };
            peer.claims_to_host()
                && peer.claim.map(|claim| claim.term) > self.state().host_term()
                && self.state().is_member(peer.player())
                && host.is_none_or(is_next)
        };
        for id in self.links.find_all(&has_claim) {
            if due > now {
                self.wake.wake_at(due);
            } else if let Some(claim) = self.links.peer(id).and_then(|peer| peer.claim) {
                self.learn_claim(now, id, claim);
            }
        }
    }
}
