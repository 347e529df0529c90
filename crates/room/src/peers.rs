//! The owner of what is known about the other end of each link: its proved identity, whether it is still there, and how
//! much more it may send. It turns received bytes into messages with verified signatures.

mod contact;
mod handshake;
mod handshake_state;
mod keep_alive;
mod liveness;
mod peer;
mod rate_limits;
mod receiving;
mod refusals;
mod round_trip;
#[cfg(any(test, feature = "testing"))]
mod testing;
#[cfg(test)]
mod tests;
mod unverified;
mod verification;

use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::membership::Removal;
use seesaw_protocol::name::Name;
use seesaw_protocol::term::Claim;
use seesaw_protocol::time::Instant;

use crate::input::LinkId;
use crate::limits;
use crate::role::Role;
use crate::state::RoomState;
use contact::Contact;
pub(crate) use handshake::is_from_host;
pub(crate) use keep_alive::in_millis;
pub(crate) use liveness::{Liveness, PingPace};
pub(crate) use peer::LostPeer;
pub use peer::Peer;
use rate_limits::PlayerLimits;
pub use verification::Checks;

/// The other ends of all links. A link is *established* once it has a [`Peer`].
#[derive(Clone, Debug, Default)]
pub struct Peers {
    contacts: LiteMap<LinkId, Contact>,
    player_limits: LiteMap<PlayerId, PlayerLimits>,
    /// The nonce of the last ping.
    last_nonce: u32,
}

impl Peers {
    /// The peer of an established link.
    #[inline]
    #[must_use]
    pub fn get(&self, id: LinkId) -> Option<&Peer> {
        self.contacts.get(&id)?.peer()
    }

    /// The name of an established link's peer, for the log.
    pub(crate) fn name<'a>(&'a self, id: LinkId, state: &'a RoomState) -> Option<&'a Name> {
        let peer = self.get(id)?;
        Some(state.profile(peer.player()).map_or(&peer.hello_name, |profile| &profile.name))
    }

    /// The established links with their peers, from the oldest.
    pub fn iter(&self) -> impl Iterator<Item = (LinkId, &Peer)> {
        self.contacts.iter().filter_map(|(&id, contact)| Some((id, contact.peer()?)))
    }

    /// The established links.
    #[must_use]
    pub fn links(&self) -> Vec<LinkId> {
        self.find_all(&|_| true)
    }

    /// The established links for whose peers the condition holds.
    pub(crate) fn find_all(&self, is_wanted: &dyn Fn(&Peer) -> bool) -> Vec<LinkId> {
        self.iter().filter(|(_, peer)| is_wanted(peer)).map(|(id, _)| id).collect()
    }

    /// The first established link to a player.
    #[must_use]
    pub fn with_player(&self, player: PlayerId) -> Option<LinkId> {
        self.iter().find(|(_, peer)| peer.player() == player).map(|(id, _)| id)
    }

    /// The established links to the players of these removals.
    pub(crate) fn links_to_removed(&self, removals: &[Removal]) -> Vec<LinkId> {
        removals
            .iter()
            .flat_map(|removal| self.find_all(&|peer| peer.player() == removal.player))
            .collect()
    }

    /// The established links to a replica, oldest first. The older links may already be closed at the replica's end.
    pub(crate) fn links_to_replica(&self, replica: Replica) -> Vec<LinkId> {
        self.find_all(&|peer| peer.replica() == replica)
    }

    /// Whether a peer other than `player` is certainly connected. After a sleep, a peer must first answer a ping.
    #[must_use]
    pub fn has_any_besides(&self, player: PlayerId) -> bool {
        self.iter()
            .any(|(_, peer)| peer.player() != player && peer.liveness.has_answered_since_wake())
    }

    /// Whether the peer of an established link is heard through the server's relay.
    #[must_use]
    pub fn is_relayed(&self, id: LinkId) -> bool {
        self.get(id).is_some_and(|peer| peer.liveness.is_relayed())
    }

    /// Whether every established link has carried a message through the server's relay.
    pub(crate) fn have_all_used_relay(&self) -> bool {
        self.contacts.values().all(|contact| contact.has_used_relay || contact.peer().is_none())
    }

    /// The link at this index, for loops that must not allocate. Such a loop must not add or remove links.
    pub(crate) fn id_at(&self, position: usize) -> Option<LinkId> {
        self.contacts.get_indexed(position).map(|(&id, _)| id)
    }

    /// Records the highest term that a peer knows. Returns `true` if this player hosts and the peer has just begun to
    /// follow it.
    pub(crate) fn record_claim(
        &mut self,
        id: LinkId,
        claim: Option<Claim>,
        me: Replica,
        role: Role,
    ) -> bool {
        let Some(peer) = self.get_mut(id) else { return false };
        let Some(claim) = claim else { return false };
        let was_follower = peer.follows(me);
        peer.claim = Some(claim);
        role.is_host() && !was_follower && peer.follows(me)
    }

    /// Records that a peer leaves on purpose. Returns its player.
    pub(crate) fn record_goodbye(&mut self, id: LinkId) -> Option<PlayerId> {
        let peer = self.get_mut(id)?;
        peer.said_goodbye = true;
        Some(peer.player())
    }

    /// Forgets a link. Returns its peer if the link was established.
    pub(crate) fn remove(&mut self, id: LinkId) -> Option<LostPeer> {
        let contact = self.contacts.remove(&id)?;
        let peer = contact.peer()?;
        Some(LostPeer { replica: peer.replica(), said_goodbye: peer.said_goodbye })
    }

    pub(crate) fn remove_all(&mut self) {
        self.contacts.clear();
    }

    fn get_mut(&mut self, id: LinkId) -> Option<&mut Peer> {
        self.contacts.get_mut(&id)?.peer_mut()
    }

    /// The rate limits of a player, which are created on first use and outlast the player's links.
    fn limits_of(&mut self, now: Instant, player: PlayerId) -> &mut PlayerLimits {
        let is_full = self.player_limits.len() >= 2 * limits::MEMBERS;
        if is_full && !self.player_limits.contains_key(&player) {
            // Make space by forgetting the players that are not connected.
            let peers = self.contacts.values().filter_map(Contact::peer);
            let connected: Vec<PlayerId> = peers.map(Peer::player).collect();
            self.player_limits.retain(|player, _| connected.contains(player));
        }
        self.player_limits.entry(player).or_insert_with(|| PlayerLimits::new(now))
    }
}
