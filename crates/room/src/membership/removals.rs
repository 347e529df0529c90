//! The removal of a player. It takes effect once the host has signed it, and every player is told who signed. So a
//! member can't secretly introduce a removal by claiming that it comes from a partitioned group.

use alloc::vec::Vec;

use proof::key::{SignedBy, Statement};
use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::membership::Removal;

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
    Believed,
    /// The message does not count as an answer to our hello, so the refusal that follows keeps its authority.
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
            self.removals.push((player, term));
            out.command(Command::Sign { statement: Removal::statement(player, term) });
        }
    }

    /// Completes the pending removal that this signature is for, and returns it as a delta.
    pub(super) fn sign_removal(
        &mut self,
        statement: Statement,
        signed_by: SignedBy,
    ) -> Option<Delta> {
        let at = self
            .removals
            .iter()
            .position(|&(it, term)| Removal::statement(it, term) == statement)?;
        let (player, term) = self.removals.swap_remove(at);
        Some(Delta {
            removals: Vec::from([Removal { player, term, signed_by }]),
            ..Delta::default()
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

    /// Judges a delta that holds this player's own removal and is the peer's first after the handshake. A host
    /// believes the removal, whoever sends it, if the signer is one of its former hosts and is still a member.
    pub(crate) fn own_removal(
        &self,
        id: LinkId,
        delta: &Delta,
        context: &Context,
    ) -> Option<OwnRemoval> {
        let signer = delta.removals.iter().find(|it| it.player == self.me)?.term.host.player;
        if context.peers.get(id)?.has_answered() {
            return None;
        }
        let is_believed =
            context.role.is_host() && self.has_followed(signer) && context.state.is_member(signer);
        Some(if is_believed { OwnRemoval::Believed } else { OwnRemoval::Ignored })
    }

    /// The end of this player's session, if the state holds its removal.
    pub(crate) fn ending(&self, state: &RoomState) -> Option<Ending> {
        state.is_removed(self.me).then_some(Ending::Removed)
    }

    /// This player follows a host. At the bound, the hosts that the state has forgotten make room.
    pub(crate) fn record_host(&mut self, host: PlayerId, state: &RoomState) {
        if self.followed.len() >= limits::MEMBERS {
            self.followed =
                self.followed.iter().copied().filter(|&it| state.remembers(it)).collect();
        }
        if self.followed.len() < limits::MEMBERS {
            self.followed.insert(host);
        }
    }

    pub(crate) fn has_followed(&self, player: PlayerId) -> bool {
        self.followed.contains(&player)
    }
}
