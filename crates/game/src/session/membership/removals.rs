//! The removal of a player. It takes effect once the host has signed it, and everybody reads whose signature it
//! has. So a member that brings a removal, and says that it comes from a parted group, can't do so unnoticed.

use alloc::vec::Vec;

use proof::key::{SignedBy, Statement};
use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::membership::Removal;
use protocol::peer::Message;

use super::Membership;
use crate::input::LinkId;
use crate::limits;
use crate::output::{Command, Event};
use crate::session::outbox::Outbox;
use crate::state::GameState;

impl Membership {
    /// As the host: has the removal of a player signed.
    pub(crate) fn order_removal(&mut self, player: PlayerId, state: &GameState, out: &mut Outbox) {
        if let Some(term) =
            state.host_term().filter(|_| player != self.me && state.is_member(player))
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
            if let Some(name) = state.announced_name(player).filter(|_| is_news) {
                out.event(Event::Removed { name, by: state.announced_name(term.host.player) });
            }
        }
    }

    /// Shows a removed player its removal, before it is refused. It hosts, and may not believe a bare refusal.
    pub(crate) fn show_removal(id: LinkId, player: PlayerId, state: &GameState, out: &mut Outbox) {
        let removals = state.removal(player).copied().into_iter().collect();
        out.send(id, Message::Delta(Delta { removals, ..Delta::default() }));
    }

    /// If a delta has this player's removal: whether a host believes it, whoever shows it. It does if one of its former
    /// hosts has signed it, and is still a member.
    pub(crate) fn believes_own_removal(&self, delta: &Delta, state: &GameState) -> Option<bool> {
        let signer = delta.removals.iter().find(|it| it.player == self.me)?.term.host.player;
        Some(self.has_followed(signer) && state.is_member(signer))
    }

    /// This player follows a host.
    pub(crate) fn record_host(&mut self, host: PlayerId) {
        if self.followed.len() < limits::MEMBERS {
            self.followed.insert(host);
        }
    }

    /// The players who have been this player's host.
    pub(crate) fn followed(&self) -> impl Iterator<Item = PlayerId> {
        self.followed.iter().copied()
    }

    pub(crate) fn has_followed(&self, player: PlayerId) -> bool {
        self.followed.contains(&player)
    }
}
