//! Changes of the replicated state: each delta is merged here, and what it changed is queued for the peers.

use protocol::delta::Delta;
use protocol::invitation::InviteCodes;

use super::Session;
use super::role::Role;
use crate::changes::{Changes, MergeOutcome};
use crate::input::LinkId;
use crate::state::GameState;

impl Session {
    /// Merges a delta of this player, or one that arrived on a link, and queues what it changed for
    /// the peers that this player sends to. Returns whether the delta had a count or a seal that its
    /// proof refutes.
    pub(super) fn merge(&mut self, delta: &Delta, from: Option<LinkId>) -> bool {
        let codes_of = |state: &GameState| state.stage().map(|record| record.invite_codes);
        let held = codes_of(self.state());
        let MergeOutcome { changes, refuted } =
            self.replicated.merge(self.buffers.take_changes(), delta);
        if let Some(codes) = codes_of(self.state()).filter(|&codes| Some(codes) != held) {
            self.invite_codes = codes;
        }
        let changes = self.queue_changes(changes, from);
        self.buffers.give_back_changes(changes);
        if from.is_some() && delta.profiles.iter().any(|&(player, _)| player == self.me.player) {
            // An earlier page of this player may have chosen another profile, which this page never saw.
            self.set_profile(self.profile.profile.clone());
        }
        refuted > 0
    }

    /// The invite codes according to the latest stage.
    pub(super) fn known_invite_codes(&self) -> InviteCodes {
        self.state().stage().map_or(self.invite_codes, |record| record.invite_codes)
    }

    /// Queues changes: as the host for every guest, as a guest for the host. The peer that they
    /// came from knows them already. Returns what is left of the changes, for their memory.
    pub(super) fn queue_changes(&mut self, mut changes: Changes, from: Option<LinkId>) -> Changes {
        if changes.is_empty() {
            return changes;
        }
        self.persistence.mark_unsaved();
        for (_, peer) in self.links.peers_mut() {
            peer.anti_entropy.record_change();
        }
        if let Some(host_link) = self.role.host_link() {
            if from != Some(host_link)
                && let Some(peer) = self.links.peer_mut(host_link)
            {
                changes = changes.of(self.me.player);
                peer.deltas.extend(&changes);
            }
        } else if let Role::Host(hosting) = &mut self.role {
            if self.presence.has_many() {
                hosting.broadcast.take_counts(self.replicated.state(), &mut changes);
            }
            if changes.is_empty() {
                return changes;
            }
            self.replicated.state().complete(&mut changes);
            for (id, peer) in self.links.peers_mut() {
                if from != Some(id) {
                    peer.deltas.extend(&changes);
                }
            }
        }
        changes
    }
}
