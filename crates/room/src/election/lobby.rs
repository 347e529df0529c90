//! Rule 6 in a lobby: which lost hosts may still get their place back.
//!
//! Sharing the invitation from a phone suspends the host's page. Every guest remembers the loss, because the player who
//! takes over may go to share the invitation too.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::stage::RoundId;
use seesaw_protocol::time::Instant;

use super::context::Context;
use crate::limits;

/// The hosts that were lost in the application's present lobby.
#[derive(Clone, Debug, Default)]
pub(super) struct Lobby {
    /// `None` while the application is not in a lobby.
    id: Option<RoundId>,
    /// Each member at most once, with the deadline for its return. A later one was standing in for the earlier ones.
    lost_hosts: Vec<(PlayerId, Instant)>,
}

impl Lobby {
    pub(super) const fn new(id: Option<RoundId>) -> Self {
        Self { id, lost_hosts: Vec::new() }
    }

    pub(super) const fn id(&self) -> Option<RoundId> {
        self.id
    }

    /// Records that this player has lost its host. Does nothing outside a lobby.
    pub(super) fn record_loss(&mut self, host: PlayerId, context: &Context) {
        if self.id.is_none() {
            return;
        }
        self.lost_hosts.retain(|&(player, _)| player != host && context.state.is_member(player));
        self.lost_hosts.push((host, context.now + limits::LOBBY_ABSENCE));
    }

    /// Records that this player follows `host`. If that is a lost host, those who stood in for it are forgotten too.
    pub(super) fn record_host(&mut self, host: PlayerId) {
        if let Some(position) = self.lost_hosts.iter().position(|&(player, _)| player == host) {
            self.lost_hosts.truncate(position);
        }
    }

    /// Records that this player was asked to host. It was preferred to everybody who is connected.
    pub(super) fn record_hand_over(&mut self, context: &Context) {
        self.lost_hosts.retain(|&(player, _)| !context.presence().contains(player));
    }

    /// As the host: the first lost host who is back in time, if all guests are able to follow that player.
    pub(super) fn returned_host(&self, context: &Context) -> Option<PlayerId> {
        let is_guest = |player| {
            context
                .peers
                .iter()
                .any(|(_, peer)| peer.player() == player && peer.follows(context.me))
        };
        let &(host, _) = self.lost_hosts.iter().find(|&&(player, deadline)| {
            context.now < deadline && is_guest(player) && !context.state.is_display(player)
        })?;

        // The player may be back through another network, to which only the relay is certain to lead.
        let can_all_follow =
            context.connections.has_server() && context.peers.have_all_used_relay();
        can_all_follow.then_some(host)
    }
}
