//! Rule 6 in a lobby: which away hosts may still get their place back, and whether this player is about to.
//!
//! Sharing the invitation from a phone suspends the host's page. Every guest remembers the loss, because the player who
//! takes over may go to share the invitation too.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;

use super::context::Context;
use crate::conditions::LobbyId;
use crate::limits;
use crate::outbox::Outbox;
use crate::role::Role;
use crate::state::RoomState;

/// The hosts that are *away*: lost in the application's present lobby, and not hosting again yet.
#[derive(Clone, Debug, Default)]
pub(super) struct Lobby {
    /// `None` while the application is not in a lobby.
    id: Option<LobbyId>,
    /// Each member at most once, with the deadline for its return. A later one was standing in for the earlier ones.
    away_hosts: Vec<(PlayerId, Instant)>,
    /// Set while this player is a host that has come back, and is not yet reunited with its guests.
    returning_until: Option<Instant>,
}

impl Lobby {
    pub(super) const fn new(id: Option<LobbyId>) -> Self {
        Self { id, away_hosts: Vec::new(), returning_until: None }
    }

    pub(super) const fn id(&self) -> Option<LobbyId> {
        self.id
    }

    /// Records that this player has lost its host. Does nothing outside a lobby.
    pub(super) fn record_loss(&mut self, host: PlayerId, context: &Context) {
        if self.id.is_none() {
            return;
        }
        self.away_hosts.retain(|&(player, _)| player != host && context.state.is_member(player));
        self.away_hosts.push((host, context.now + limits::AWAY_TIME));
    }

    /// Records an away host whose loss this page has not seen. It has priority over those that are known already.
    pub(super) fn record_earlier_loss(&mut self, host: PlayerId, now: Instant) {
        if !self.is_away_host(host) {
            self.away_hosts.insert(0, (host, now + limits::AWAY_TIME));
        }
    }

    /// Records that this player follows `host`. If that is an away host, those who stood in for it are forgotten too.
    pub(super) fn record_host(&mut self, host: PlayerId) {
        if let Some(position) = self.away_hosts.iter().position(|&(player, _)| player == host) {
            self.away_hosts.truncate(position);
        }
    }

    /// Records that this player was asked to host. It was preferred to everybody who is connected.
    pub(super) fn record_hand_over(&mut self, context: &Context) {
        self.away_hosts.retain(|&(player, _)| !context.presence().contains(player));
    }

    /// The away hosts who may still get their place back, in order of priority.
    pub(super) fn away_hosts(
        &self,
        now: Instant,
        state: &RoomState,
    ) -> impl Iterator<Item = PlayerId> {
        self.away_hosts
            .iter()
            .filter(move |&&(_, deadline)| now < deadline)
            .map(|&(player, _)| player)
            .filter(|&player| state.is_member(player) && !state.is_display(player))
    }

    /// As the host: the first away host who is back in time, if all guests are able to follow that player.
    pub(super) fn returned_host(&self, context: &Context) -> Option<PlayerId> {
        let is_guest = |player| {
            context
                .peers
                .iter()
                .any(|(_, peer)| peer.player() == player && peer.follows(context.me))
        };
        let host = self.away_hosts(context.now, context.state).find(|&host| is_guest(host))?;

        // The player may be back through another network, to which only the relay is certain to lead.
        let can_all_follow =
            context.connections.has_server() && context.peers.have_all_used_relay();
        can_all_follow.then_some(host)
    }

    fn is_away_host(&self, host: PlayerId) -> bool {
        self.away_hosts.iter().any(|&(player, _)| player == host)
    }
}

/// This player's own return. Within two seconds, a returning host loses its guests, follows its stand-in, and hosts
/// again. The election does not depend on knowing that, but a page must not show each of these roles.
impl Lobby {
    /// Records that this host may have been replaced while it was away. Does nothing outside a lobby.
    pub(super) fn begin_return(&mut self, context: &Context) {
        if self.id.is_some() && !context.state.is_display(context.me.player) {
            self.returning_until = Some(context.now + limits::LOBBY_RETURN);
        }
    }

    /// Records that `host` has taken this player's place without being asked to.
    pub(super) fn record_replacement(&mut self, host: PlayerId, context: &Context) {
        if self.is_away_host(host) {
            // This player was the stand-in, and has nothing to get back.
            self.returning_until = None;
        } else {
            self.begin_return(context);
        }
    }

    /// Ends the return when this player hosts its guests again, or at the timeout.
    pub(super) fn advance_return(&mut self, role: Role, context: &Context, out: &mut Outbox) {
        let Some(until) = self.returning_until else { return };
        let has_guest = context
            .peers
            .iter()
            .any(|(_, peer)| peer.follows(context.me) && peer.liveness().has_answered_since_wake());
        let awaits_guest = context.membership.awaited(context.now).is_some_and(|(players, _)| {
            players.iter().any(|&player| !context.presence().contains(player))
        });
        let is_reunited = role.is_host() && has_guest && !awaits_guest;
        if is_reunited || until <= context.now {
            self.returning_until = None;
        } else {
            out.wake_at(until);
        }
    }

    pub(super) const fn is_returning(&self) -> bool {
        self.returning_until.is_some()
    }
}
