//! The removal of a player. It takes effect once the host has signed it, and every player is told who signed. So a
//! member can't secretly introduce a removal by claiming that it comes from a partitioned group.

use alloc::vec::Vec;

use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::membership::Removal;

use super::{Context, Membership};
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::{Command, Event};
use crate::state::RoomState;
use crate::status::Ending;

/// How a player treats its own removal, which a peer sends just before refusing the link.
#[derive(Clone, Copy, Debug)]
pub(crate) enum OwnRemoval {
    /// The session ends.
    Believed,
    /// The delta is dropped. It does not count as the peer's acceptance of the link, so the refusal that follows can
    /// still end the session.
    Ignored,
}

impl Membership {
    /// As the host: asks the shell to sign the removal of a player.
    pub(crate) fn order_removal(&mut self, player: PlayerId, context: &Context, out: &mut Outbox) {
        if context.role.is_host()
            && player != self.me
            && context.state.is_member(player)
            && let Some(term) = context.state.host_term()
        {
            self.unsigned_removals.push((player, term));
            out.command(Command::Sign { statement: Removal::statement(player, term) });
        }
    }

    /// Completes the pending removal that this signature is for, and returns it as a delta.
    pub(super) fn complete_removal(
        &mut self,
        statement: Statement,
        signed_by: SignedBy,
    ) -> Option<RoomDelta> {
        let mut statements =
            self.unsigned_removals.iter().map(|&(player, term)| Removal::statement(player, term));
        let index = statements.position(|pending| pending == statement)?;
        let (player, term) = self.unsigned_removals.swap_remove(index);
        Some(RoomDelta {
            removals: Vec::from([Removal { player, term, signed_by }]),
            ..RoomDelta::default()
        })
    }

    /// Announces the new removals that are about to be merged. A newcomer knows no members, so it announces none.
    pub(crate) fn announce_removals(
        &self,
        removals: &[Removal],
        state: &RoomState,
        out: &mut Outbox,
    ) {
        for &Removal { player, term, .. } in removals {
            let is_news = state.is_member(player) && player != self.me;
            if is_news && let Some(name) = state.announced_name(player) {
                out.event(Event::Removed { name, by: state.announced_name(term.host.player) });
            }
        }
    }

    /// Judges this player's own removal, if a peer sends it as its first message after the handshake. Returns `None`
    /// for any other delta, which is then handled as usual.
    pub(crate) fn own_removal(
        &self,
        id: LinkId,
        delta: &RoomDelta,
        context: &Context,
    ) -> Option<OwnRemoval> {
        let removal = delta.removals.iter().find(|removal| removal.player == self.me)?;
        let sender = context.peers.get(id)?;
        if sender.has_accepted_link() {
            return None;
        }

        // The removal is signed, so only its signer matters. A host believes only a member that may have signed it as its
        // host. Otherwise any member could depose the host by signing a removal.
        let signer = removal.term.host.player;
        let is_believed = context.role.is_host()
            && self.may_be_removed_by(signer)
            && context.state.is_member(signer);
        Some(if is_believed { OwnRemoval::Believed } else { OwnRemoval::Ignored })
    }

    /// The end of this player's session, if the state holds its removal.
    pub(crate) fn ending(&self, state: &RoomState) -> Option<Ending> {
        state.is_removed(self.me).then_some(Ending::Removed)
    }

    /// Remembers that this player has followed `host`. If the set is full, first drops the hosts that the state has
    /// forgotten.
    pub(crate) fn record_host(&mut self, host: PlayerId, state: &RoomState) {
        if self.followed.len() >= limits::MEMBERS {
            self.followed =
                self.followed.iter().copied().filter(|&former| state.remembers(former)).collect();
        }
        if self.followed.len() < limits::MEMBERS {
            self.followed.insert(host);
        }
        self.rejoined.retain(|former| *former != host && self.followed.contains(former));
    }

    /// As the host: records that a guest has named this player as its host. No honest page follows a player whom it has
    /// removed.
    pub(crate) fn record_follower(&mut self, guest: PlayerId, out: &mut Outbox) {
        if self.may_be_removed_by(guest) {
            self.rejoined.push(guest);
            out.mark_unsaved();
        }
    }

    /// Whether `player` may have removed this player as its host, without this page having heard of it.
    pub(crate) fn may_be_removed_by(&self, player: PlayerId) -> bool {
        self.has_followed(player) && !self.rejoined.contains(&player)
    }

    /// Whether a removal's signer was in a position to sign it, as far as this page has seen.
    pub(crate) fn has_seen_authority_for(&self, removal: &Removal) -> bool {
        let signer = removal.term.host.player;
        if removal.player == self.me {
            self.may_be_removed_by(signer)
        } else {
            self.has_followed(signer)
        }
    }

    /// The former hosts who have since been this player's guests.
    pub(crate) fn rejoined(&self) -> &[PlayerId] {
        &self.rejoined
    }

    pub(crate) fn restore_rejoined(&mut self, rejoined: Vec<PlayerId>) {
        self.rejoined = rejoined;
    }

    pub(crate) fn has_followed(&self, player: PlayerId) -> bool {
        self.followed.contains(&player)
    }
}
