//! The removal of a player. It takes effect once the host has signed it, and everybody reads whose signature it
//! has. So a member that brings a removal, and says that it comes from a parted group, can't do so unnoticed.

use alloc::vec::Vec;

use proof::key::{SignedBy, Statement};
use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::membership::Removal;
use protocol::peer::Message;

use super::{Facts, Membership};
use crate::input::LinkId;
use crate::limits;
use crate::output::{Command, Event};
use crate::session::outbox::Outbox;
use crate::snapshot::Ending;
use crate::state::GameState;

/// What a player makes of its own removal, which a peer shows it before it refuses the link.
#[derive(Clone, Copy, Debug)]
pub(crate) enum OwnRemoval {
    Believed,
    /// The message is no answer to this side's hello, so the refusal that follows keeps its authority.
    Ignored,
}

impl Membership {
    /// As the host: has the removal of a player signed.
    pub(crate) fn order_removal(&mut self, player: PlayerId, facts: &Facts, out: &mut Outbox) {
        if facts.part.is_host()
            && player != self.me
            && facts.state.is_member(player)
            && let Some(term) = facts.state.host_term()
        {
            self.removals.push((player, term));
            out.command(Command::Sign { statement: Removal::statement(player, term) });
        }
    }

    /// The delta with the removal whose signature this is.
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

    /// Announces the removals that are about to be merged, if they are news. A newcomer knows none of their players.
    pub(crate) fn announce_removals(
        &self,
        removals: &[Removal],
        state: &GameState,
        out: &mut Outbox,
    ) {
        for &Removal { player, term, .. } in removals {
            let is_news = state.is_member(player) && player != self.me;
            if is_news && let Some(name) = state.announced_name(player) {
                out.event(Event::Removed { name, by: state.announced_name(term.host.player) });
            }
        }
    }

    /// Judges a message if it is the first on its link and shows this player its own removal. A host believes that,
    /// whoever shows it, if one of its former hosts has signed it and is still a member.
    pub(crate) fn own_removal(
        &self,
        id: LinkId,
        message: &Message,
        facts: &Facts,
    ) -> Option<OwnRemoval> {
        let Message::Delta(delta) = message else { return None };
        let signer = delta.removals.iter().find(|it| it.player == self.me)?.term.host.player;
        if facts.peers.get(id)?.has_answered() {
            return None;
        }
        let is_believed =
            facts.part.is_host() && self.has_followed(signer) && facts.state.is_member(signer);
        Some(if is_believed { OwnRemoval::Believed } else { OwnRemoval::Ignored })
    }

    /// The end of this player's session, if the state holds its removal.
    pub(crate) fn ending(&self, state: &GameState) -> Option<Ending> {
        state.is_removed(self.me).then_some(Ending::Removed)
    }

    /// This player follows a host.
    pub(crate) fn record_host(&mut self, host: PlayerId) {
        if self.followed.len() < limits::MEMBERS {
            self.followed.insert(host);
        }
    }

    pub(crate) fn has_followed(&self, player: PlayerId) -> bool {
        self.followed.contains(&player)
    }
}
